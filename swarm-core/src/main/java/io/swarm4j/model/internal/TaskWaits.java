package io.swarm4j.model.internal;

import io.swarm4j.model.Reason;
import io.swarm4j.model.Task;

/** Why the scheduler has left a task pending. */
public final class TaskWaits {
  private TaskWaits() {}

  /** Whether no node takes a task, or the quota of its scope has no room for it. */
  public static boolean isRefused(Task task) {
    return task.status().reason() instanceof Reason.NoSuitableNode || isForQuota(task);
  }

  /** Whether the quota of its scope has no room for a task. */
  public static boolean isForQuota(Task task) {
    return task.status().reason() instanceof Reason.Quota;
  }
}
