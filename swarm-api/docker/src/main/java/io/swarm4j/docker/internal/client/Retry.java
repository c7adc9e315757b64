package io.swarm4j.docker.internal.client;

import io.swarm4j.time.Chance;
import io.swarm4j.time.internal.Backoff;
import java.time.Duration;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Counts the failed attempts of one call to the container engine, logs them, and computes the pause
 * before the next attempt. Every retried call of the Docker runtime uses this class, whether the
 * call waits in a {@link RetryQueue} or blocks its thread in {@link BlockingRetries}.
 *
 * <p>This class is not thread-safe, but instances on several threads may share a source of jitter.
 */
final class Retry {
  private static final Logger LOG = LoggerFactory.getLogger(Retry.class);
  private static final Duration FIRST_PAUSE = Duration.ofMillis(100);
  private static final double JITTER = 0.2;

  /**
   * The number of failures at which a warning is logged. A few failures are normal, for example
   * while another removal of the same container is in progress.
   */
  private static final int WARN_AFTER_FAILURES = 4;

  private final String what;
  private final Backoff backoff;
  private final Chance chance;
  private int failures;

  /**
   * Creates the state of a call that has not failed yet.
   *
   * @param what a description of the call for messages, such as {@code the removal of web.1}
   */
  Retry(String what, Duration maxPause, Chance chance) {
    this.what = what;
    this.backoff = Backoff.doubling(FIRST_PAUSE, maxPause);
    this.chance = chance;
  }

  /** Records a failed attempt, and returns the pause before the next attempt. */
  Duration failed(Throwable failure) {
    LOG.debug("{} failed and will be retried", what, failure);
    if (++failures == WARN_AFTER_FAILURES) {
      LOG.warn(
          "the container engine has repeatedly failed to complete {}, which is still being"
              + " retried: {}",
          what,
          EngineFailures.text(failure));
    }
    return nextPause();
  }

  /** Returns the pause before the next attempt, without counting a failure. */
  Duration nextPause() {
    synchronized (chance) {
      return chance.jitter(backoff.next(), JITTER);
    }
  }

  /** Records that the call has succeeded, and logs this if a warning was logged before. */
  void succeeded() {
    if (failures >= WARN_AFTER_FAILURES) {
      LOG.info("{} succeeded after {} failed attempts", what, failures);
    }
  }

  /** Starts again with the shortest pause. */
  void resetPause() {
    backoff.reset();
  }
}
