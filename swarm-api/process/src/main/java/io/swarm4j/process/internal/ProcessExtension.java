package io.swarm4j.process.internal;

import io.swarm4j.agent.TaskContext;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Set;

/** Changes how a process runtime runs its tasks. Thread-safe; its methods may block. */
public interface ProcessExtension extends AutoCloseable {

  /** Hears of the folder in memory that the runtime has beside its own. */
  void opened(Path memory);

  /**
   * Prepares a task.
   *
   * @param folder the task's own, which is deleted with it
   * @throws io.swarm4j.agent.TaskFailure if the task cannot run
   */
  TaskExtension extend(TaskContext task, Path folder) throws IOException;

  /** Where the volumes of a task stand, given where those of its node and scope do. */
  default Path volumes(TaskContext task, Path own) {
    return own;
  }

  /** The names of the commands that an image brings along. */
  default Set<String> commands(String image) {
    return Set.of();
  }

  /** Whether an image lacks its program, which its tasks then say, and so its commands, too. */
  default boolean isMissing(String image) {
    return false;
  }

  /** The runtime has ended all its tasks. */
  @Override
  void close();
}
