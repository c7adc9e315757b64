package io.swarm4j.scheduler.internal;

import io.swarm4j.model.NodeId;
import io.swarm4j.model.SlotKey;
import io.swarm4j.model.Task;
import io.swarm4j.model.TaskState;
import io.swarm4j.model.internal.TaskWaits;
import org.jspecify.annotations.Nullable;

/**
 * The states of a task from the scheduler's point of view, as integer constants in lifecycle order.
 */
final class SchedulingState {
  /**
   * The scheduler ignores the task, because it has no addresses yet, is waiting for quota or for
   * the node with its data, has terminated, or was stopped before it was placed.
   */
  static final int NONE = 0;

  /** The task is waiting for a node. */
  static final int WAITING = 1;

  /** The task has a preassigned node, which the scheduler has yet to confirm. */
  static final int BOUND = 2;

  /** The task is assigned to a node and should be running. */
  static final int ACTIVE = 3;

  /** The task has been ordered to stop, but still holds resources on its node. */
  static final int PASSIVE = 4;

  private static final int KIND_BITS = 3;

  private SchedulingState() {}

  static int of(Task task) {
    TaskState state = task.state();
    if (state == TaskState.PENDING) {
      if (!task.isDesiredAlive()
          || TaskWaits.isWaitingForQuota(task)
          || TaskWaits.isWaitingForHome(task)) {
        return NONE;
      }
      return task.nodeId() == null ? WAITING : BOUND;
    }
    if (state == TaskState.NEW || state.isTerminal() || task.nodeId() == null) {
      return NONE;
    }
    return task.isDesiredAlive() ? ACTIVE : PASSIVE;
  }

  /**
   * Returns the only node on which a task may run, or null if the scheduler can choose any node.
   */
  static @Nullable NodeId boundTo(Task task) {
    boolean isBound =
        task.slot() instanceof SlotKey.OnNode || !task.state().isAfter(TaskState.PENDING);
    return isBound ? task.nodeId() : null;
  }

  /** Packs a scheduling state and a {@link NodeTable} slot into one integer. */
  static int code(int standing, int slot) {
    return slot << KIND_BITS | standing;
  }

  static int kind(int code) {
    return code & (1 << KIND_BITS) - 1;
  }

  static int slot(int code) {
    return code >>> KIND_BITS;
  }
}
