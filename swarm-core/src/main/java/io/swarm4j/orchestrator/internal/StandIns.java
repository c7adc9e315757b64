package io.swarm4j.orchestrator.internal;

import io.swarm4j.model.Service;
import io.swarm4j.model.Task;
import io.swarm4j.model.TaskState;
import io.swarm4j.store.State;
import java.util.Comparator;
import java.util.List;

/**
 * Decides which task keeps running when one replica of a service has several active tasks. This
 * happens when the node of a task becomes unreachable, a replacement is started, and the node then
 * reconnects. The replacement is called a stand-in.
 */
final class StandIns {
  private StandIns() {}

  /**
   * Checks whether another task in the same slot can do the work of {@code task}. The other task
   * must be desired to run, and its node must not be lost. It must also match the service's current
   * spec, or have a spec version at least as new as that of {@code task}.
   */
  static boolean hasOne(State state, Service service, Task task) {
    return state.tasksIn(service.id(), task.slot()).stream()
        .anyMatch(other ->
            !other.id().equals(task.id())
                && isAtWork(other)
                && (other.specVersion() >= task.specVersion()
                    || !OutdatedTasks.isOutdated(state, service, other)));
  }

  /**
   * Returns the tasks to stop when a slot has several active tasks. This happens, for example, when
   * an unreachable task was replaced and then becomes reachable again.
   *
   * <p>The oldest ready task is kept. If no task is ready, the oldest reachable task is kept. A
   * task that is still unreachable is stopped only if the kept task is older and ready.
   *
   * <p>Tasks with the current spec take precedence over outdated tasks. An outdated task is stopped
   * here only if it is reachable, has not started yet, and is older than the kept task.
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
        inReach.stream()
            .filter(task -> task.status().isReady())
            .findFirst()
            .orElse(inReach.getFirst());
    return slot.stream()
        .filter(task -> !task.id().equals(kept.id()))
        .filter(task ->
            present.contains(task)
                ? isAtWork(task) || (kept.status().isReady() && isYounger(task, kept))
                : isIdle(task) && isYounger(kept, task))
        .toList();
  }

  /**
   * Returns the tasks that compete for a slot. These are the tasks that should be running and have
   * not terminated, except for those that are still waiting to replace another task. If any of them
   * has the current spec, tasks with an outdated spec are left out.
   */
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

  /**
   * Checks whether a task occupies its replica slot, which means that it should be running and its
   * node is reachable. A task that terminated while it was waiting to start also occupies its slot.
   * Such a task will be replaced when its restart delay has passed.
   */
  private static boolean isAtWork(Task task) {
    return task.isDesiredAlive()
        && (task.state().isTerminal()
            ? task.desiredState() == TaskState.READY
            : !LostNodes.isCutOff(task));
  }
}
