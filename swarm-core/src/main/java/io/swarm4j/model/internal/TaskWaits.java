package io.swarm4j.model.internal;

import io.swarm4j.model.Reason;
import io.swarm4j.model.Task;
import io.swarm4j.model.TaskState;

/** Classifies the reasons why the scheduler has left a task pending. */
public final class TaskWaits {
  /** The name of the check that keeps a task pending until the node with its data is back. */
  public static final String HOME = "swarm4j.volume-home";

  /** The start of the error text of a task that waits for another writer of its storage. */
  public static final String STORAGE = "its storage allows one writer, and belongs to ";

  /** The start of the error text of a task that cannot end before its node has been fenced. */
  public static final String FENCE = "the fence command must succeed before a takeover from node ";

  /**
   * The message of a writer of contested storage that was ordered to stop while it still waited.
   */
  public static final String NEVER_STARTED = "never started";

  private TaskWaits() {}

  /** Returns whether the task is known not to have been told to run. */
  public static boolean wasNeverReleased(Task task) {
    return !task.state().isAfter(TaskState.READY)
        && (task.desiredState() == TaskState.READY
            || task.status().message().equals(NEVER_STARTED));
  }

  /** Returns whether the task's status says that it waits for another writer of its storage. */
  public static boolean isWaitingForStorage(Task task) {
    return task.status().err().startsWith(STORAGE);
  }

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

  /** Returns whether the task is pending until the node with its volume data is back. */
  public static boolean isWaitingForHome(Task task) {
    return task.status().reason() instanceof Reason.NoSuitableNode why
        && why.verdicts().size() == 1
        && why.verdicts().get(0).filter().equals(HOME);
  }
}
