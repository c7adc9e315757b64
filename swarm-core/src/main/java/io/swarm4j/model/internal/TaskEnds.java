package io.swarm4j.model.internal;

import io.swarm4j.model.Reason;
import io.swarm4j.model.Task;
import io.swarm4j.model.TaskState;

/** Tells a task's own failure from the loss of its node, although both are listed as failed. */
public final class TaskEnds {
  /** The error of a task that a node no longer has after its restart. */
  public static final String NODE_RESTARTED = "the node was restarted, and what ran is gone";

  private TaskEnds() {}

  /** Whether a task has failed or was rejected, and not because its node was lost. */
  public static boolean isOwnFailure(Task task) {
    return task.state() == TaskState.REJECTED
        || (task.state() == TaskState.FAILED && !isWithItsNode(task));
  }

  /** Whether its node has ended a task, or lost it, for a reason of the node's own. */
  public static boolean isWithItsNode(Task task) {
    return (task.state() == TaskState.SHUTDOWN || task.state() == TaskState.FAILED)
        && task.status().reason() instanceof Reason.NodeLost;
  }
}
