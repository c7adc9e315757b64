package io.swarm4j.time.internal;

import io.swarm4j.time.Loop;
import io.swarm4j.time.Time;
import java.time.Duration;
import java.time.Instant;

/**
 * A reading of one process's monotonic clock, for deadlines and for measuring durations. It is
 * never stored, and never compared with a reading of another process.
 *
 * @param nanos as from {@link Loop#nanoTime}; only differences count
 */
public record MonotonicTime(long nanos) implements Comparable<MonotonicTime> {
  /** Keeps differences of readings within a {@code long}. */
  private static final Duration MAX_SPAN = Duration.ofDays(36_500);

  public static MonotonicTime now(Loop loop) {
    return new MonotonicTime(loop.nanoTime());
  }

  public static MonotonicTime now(Time time) {
    return new MonotonicTime(time.nanoTime());
  }

  /** The reading {@code span} later; a span of more than a century counts as a century. */
  public MonotonicTime plus(Duration span) {
    Duration bounded = span.abs().compareTo(MAX_SPAN) <= 0 ? span.abs() : MAX_SPAN;
    return new MonotonicTime(nanos + (span.isNegative() ? -1 : 1) * bounded.toNanos());
  }

  public MonotonicTime minus(Duration span) {
    return plus(span.negated());
  }

  /** The time from this reading to {@code later}; negative if that is earlier. */
  public Duration until(MonotonicTime later) {
    return Duration.ofNanos(later.nanos - nanos);
  }

  public boolean isBefore(MonotonicTime other) {
    return compareTo(other) < 0;
  }

  public boolean isAfter(MonotonicTime other) {
    return compareTo(other) > 0;
  }

  /** What a wall clock that shows {@code time} at this reading showed at the reading zero. */
  public Instant originOf(Instant time) {
    return time.minusNanos(nanos);
  }

  /** What a wall clock with that {@linkplain #originOf origin} shows at this reading. */
  public Instant since(Instant origin) {
    return origin.plusNanos(nanos);
  }

  /** The later of the two. */
  public MonotonicTime max(MonotonicTime other) {
    return isBefore(other) ? other : this;
  }

  @Override
  public int compareTo(MonotonicTime other) {
    return Long.signum(nanos - other.nanos);
  }
}
