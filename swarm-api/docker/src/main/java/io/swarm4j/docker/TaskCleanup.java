package io.swarm4j.docker;

import io.swarm4j.model.TaskId;
import java.util.Set;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Removes what a task had beside its container: its files and its networks. No call fails: a step
 * that fails is logged, the next one is taken, and the next start tries again. Thread-safe; blocks.
 */
record TaskCleanup(TaskFiles files, ContainerNetworking networking) {
  private static final Logger LOG = LoggerFactory.getLogger(TaskCleanup.class);

  /** A task is used once: its secrets are not needed after its end, or if it never starts. */
  void ended(TaskId task) {
    step("the files of task " + task, () -> files.delete(task));
  }

  /** Its container is gone. */
  void removed(TaskId task) {
    ended(task);
    step("the networks of task " + task, () -> networking.detach(task));
  }

  /** Removes what previous incarnations of the node left of all tasks but these. */
  void keepOnly(Set<TaskId> tasks) {
    step("the files of earlier tasks", () -> files.deleteAllBut(tasks));
    if (networking instanceof KernelNetworking kernel) {
      step("the networks of earlier tasks", kernel::removeAbandoned);
    }
  }

  /** The runtime ends. */
  void close() {
    step("the folder of secrets", files::close);
  }

  private static void step(String what, Runnable removal) {
    try {
      removal.run();
    } catch (RuntimeException failure) {
      LOG.warn("{} could not be removed", what, failure);
    }
  }
}
