package io.swarm4j.process;

import io.swarm4j.agent.internal.ImageNames;
import io.swarm4j.model.Check;
import io.swarm4j.model.ContainerSpec;
import io.swarm4j.model.Fault;
import io.swarm4j.model.HealthCheck;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * An immutable registry that maps image names to the commands that a {@link ProcessRuntime} runs
 * for them.
 *
 * <pre>{@code
 * ProcessImages images =
 *     ProcessImages.builder()
 *         .image("sleeper", "sleep", "3600")
 *         .image("web:1", List.of("/opt/web/server"), image -> image.expose(8080))
 *         .build();
 * }</pre>
 *
 * <p>{@code web} and {@code web:latest} name the same image. Any other tag names a different image.
 */
public final class ProcessImages {
  /**
   * The name of the built-in image that has no command of its own and runs the command that the
   * service specifies.
   */
  public static final String DIRECT = "process";

  /** A registry that contains only the built-in image {@link #DIRECT}. */
  public static final ProcessImages NONE = builder().build();

  private final Map<String, Entry> entries;

  private ProcessImages(Map<String, Entry> entries) {
    this.entries = Collections.unmodifiableMap(new TreeMap<>(entries));
  }

  /** Returns a builder that initially contains only the built-in image {@link #DIRECT}. */
  public static Builder builder() {
    return new Builder();
  }

  /** Returns the names of the registered images, including their tags, in alphabetical order. */
  public List<String> names() {
    return List.copyOf(entries.keySet());
  }

  ProcessImages withoutDirect() {
    Map<String, Entry> named = new TreeMap<>(entries);
    named.remove(ImageNames.normalized(DIRECT));
    return new ProcessImages(named);
  }

  @Nullable Entry find(String reference) {
    return entries.get(ImageNames.normalized(reference));
  }

  /**
   * The definition of one image. The command is empty if the image takes its command from the
   * service.
   */
  record Entry(
      List<String> command,
      List<String> args,
      Map<String, String> env,
      @Nullable String workingDir,
      List<Integer> ports,
      @Nullable String stopSignal,
      Optional<HealthCheck> health) {
    Entry withPorts(List<Integer> other) {
      return new Entry(command, args, env, workingDir, other, stopSignal, health);
    }
  }

  /** A builder for {@link ProcessImages}. Not thread-safe. */
  public static final class Builder {
    private final Map<String, Entry> entries = new TreeMap<>();

    private Builder() {
      alias(DIRECT);
    }

    /**
     * Registers an image that, like {@link ProcessImages#DIRECT}, runs the command that the service
     * specifies.
     *
     * @throws io.swarm4j.model.InvalidSpecException if the name is malformed or already registered
     */
    public Builder alias(String name) {
      return add(name, new ImageBuilder(List.of()));
    }

    /**
     * Registers an image that runs the given command.
     *
     * @param command the executable and its first arguments
     * @throws io.swarm4j.model.InvalidSpecException if the name is malformed or already registered,
     *     or if the command is empty
     */
    public Builder image(String name, String... command) {
      return image(name, List.of(command), _ -> {});
    }

    /**
     * Registers an image that runs the given command and has further settings.
     *
     * @param command the executable and its first arguments
     * @param more configures the image's other settings, such as environment variables and ports
     * @throws io.swarm4j.model.InvalidSpecException if the name is malformed or already registered,
     *     or if the command is empty
     */
    public Builder image(String name, List<String> command, Consumer<ImageBuilder> more) {
      Check.of("ProcessImages")
          .that(!command.isEmpty(), Fault.Code.MISSING, "command", command, "a command")
          .orThrow();
      ImageBuilder image = new ImageBuilder(command);
      more.accept(image);
      return add(name, image);
    }

    private Builder add(String name, ImageBuilder image) {
      ContainerSpec.of(name); // This call rejects a name that is not a valid image reference.
      Entry before = entries.putIfAbsent(ImageNames.normalized(name), image.build());
      Check.of("ProcessImages")
          .that(before == null, Fault.Code.DUPLICATE, "image", name, "each image once")
          .orThrow();
      return this;
    }

    /** Returns an immutable registry of the images that have been registered so far. */
    public ProcessImages build() {
      return new ProcessImages(entries);
    }
  }

  /**
   * Configures the optional settings of an image, such as its default arguments, environment
   * variables and ports.
   */
  public static final class ImageBuilder {
    private final List<String> command;
    private final Map<String, String> env = new TreeMap<>();
    private final TreeSet<Integer> ports = new TreeSet<>();
    private List<String> args = List.of();
    private @Nullable String workingDir;
    private @Nullable String stopSignal;
    private @Nullable HealthCheck health;

    private ImageBuilder(List<String> command) {
      this.command = List.copyOf(command);
    }

    /**
     * Sets the default arguments, which are used if the service specifies neither arguments nor a
     * command. By default there are none.
     */
    public ImageBuilder args(String... defaults) {
      args = List.of(defaults);
      return this;
    }

    /** Sets the default value of an environment variable, which the service can override. */
    public ImageBuilder env(String name, String value) {
      env.put(name, value);
      return this;
    }

    /**
     * Sets the working directory that is used if the service specifies none. By default, each task
     * has its own empty folder.
     */
    public ImageBuilder workingDir(String path) {
      workingDir = path;
      return this;
    }

    /** Declares TCP ports on which the program listens. By default, no ports are declared. */
    public ImageBuilder expose(int... tcpPorts) {
      for (int port : tcpPorts) {
        ports.add(port);
      }
      return this;
    }

    /**
     * Sets the signal that requests the program to stop, unless the service specifies another
     * signal. The default is {@code SIGTERM}.
     */
    public ImageBuilder stopSignal(String signal) {
      stopSignal = signal;
      return this;
    }

    /**
     * Sets the health check that is used if the service does not define one. By default there is
     * none.
     */
    public ImageBuilder health(HealthCheck check) {
      health = check;
      return this;
    }

    private Entry build() {
      return new Entry(
          command,
          args,
          Collections.unmodifiableMap(new TreeMap<>(env)),
          workingDir,
          List.copyOf(ports),
          stopSignal,
          Optional.ofNullable(health));
    }
  }
}
