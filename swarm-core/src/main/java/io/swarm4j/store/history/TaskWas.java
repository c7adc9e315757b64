package io.swarm4j.store.history;

import io.swarm4j.model.NodeId;
import io.swarm4j.model.Reason;
import io.swarm4j.model.Task;
import io.swarm4j.model.TaskId;
import io.swarm4j.model.TaskState;
import io.swarm4j.model.TaskStatus;
import java.time.Instant;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * What a task was before it came further. Components that are null are as after the change.
 *
 * @param moved whether {@code nodeId} was another one
 * @param nodeId its node; null if it had none
 * @param state null if the whole status is as after the change
 * @param reason null also where nothing held it up
 * @param waited whether it waited for its predecessor, whose id stands apart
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
        // the error of a task that does not listen yet follows its output
        || (!was.err().equals(is.err()) && !(is.reason() instanceof Reason.AwaitingHealth))
        || !Objects.equals(was.reason(), is.reason());
  }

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

  /** Whether it is equal to what {@link #of} says of a change, without making it. */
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

  /** A reason, unless it is told otherwise. */
  private static @Nullable Reason common(@Nullable Reason reason) {
    return reason instanceof Reason.InProgress || reason instanceof Reason.AwaitingPredecessor
        ? null
        : reason;
  }

  /**
   * The task before the change.
   *
   * @param at since when it was in its state; null if the status is as after the change
   * @param predecessor the one that it waited for, if it did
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
                  container.payloads());
    }
    Reason why = predecessor == null ? reason : new Reason.AwaitingPredecessor(predecessor);
    return new TaskStatus(state, at, message, err, why, container);
  }
}
