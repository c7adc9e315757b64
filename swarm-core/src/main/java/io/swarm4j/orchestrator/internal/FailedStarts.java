package io.swarm4j.orchestrator.internal;

import io.swarm4j.model.Service;
import io.swarm4j.model.SlotKey;
import io.swarm4j.model.Task;
import io.swarm4j.model.TaskState;
import io.swarm4j.model.UpdateStatus;
import io.swarm4j.model.internal.TaskEnds;
import io.swarm4j.store.State;
import io.swarm4j.store.Transaction;
import java.time.Instant;
import java.util.List;
import java.util.Objects;

/**
 * Resumes an update that has paused because a new task never started, for example without its image
 * or the source of a mount. Such a failure says nothing about the new version, and its cause may
 * have gone by the time that the spec is applied again.
 *
 * <p>The cause of a pause is derived from the stored tasks. A resumed update keeps its start time,
 * so that the same tasks show the updater with which slots it must begin.
 */
public final class FailedStarts {

  private FailedStarts() {}

  /** Resumes the service's update if a failed start has paused it, and returns the service. */
  public static Service resume(Transaction tx, Service service) {
    UpdateStatus status = service.updateStatus();
    if (status == null
        || status.state() != UpdateStatus.State.PAUSED
        || service.hold() != null
        || !arePausing(tx, service, status)) {
      return service;
    }
    return tx.put(
        service.withUpdateStatus(
            new UpdateStatus(
                UpdateStatus.State.UPDATING, status.startedAt(), null, "update in progress")));
  }

  private static boolean arePausing(State state, Service service, UpdateStatus status) {
    Instant paused = pausedAt(service, status);
    List<Task> ended = endedTasks(state, service, status);
    List<Task> causes =
        ended.stream().filter(task -> !task.meta().createdAt().isAfter(paused)).toList();
    // A slot that keeps failing pushes the first failure out of the task history.
    return !ended.isEmpty()
        && (causes.isEmpty() ? ended : causes).stream().allMatch(TaskEnds::hasNeverStarted);
  }

  /** Returns the time at which a paused update or rollback has paused. */
  public static Instant pausedAt(Service service, UpdateStatus status) {
    Instant ended = service.rollouts().isEmpty() ? null : service.rollouts().getFirst().endedAt();
    return Objects.requireNonNullElse(ended, status.startedAt());
  }

  /** Returns the slots in which a task of the current update never started, and none runs. */
  public static List<SlotKey> slots(State state, Service service, UpdateStatus status) {
    return endedTasks(state, service, status).stream()
        .filter(TaskEnds::hasNeverStarted)
        .map(Task::slot)
        .distinct()
        .filter(slot ->
            state.tasksIn(service.id(), slot).stream()
                .filter(task -> task.isDesiredAlive() && task.state() == TaskState.RUNNING)
                .allMatch(task -> OutdatedTasks.isOutdated(state, service, task)))
        .sorted()
        .toList();
  }

  private static List<Task> endedTasks(State state, Service service, UpdateStatus status) {
    return state.tasksOf(service.id()).stream()
        .filter(TaskEnds::keepsResult)
        .filter(task -> !task.meta().updatedAt().isBefore(status.startedAt()))
        .filter(task -> !OutdatedTasks.isOutdated(state, service, task))
        .toList();
  }
}
