package io.swarm4j.internal.calls;

import io.swarm4j.model.SwarmException;
import io.swarm4j.model.UnavailableException;
import io.swarm4j.model.internal.Durations;
import io.swarm4j.time.Time;
import io.swarm4j.time.VirtualTime;
import io.swarm4j.time.internal.Failures;
import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.LongSupplier;

/** Waits for futures, by blocking under real time and by advancing the clock under virtual time. */
public record Waiting(Time time) {
  private static final Duration MAX_DURATION = Duration.ofMinutes(1);

  /** How long a stage may take to complete after its own timeout has expired. */
  private static final Duration MARGIN = Duration.ofSeconds(10);

  /**
   * Waits for at most one minute for a stage that the swarm is expected to complete promptly, and
   * returns its value.
   */
  public <T> T join(CompletionStage<T> stage) {
    return join(stage, MAX_DURATION);
  }

  /**
   * Waits for a stage and returns its value.
   *
   * @throws UnavailableException if the stage does not complete within {@code limit}, or the thread
   *     is interrupted
   */
  public <T> T join(CompletionStage<T> stage, Duration limit) {
    return join(stage, limit, () -> 0);
  }

  /**
   * Waits like {@link #join(CompletionStage)}, and for another minute each time that a counter has
   * grown.
   */
  public <T> T joinWhileMoving(CompletionStage<T> stage, LongSupplier progress) {
    return join(stage, MAX_DURATION, progress);
  }

  private <T> T join(CompletionStage<T> stage, Duration limit, LongSupplier progress) {
    UpdateCall.refuseBlocking();
    CompletableFuture<T> future = CallbackExecutor.origin(stage);
    try {
      long seen;
      do {
        seen = progress.getAsLong();
        if (completes(future, limit)) {
          return future.get();
        }
      } while (progress.getAsLong() != seen);
      CallbackExecutor.abandon(stage);
      throw late(limit);
    } catch (ExecutionException failed) {
      throw unwrap(failed);
    } catch (InterruptedException interrupted) {
      CallbackExecutor.abandon(stage);
      Thread.currentThread().interrupt();
      throw new UnavailableException("interrupted while waiting for the swarm", interrupted);
    }
  }

  /** Waits for a stage that completes by itself once {@code timeout} has expired. */
  public <T> T joinTimed(CompletionStage<T> stage, Duration timeout) {
    return join(stage, Durations.bounded(timeout).plus(MARGIN));
  }

  private boolean completes(CompletableFuture<?> future, Duration limit)
      throws ExecutionException, InterruptedException {
    if (time instanceof VirtualTime virtual) {
      virtual.runUntil(future::isDone, limit);
      return future.isDone();
    }
    try {
      future.get(Durations.bounded(limit).toMillis(), TimeUnit.MILLISECONDS);
      return true;
    } catch (TimeoutException _) {
      return false;
    }
  }

  private static UnavailableException late(Duration limit) {
    return new UnavailableException(
        "the swarm did not answer within "
            + Durations.rounded(limit)
            + "; check whether the change took effect before you repeat it");
  }

  private static SwarmException unwrap(ExecutionException failed) {
    Throwable cause = Failures.cause(Objects.requireNonNullElse(failed.getCause(), failed));
    if (cause instanceof SwarmException ours) {
      ours.addSuppressed(new WaitedHere());
      return ours;
    }
    return new UnavailableException("the swarm failed to handle the request: " + cause, failed);
  }

  /**
   * Added as a suppressed exception to a failure that was thrown on an event loop, so that the
   * failure's stack trace also shows the waiting caller.
   */
  private static final class WaitedHere extends RuntimeException {
    private static final long serialVersionUID = 1L;

    WaitedHere() {
      super("the caller waited here");
    }
  }
}
