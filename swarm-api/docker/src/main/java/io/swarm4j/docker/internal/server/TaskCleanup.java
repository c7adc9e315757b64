package io.swarm4j.docker.internal.server;

import io.swarm4j.model.TaskId;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Removes the secret and config files and the networks of tasks. A step that fails is logged
 * instead of throwing, the remaining steps still run, and the node's next start tries again. This
 * class is thread-safe, and its methods block.
 */
public record TaskCleanup(TaskFiles files, ContainerNetworks networks) {
  private static final Logger LOG = LoggerFactory.getLogger(TaskCleanup.class);

  /**
   * Deletes the secret and config files of a task that has exited or will never start. They are no
   * longer needed, because a task is never restarted.
   */
  void ended(TaskId task) {
    step("the files of task " + task, () -> files.delete(task));
  }

  /**
   * Deletes the secret and config files of a task of a dead swarm, whose container has been
   * removed.
   *
   * @param labels the labels of that container
   * @param mountSources the host paths that the container has mounted
   */
  void orphaned(TaskId task, Map<String, String> labels, List<String> mountSources) {
    files.found(task, labels, mountSources);
    ended(task);
  }

  /** Deletes the files and releases the networks of a task whose container has been removed. */
  void removed(TaskId task) {
    ended(task);
    step("the networks of task " + task, () -> networks.release(task));
  }

  /**
   * Removes the files and networks that previous runs of the node left behind, except for those of
   * the given tasks.
   *
   * @param sharesFiles whether the directory of the files also has those of another node, so that
   *     all files must stay
   */
  void keepOnly(Set<TaskId> tasks, boolean sharesFiles) {
    if (!sharesFiles) {
      step("the files of earlier tasks", () -> files.deleteAllBut(tasks));
    }
    step("the networks of earlier tasks", networks::removeAbandoned);
  }

  /**
   * Deletes the node's directory for secrets and configs if it is empty. This is called when the
   * runtime is closed or detached.
   */
  public void close() {
    step("the directory for secrets and configs", files::close);
  }

  private static void step(String what, Runnable removal) {
    try {
      removal.run();
    } catch (RuntimeException failure) {
      LOG.warn("{} could not be removed", what, failure);
    }
  }
}
