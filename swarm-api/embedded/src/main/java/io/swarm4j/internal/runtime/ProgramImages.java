package io.swarm4j.internal.runtime;

import io.swarm4j.Program;
import io.swarm4j.RuntimeFactory;
import io.swarm4j.StandIn;
import io.swarm4j.agent.internal.ImageNames;
import io.swarm4j.agent.jvm.JvmImages;
import io.swarm4j.compose.Stack;
import io.swarm4j.model.Check;
import io.swarm4j.model.ContainerSpec;
import io.swarm4j.model.Fault;
import io.swarm4j.model.SwarmException;
import io.swarm4j.model.UnavailableException;
import io.swarm4j.model.internal.ComposeProject;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.ServiceLoader;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.BiFunction;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Collects the programs that are registered with a builder, keyed by the image name that services
 * use for them. This class is not thread-safe.
 */
public final class ProgramImages {
  private static final Pattern MIRROR =
      Pattern.compile("^(.*/library/|[^/]*[.:][^/]*/(.*/)?(?=[^/]+/[^/]+$))");

  /**
   * The images for which version 0.4.0 had no stand-in. A program of that version may run them as
   * containers, so they get no stand-in by default if the builder has another runtime.
   */
  private static final Pattern SINCE_0_5 =
      Pattern.compile(
          "(mysql|mariadb|rabbitmq):.*|[^/]*[.:][^/]*/(.*/)?(library|apache|confluentinc|valkey)/.*");

  private final Map<String, ProgramSpec> programs = new TreeMap<>();
  private final Set<String> forStandIns = new TreeSet<>();

  /**
   * The service provider interface that the artifact {@code swarm-programs} implements in order to
   * run programs as tasks.
   */
  public interface Provider {
    /**
     * Returns the factory for the program runtimes of one swarm's nodes. No resources are opened
     * until the first runtime is created.
     *
     * @param directory the directory for the runtimes' files, or null to use a temporary directory
     */
    Runtimes runtimes(Map<String, ProgramSpec> programs, @Nullable Path directory);
  }

  /** A factory that creates the program runtime of each node. */
  public interface Runtimes extends RuntimeFactory, AutoCloseable {
    /**
     * Deletes the temporary directory, if one was created. Must be called after all runtimes have
     * been closed.
     */
    @Override
    void close();
  }

  /**
   * Registers a program under an image name. Rejects a name that is malformed or already registered
   * for a different program.
   */
  public void add(String image, Program program) {
    ContainerSpec.of(image); // This validates the image name.
    ProgramSpec before =
        programs.putIfAbsent(ImageNames.normalized(image), ProgramSpec.of(program));
    requireUnique(image, before == null || before.equals(ProgramSpec.of(program)));
  }

  /**
   * Marks the images of a stack as candidates for a {@link StandIn}, a local program that
   * substitutes for a container image. Stand-ins are used only for images that have no registered
   * program or Java image.
   */
  public void addStandIns(Stack stack) {
    stack
        .services()
        .forEach(
            service -> forStandIns.add(ImageNames.normalized(service.task().container().image())));
  }

  /**
   * Maps the image names of a stack to the programs that should run them.
   *
   * @param named the programs, keyed by image, by repository, or by the name of a service in the
   *     compose file; later entries override earlier ones
   */
  public static Map<String, Program> byImage(Stack stack, Map<String, Program> named) {
    Map<String, Program> programs = new LinkedHashMap<>();
    named.forEach(
        (name, program) -> imagesNamed(stack, name).forEach(image -> programs.put(image, program)));
    return programs;
  }

  /**
   * Returns whether at least one service of the stack can be run by one of the given programs or by
   * a {@link StandIn}.
   */
  public static boolean canRunAny(Stack stack, Map<String, Program> byImage) {
    return stack.services().stream()
        .map(service -> ImageNames.normalized(service.task().container().image()))
        .anyMatch(image -> byImage.containsKey(image) || standIn(image).isPresent());
  }

  private static List<String> imagesNamed(Stack stack, String name) {
    Map<String, String> images = new LinkedHashMap<>();
    stack
        .services()
        .forEach(service ->
            images.put(service.name(), ImageNames.normalized(service.task().container().image())));
    String own = ImageNames.normalized(name);
    if (images.containsValue(own)) {
      return List.of(own);
    }
    List<String> found = new ArrayList<>();
    images.forEach((service, image) -> {
      if (service.equals(stack.name() + "_" + ComposeProject.serviceName(name))
          || own.equals(ImageNames.repository(image) + ":latest")) {
        found.add(image);
      }
    });
    if (found.isEmpty() || name.equals(name.toLowerCase(Locale.ROOT))) {
      // Also treats the given name as an image name, so that it matches services that are created
      // later.
      found.add(own);
    }
    return found;
  }

  /**
   * Returns the locally installed program that replaces a container image. The first {@link
   * StandIn} that knows the image supplies the program. If none knows it, the image may come from a
   * registry mirror. The mirror's host and path prefix are then removed from the name, and the
   * lookup is repeated.
   *
   * @param image the normalized name of the image
   */
  public static Optional<ProgramSpec> standIn(String image) {
    return lookUp(image, ProgramImages::standIn);
  }

  /**
   * Returns how the stand-in that was found for an image differs from that image, or null if it
   * does not differ or none was looked up.
   */
  public static @Nullable String differenceOf(String image) {
    return lookUp(
            image,
            (repository, tag) ->
                Optional.ofNullable(InstalledPrograms.differenceOf(repository, tag)))
        .orElse(null);
  }

  private static <T> Optional<T> lookUp(
      String image, BiFunction<String, String, Optional<T>> find) {
    String repository = ImageNames.repository(image);
    String tag = image.substring(Math.min(image.length(), repository.length() + 1));
    String mirrored = MIRROR.matcher(repository).replaceFirst("");
    return find.apply(repository, tag)
        .or(() -> mirrored.equals(repository) ? Optional.empty() : find.apply(mirrored, tag));
  }

  private static Optional<ProgramSpec> standIn(String repository, String tag) {
    List<StandIn> standIns = new ArrayList<>();
    ServiceLoader.load(StandIn.class).forEach(standIns::add);
    // The user's own stand-ins come first, wherever they are on the class path.
    standIns.sort(
        Comparator.comparing(each -> each.getClass().getName().startsWith("io.swarm4j.images.")));
    for (StandIn standIn : standIns) {
      try {
        Optional<Program> found = standIn.programFor(repository, tag);
        if (found.isPresent()) {
          return Optional.of(
              ProgramSpec.of(found.get())
                  .withDifference(InstalledPrograms.differenceOf(repository, tag)));
        }
      } catch (SwarmException missing) {
        return Optional.of(
            ProgramSpec.of(ProgramSpec.Kind.COMMAND, List.of("false"), null)
                .withMissing(String.valueOf(missing.getMessage())));
      }
    }
    return Optional.empty();
  }

  /**
   * Returns the factories in {@code added}, with a factory for this object's programs inserted at
   * the front. That factory runs the registered programs, and the installed programs that stand in
   * for container images. It is omitted if there are no such programs.
   *
   * @param ownRuntime whether the builder was given a runtime in place of the default one
   * @param others the node's Java images, whose names must differ from the programs' names
   * @param dataDirectory the data directory of the swarm or node, or null if nothing is persisted
   */
  public List<RuntimeFactory> addedTo(
      List<RuntimeFactory> added,
      boolean ownRuntime,
      JvmImages others,
      @Nullable Path dataDirectory) {
    List<RuntimeFactory> all = new ArrayList<>(added);
    Map<String, ProgramSpec> images = new TreeMap<>(programs);
    for (String image : forStandIns) {
      boolean leftToRuntime =
          (ownRuntime || !added.isEmpty()) && SINCE_0_5.matcher(image).matches();
      if (!images.containsKey(image) && !others.names().contains(image) && !leftToRuntime) {
        standIn(image).ifPresent(program -> images.put(image, program));
      }
    }
    if (!images.isEmpty()) {
      others.names().forEach(image -> requireUnique(image, !programs.containsKey(image)));
      Path directory = dataDirectory == null ? null : dataDirectory.resolve("runtime/programs");
      all.add(0, provider(images.keySet()).runtimes(Map.copyOf(images), directory));
    }
    return all;
  }

  private static Provider provider(Set<String> images) {
    return ServiceLoader.load(Provider.class, ProgramImages.class.getClassLoader())
        .findFirst()
        .orElseThrow(() ->
            new UnavailableException(
                "the images "
                    + images
                    + " are programs: add the dependency io.swarm4j:swarm-programs"));
  }

  private static void requireUnique(String image, boolean unique) {
    Check.of("Program")
        .that(unique, Fault.Code.DUPLICATE, "image", image, "each image once")
        .orThrow();
  }
}
