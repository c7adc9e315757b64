package io.swarm4j.model.internal;

import io.swarm4j.model.Reason;
import io.swarm4j.model.Task;

/** Classifies the reasons why the scheduler has left a task pending. */
public final class TaskWaits {
  private TaskWaits() {}

  /**
   * Returns whether the task is pending because no node is suitable or because it would exceed its
   * scope's quota.
   */
  public static boolean isUnschedulable(Task task) {
    return task.status().reason() instanceof Reason.NoSuitableNode || isWaitingForQuota(task);
  }

  /** Returns whether the task is pending because it would exceed its scope's quota. */
  public static boolean isWaitingForQuota(Task task) {
    return task.status().reason() instanceof Reason.Quota;
  }
}
