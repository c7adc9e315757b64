package io.swarm4j.agent;

import io.swarm4j.model.internal.NodeTiming;
import io.swarm4j.time.Chance;
import java.time.Duration;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * When an agent tries to register again, and for how long: exponential backoff with full jitter.
 */
final class Backoff {
  private static final Duration FIRST = Duration.ofMillis(100);

  /** A manager that closes a connection unanswered after this long had no time for it. */
  private static final Duration QUEUED = Duration.ofSeconds(5);

  /** Shorter than a leader waits for the last of many nodes. */
  private static final Duration MAX_IF_BUSY = Duration.ofSeconds(20);

  /** The spread of the smallest swarm whose leader waits that long. */
  private static final Duration SPREAD_OF_MANY = Duration.ofMillis(500);

  private final Chance chance;
  private Duration range = Duration.ZERO;
  private Duration spread = Duration.ZERO;
  private int unanswered;
  private boolean busy;
  private boolean amongFew;

  Backoff(Chance chance) {
    this.chance = chance;
  }

  /** Begins with the shortest wait again. */
  void reset() {
    range = Duration.ZERO;
    spread = Duration.ZERO;
    unanswered = 0;
  }

  /** Widens the next wait, so that the nodes of a lost leader do not all come at once. */
  void spreadOver(@Nullable Duration time) {
    spread = Objects.requireNonNullElse(time, Duration.ZERO);
    amongFew = spread.compareTo(SPREAD_OF_MANY) < 0;
  }

  /** The next attempt is for a reason of this node alone, so it need not give way to others. */
  void skipSpread() {
    spread = Duration.ZERO;
  }

  /** The wait before the next attempt. */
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

  /** A connection was closed before its registration had an answer. */
  void closedAfter(Duration waited) {
    busy = !amongFew && waited.compareTo(QUEUED) >= 0;
  }

  /** A registration has had no answer within its {@link #limit}. */
  void timedOut() {
    unanswered++;
  }

  /** How long the next registration waits for its answer. */
  Duration limit(NodeTiming timing) {
    return timing.registrationTimeout(unanswered);
  }

  private static Duration shorter(Duration one, Duration other) {
    return one.compareTo(other) < 0 ? one : other;
  }
}
