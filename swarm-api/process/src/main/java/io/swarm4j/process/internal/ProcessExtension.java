package io.swarm4j.process.internal;

import io.swarm4j.agent.TaskContext;
import io.swarm4j.process.ProcessRuntime;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/**
 * A hook through which another Swarm4J module changes how a process runtime runs its tasks.
 * Implementations must be thread-safe, and their methods may block.
 */
public interface ProcessExtension extends AutoCloseable {

  /**
   * Called once when the runtime has opened its data folder.
   *
   * @param memory the folder in which the runtime keeps secrets and configs, normally in shared
   *     memory
   */
  void opened(Path memory);

  /**
   * Prepares a task and returns the hooks for its lifecycle.
   *
   * @param folder the task's own folder, which is deleted with the task
   * @throws io.swarm4j.agent.TaskFailure if the task cannot run
   */
  TaskExtension extend(TaskContext task, Path folder) throws IOException;

  /**
   * Returns the folder that contains a task's volumes.
   *
   * @param ofProject whether the task is in the default scope, and has Compose's meaning
   * @param own the default folder, which belongs to the task's node and scope
   */
  default Path volumes(boolean ofProject, Path own) {
    return own;
  }

  /** Returns further engine labels for the node's description. */
  default Map<String, String> engineLabels() {
    return Map.of();
  }

  /** Deletes a volume of the default scope that {@link #volumes} has put into another folder. */
  default void deleteVolume(String name) throws IOException {}

  /**
   * Returns the names of the additional commands that the image provides, for example for health
   * checks.
   */
  default Set<String> commands(String image) {
    return Set.of();
  }

  /**
   * Returns whether the image's program is not installed on this machine. The runtime normally
   * checks the commands of a task's health probes before it starts the task. It skips that check if
   * the program is missing, because those commands would be missing too. The task then fails with
   * the real cause.
   */
  default boolean isMissing(String image) {
    return false;
  }

  /** Called when the runtime is closed, after it has stopped all of its tasks. */
  @Override
  void close();

  /** Adds an extension to a builder, whose public API has no method for that. */
  final class Installer {
    private static volatile @Nullable BiConsumer<ProcessRuntime.Builder, ProcessExtension> setter;

    private Installer() {}

    /** Receives the setter of the builders. Only {@link ProcessRuntime} calls this method. */
    public static void grant(BiConsumer<ProcessRuntime.Builder, ProcessExtension> granted) {
      setter = granted;
    }

    /**
     * Adds an extension to a builder. The runtime then offers only the images that the builder was
     * given, without {@code ProcessImages.DIRECT}.
     */
    public static void install(ProcessRuntime.Builder builder, ProcessExtension extension) {
      Objects.requireNonNull(setter).accept(builder, extension);
    }
  }
}
