package io.swarm4j.orchestrator;

import io.swarm4j.model.Service;
import io.swarm4j.model.Task;
import io.swarm4j.model.TaskState;
import io.swarm4j.store.State;
import java.util.Comparator;
import java.util.List;

/**
 * Tasks that do the work of others of their slot: while those are unreachable, and until it turns
 * out which one keeps running.
 */
final class StandIns {
  private StandIns() {}

  /**
   * Whether another task of the slot, in reach, does or will do the work of {@code task}: one that
   * the current spec does not replace, or one of a spec that is no older.
   */
  static boolean hasOne(State state, Service service, Task task) {
    return state.tasksIn(service.id(), task.slot()).stream()
        .anyMatch(
            other ->
                !other.id().equals(task.id())
                    && isAtWork(other)
                    && (other.specVersion() >= task.specVersion()
                        || !OutdatedTasks.isOutdated(state, service, other)));
  }

  /**
   * The tasks of a slot that are to end because another one is reachable again. The survivor is the
   * oldest of those that are ready or, if none is, the oldest of all. A task that is still
   * unreachable ends only if it is younger. An older task with an outdated spec ends if it is back
   * before it has begun its work.
   */
  static List<Task> surplus(State state, Service service, List<Task> slot) {
    if (slot.size() < 2) {
      return List.of();
    }
    List<Task> present = rivals(state, service, slot);
    List<Task> inReach = present.stream().filter(StandIns::isAtWork).sorted(BY_AGE).toList();
    if (inReach.isEmpty()) {
      return List.of();
    }
    Task kept =
        inReach.stream().filter(task -> task.status().isReady()).findFirst().orElse(inReach.get(0));
    return slot.stream()
        .filter(task -> !task.id().equals(kept.id()))
        .filter(
            task ->
                present.contains(task)
                    ? isAtWork(task) || (kept.status().isReady() && isYounger(task, kept))
                    : isIdle(task) && isYounger(kept, task))
        .toList();
  }

  /** The living tasks that take over from none; of those that are up to date, if there are any. */
  private static List<Task> rivals(State state, Service service, List<Task> slot) {
    List<Task> living =
        slot.stream()
            .filter(task -> task.isDesiredAlive() && !task.state().isTerminal())
            .filter(task -> Takeovers.predecessors(slot, task).isEmpty())
            .toList();
    List<Task> upToDate =
        living.stream().filter(task -> !OutdatedTasks.isOutdated(state, service, task)).toList();
    return upToDate.isEmpty() ? living : upToDate;
  }

  private static boolean isIdle(Task task) {
    return isAtWork(task) && task.state().isBefore(TaskState.STARTING);
  }

  private static final Comparator<Task> BY_AGE = Comparator.comparingLong(Task::generation);

  private static boolean isYounger(Task task, Task other) {
    return BY_AGE.compare(task, other) > 0;
  }

  /** Whether it works or, having ended while it waited for its turn, will be replaced in that. */
  private static boolean isAtWork(Task task) {
    return task.isDesiredAlive()
        && (task.state().isTerminal()
            ? task.desiredState() == TaskState.READY
            : !LostNodes.isCutOff(task));
  }
}
