package io.swarm4j.engine.internal.callers;

import java.time.Duration;

/** A token bucket that spaces the requests of one scope. Thread-safe. */
final class RateLimiter {
  private static final Duration PER_REQUEST = Duration.ofMillis(2);
  private static final Duration PER_WRITE = Duration.ofMillis(48);

  /** The share of time that can be used at once. */
  private static final Duration BURST = Duration.ofSeconds(10);

  private long paidUntil;

  /** All times are of the monotonic clock, in nanoseconds. */
  RateLimiter(long now) {
    paidUntil = now;
  }

  /** Counts a request, and returns how long it has to wait. */
  Duration acquire(long now) {
    return Duration.ofNanos(Math.max(0, charge(PER_REQUEST, now) - BURST.toNanos()));
  }

  /** Counts a write that was carried out, for which later requests wait. */
  void wrote(long now) {
    charge(PER_WRITE, now);
  }

  private synchronized long charge(Duration cost, long now) {
    long debt = Math.max(0, paidUntil - now) + cost.toNanos();
    paidUntil = now + debt;
    return debt;
  }
}
