package io.swarm4j.time.internal;

import io.swarm4j.model.internal.Durations;
import io.swarm4j.time.Loop;
import io.swarm4j.time.Time;
import java.time.Duration;
import java.time.Instant;

/**
 * An immutable reading of this process's monotonic clock, for deadlines and for measuring
 * durations.
 *
 * <p>Unlike an {@link Instant}, a reading is unaffected by adjustments of the wall clock. It is
 * meaningless outside this process, so it must never be stored or compared with a reading from
 * another process.
 *
 * @param nanos the value of {@link Loop#nanoTime}. Only differences between values are meaningful
 */
public record MonotonicTime(long nanos) implements Comparable<MonotonicTime> {
  public static MonotonicTime now(Loop loop) {
    return new MonotonicTime(loop.nanoTime());
  }

  public static MonotonicTime now(Time time) {
    return new MonotonicTime(time.nanoTime());
  }

  /**
   * Returns the reading that is the given span later than this one. A span of more than a century
   * is capped at a century.
   */
  public MonotonicTime plus(Duration span) {
    return new MonotonicTime(nanos + Durations.bounded(span).toNanos());
  }

  public MonotonicTime minus(Duration span) {
    return plus(span.negated());
  }

  /**
   * Returns the duration from this reading to the given one, which is negative if the given reading
   * is earlier.
   */
  public Duration until(MonotonicTime later) {
    return Duration.ofNanos(later.nanos - nanos);
  }

  public boolean isBefore(MonotonicTime other) {
    return compareTo(other) < 0;
  }

  public boolean isAfter(MonotonicTime other) {
    return compareTo(other) > 0;
  }

  /**
   * Returns the wall-clock time that corresponds to zero on the monotonic clock. That time is
   * called the origin of the wall clock.
   *
   * @param time the wall-clock time at the moment when this monotonic value was read
   */
  public Instant originOf(Instant time) {
    return time.minusNanos(nanos);
  }

  /**
   * Converts this monotonic time to wall-clock time.
   *
   * @param origin the wall-clock time at which the monotonic clock was zero; see {@link #originOf}
   */
  public Instant since(Instant origin) {
    return origin.plusNanos(nanos);
  }

  /** Returns the later of this reading and the given one. */
  public MonotonicTime max(MonotonicTime other) {
    return isBefore(other) ? other : this;
  }

  @Override
  public int compareTo(MonotonicTime other) {
    return Long.signum(nanos - other.nanos);
  }
}
