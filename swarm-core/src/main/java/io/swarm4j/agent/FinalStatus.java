package io.swarm4j.agent;

import io.swarm4j.agent.Container.Exit;
import io.swarm4j.model.Reason;
import io.swarm4j.model.TaskState;
import io.swarm4j.model.TaskStatus;
import io.swarm4j.model.TaskStatus.ContainerStatus;
import io.swarm4j.model.internal.TaskEnds;
import io.swarm4j.time.internal.Failures;
import java.time.Instant;
import org.jspecify.annotations.Nullable;

/**
 * Builds the final status of a task that has exited or failed without being stopped by the agent.
 */
final class FinalStatus {
  private FinalStatus() {}

  /**
   * Returns the final status of a task whose program has exited. The state is {@code COMPLETE} for
   * exit code 0 without a start failure, and {@code FAILED} otherwise.
   */
  static TaskStatus exited(TaskStatus last, Instant now, Exit exit) {
    if (TaskEnds.OUTAGE.equals(exit.reason())) {
      // A task that was shut down is replaced whatever its restart policy says.
      return of(last, now, TaskState.SHUTDOWN, "shutdown", "", exit.reason());
    }
    if (exit.code() != 0) {
      String detail = exit.outOfMemory() ? "out of memory" : exit.message();
      String err =
          "task: non-zero exit (" + exit.code() + ")" + (detail.isEmpty() ? "" : ": " + detail);
      if (TaskEnds.KILLED_UNDER_POLICY.equals(exit.reason())) {
        return TaskEnds.marked(
            of(last, now, TaskState.FAILED, "started", err, new Reason.Exited(exit.code())),
            TaskStatus.Mark.KILLED_UNDER_POLICY);
      }
      TaskStatus failed = of(last, now, TaskState.FAILED, "started", err, exit.reason());
      return TaskEnds.KILLED.equals(exit.reason())
          ? TaskEnds.marked(failed, TaskStatus.Mark.KILLED_BY_FAULT)
          : failed;
    }
    return exit.reason() instanceof Reason.StartFailed
        ? of(last, now, TaskState.FAILED, "started", exit.message(), exit.reason())
        : of(last, now, TaskState.COMPLETE, "finished", "", exit.reason());
  }

  /**
   * Returns the final status of a task for which a runtime operation has failed. The state is
   * {@code REJECTED} if the task had not reached {@code STARTING}, and {@code FAILED} otherwise.
   */
  static TaskStatus failed(TaskStatus last, Instant now, Throwable failure) {
    Throwable cause = Failures.cause(failure);
    String text = Failures.message(cause);
    Reason reason =
        cause instanceof TaskFailure typed ? typed.reason() : new Reason.StartFailed(text);
    return last.state().isBefore(TaskState.STARTING)
        ? of(last, now, TaskState.REJECTED, "preparing", text, reason)
        : of(last, now, TaskState.FAILED, "starting", text, reason);
  }

  /**
   * Adds the container's exit code to a final status, if the code is known. A job's task that has
   * returned a result becomes {@code COMPLETE}, regardless of why it ended.
   */
  static TaskStatus withExit(TaskStatus end, @Nullable Exit exit, boolean job) {
    ContainerStatus ran = end.container();
    if (exit == null || ran == null) {
      return end;
    }
    ContainerStatus ended = ran.ended(exit.code());
    return job && exit.result() != null
        ? of(end, end.at(), TaskState.COMPLETE, "finished", "", exit.reason())
            .withContainer(ended.withResult(exit.result()))
        : end.withContainer(ended);
  }

  private static TaskStatus of(
      TaskStatus last,
      Instant now,
      TaskState state,
      String message,
      String err,
      @Nullable Reason reason) {
    return new TaskStatus(state, now, message, err, reason, last.container(), last.health());
  }
}
