package io.swarm4j.write.internal;

import io.swarm4j.model.UnavailableException;
import io.swarm4j.orchestrator.internal.ControlLoop;
import io.swarm4j.store.Transaction;
import io.swarm4j.store.internal.Actor;
import io.swarm4j.time.Time;
import io.swarm4j.time.internal.MonotonicTime;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * The caller and the deadline of one API call. The context is captured on the caller's thread, and
 * is shared by every layer that retries the call's requests.
 *
 * <p>The context may be used from any thread. Its only mutable state is the future {@code
 * abandoned}.
 *
 * @param actor the user on whose behalf the call is made, or an empty string for the application
 *     itself
 * @param abandoned completes when the caller stops waiting; all contexts of one call share it
 */
public record RequestContext(
    String actor, Time time, MonotonicTime deadline, CompletableFuture<@Nullable Void> abandoned) {
  /** The time for which an API call is retried. */
  public static final Duration TIMEOUT = Duration.ofSeconds(30);

  /**
   * The minimum number of times that a request is tried when it conflicts with other writes, even
   * if its deadline has passed. An outage may have used up the request's time, and write conflicts
   * are likely right after an outage.
   */
  private static final int MIN_ATTEMPTS = 4;

  private static final Duration MIN_WAIT = Duration.ofSeconds(1);

  /**
   * Creates the context of an API call that starts now. The call is attributed to the user or
   * client on whose behalf the current thread acts.
   */
  public static RequestContext capture(Time time) {
    return new RequestContext(
        Actor.current(), time, MonotonicTime.now(time).plus(TIMEOUT), new CompletableFuture<>());
  }

  /**
   * Returns a copy of this context whose timeout starts again now. Use it for a request that
   * follows a long wait, such as waiting for tasks to stop, which may have used up the original
   * timeout.
   */
  public RequestContext renewed() {
    return new RequestContext(actor, time, MonotonicTime.now(time).plus(TIMEOUT), abandoned);
  }

  /** Returns a context with the same deadline and a different caller. */
  public RequestContext as(String other) {
    return new RequestContext(other, time, deadline, abandoned);
  }

  /**
   * Marks the API call as abandoned, because its caller was interrupted, has timed out or has
   * cancelled it. None of the call's requests is run or sent afterwards. A request that has already
   * left this process can still take effect.
   */
  public void abandon() {
    abandoned.complete(null);
  }

  public boolean isAbandoned() {
    return abandoned.isDone();
  }

  /**
   * Refuses to continue a call that its caller has abandoned.
   *
   * @throws UnavailableException if the call was abandoned
   */
  public void requireAwaited() {
    if (isAbandoned()) {
      throw abandonment();
    }
  }

  /**
   * Makes the given future fail as soon as the caller of the API method stops waiting, because of
   * an interrupt, a timeout or a cancellation.
   */
  public void failWhenAbandoned(CompletableFuture<?> step) {
    // Unlike thenRun, anyOf unregisters itself when the step ends. The context would otherwise
    // retain
    // the step's outcome, which can refer to a copy of the state, until the whole call ends.
    var _ =
        CompletableFuture.anyOf(abandoned, step)
            .thenRun(() -> {
              if (!step.isDone()) {
                step.completeExceptionally(abandonment());
              }
            });
  }

  private static UnavailableException abandonment() {
    return new UnavailableException(
        "the call was interrupted, has timed out or was cancelled, so it is not sent again");
  }

  public boolean isExpired() {
    return MonotonicTime.now(time).isAfter(deadline);
  }

  /** Checks whether a request may be run again after the given number of conflicts. */
  public boolean mayRetry(int conflicts) {
    return conflicts < MIN_ATTEMPTS || !isExpired();
  }

  /**
   * Returns how long an attempt that starts now may wait for other managers. This is the time until
   * the deadline, but at least one second.
   */
  public Duration remaining() {
    Duration left = MonotonicTime.now(time).until(deadline);
    return left.compareTo(MIN_WAIT) < 0 ? MIN_WAIT : left;
  }

  /**
   * Submits a request to the leader's control loop on behalf of the caller that this context names.
   */
  public <T> CompletionStage<T> submitTo(ControlLoop control, Function<Transaction, T> request) {
    return actor.equals(Actor.current())
        ? control.submit(request)
        : Actor.as(actor, () -> control.submit(request));
  }
}
