package io.swarm4j.docker;

import io.swarm4j.agent.TaskFailure;
import io.swarm4j.model.Reason;
import io.swarm4j.time.Chance;
import java.time.Duration;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs idempotent calls to the container engine on the calling thread, and retries them with
 * exponential backoff until the engine answers. The methods block, and stop when the thread is
 * interrupted.
 */
final class RetryingCalls {
  private static final Logger LOG = LoggerFactory.getLogger(RetryingCalls.class);
  private static final Duration FIRST_PAUSE = Duration.ofMillis(100);
  private static final Duration MAX_WAIT = Duration.ofSeconds(5);
  private static final double JITTER = 0.2;

  /**
   * The number of consecutive failures at which an internal error of the engine is logged as a
   * warning.
   */
  private static final int WARN_AFTER_FAILURES = 4;

  private final EngineWatch watch;
  private final Chance chance;

  RetryingCalls(EngineWatch watch, Chance chance) {
    this.watch = watch;
    this.chance = chance;
  }

  /** Runs a call and returns its result, retrying for as long as the engine is unreachable. */
  <T> T get(Supplier<T> call) throws InterruptedException {
    return get(call, () -> true);
  }

  /**
   * Runs a call and returns its result, retrying while the engine is unreachable and the result is
   * still wanted.
   *
   * @param wanted checked before each retry
   * @throws TaskFailure if {@code wanted} returns false
   */
  <T> T get(Supplier<T> call, BooleanSupplier wanted) throws InterruptedException {
    return repeat(call, EngineFailures::isOutage, wanted);
  }

  /**
   * Runs a call that must eventually succeed, such as an inspection, and returns its result. The
   * call is retried while the engine is unreachable, and also when the engine reports an internal
   * error.
   */
  <T> T getRetryingServerErrors(Supplier<T> call, BooleanSupplier wanted)
      throws InterruptedException {
    return repeat(call, EngineFailures::isRetryable, wanted);
  }

  private synchronized Duration jittered(Duration pause) {
    return chance.jitter(pause, JITTER);
  }

  private <T> T repeat(Supplier<T> call, Predicate<RuntimeException> passes, BooleanSupplier wanted)
      throws InterruptedException {
    Duration pause = FIRST_PAUSE;
    for (int attempt = 1; ; attempt++) {
      try {
        return call.get();
      } catch (RuntimeException failure) {
        if (Thread.interrupted()) {
          throw new InterruptedException();
        }
        if (!passes.test(failure)) {
          throw failure;
        }
        if (!wanted.getAsBoolean()) {
          throw new TaskFailure(
              new Reason.Stopped("stopped while the engine was unreachable"),
              "the task was stopped while the container engine was unreachable: "
                  + EngineFailures.text(failure));
        }
        if (attempt == WARN_AFTER_FAILURES && EngineFailures.isServerError(failure)) {
          LOG.warn(
              "a call to the container engine has failed repeatedly and is still being retried: {}",
              EngineFailures.text(failure));
        }
        LOG.debug("a call to the container engine failed and will be retried", failure);
      }
      watch.pause(jittered(pause));
      pause = pause.compareTo(MAX_WAIT) < 0 ? pause.multipliedBy(2) : MAX_WAIT;
      watch.awaitReachable(MAX_WAIT);
    }
  }
}
