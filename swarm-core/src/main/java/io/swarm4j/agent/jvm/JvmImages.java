package io.swarm4j.agent.jvm;

import io.swarm4j.agent.HealthCallback;
import io.swarm4j.agent.internal.ImageNames;
import io.swarm4j.model.Check;
import io.swarm4j.model.ContainerSpec;
import io.swarm4j.model.Fault;
import io.swarm4j.model.HealthCheck;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * An immutable registry of Java code by image name.
 *
 * <pre>{@code
 * JvmImages images =
 *     JvmImages.builder()
 *         .image("idle", task -> task.awaitStop())
 *         .image(
 *             "echo",
 *             task -> {
 *               task.serve(7, socket -> socket.getInputStream().transferTo(socket.getOutputStream()));
 *               task.awaitStop();
 *             },
 *             image -> image.expose(7))
 *         .build();
 * }</pre>
 *
 * <p>The names {@code web} and {@code web:latest} refer to the same image, while any other tag is a
 * separate image. A digest in a reference is ignored, and so are the prefixes {@code docker.io/}
 * and {@code library/}. See {@code docs/java-api.md} in the manual.
 */
public final class JvmImages {

  /** A registry that contains no images. */
  public static final JvmImages NONE = builder().build();

  private final Map<String, Entry> entries;

  private JvmImages(Map<String, Entry> entries) {
    this.entries = Collections.unmodifiableMap(new TreeMap<>(entries));
  }

  /** {@return a new builder that has no images} */
  public static Builder builder() {
    return new Builder();
  }

  /** {@return the names of the registered images, including their tags, in alphabetical order} */
  public List<String> names() {
    return List.copyOf(entries.keySet());
  }

  /**
   * Returns a validation error for each health probe in the spec that the image cannot run. Such a
   * probe names a command or callback that the image does not have. The list is empty if the image
   * is not registered, because its tasks cannot start anyway.
   *
   * @param callbacks the names of the health callbacks that are available to all images
   */
  List<Fault> unanswerable(ContainerSpec spec, Set<String> callbacks) {
    Entry entry = find(spec.image());
    return entry == null ? List.of() : new ProbeFaults(spec.image(), entry, callbacks).of(spec);
  }

  @Nullable Entry find(String reference) {
    return entries.get(ImageNames.normalized(reference));
  }

  /** The code of one registered image, with its ports, commands and health checks. */
  record Entry(
      JvmImage code,
      List<Integer> ports,
      Map<String, JvmCommand> commands,
      Map<String, HealthCallback> callbacks,
      Set<String> ownChecks,
      Optional<HealthCheck> health) {}

  /** Collects the images of a {@link JvmImages} registry. A builder is not thread-safe. */
  public static final class Builder {
    private final Map<String, Entry> entries = new TreeMap<>();

    private Builder() {}

    /**
     * Registers Java code as an image.
     *
     * @param name the image name that service specs refer to, such as {@code web} or {@code web:2}
     * @param code the code that each task runs
     * @return this builder
     * @throws io.swarm4j.model.InvalidSpecException if the name is malformed or is already
     *     registered
     */
    public Builder image(String name, JvmImage code) {
      return image(name, code, _ -> {});
    }

    /**
     * Registers Java code as an image that also declares ports, commands or health checks.
     *
     * @param name the image name that service specs refer to, such as {@code web} or {@code web:2}
     * @param code the code that each task runs
     * @param more declares the ports, commands and health checks of the image
     * @return this builder
     * @throws io.swarm4j.model.InvalidSpecException if the name is malformed or is already
     *     registered
     */
    public Builder image(String name, JvmImage code, Consumer<ImageBuilder> more) {
      Objects.requireNonNull(code, "code");
      ContainerSpec.of(name); // Throws if the name is not a valid image reference.
      ImageBuilder image = new ImageBuilder();
      more.accept(image);
      register(ImageNames.normalized(name), image.build(code));
      return this;
    }

    /**
     * Registers all images of another registry under their existing names.
     *
     * @param others the images to add
     * @return this builder
     * @throws io.swarm4j.model.InvalidSpecException if one of the names is already registered
     */
    public Builder images(JvmImages others) {
      others.entries.forEach(this::register);
      return this;
    }

    private void register(String name, Entry entry) {
      Entry before = entries.putIfAbsent(name, entry);
      Check.of("JvmImages")
          .that(before == null, Fault.Code.DUPLICATE, "image", name, "each image once")
          .orThrow();
    }

    /** {@return an immutable registry of the images that have been added so far} */
    public JvmImages build() {
      return new JvmImages(entries);
    }
  }

  /**
   * Declares the ports, commands and health checks of one Java image. By default an image has none
   * of these.
   */
  public static final class ImageBuilder {
    private final List<Integer> ports = new ArrayList<>();
    private final Map<String, JvmCommand> commands = new TreeMap<>();
    private final Map<String, HealthCallback> callbacks = new TreeMap<>();
    private final Set<String> ownChecks = new TreeSet<>();
    private @Nullable HealthCheck health;

    private ImageBuilder() {}

    /**
     * Declares TCP ports on which the image's code listens. A task is ready only when it listens on
     * these ports.
     *
     * @param tcpPorts the ports to add
     * @return this builder
     */
    public ImageBuilder expose(int... tcpPorts) {
      for (int port : tcpPorts) {
        ports.add(port);
      }
      return this;
    }

    /**
     * Adds a command that can run in the image's tasks, through {@code exec}, as a health probe, or
     * as the entry point.
     *
     * @param name the name by which the command is invoked
     * @param command the code of the command
     * @return this builder
     */
    public ImageBuilder command(String name, JvmCommand command) {
      commands.put(name, command);
      return this;
    }

    /**
     * Adds a health callback that the callback probes of a service can refer to by name.
     *
     * @param name the name of the callback
     * @param callback the code that decides whether a task is healthy
     * @return this builder
     */
    public ImageBuilder callback(String name, HealthCallback callback) {
      callbacks.put(name, callback);
      return this;
    }

    /**
     * Declares the names of the health callbacks that the image's code registers at run time
     * through {@link JvmTask#health(String, java.util.function.BooleanSupplier)}. The declaration
     * is needed because the swarm rejects a service whose probe names an unknown callback.
     *
     * @param names the names of the callbacks
     * @return this builder
     */
    public ImageBuilder ownChecks(String... names) {
      ownChecks.addAll(List.of(names));
      return this;
    }

    /**
     * Sets the default health check of the image, which applies to services whose spec has no
     * health check.
     *
     * @param check the default health check
     * @return this builder
     */
    public ImageBuilder health(HealthCheck check) {
      health = check;
      return this;
    }

    private Entry build(JvmImage code) {
      return new Entry(
          code,
          List.copyOf(ports),
          Collections.unmodifiableMap(new TreeMap<>(commands)),
          Collections.unmodifiableMap(new TreeMap<>(callbacks)),
          Collections.unmodifiableSet(new TreeSet<>(ownChecks)),
          Optional.ofNullable(health));
    }
  }
}
