package io.swarm4j.internal;

import io.swarm4j.Program;
import io.swarm4j.RuntimeFactory;
import io.swarm4j.agent.ImageNames;
import io.swarm4j.agent.jvm.JvmImages;
import io.swarm4j.model.Check;
import io.swarm4j.model.ContainerSpec;
import io.swarm4j.model.Fault;
import io.swarm4j.model.UnavailableException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.ServiceLoader;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** The programs that a builder has been given, by image name. Not thread-safe. */
public final class ProgramImages {
  private final Map<String, ProgramSpec> programs = new TreeMap<>();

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

  /**
   * A node's added runtimes, with that for the programs if there are any.
   *
   * @param others the node's Java images
   * @param dataDirectory that of the swarm or node; null if it keeps nothing
   */
  public List<RuntimeFactory> addedTo(
      List<RuntimeFactory> added, JvmImages others, @Nullable Path dataDirectory) {
    List<RuntimeFactory> all = new ArrayList<>(added);
    if (!programs.isEmpty()) {
      others.names().forEach(image -> once(image, !programs.containsKey(image)));
      Path directory = dataDirectory == null ? null : dataDirectory.resolve("runtime/programs");
      all.add(0, provider().runtimes(Map.copyOf(programs), directory));
    }
    return all;
  }

  private Provider provider() {
    return ServiceLoader.load(Provider.class, ProgramImages.class.getClassLoader())
        .findFirst()
        .orElseThrow(
            () ->
                new UnavailableException(
                    "the images "
                        + programs.keySet()
                        + " are programs: add the dependency io.swarm4j:swarm-programs"));
  }

  private static void once(String image, boolean unique) {
    Check.of("Program")
        .that(unique, Fault.Code.DUPLICATE, "image", image, "each image once")
        .orThrow();
  }
}
