package io.swarm4j.model.internal;

import java.time.Duration;
import java.util.Collections;
import java.util.List;

/**
 * The timeouts for nodes, modeled on those of Docker. They apply unless the swarm is configured
 * with a failover time. The failover time limits how long it may take to move work off a lost node.
 *
 * @param heartbeat the heartbeat period. The actual interval between two heartbeats varies by a
 *     tenth
 */
public record DockerTiming(Duration heartbeat) implements NodeTiming {
  /** The number of heartbeat periods without contact after which a node is marked as down. */
  public static final int GRACE_BEATS = 3;

  /**
   * The maximum time that a node waits for the response to a registration, and also the maximum
   * delay between two attempts.
   */
  static final Duration MAX_WAIT = Duration.ofSeconds(8);

  private static final Duration USUAL_RETRY = Duration.ofSeconds(5);

  /** Below this heartbeat period, three usual retries leave a node too little time to reconnect. */
  private static final Duration SHORT_PERIOD = Duration.ofSeconds(4);

  @Override
  public boolean hasFailoverTime() {
    return false;
  }

  /**
   * Returns 5 seconds, or the heartbeat period if the node would otherwise give up a silent leader
   * too late. A new leader waits only six periods for its nodes. A node keeps waiting for the only
   * manager, because reconnecting would not help.
   */
  @Override
  public Duration heartbeatRetry(boolean hasOtherManagers) {
    return hasOtherManagers && heartbeat.compareTo(SHORT_PERIOD) < 0 ? heartbeat : USUAL_RETRY;
  }

  @Override
  public int maxUnansweredHeartbeats(boolean toldOfElections) {
    return GRACE_BEATS;
  }

  /**
   * Returns 8 seconds, or two heartbeat periods if that is shorter. A new leader waits only six
   * periods for its nodes, and would mark a healthy node as down during a longer delay.
   */
  @Override
  public Duration maxBackoff() {
    return Collections.min(List.of(MAX_WAIT, heartbeat.multipliedBy(2)));
  }

  @Override
  public Duration registrationTimeout(int unanswered) {
    return MAX_WAIT;
  }

  @Override
  public Duration registrationWindow() {
    return MAX_WAIT;
  }

  @Override
  public Duration reconnect() {
    return heartbeat.multipliedBy(GRACE_BEATS);
  }

  /**
   * Returns 30 seconds, regardless of the heartbeat period. An agent that a busy leader has turned
   * away retries sooner than that, so its node is not marked as down in the meantime.
   */
  @Override
  public Duration minReconnectGrace() {
    return Duration.ofSeconds(30);
  }

  /**
   * Returns how long a node keeps running a task after its last contact with a manager. The result
   * is {@code after}, but at least two heartbeat periods. The minimum is needed because even a
   * connected node has no contact for one period between heartbeats.
   */
  @Override
  public Duration isolationLimit(Duration after) {
    return Collections.max(List.of(after, heartbeat.multipliedBy(2)));
  }

  @Override
  public Duration lease(Duration after) {
    return isolationLimit(after);
  }

  @Override
  public Duration stopGrace(Duration own) {
    return own;
  }

  /**
   * Returns how long the leader waits before it assumes that a task has stopped on a node that no
   * longer responds. This applies to tasks with a {@code Fence} policy, which their node stops
   * after it has lost contact with the leader.
   *
   * <p>The result is the sum of the time until the node is marked as down, the policy's duration
   * {@code after}, the task's stop grace period, and one heartbeat period for the forced kill.
   */
  @Override
  public Duration fence(Duration after, Duration ownGrace) {
    return reconnect().plus(after).plus(ownGrace).plus(heartbeat);
  }
}
