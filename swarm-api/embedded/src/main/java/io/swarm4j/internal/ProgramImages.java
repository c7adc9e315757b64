package io.swarm4j.internal;

import io.swarm4j.Program;
import io.swarm4j.RuntimeFactory;
import io.swarm4j.StandIn;
import io.swarm4j.agent.ImageNames;
import io.swarm4j.agent.jvm.JvmImages;
import io.swarm4j.compose.Stack;
import io.swarm4j.model.Check;
import io.swarm4j.model.ContainerSpec;
import io.swarm4j.model.Fault;
import io.swarm4j.model.SwarmException;
import io.swarm4j.model.UnavailableException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.ServiceLoader;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/** The programs that a builder has been given, by image name. Not thread-safe. */
public final class ProgramImages {
  private final Map<String, ProgramSpec> programs = new TreeMap<>();
  private final Set<String> forStandIns = new TreeSet<>();

  /** Provided by the artifact {@code swarm-programs}. */
  public interface Provider {
    /**
     * The runtimes of one swarm's nodes; nothing is opened before the first is created.
     *
     * @param directory where their files are kept; null for a temporary folder
     */
    Runtimes runtimes(Map<String, ProgramSpec> programs, @Nullable Path directory);
  }

  /** Creates the runtime of each node. */
  public interface Runtimes extends RuntimeFactory, AutoCloseable {
    /** Deletes the temporary folder, if there is one, after all runtimes were closed. */
    @Override
    void close();
  }

  /** Registers a program; refuses a name that is malformed or taken. */
  public void add(String image, Program program) {
    ContainerSpec.of(image); // refuses what no service could refer to
    ProgramSpec before = programs.putIfAbsent(ImageNames.normalized(image), program.spec());
    once(image, before == null || before.equals(program.spec()));
  }

  /** Has stand-ins asked about the images of a stack for which nothing gets registered. */
  public void addStandIns(Stack stack) {
    stack
        .services()
        .forEach(
            service -> forStandIns.add(ImageNames.normalized(service.task().container().image())));
  }

  /**
   * The programs for the images of a stack.
   *
   * @param named by image, by repository, or by the name of a service in the file; later ones win
   */
  public static Map<String, Program> byImage(Stack stack, Map<String, Program> named) {
    Map<String, Program> programs = new LinkedHashMap<>();
    named.forEach(
        (name, program) -> imagesNamed(stack, name).forEach(image -> programs.put(image, program)));
    return programs;
  }

  /** Whether one of these programs, or a stand-in, runs some service of a stack. */
  public static boolean canRunAny(Stack stack, Map<String, Program> byImage) {
    return stack.services().stream()
        .map(service -> ImageNames.normalized(service.task().container().image()))
        .anyMatch(image -> byImage.containsKey(image) || standIn(image).isPresent());
  }

  private static List<String> imagesNamed(Stack stack, String name) {
    Map<String, String> images = new LinkedHashMap<>();
    stack
        .services()
        .forEach(
            service ->
                images.put(
                    service.name(), ImageNames.normalized(service.task().container().image())));
    String own = ImageNames.normalized(name);
    if (images.containsValue(own)) {
      return List.of(own);
    }
    List<String> found = new ArrayList<>();
    images.forEach(
        (service, image) -> {
          if (service.equals(stack.name() + "_" + name)
              || own.equals(ImageNames.repository(image) + ":latest")) {
            found.add(image);
          }
        });
    if (found.isEmpty() || name.equals(name.toLowerCase(Locale.ROOT))) {
      found.add(own); // for services that are created later
    }
    return found;
  }

  private static Optional<ProgramSpec> standIn(String image) {
    String repository = ImageNames.repository(image);
    for (StandIn standIn : ServiceLoader.load(StandIn.class)) {
      try {
        Optional<Program> found =
            standIn.programFor(repository, image.substring(repository.length() + 1));
        if (found.isPresent()) {
          return found.map(Program::spec);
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
   * A node's added runtimes, with that for the programs if there are any.
   *
   * @param others the node's Java images
   * @param dataDirectory that of the swarm or node; null if it keeps nothing
   */
  public List<RuntimeFactory> addedTo(
      List<RuntimeFactory> added, JvmImages others, @Nullable Path dataDirectory) {
    List<RuntimeFactory> all = new ArrayList<>(added);
    Map<String, ProgramSpec> images = new TreeMap<>(programs);
    for (String image : forStandIns) {
      if (!images.containsKey(image) && !others.names().contains(image)) {
        standIn(image).ifPresent(program -> images.put(image, program));
      }
    }
    if (!images.isEmpty()) {
      others.names().forEach(image -> once(image, !programs.containsKey(image)));
      Path directory = dataDirectory == null ? null : dataDirectory.resolve("runtime/programs");
      all.add(0, provider(images.keySet()).runtimes(Map.copyOf(images), directory));
    }
    return all;
  }

  private static Provider provider(Set<String> images) {
    return ServiceLoader.load(Provider.class, ProgramImages.class.getClassLoader())
        .findFirst()
        .orElseThrow(
            () ->
                new UnavailableException(
                    "the images "
                        + images
                        + " are programs: add the dependency io.swarm4j:swarm-programs"));
  }

  private static void once(String image, boolean unique) {
    Check.of("Program")
        .that(unique, Fault.Code.DUPLICATE, "image", image, "each image once")
        .orThrow();
  }
}
