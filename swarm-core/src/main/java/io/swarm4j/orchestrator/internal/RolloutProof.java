package io.swarm4j.orchestrator.internal;

import io.swarm4j.model.Reason;
import io.swarm4j.model.Service;
import io.swarm4j.model.ServiceMode;
import io.swarm4j.model.Task;
import io.swarm4j.model.TaskHealth;
import io.swarm4j.model.TaskState;
import io.swarm4j.model.internal.TaskEnds;
import io.swarm4j.store.State;

/** Checks whether the tasks of a service's new spec have demonstrated that the spec can run. */
final class RolloutProof {
  private RolloutProof() {}

  /**
   * Checks whether an update that has no tasks to replace can complete immediately, without waiting
   * for a task to show that the new spec works. This is the case if the service has zero replicas,
   * or if a task of the current spec has already run.
   */
  static boolean isNeedless(State state, Service service) {
    return (service.spec().mode() instanceof ServiceMode.Replicated mode && mode.replicas() == 0)
        || hasAnyRun(state, service);
  }

  /**
   * Checks whether any task with the service's current spec has run. If the service had an
   * equivalent spec in the past, tasks that are left over from that time do not count.
   */
  static boolean hasAnyRun(State state, Service service) {
    return state.tasksOf(service.id()).stream()
        .filter(task -> hasRun(task) && !isPast(state, service, task))
        .anyMatch(task -> !OutdatedTasks.isOutdated(state, service, task));
  }

  /**
   * Checks whether a task is a leftover from before the current roll-out. A leftover has an earlier
   * spec version than the service. In addition, it must have been ordered to stop, have failed, or
   * have been replaced.
   */
  private static boolean isPast(State state, Service service, Task task) {
    if (service.updateStatus() == null || task.specVersion() >= service.specVersion()) {
      return false;
    } else if (!task.state().isTerminal()) {
      return !task.isDesiredAlive();
    }
    return ((task.state() == TaskState.FAILED && !TaskEnds.endedWithNode(task))
        || state.tasksIn(task.serviceId(), task.slot()).stream()
            .anyMatch(other -> other.generation() > task.generation()));
  }

  /**
   * Checks whether any task has attempted to run the service's current spec. A task counts if it is
   * meant to be running, or if it has terminated on its own.
   */
  static boolean hasAnyTried(State state, Service service) {
    return state.tasksOf(service.id()).stream()
        .filter(task -> task.isDesiredAlive() || TaskEnds.keepsResult(task))
        .anyMatch(task -> !OutdatedTasks.isOutdated(state, service, task));
  }

  /**
   * Checks whether a task has shown that it can run. A running task has shown this once it listens
   * on its declared ports. A terminated task counts if it had started, ended on its own, and was
   * healthy or had no health status.
   */
  static boolean hasRun(Task task) {
    TaskHealth health = task.status().health();
    return isUpAndListening(task)
        || (TaskEnds.keepsResult(task)
            && task.status().container() != null
            && (health == null || health.state() == TaskHealth.State.HEALTHY));
  }

  /** Checks whether a task is running and listens on its declared ports. */
  static boolean isUpAndListening(Task task) {
    return task.state() == TaskState.RUNNING
        && !(task.status().reason() instanceof Reason.AwaitingHealth);
  }
}
