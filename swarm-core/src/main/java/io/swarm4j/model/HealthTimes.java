package io.swarm4j.model;

import java.time.Duration;
import org.jspecify.annotations.Nullable;

/**
 * Overrides the timing of the health check that an image defines, and keeps the image's probe.
 *
 * @param interval the time between two probes, or null to keep the image's value
 * @param timeout the time after which a probe counts as failed, or null to keep the image's value
 * @param retries the number of consecutive failures that make a task unhealthy, or 0 to keep the
 *     image's value
 * @param startPeriod the time after the task's start during which failures are not counted, or null
 *     to keep the image's value
 * @param startInterval the time between two probes during the start period, or null to keep the
 *     image's value
 * @since 0.2.0
 */
public record HealthTimes(
    @Nullable Duration interval,
    @Nullable Duration timeout,
    int retries,
    @Nullable Duration startPeriod,
    @Nullable Duration startInterval) {

  /**
   * Creates and validates timing overrides.
   *
   * @param interval the time between two probes, or null to keep the image's value
   * @param timeout the time after which a probe counts as failed, or null to keep the image's value
   * @param retries the number of consecutive failures that make a task unhealthy, or 0 to keep the
   *     image's value
   * @param startPeriod the time after the task's start during which failures are not counted, or
   *     null to keep the image's value
   * @param startInterval the time between two probes during the start period, or null to keep the
   *     image's value
   * @throws InvalidSpecException if the number of retries is negative, or a duration is neither
   *     zero nor between 1 ms and 292 years
   */
  public HealthTimes {
    HealthCheck.checkTimes(
            Check.of("HealthCheck"), interval, timeout, retries, startPeriod, startInterval)
        .orThrow();
  }

  /**
   * {@return whether no value is overridden, so that the image's health check applies unchanged}
   */
  public boolean isEmpty() {
    return equals(new HealthTimes(null, null, 0, null, null));
  }

  /**
   * {@return a copy of the image's health check with these overrides applied}
   *
   * @param ofImage the health check that the image defines
   */
  public HealthCheck applyTo(HealthCheck ofImage) {
    return new HealthCheck(
        ofImage.probe(),
        interval == null ? ofImage.interval() : interval,
        timeout == null ? ofImage.timeout() : timeout,
        retries == 0 ? ofImage.retries() : retries,
        startPeriod == null ? ofImage.startPeriod() : startPeriod,
        startInterval == null ? ofImage.startInterval() : startInterval);
  }
}
