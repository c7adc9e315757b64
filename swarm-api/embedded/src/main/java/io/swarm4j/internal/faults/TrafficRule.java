package io.swarm4j.internal.faults;

import java.time.Duration;
import java.time.Instant;
import java.util.function.BiPredicate;

/**
 * The effect of an injected fault on the traffic in one direction. Rules are compared by identity.
 */
final class TrafficRule {
  private static final long NANOS_PER_SECOND = 1_000_000_000L;

  /**
   * How far in the past a transfer may be scheduled to start under a bandwidth limit. This lets the
   * transfer make up for time that was lost because a timer fired late.
   */
  private static final Duration TIMER_SLACK = Duration.ofMillis(5);

  private final BiPredicate<Peer, Peer> direction;
  private final Effect effect;
  private final long amount;

  /**
   * For a bandwidth limit, the time at which all reserved bytes will have been sent. Accessed only
   * on the relay loop.
   */
  private Instant freeAt = Instant.EPOCH;

  private volatile boolean applied;

  enum Effect {
    SILENCE,
    RESET,
    /** Delays traffic by the rule's amount, in nanoseconds. */
    LATENCY,
    /** Limits traffic to the rule's amount, in bytes per second. */
    BANDWIDTH
  }

  TrafficRule(BiPredicate<Peer, Peer> direction, Effect effect, long amount) {
    this.direction = direction;
    this.effect = effect;
    this.amount = amount;
  }

  static TrafficRule silence(BiPredicate<Peer, Peer> direction) {
    return new TrafficRule(direction, Effect.SILENCE, 0);
  }

  boolean matches(Peer from, Peer to) {
    return direction.test(from, to);
  }

  /**
   * Returns whether this rule {@linkplain #matches matches} the traffic, and if so records that the
   * rule has been applied. Use it for traffic that really flows.
   */
  boolean applies(Peer from, Peer to) {
    boolean matches = matches(from, to);
    if (matches && !applied) {
      applied = true;
    }
    return matches;
  }

  boolean wasApplied() {
    return applied;
  }

  Effect effect() {
    return effect;
  }

  long amount() {
    return amount;
  }

  /**
   * Reserves bandwidth for the given number of bytes after all earlier reservations, and returns
   * the time at which these bytes may be delivered.
   */
  Instant reserveBandwidth(Instant now, int bytes) {
    Instant earliest = now.minus(TIMER_SLACK);
    freeAt =
        (freeAt.isAfter(earliest) ? freeAt : earliest)
            .plus(Duration.ofNanos(bytes * NANOS_PER_SECOND / amount));
    return freeAt;
  }
}
