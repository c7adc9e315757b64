package io.swarm4j.store.internal.history;

import io.swarm4j.model.NodeId;
import io.swarm4j.model.Reason;
import io.swarm4j.model.Task;
import io.swarm4j.model.TaskId;
import io.swarm4j.model.TaskState;
import io.swarm4j.model.TaskStatus;
import java.time.Instant;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The values that a task had before a change. The history stores them so that the change can be
 * undone. Fields that did not change are null or empty.
 *
 * @param moved whether the task's node changed
 * @param nodeId the previous node if {@code moved} is true, or null if the task had no node
 * @param state the previous state, or null if the whole status is unchanged
 * @param reason the previous reason in the task's status. It is null if the task was progressing
 *     normally, or if {@code waited} is true
 * @param waited whether the task was waiting for the older task that it replaces. The id of the
 *     older task is stored separately
 */
record TaskWas(
    @Nullable TaskState desiredState,
    boolean moved,
    @Nullable NodeId nodeId,
    @Nullable TaskState state,
    String message,
    String err,
    @Nullable Reason reason,
    boolean waited) {

  TaskWas {
    message = Objects.requireNonNullElse(message, "");
    err = Objects.requireNonNullElse(err, "");
  }

  static boolean isOfNote(Task before, Task after) {
    TaskStatus was = before.status();
    TaskStatus is = after.status();
    return was.state() != is.state()
        || before.desiredState() != after.desiredState()
        || !Objects.equals(before.nodeId(), after.nodeId())
        // A new error text is not recorded in the history while the task waits to become healthy,
        // because the text then changes with the task's output.
        || (!was.err().equals(is.err()) && !(is.reason() instanceof Reason.AwaitingHealth))
        || !Objects.equals(was.reason(), is.reason());
  }

  @SuppressWarnings("ReferenceEquality") // Unchanged objects are shared, so identity is enough.
  static TaskWas of(Task before, Task after) {
    TaskStatus was = before.status();
    boolean same = was == after.status();
    boolean moved = !Objects.equals(before.nodeId(), after.nodeId());
    return new TaskWas(
        desired(before, after),
        moved,
        moved ? before.nodeId() : null,
        same ? null : was.state(),
        same ? "" : was.message(),
        same ? "" : was.err(),
        same ? null : common(was.reason()),
        !same && was.reason() instanceof Reason.AwaitingPredecessor);
  }

  /**
   * Returns whether this object equals the result of {@code of(before, after)}, without allocating
   * that result.
   */
  @SuppressWarnings("ReferenceEquality") // Unchanged objects are shared, so identity is enough.
  boolean isLike(Task before, Task after) {
    TaskStatus was = before.status();
    boolean same = was == after.status();
    return same == (state == null)
        && desiredState == desired(before, after)
        && (same || isLike(was))
        && (moved
            ? Objects.equals(nodeId, before.nodeId()) && !Objects.equals(nodeId, after.nodeId())
            : Objects.equals(before.nodeId(), after.nodeId()));
  }

  private boolean isLike(TaskStatus was) {
    return state == was.state()
        && message.equals(was.message())
        && err.equals(was.err())
        && waited == was.reason() instanceof Reason.AwaitingPredecessor
        && Objects.equals(reason, common(was.reason()));
  }

  private static @Nullable TaskState desired(Task before, Task after) {
    return before.desiredState() == after.desiredState() ? null : before.desiredState();
  }

  /**
   * Returns the part of a status reason that can be stored once for many similar task changes. This
   * is null for {@code InProgress} and {@code AwaitingPredecessor}, which are reconstructed from
   * other fields. Any other reason is returned unchanged.
   */
  private static @Nullable Reason common(@Nullable Reason reason) {
    return reason instanceof Reason.InProgress || reason instanceof Reason.AwaitingPredecessor
        ? null
        : reason;
  }

  /**
   * Returns a copy of {@code task} with the earlier values that this record holds, which undoes one
   * update of the task.
   *
   * @param at the timestamp of the previous status, or null if the status did not change
   * @param predecessor the task that this task was waiting for, or null if there was none
   */
  Task before(Task task, @Nullable Instant at, @Nullable TaskId predecessor) {
    return new Task(
        task.id(),
        task.meta(),
        task.serviceId(),
        task.specVersion(),
        task.slot(),
        moved ? nodeId : task.nodeId(),
        desiredState == null ? task.desiredState() : desiredState,
        status(task.status(), at, predecessor),
        task.attachments(),
        task.assigned(),
        task.iteration(),
        task.generation(),
        task.takeover());
  }

  private TaskStatus status(TaskStatus after, @Nullable Instant at, @Nullable TaskId predecessor) {
    if (state == null || at == null) {
      return after;
    }
    TaskStatus.ContainerStatus container = after.container();
    if (container != null && !state.isTerminal()) {
      container =
          state.isBefore(TaskState.STARTING)
              ? null
              : new TaskStatus.ContainerStatus(
                  container.id(),
                  container.pid(),
                  null,
                  container.exposedPorts(),
                  container.address(),
                  container.payloads(),
                  null,
                  null,
                  List.of());
    }
    Reason why = predecessor == null ? reason : new Reason.AwaitingPredecessor(predecessor);
    return new TaskStatus(state, at, message, err, why, container);
  }
}
