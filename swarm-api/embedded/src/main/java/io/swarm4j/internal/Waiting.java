package io.swarm4j.internal;

import io.swarm4j.internal.api.UpdateCall;
import io.swarm4j.internal.explain.Sentences;
import io.swarm4j.model.SwarmException;
import io.swarm4j.model.UnavailableException;
import io.swarm4j.time.Time;
import io.swarm4j.time.VirtualTime;
import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;

/** Awaits futures: by blocking in real time, by advancing the clock in virtual time. */
public record Waiting(Time time) {
  private static final Duration MAX_DURATION = Duration.ofMinutes(1);

  /** The value of a stage that the engine itself completes soon. */
  public <T> T join(CompletionStage<T> stage) {
    return join(stage, MAX_DURATION);
  }

  /**
   * The value of a stage; fails with {@link UnavailableException} if it takes longer than {@code
   * limit}.
   */
  public <T> T join(CompletionStage<T> stage, Duration limit) {
    UpdateCall.refuseBlocking();
    CompletableFuture<T> future = CallbackExecutor.origin(stage);
    if (time instanceof VirtualTime virtual) {
      virtual.runUntil(future::isDone, limit);
      if (!future.isDone()) {
        throw late(limit, null);
      }
    }
    try {
      return future.get(limit.toMillis(), TimeUnit.MILLISECONDS);
    } catch (ExecutionException failed) {
      throw unwrap(failed);
    } catch (TimeoutException late) {
      throw late(limit, late);
    } catch (InterruptedException interrupted) {
      Thread.currentThread().interrupt();
      throw new UnavailableException("interrupted while waiting for the swarm", interrupted);
    }
  }

  private static UnavailableException late(Duration limit, @Nullable Throwable cause) {
    String text =
        "the swarm did not answer within "
            + Sentences.span(limit)
            + "; check whether the change took effect before you repeat it";
    return cause == null ? new UnavailableException(text) : new UnavailableException(text, cause);
  }

  /** What has failed, without the wrappers that completion stages put around it. */
  public static Throwable cause(Throwable failure) {
    Throwable cause = failure;
    while (cause instanceof CompletionException && cause.getCause() != null) {
      cause = cause.getCause();
    }
    return cause;
  }

  private static SwarmException unwrap(ExecutionException failed) {
    Throwable cause = cause(Objects.requireNonNullElse(failed.getCause(), failed));
    if (cause instanceof SwarmException ours) {
      ours.addSuppressed(new WaitedHere());
      return ours;
    }
    return new UnavailableException("the swarm failed to handle the request: " + cause, failed);
  }

  /** Shows, in the stack trace of a failure that arose on the engine's loop, who waited for it. */
  private static final class WaitedHere extends RuntimeException {
    private static final long serialVersionUID = 1L;

    WaitedHere() {
      super("the caller waited here");
    }
  }
}
