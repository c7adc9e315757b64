package io.swarm4j;

import io.swarm4j.model.TaskId;
import java.util.List;

/**
 * A report of which tasks have received a new version of a secret or config. {@link Secrets#rotate}
 * and {@link Configs#rotate} return it.
 *
 * @param name the name of the secret or config
 * @param version the number of the new version
 * @param uses the tasks that use the secret or config, ordered by service and slot
 */
public record Rotation(String name, int version, List<Use> uses) {
  /**
   * Creates a report with an immutable copy of the uses.
   *
   * @param name the name of the secret or config
   * @param version the number of the new version
   * @param uses the tasks that use the secret or config, ordered by service and slot
   */
  public Rotation {
    uses = List.copyOf(uses);
  }

  /** {@return whether every task that uses the secret or config has confirmed the new version} */
  public boolean isComplete() {
    return uses.stream().allMatch(Use::confirmed);
  }

  /** {@return the tasks that have not confirmed the new version} */
  public List<Use> unconfirmed() {
    return uses.stream().filter(use -> !use.confirmed()).toList();
  }

  /**
   * The rotation status of one task that uses the secret or config.
   *
   * @param task the id of the task
   * @param taskName the name of the task, such as {@code web.4}
   * @param hostname the host name of the task's node, or an empty string if the task has no node
   *     yet
   * @param means how the task receives the new version
   * @param confirmed whether the task's node has confirmed that the task has the new version
   */
  public record Use(
      TaskId task, String taskName, String hostname, Means means, boolean confirmed) {}

  /** The ways in which a task receives a new version of a secret or config. */
  public enum Means {
    /** The task is replaced by a new task that has the new version. */
    RESTARTED,
    /** The file is replaced in the running task, and the task receives a signal. */
    SIGNALLED,
    /** The file is replaced in the running task, without a signal. */
    REPLACED
  }
}
