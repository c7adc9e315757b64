package io.swarm4j.agent.internal;

import io.swarm4j.agent.Container.Exit;
import io.swarm4j.agent.TaskFailure;
import io.swarm4j.agent.internal.EndFacts.Watch;
import io.swarm4j.agent.internal.protocol.Assignment;
import io.swarm4j.model.NodeId;
import io.swarm4j.model.Reason;
import io.swarm4j.model.RestartPolicy.RestartCondition;
import io.swarm4j.model.ServiceSpec;
import io.swarm4j.model.TaskState;
import io.swarm4j.model.TaskStatus;
import io.swarm4j.model.TaskStatus.ContainerStatus;
import io.swarm4j.model.TaskStatus.EndCause;
import io.swarm4j.model.internal.ComposeProject;
import io.swarm4j.model.internal.TaskEnds;
import io.swarm4j.time.internal.Failures;
import java.time.Duration;
import java.time.Instant;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Decides the cause and the final status of a task that has exited or failed while the agent was
 * not stopping it. All runtimes share these rules, which {@code docs/health.md} explains.
 */
final class FinalStatus {
  /** The exit code of a program that a signal has ended is this number plus the signal's. */
  private static final int SIGNALLED = 128;

  /** The exit codes of an orderly stop, a kill, and a container that its engine has lost. */
  private static final Set<Integer> CODES_OF_A_SHUTDOWN = Set.of(0, 137, 255);

  private static final String STOPPED_BY_CLIENT =
      "task: stopped by another client of the container engine";

  private static final String MAY_BE_STOPPED =
      "the container has exited while no node was watching, and may have been stopped";

  private FinalStatus() {}

  /** Returns the cause of an exit. */
  private static EndCause causeOf(Exit exit, EndFacts facts, boolean job) {
    if (TaskEnds.OUTAGE.equals(exit.reason())) {
      return EndCause.SWARM;
    } else if (!(exit.reason() instanceof Reason.Exited)) {
      return EndCause.ITSELF;
    }
    return switch (facts.stop()) {
      case BY_NODE -> EndCause.SWARM;
      case BY_CLIENT -> EndCause.OTHER_CLIENT;
      case BY_ENGINE -> EndCause.SHUTDOWN;
      case NONE ->
          (facts.restartedUnseen() || (job && facts.watch() == Watch.NONE))
                  && (CODES_OF_A_SHUTDOWN.contains(exit.code())
                      || exit.code() == SIGNALLED + facts.stopSignal())
              ? EndCause.UNKNOWN
              : EndCause.ITSELF;
    };
  }

  /**
   * Returns the final status of a task whose program has exited.
   *
   * @param assignment the task's assignment, or null for an adopted task that has none yet
   */
  static TaskStatus exited(
      TaskStatus last,
      Instant now,
      Exit exit,
      EndFacts facts,
      NodeId node,
      @Nullable Assignment assignment) {
    if (TaskEnds.OUTAGE.equals(exit.reason())) {
      // A task that was shut down is replaced whatever its restart policy says.
      return of(last, now, TaskState.SHUTDOWN, "shutdown", "", exit.reason());
    }
    ServiceSpec spec = assignment == null ? null : assignment.service();
    boolean job = spec != null && spec.mode().isJob();
    EndCause cause = causeOf(exit, facts, job);
    TaskStatus status =
        switch (cause) {
          case ITSELF -> result(last, now, exit);
          case SWARM ->
              assignment == null || assignment.task().isDesiredAlive()
                  ? lost(last, now, node, "the node ended while it was stopping the task")
                  : StopCause.desired(Duration.ZERO, assignment.task().status()).end(last, now);
          case OTHER_CLIENT ->
              job && exit.code() == 0
                  ? of(last, now, TaskState.FAILED, "started", STOPPED_BY_CLIENT, exit.reason())
                  : result(last, now, exit);
          case SHUTDOWN -> lost(last, now, node, "the container engine has shut down");
          case UNKNOWN -> {
            if (spec == null
                || spec.task().effectiveRestart().condition() != RestartCondition.NONE) {
              yield lost(last, now, node, MAY_BE_STOPPED);
            }
            String err = "task: the outcome is unknown, because " + MAY_BE_STOPPED;
            yield job
                ? of(last, now, TaskState.FAILED, "started", err, exit.reason())
                : result(last, now, exit);
          }
        };
    if (cause != EndCause.ITSELF) {
      return status.withEndCause(cause);
    }
    // A server exits with 0 on docker stop. The wait for a compose file must not count that.
    boolean mayBeStopped =
        facts.watch() != Watch.LIVE
            && status.state() == TaskState.COMPLETE
            && spec != null
            && ComposeProject.includes(spec)
            && !job;
    return mayBeStopped ? status.withEndCause(EndCause.UNKNOWN) : status;
  }

  private static TaskStatus lost(TaskStatus last, Instant now, NodeId node, String why) {
    return StopCause.withNode(Duration.ZERO, node, why).end(last, now);
  }

  /**
   * Returns the status that an exit code stands for. The state is {@code COMPLETE} for the code 0
   * without a start failure, and {@code FAILED} otherwise.
   */
  private static TaskStatus result(TaskStatus last, Instant now, Exit exit) {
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
    return new TaskStatus(
        state, now, message, err, reason, last.container(), last.health(), Set.of(), null);
  }
}
