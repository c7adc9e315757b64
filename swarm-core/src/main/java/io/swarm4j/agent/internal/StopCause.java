package io.swarm4j.agent.internal;

import io.swarm4j.model.NodeId;
import io.swarm4j.model.Reason;
import io.swarm4j.model.TaskState;
import io.swarm4j.model.TaskStatus;
import io.swarm4j.model.internal.FormerTexts;
import java.time.Duration;
import java.time.Instant;
import java.util.Objects;
import java.util.Set;

/**
 * Describes why the agent stops a task, and which final status the task gets. The components {@code
 * state}, {@code message}, {@code err} and {@code reason} are the fields of that status.
 *
 * @param grace the time between the stop signal and killing the task
 * @param state the task's final state
 * @param reported whether the agent sends the final status to the leader over its regular session
 */
record StopCause(
    Duration grace, TaskState state, String message, String err, Reason reason, boolean reported) {

  /**
   * Returns the stop cause for a task that the leader has ordered to stop.
   *
   * @param told the task's status as received from the leader, which supplies the reason
   */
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
    return withNode(grace, node, FormerTexts.SHUT_DOWN);
  }

  static StopCause leaseExpired(Duration grace, NodeId node) {
    return withNode(grace, node, "the lease of its node has expired");
  }

  /**
   * Returns the cause for stopping a task whose node has lost contact with the managers.
   *
   * @param silence how long the task's disconnect policy lets the task run without contact
   */
  static StopCause isolated(Duration grace, NodeId node, Duration silence) {
    String why = "the node had no contact with a manager for " + silence;
    return new StopCause(
        grace, TaskState.FAILED, "stopped", why, new Reason.NodeLost(node, why), true);
  }

  /**
   * Returns a cause that lies with the node instead of the task. The leader replaces such a task
   * without a delay, regardless of its restart policy.
   */
  static StopCause withNode(Duration grace, NodeId node, String why) {
    return new StopCause(
        grace, TaskState.SHUTDOWN, "shutdown", why, new Reason.NodeLost(node, why), true);
  }

  StopCause because(Reason other) {
    return new StopCause(grace, state, message, err, other, reported);
  }

  /**
   * Returns a copy of this cause that stops a task without reporting its final status to the
   * leader. This is used after the node has closed its session permanently.
   */
  StopCause unreported() {
    return new StopCause(grace, state, message, err, reason, false);
  }

  /**
   * Returns the final status of the stopped task, keeping the container and health details of
   * {@code last}.
   */
  TaskStatus end(TaskStatus last, Instant now) {
    return new TaskStatus(
        state, now, message, err, reason, last.container(), last.health(), Set.of(), null);
  }
}
