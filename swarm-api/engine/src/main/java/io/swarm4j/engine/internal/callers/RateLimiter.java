package io.swarm4j.engine.internal.callers;

import java.time.Duration;

/**
 * A token bucket that spaces the requests of one scope, or the pieces of its streams. Thread-safe.
 */
final class RateLimiter {
  private static final Duration PER_REQUEST = Duration.ofMillis(2);
  private static final Duration PER_WRITE = Duration.ofMillis(48);

  /** A line or a chunk of a stream: 20,000 a second. */
  private static final Duration PER_PIECE = Duration.ofNanos(50_000);

  private static final long NANOS_PER_BYTE_RECEIVED = 250; // 4 MB a second
  private static final long NANOS_PER_BYTE_SENT = 62; // 16 MB a second

  /** A scope's requests may keep a thread busy for one part in so many. */
  private static final int PER_WORK = 20;

  /** The share of time that can be used at once. */
  private static final Duration BURST = Duration.ofSeconds(10);

  private long paidUntil;

  /** All times are of the monotonic clock, in nanoseconds. */
  RateLimiter(long now) {
    paidUntil = now;
  }

  /** Counts a request, and returns how long it has to wait. */
  Duration acquire(long now) {
    return charge(PER_REQUEST, now);
  }

  /** Counts a write that was carried out, for which later requests wait. */
  void wrote(long now) {
    charge(PER_WRITE, now);
  }

  /**
   * Counts the time that a request took, for which later ones wait. It may have been spent waiting,
   * so it costs no more than a write.
   */
  void worked(long nanos, long now) {
    charge(Duration.ofNanos(Math.min(PER_WORK * nanos, PER_WRITE.toNanos())), now);
  }

  /** Counts the bodies of a request and of its answer, for which later requests wait. */
  void transferred(long received, long sent, long now) {
    charge(Duration.ofNanos(received * NANOS_PER_BYTE_RECEIVED + sent * NANOS_PER_BYTE_SENT), now);
  }

  /** Counts a piece of a stream, and returns how long the next has to wait. */
  Duration streamed(long bytes, long now) {
    return charge(PER_PIECE.plusNanos(bytes * NANOS_PER_BYTE_SENT), now);
  }

  /** How long the next one would have to wait. */
  Duration delay(long now) {
    return charge(Duration.ZERO, now);
  }

  private synchronized Duration charge(Duration cost, long now) {
    long debt = Math.max(0, paidUntil - now) + cost.toNanos();
    paidUntil = now + debt;
    return Duration.ofNanos(Math.max(0, debt - BURST.toNanos()));
  }
}
