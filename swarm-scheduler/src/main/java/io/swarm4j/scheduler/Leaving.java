package io.swarm4j.scheduler;

import io.swarm4j.model.Takeover;
import io.swarm4j.model.Task;
import io.swarm4j.model.TaskId;
import io.swarm4j.model.TaskState;
import io.swarm4j.orchestrator.Takeovers;
import io.swarm4j.store.State;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Tasks that run until others have taken over from them, which are placed now: to spread a service
 * is to spread what stays, so that the earlier ones do not count.
 */
final class Leaving {
  /** More tasks than one transaction places. */
  private static final int MAX_COUNT = 256;

  private static final int[] NONE = {};

  private Leaving() {}

  /** The slots of their nodes, one for each such task. */
  static int[] nodes(WaitingTasks waiting, State state, ClusterModel model) {
    if (waiting.group.mostPerNode > 0 || !takesOver(waiting, state)) {
      return NONE;
    }
    return waiting.first(MAX_COUNT).stream()
        .flatMap(id -> before(state, id).stream())
        .mapToInt(task -> model.activeOn(task.id()))
        .filter(slot -> slot >= 0)
        .toArray();
  }

  /** Those of an update or a move come together, so that the first one tells. */
  private static boolean takesOver(WaitingTasks waiting, State state) {
    return waiting.first(1).stream().anyMatch(id -> !before(state, id).isEmpty());
  }

  /** The tasks whose room on a node one gets that starts only after their end. */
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
