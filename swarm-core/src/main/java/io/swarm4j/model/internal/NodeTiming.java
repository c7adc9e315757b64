package io.swarm4j.model.internal;

import io.swarm4j.model.ClusterSpec;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/**
 * The timeouts between a node and the leader: Docker's, or those that follow from a failover time.
 */
public sealed interface NodeTiming permits DockerTiming, FailoverTiming {

  static NodeTiming of(ClusterSpec spec) {
    return of(spec.failover(), spec.heartbeatPeriod());
  }

  /** The timing for a failover time, or for a heartbeat period if there is none. */
  static NodeTiming of(@Nullable Duration failover, Duration heartbeat) {
    return failover == null ? new DockerTiming(heartbeat) : new FailoverTiming(failover);
  }

  /** Whether a node is down once its lease has expired, and hands its tasks over when it closes. */
  boolean hasFailoverTime();

  /** How often a node sends a heartbeat. */
  Duration heartbeat();

  /** When a node repeats a heartbeat that has had no answer. */
  Duration heartbeatRetry();

  /** The heartbeats without an answer after which a node gives its connection up. */
  int maxUnansweredHeartbeats(boolean toldOfElections);

  /** The longest wait between two attempts to register. */
  Duration maxBackoff();

  /** How long a node waits for the answer to a registration, after so many without one. */
  Duration registrationTimeout(int unanswered);

  /** The time in which the leader counts a node's registrations against their limit. */
  Duration registrationWindow();

  /** How long a node whose connection has closed may take to open another before it is down. */
  Duration reconnect();

  /** How long a leader waits at least for the last of many nodes. */
  Duration minReconnectGrace();

  /** How long a node runs a task with {@code StopAfter(after)} without an answer of a manager. */
  Duration isolationLimit(Duration after);

  /** How long a node runs a task with {@code Fence(after)} after a heartbeat that was answered. */
  Duration lease(Duration after);

  /** The grace period of a fenced task whose lease has expired; {@code own} is that of its spec. */
  Duration stopGrace(Duration own);

  /**
   * How long after the leader has last heard a node such a task has ended there: more than its
   * {@linkplain #lease lease} and its {@linkplain #stopGrace stop grace} together.
   */
  Duration fence(Duration after, Duration ownGrace);
}
