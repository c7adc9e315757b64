package io.swarm4j.scheduler.internal;

import io.swarm4j.model.Takeover;
import io.swarm4j.model.Task;
import io.swarm4j.model.TaskId;
import io.swarm4j.model.TaskState;
import io.swarm4j.orchestrator.internal.Takeovers;
import io.swarm4j.store.State;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Finds the running tasks that are about to be replaced by the tasks that are being scheduled. The
 * scheduler ignores the old tasks when it spreads a service over the nodes, so that the
 * distribution is even after they have stopped.
 */
final class Leaving {
  /**
   * The maximum number of unscheduled tasks for which {@link #nodes} looks up the tasks that they
   * replace. The limit is higher than the number of tasks that one transaction can assign to nodes.
   */
  private static final int MAX_COUNT = 256;

  static final int[] NONE = {};

  private Leaving() {}

  /**
   * Finds the running tasks that the waiting tasks will replace, and returns the {@link NodeTable}
   * indexes of their nodes. Returns an empty array if the service limits its replicas per node.
   */
  static int[] nodes(WaitingTasks waiting, State state, ClusterModel model) {
    if (waiting.group.maxPerNode > 0 || !takesOver(waiting, state)) {
      return NONE;
    }
    return waiting.first(MAX_COUNT).stream()
        .flatMap(id -> before(state, id).stream())
        .mapToInt(task -> model.activeOn(task.id()))
        .filter(slot -> slot >= 0)
        .toArray();
  }

  /**
   * Checks whether the waiting tasks are replacements for running tasks. Only the first waiting
   * task is examined, because the replacements for one update or one move between nodes are queued
   * together.
   */
  private static boolean takesOver(WaitingTasks waiting, State state) {
    return waiting.first(1).stream().anyMatch(id -> !before(state, id).isEmpty());
  }

  /**
   * Returns the tasks that {@code next} replaces, if {@code next} waits for them to stop before it
   * starts. The scheduler can then give their resources to {@code next}. Otherwise returns an empty
   * list.
   */
  static List<Task> room(Task next, State state) {
    Takeover takeover = next.takeover();
    return takeover == null || takeover.startsFirst() || next.desiredState() != TaskState.READY
        ? List.of()
        : Takeovers.predecessors(state, next);
  }

  private static List<Task> before(State state, @Nullable TaskId id) {
    Task task = id == null ? null : state.task(id);
    return task == null || SchedulingState.of(task) != SchedulingState.WAITING
        ? List.of()
        : Takeovers.predecessors(state, task);
  }
}
