package io.swarm4j.orchestrator;

import io.swarm4j.model.Reason;
import io.swarm4j.model.Service;
import io.swarm4j.model.ServiceMode;
import io.swarm4j.model.Task;
import io.swarm4j.model.TaskHealth;
import io.swarm4j.model.TaskState;
import io.swarm4j.model.internal.TaskEnds;
import io.swarm4j.store.State;

/** Tells whether the tasks of a release have shown that it can run. */
final class RolloutProof {
  private RolloutProof() {}

  /** Whether a roll-out that has no task to replace is complete as it is. */
  static boolean isNeedless(State state, Service service) {
    return (service.spec().mode() instanceof ServiceMode.Replicated mode && mode.replicas() == 0)
        || hasAnyRun(state, service);
  }

  /** Whether a task of the current spec has run, and is not one of an earlier release. */
  static boolean hasAnyRun(State state, Service service) {
    return state.tasksOf(service.id()).stream()
        .filter(task -> hasRun(task) && !isPast(state, service, task))
        .anyMatch(task -> !OutdatedTasks.isOutdated(state, service, task));
  }

  /**
   * Whether a task is of an earlier spec than the roll-out, and is being removed, has failed or got
   * a successor.
   */
  private static boolean isPast(State state, Service service, Task task) {
    if (service.updateStatus() == null || task.specVersion() >= service.specVersion()) {
      return false;
    } else if (!task.state().isTerminal()) {
      return !task.isDesiredAlive();
    }
    return ((task.state() == TaskState.FAILED && !TaskEnds.isWithItsNode(task))
        || state.tasksIn(task.serviceId(), task.slot()).stream()
            .anyMatch(other -> other.generation() > task.generation()));
  }

  /** Whether a task of the current spec is to run, or has failed to. */
  static boolean hasAnyTried(State state, Service service) {
    return state.tasksOf(service.id()).stream()
        .filter(task -> task.isDesiredAlive() || RestartHistory.endedByItself(task))
        .anyMatch(task -> !OutdatedTasks.isOutdated(state, service, task));
  }

  /** Whether a task is at work, or has ended by itself after it had started and was healthy. */
  static boolean hasRun(Task task) {
    TaskHealth health = task.status().health();
    return isAtWork(task)
        || (RestartHistory.endedByItself(task)
            && task.status().container() != null
            && (health == null || health.state() == TaskHealth.State.HEALTHY));
  }

  /** Whether a task runs and listens on its declared ports. */
  static boolean isAtWork(Task task) {
    return task.state() == TaskState.RUNNING
        && !(task.status().reason() instanceof Reason.AwaitingHealth);
  }
}
