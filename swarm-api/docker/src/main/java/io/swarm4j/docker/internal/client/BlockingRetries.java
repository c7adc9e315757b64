package io.swarm4j.docker.internal.client;

import io.swarm4j.agent.TaskFailure;
import io.swarm4j.model.Reason;
import io.swarm4j.time.Chance;
import java.time.Duration;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import java.util.function.Supplier;

/**
 * Runs idempotent calls to the container engine on the calling thread, and retries them with
 * exponential backoff until the engine answers. The methods block, and stop when the thread is
 * interrupted.
 */
public final class BlockingRetries {

  private static final Duration MAX_WAIT = Duration.ofSeconds(5);

  private final EngineWatch watch;
  private final Chance chance;

  public BlockingRetries(EngineWatch watch, Chance chance) {
    this.watch = watch;
    this.chance = chance;
  }

  /** Runs a call and returns its result, retrying for as long as the engine is unreachable. */
  public <T> T get(Supplier<T> call) throws InterruptedException {
    return get(call, () -> true);
  }

  /**
   * Runs a call and returns its result, retrying while the engine is unreachable and the result is
   * still wanted.
   *
   * @param wanted checked before each retry
   * @throws TaskFailure if {@code wanted} returns false
   */
  public <T> T get(Supplier<T> call, BooleanSupplier wanted) throws InterruptedException {
    return repeat(call, EngineFailures::isOutage, wanted);
  }

  /**
   * Runs a call that must eventually succeed, such as an inspection, and returns its result. The
   * call is retried while the engine is unreachable, and also when the engine reports an internal
   * error.
   */
  public <T> T getRetryingServerErrors(Supplier<T> call, BooleanSupplier wanted)
      throws InterruptedException {
    return repeat(call, EngineFailures::isRetryable, wanted);
  }

  private <T> T repeat(Supplier<T> call, Predicate<RuntimeException> passes, BooleanSupplier wanted)
      throws InterruptedException {
    Retry retry = new Retry("a step of a task", MAX_WAIT, chance);
    while (true) {
      try {
        T result = call.get();
        retry.succeeded();
        return result;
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
        // EngineWatch logs an outage once, instead of once for each call that the outage delays.
        watch.pause(EngineFailures.isOutage(failure) ? retry.nextPause() : retry.failed(failure));
      }
      watch.awaitReachable(MAX_WAIT);
    }
  }
}
