package io.swarm4j.model.internal;

import io.swarm4j.model.ClusterSpec;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/**
 * Defines the timeouts for heartbeats, registration and leases between a node and the leader. The
 * timeouts either follow Docker, or are derived from the swarm's failover time.
 *
 * <p>The node and the leader compute their timeouts from the same settings through this interface,
 * so that they agree on when a lease has expired. Implementations are immutable. Shorter timeouts
 * give faster failover, but tolerate shorter pauses and network outages.
 */
public sealed interface NodeTiming permits DockerTiming, FailoverTiming {

  static NodeTiming of(ClusterSpec spec) {
    return of(spec.failover(), spec.heartbeatPeriod());
  }

  /**
   * Returns the timeouts that are derived from the failover time, or Docker's timeouts for the
   * heartbeat period if the failover time is null.
   */
  static NodeTiming of(@Nullable Duration failover, Duration heartbeat) {
    return failover == null ? new DockerTiming(heartbeat) : new FailoverTiming(failover);
  }

  /**
   * Returns whether a failover time is configured for the swarm. The failover time limits how long
   * it may take to move the tasks of a lost node to other nodes. If it is configured, a node is
   * marked as down as soon as its lease has expired, and a node that shuts down hands its tasks
   * over to other nodes.
   */
  boolean hasFailoverTime();

  /** Returns the interval at which a node sends heartbeats. */
  Duration heartbeat();

  /**
   * Returns the time after which a node repeats an unanswered heartbeat.
   *
   * @param hasOtherManagers whether another manager can replace the leader that does not answer
   */
  Duration heartbeatRetry(boolean hasOtherManagers);

  /**
   * Returns the number of unanswered heartbeats that a node tolerates before it closes its
   * connection and reconnects.
   *
   * @param toldOfElections whether the node is notified when a new leader is elected
   */
  int maxUnansweredHeartbeats(boolean toldOfElections);

  /** Returns the maximum delay between two attempts of a node to register with the leader. */
  Duration maxBackoff();

  /**
   * Returns how long a node waits for the response to a registration.
   *
   * @param unanswered the number of preceding attempts that received no response
   */
  Duration registrationTimeout(int unanswered);

  /**
   * Returns the time window in which the leader counts a node's registrations for rate limiting.
   */
  Duration registrationWindow();

  /**
   * Returns the time that a node has to reconnect after its connection closes, before it is marked
   * as down.
   */
  Duration reconnect();

  /**
   * Returns the minimum extra time that the leader allows when many nodes must reconnect at once.
   * The leader marks the nodes that are still missing as down only after this time.
   */
  Duration minReconnectGrace();

  /**
   * Returns how long a node without contact with a manager keeps running a task that has the policy
   * {@code StopAfter(after)}.
   */
  Duration isolationLimit(Duration after);

  /**
   * Returns how long a node keeps running a task after the leader last acknowledged the node's
   * heartbeat. This applies to tasks with the disconnect policy {@code Fence}, which a node must
   * stop when it loses contact with the leader.
   *
   * @param after the duration of the task's {@code Fence} policy
   */
  Duration lease(Duration after);

  /**
   * Returns the stop grace period of a task that must stop because its lease has expired.
   *
   * @param own the stop grace period in the task's spec
   */
  Duration stopGrace(Duration own);

  /**
   * Returns how long the leader must wait after losing contact with a node before it may assume
   * that a fenced task there has stopped.
   *
   * <p>A fenced task must never overlap with its replacement, so it runs only while heartbeats
   * renew its lease. The result is longer than the sum of that {@linkplain #lease lease} and the
   * task's {@linkplain #stopGrace stop grace period}.
   *
   * @param after the duration in the task's {@code Fence} policy
   * @param ownGrace the stop grace period in the task's spec
   */
  Duration fence(Duration after, Duration ownGrace);
}
