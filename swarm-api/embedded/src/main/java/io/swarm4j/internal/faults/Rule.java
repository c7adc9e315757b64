package io.swarm4j.internal.faults;

import java.time.Duration;
import java.time.Instant;
import java.util.function.BiPredicate;

/** What a fault does to the traffic in one direction. Equal only to itself. */
final class Rule {
  private static final long NANOS_PER_SECOND = 1_000_000_000L;

  /** How much unused time a line makes up for, because timers are late. */
  private static final Duration TIMER_SLACK = Duration.ofMillis(5);

  private final BiPredicate<Peer, Peer> direction;
  private final Effect effect;
  private final long amount;

  /** When a limited line has sent all that was booked. Relay loop only. */
  private Instant freeAt = Instant.EPOCH;

  enum Effect {
    SILENCE,
    RESET,
    /** By an amount of nanoseconds. */
    LATENCY,
    /** To an amount of bytes per second. */
    BANDWIDTH
  }

  Rule(BiPredicate<Peer, Peer> direction, Effect effect, long amount) {
    this.direction = direction;
    this.effect = effect;
    this.amount = amount;
  }

  static Rule silence(BiPredicate<Peer, Peer> direction) {
    return new Rule(direction, Effect.SILENCE, 0);
  }

  boolean matches(Peer from, Peer to) {
    return direction.test(from, to);
  }

  Effect effect() {
    return effect;
  }

  long amount() {
    return amount;
  }

  /** Books a limited line after all earlier bookings; returns when the bytes have passed. */
  Instant book(Instant now, int bytes) {
    Instant earliest = now.minus(TIMER_SLACK);
    freeAt =
        (freeAt.isAfter(earliest) ? freeAt : earliest)
            .plus(Duration.ofNanos(bytes * NANOS_PER_SECOND / amount));
    return freeAt;
  }
}
