package io.swarm4j.engine.internal.callers;

import java.time.Duration;

/**
 * Limits the rate of one tenant's requests or streamed output with a token bucket. The tokens are
 * units of time: each operation is charged a duration, and the resulting debt shrinks as real time
 * passes. Operations are delayed while the debt exceeds {@link #BURST}. This class is thread-safe.
 */
final class RateLimiter {
  private static final Duration PER_REQUEST = Duration.ofMillis(2);
  private static final Duration PER_WRITE = Duration.ofMillis(48);

  /** The cost of one line or chunk of a stream, which allows 20,000 of them per second. */
  private static final Duration PER_PIECE = Duration.ofNanos(50_000);

  private static final long NANOS_PER_BYTE_RECEIVED = 250; // This allows 4 MB per second.
  private static final long NANOS_PER_BYTE_SENT = 62; // Allows sending 16 MB per second.

  /**
   * The multiplier that converts a request's processing time into its cost in the token bucket.
   * With a multiplier of 20, one scope can keep a thread busy for a twentieth of the time.
   */
  private static final int PER_WORK = 20;

  /**
   * The capacity of the bucket, which is the cost that a scope can incur in a burst without being
   * delayed.
   */
  private static final Duration BURST = Duration.ofSeconds(10);

  private long paidUntil;

  /**
   * Creates a full bucket. Here and in all methods, {@code now} is the time of the monotonic clock
   * in nanoseconds.
   */
  RateLimiter(long now) {
    paidUntil = now;
  }

  /**
   * Takes the fixed cost of one request from the token bucket, and returns how long that request
   * must be delayed.
   */
  Duration acquire(long now) {
    return charge(PER_REQUEST, now);
  }

  /**
   * Adds the fixed cost of a successful write request to this token bucket, which may delay later
   * requests.
   */
  void wrote(long now) {
    charge(PER_WRITE, now);
  }

  /**
   * Adds the processing time of a request to the accumulated cost, which delays later requests. The
   * added cost is at most the fixed cost of one write request, because the request may have spent
   * its time waiting instead of computing.
   */
  void worked(long nanos, long now) {
    charge(Duration.ofNanos(Math.min(PER_WORK * nanos, PER_WRITE.toNanos())), now);
  }

  /** Charges the bytes of a request body and a response body, which delays later requests. */
  void transferred(long received, long sent, long now) {
    charge(Duration.ofNanos(received * NANOS_PER_BYTE_RECEIVED + sent * NANOS_PER_BYTE_SENT), now);
  }

  /**
   * Counts one line or chunk of a streamed response against the rate limit, and returns how long to
   * wait before sending the next one.
   */
  Duration streamed(long bytes, long now) {
    return charge(PER_PIECE.plusNanos(bytes * NANOS_PER_BYTE_SENT), now);
  }

  /** Returns how long an operation would currently be delayed, without charging anything. */
  Duration delay(long now) {
    return charge(Duration.ZERO, now);
  }

  private synchronized Duration charge(Duration cost, long now) {
    long debt = Math.max(0, paidUntil - now) + cost.toNanos();
    paidUntil = now + debt;
    return Duration.ofNanos(Math.max(0, debt - BURST.toNanos()));
  }
}
