package io.swarm4j.agent;

import io.swarm4j.model.NodeId;
import io.swarm4j.model.Reason;
import io.swarm4j.model.TaskState;
import io.swarm4j.model.TaskStatus;
import java.time.Duration;
import java.time.Instant;
import java.util.Objects;

/**
 * Why a task is stopped, and what follows from that.
 *
 * @param grace the time between the stop signal and the forced end
 * @param state the task's final state; the next three complete its status
 * @param reported whether the agent reports that status as it does any other
 */
record StopCause(
    Duration grace, TaskState state, String message, String err, Reason reason, boolean reported) {

  /** A manager has told it to end. */
  static StopCause desired(Duration grace, TaskStatus told) {
    Reason reason = Objects.requireNonNullElse(told.reason(), new Reason.Stopped("desired"));
    return new StopCause(
        grace, TaskState.SHUTDOWN, "shutdown", told.isStopping() ? "" : told.err(), reason, true);
  }

  static StopCause unhealthy(Duration grace, Reason.Unhealthy reason) {
    String err = "task: non-zero exit (137): unhealthy container";
    return new StopCause(grace, TaskState.FAILED, "unhealthy", err, reason, true);
  }

  static StopCause nodeShutDown(Duration grace, NodeId node) {
    return withNode(grace, node, ShutdownReport.WHY);
  }

  static StopCause leaseExpired(Duration grace, NodeId node) {
    return withNode(grace, node, "the lease of its node has expired");
  }

  /** Its disconnect policy allows no more than {@code silence} without a manager. */
  static StopCause isolated(Duration grace, NodeId node, Duration silence) {
    String why = "the node heard of no manager for " + silence;
    return new StopCause(
        grace, TaskState.FAILED, "stopped", why, new Reason.NodeLost(node, why), true);
  }

  private static StopCause withNode(Duration grace, NodeId node, String why) {
    return new StopCause(
        grace, TaskState.SHUTDOWN, "shutdown", why, new Reason.NodeLost(node, why), true);
  }

  StopCause because(Reason other) {
    return new StopCause(grace, state, message, err, other, reported);
  }

  /** The same for a node that has no session to report in, and will have none. */
  StopCause unreported() {
    return new StopCause(grace, state, message, err, reason, false);
  }

  /** The final status of a task whose status was {@code last}. */
  TaskStatus end(TaskStatus last, Instant now) {
    return new TaskStatus(state, now, message, err, reason, last.container(), last.health());
  }
}
