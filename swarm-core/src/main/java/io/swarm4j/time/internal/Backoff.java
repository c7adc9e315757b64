package io.swarm4j.time.internal;

import java.time.Duration;

/**
 * Computes the growing pauses between the attempts of an operation that keeps failing.
 *
 * <pre>{@code
 * Backoff backoff = Backoff.doubling(Duration.ofMillis(100), Duration.ofSeconds(3));
 * loop.schedule(backoff.next(), this::connect); // After a failure.
 * backoff.reset(); // After a success.
 * }</pre>
 *
 * <p>This class draws no random numbers. For jitter, pass each pause to {@link
 * io.swarm4j.time.Chance#jitter}. The class is not thread-safe.
 */
public final class Backoff {
  private final Duration first;
  private final Duration max;
  private final int growthPercent;
  private Duration pause;

  private Backoff(Duration first, Duration max, int growthPercent) {
    this.first = shorter(first, max);
    this.max = max;
    this.growthPercent = growthPercent;
    this.pause = this.first;
  }

  /** Returns a backoff whose pauses begin at {@code first} and double up to {@code max}. */
  public static Backoff doubling(Duration first, Duration max) {
    return new Backoff(first, max, 100);
  }

  /** Returns a backoff whose pauses begin at {@code first} and grow by half up to {@code max}. */
  public static Backoff growingByHalf(Duration first, Duration max) {
    return new Backoff(first, max, 50);
  }

  /**
   * Returns {@code pause} doubled the given number of times, but at most {@code max}. This serves
   * callers that already count their failures.
   */
  public static Duration doubled(Duration pause, int times, Duration max) {
    Backoff backoff = doubling(pause, max);
    for (int i = 0; i < times && !backoff.isAtMaximum(); i++) {
      backoff.grow();
    }
    return backoff.peek();
  }

  /** Returns the pause before the next attempt, and lengthens the pause after that attempt. */
  public Duration next() {
    Duration current = pause;
    grow();
    return current;
  }

  /** Returns the pause that {@link #next} would return, without lengthening later pauses. */
  public Duration peek() {
    return pause;
  }

  /** Checks whether the pauses have stopped growing. */
  public boolean isAtMaximum() {
    return pause.equals(max);
  }

  /** Starts again with the first pause. */
  public void reset() {
    pause = first;
  }

  private void grow() {
    pause = shorter(pause.plus(pause.multipliedBy(growthPercent).dividedBy(100)), max);
  }

  private static Duration shorter(Duration one, Duration other) {
    return one.compareTo(other) < 0 ? one : other;
  }
}
