package io.swarm4j.model.internal;

import java.time.Duration;
import java.util.Collections;
import java.util.List;

/**
 * The timeouts of a swarm without a failover time, which are Docker's.
 *
 * @param heartbeat the period, which varies by a tenth between two heartbeats
 */
public record DockerTiming(Duration heartbeat) implements NodeTiming {
  /** Heartbeat periods without a sign of life after which a node is down. */
  public static final int GRACE_BEATS = 3;

  /** The longest wait for an answer to a registration, and between two attempts. */
  static final Duration MAX_WAIT = Duration.ofSeconds(8);

  @Override
  public boolean hasFailoverTime() {
    return false;
  }

  @Override
  public Duration heartbeatRetry() {
    return Duration.ofSeconds(5);
  }

  @Override
  public int maxUnansweredHeartbeats(boolean toldOfElections) {
    return GRACE_BEATS;
  }

  @Override
  public Duration maxBackoff() {
    return MAX_WAIT;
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

  /** Longer than an agent backs off from a busy leader, whatever the heartbeat period. */
  @Override
  public Duration minReconnectGrace() {
    return Duration.ofSeconds(30);
  }

  /** At least two heartbeats, because a node in contact is silent for one. */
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

  /** Counted from when the node is down, with one heartbeat for the forced end. */
  @Override
  public Duration fence(Duration after, Duration ownGrace) {
    return reconnect().plus(after).plus(ownGrace).plus(heartbeat);
  }
}
