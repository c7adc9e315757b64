package io.swarm4j.model;

import io.soabase.recordbuilder.core.RecordBuilder;
import java.time.Duration;

/**
 * Specifies whether and when a task is replaced after it exits or fails. A task that must leave its
 * node is always replaced, regardless of this policy. See {@code docs/health.md} in the manual.
 *
 * @param condition the outcomes after which a task is replaced; null means {@link
 *     RestartCondition#ANY}
 * @param delay the time between the exit of a task and the start of its replacement; null means 5
 *     seconds
 * @param maxAttempts the maximum number of restarts for each slot and version of the spec, or 0 for
 *     no limit
 * @param window the period within which restarts count against {@code maxAttempts}; zero or null
 *     counts all restarts
 * @param backoff how the delay grows while the tasks of a slot keep failing; null means {@link
 *     Backoff#DEFAULT}
 */
@RecordBuilder
public record RestartPolicy(
    RestartCondition condition, Duration delay, int maxAttempts, Duration window, Backoff backoff)
    implements RestartPolicyBuilder.With {

  /** Specifies the outcomes after which a task that has exited is replaced. */
  public enum RestartCondition {
    /** The task is never replaced. */
    NONE,
    /** The task is replaced if it failed, but not if it completed successfully. */
    ON_FAILURE,
    /** The task is replaced whether it failed or completed successfully. This is the default. */
    ANY
  }

  /**
   * The default policy, which always replaces a task after 5 seconds and does not limit attempts,
   * as in Docker. Unlike Docker, it also applies {@link Backoff#DEFAULT}.
   */
  public static final RestartPolicy DEFAULT =
      new RestartPolicy(
          RestartCondition.ANY, Duration.ofSeconds(5), 0, Duration.ZERO, Backoff.DEFAULT);

  /**
   * Creates and validates a restart policy.
   *
   * @param condition the outcomes after which a task is replaced; null means {@link
   *     RestartCondition#ANY}
   * @param delay the time between the exit of a task and the start of its replacement; null means 5
   *     seconds
   * @param maxAttempts the maximum number of restarts for each slot and version of the spec, or 0
   *     for no limit
   * @param window the period within which restarts count against {@code maxAttempts}; zero or null
   *     counts all restarts
   * @param backoff how the delay grows while the tasks of a slot keep failing; null means {@link
   *     Backoff#DEFAULT}
   * @throws InvalidSpecException if a duration or the number of attempts is out of range
   */
  public RestartPolicy {
    condition = Copies.or(condition, RestartCondition.ANY);
    delay = Copies.or(delay, Duration.ofSeconds(5));
    window = Copies.or(window, Duration.ZERO);
    backoff = Copies.or(backoff, Backoff.DEFAULT);
    Check.of("RestartPolicy")
        .duration(delay, "delay")
        .duration(window, "window")
        .that(maxAttempts >= 0, "maxAttempts", maxAttempts, "0 (no limit) or more")
        .orThrow();
  }

  /** {@return a new builder that has the values of {@link #DEFAULT}} */
  public static RestartPolicyBuilder builder() {
    return RestartPolicyBuilder.builder(DEFAULT);
  }

  /**
   * Increases the restart delay of a slot whose tasks keep failing soon after they start. Once the
   * number of consecutive failures exceeds the threshold, the delay doubles with each further
   * failure.
   *
   * @param threshold the number of consecutive failures after which the delay starts to grow, or 0
   *     to disable the backoff
   * @param max the maximum delay
   * @param stableAfter the time for which a task must run to reset the delay
   */
  public record Backoff(int threshold, Duration max, Duration stableAfter) {

    /** Disables the backoff, so that the restart delay stays constant, as in Docker. */
    public static final Backoff OFF = new Backoff(0, Duration.ZERO, Duration.ZERO);

    /**
     * The default backoff. After ten consecutive failures, the delay doubles with each further
     * failure, up to 5 minutes. A task that runs for 10 minutes resets the delay.
     */
    public static final Backoff DEFAULT =
        new Backoff(10, Duration.ofMinutes(5), Duration.ofMinutes(10));

    /**
     * Creates and validates backoff settings.
     *
     * @param threshold the number of consecutive failures after which the delay starts to grow, or
     *     0 to disable the backoff
     * @param max the maximum delay
     * @param stableAfter the time for which a task must run to reset the delay
     * @throws InvalidSpecException if the threshold is negative, or a duration is negative or
     *     longer than 292 years
     */
    public Backoff {
      Check.of("Backoff")
          .that(threshold >= 0, "threshold", threshold, "0 (off) or more")
          .duration(max, "max")
          .duration(stableAfter, "stableAfter")
          .orThrow();
    }

    /**
     * {@return the delay before the next restart of a slot}
     *
     * @param base the delay of the restart policy. If it is zero, the doubling starts from one
     *     second
     * @param failures the number of consecutive failures in the slot
     */
    public Duration delay(Duration base, int failures) {
      if (threshold == 0 || failures <= threshold || base.compareTo(max) >= 0) {
        return base;
      }
      Duration step = base.isZero() ? Duration.ofSeconds(1) : base;
      for (int i = threshold; i < failures && step.compareTo(max) < 0; i++) {
        step = step.multipliedBy(2);
      }
      return step.compareTo(max) < 0 ? step : max;
    }
  }
}
