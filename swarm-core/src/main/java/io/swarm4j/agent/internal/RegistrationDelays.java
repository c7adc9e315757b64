package io.swarm4j.agent.internal;

import io.swarm4j.model.internal.NodeTiming;
import io.swarm4j.time.Chance;
import java.time.Duration;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Computes how long an agent waits before it tries to register again, and how long it waits for the
 * answer. The delay uses exponential backoff with full jitter.
 */
final class RegistrationDelays {
  private static final Duration FIRST = Duration.ofMillis(100);

  /**
   * If a manager closes a connection without an answer after at least this time, the manager is
   * assumed to be overloaded.
   */
  private static final Duration OVERLOAD_THRESHOLD = Duration.ofSeconds(5);

  /**
   * The maximum delay before the next attempt when the manager is overloaded. It is shorter than
   * the time that the leader of a large swarm gives its nodes to reconnect.
   */
  private static final Duration MAX_IF_BUSY = Duration.ofSeconds(20);

  /**
   * The threshold from which this node considers its swarm large. The leader tells the nodes over
   * what period to spread their reconnects, and a period of at least this length indicates a large
   * swarm. Only in a large swarm does the node back off for up to {@link #MAX_IF_BUSY}. The leader
   * of a small swarm would not wait that long for the node.
   */
  private static final Duration LARGE_SWARM_SPREAD = Duration.ofMillis(500);

  private final Chance chance;
  private Duration range = Duration.ZERO;
  private Duration spread = Duration.ZERO;
  private int unanswered;
  private boolean busy;
  private boolean smallSwarm;

  RegistrationDelays(Chance chance) {
    this.chance = chance;
  }

  /** Resets the delay and the registration timeout to their initial values. */
  void reset() {
    range = Duration.ZERO;
    spread = Duration.ZERO;
    unanswered = 0;
  }

  /**
   * Sets the period over which the next attempt is randomly spread, so that the nodes of a failed
   * leader do not all reconnect at once.
   */
  void spreadOver(@Nullable Duration time) {
    spread = Objects.requireNonNullElse(time, Duration.ZERO);
    smallSwarm = spread.compareTo(LARGE_SWARM_SPREAD) < 0;
  }

  /**
   * Removes the extra random delay that keeps many nodes from reconnecting at the same moment. This
   * is used when only this node reconnects. The normal backoff delay still applies to the next
   * attempt.
   */
  void skipSpread() {
    spread = Duration.ZERO;
  }

  /**
   * Returns a random delay before the next attempt, and raises the upper bound of the delay for
   * later attempts.
   */
  Duration next(NodeTiming timing) {
    Duration longest = timing.maxBackoff();
    range = shorter(FIRST.plus(range.multipliedBy(2)), longest);
    Duration widest = spread.compareTo(range) > 0 ? shorter(spread, longest) : range;
    Duration wait =
        chance.between(Duration.ZERO, busy && !timing.hasFailoverTime() ? MAX_IF_BUSY : widest);
    spread = Duration.ZERO;
    busy = false;
    return wait;
  }

  /**
   * Records that the manager closed the connection after {@code waited} without answering the
   * registration, and returns whether the manager counts as overloaded.
   */
  boolean closedAfter(Duration waited) {
    busy = !smallSwarm && waited.compareTo(OVERLOAD_THRESHOLD) >= 0;
    return busy;
  }

  /**
   * Records that the agent's attempt to register with the leader got no answer within the timeout
   * that {@link #limit} returned.
   */
  void timedOut() {
    unanswered++;
  }

  /** Returns how long the node's next attempt to register with the leader waits for a response. */
  Duration limit(NodeTiming timing) {
    return timing.registrationTimeout(unanswered);
  }

  private static Duration shorter(Duration one, Duration other) {
    return one.compareTo(other) < 0 ? one : other;
  }
}
