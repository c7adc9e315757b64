package io.swarm4j.model.internal;

import io.swarm4j.model.Reason;
import io.swarm4j.model.Task;

/** Classifies the reasons why the scheduler has left a task pending. */
public final class TaskWaits {
  /** The name of the check that keeps a task pending until the node with its data is back. */
  public static final String HOME = "swarm4j.volume-home";

  private TaskWaits() {}

  /** Returns whether the task waits for another writer of its storage. */
  public static boolean isWaitingForStorage(Task task) {
    return task.status().reason() instanceof Reason.AwaitingStorage
        || FormerTexts.awaitsStorage(task.status());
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
        && why.verdicts().getFirst().filter().equals(HOME);
  }

  /** Returns whether the task waits on its node until a local volume holds its data. */
  public static boolean isWaitingForVolume(Task task) {
    return task.status().reason() instanceof Reason.AwaitingVolume;
  }
}
