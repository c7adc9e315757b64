package io.swarm4j.assembly.internal;

import io.swarm4j.orchestrator.ControlLoop;
import io.swarm4j.store.Actor;
import io.swarm4j.store.Transaction;
import io.swarm4j.time.Time;
import io.swarm4j.time.internal.MonotonicTime;
import java.time.Duration;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;

/**
 * The caller and the deadline of one API call. The context is captured on the caller's thread and
 * is immutable. All layers that retry the call's requests share it, so nested retries do not extend
 * the timeout.
 *
 * @param actor the caller on whose behalf the call runs, or an empty string for the embedding
 *     application
 */
public record RequestContext(String actor, Time time, MonotonicTime deadline) {
  /** The time for which an API call is retried. */
  public static final Duration TIMEOUT = Duration.ofSeconds(30);

  /**
   * The number of attempts that a request gets even after its deadline. An outage may have used up
   * the time, and a conflict is likely right after an outage.
   */
  private static final int MIN_ATTEMPTS = 4;

  private static final Duration MIN_WAIT = Duration.ofSeconds(1);

  /** Creates the context of a call that starts now, with the actor of the current thread. */
  public static RequestContext capture(Time time) {
    return new RequestContext(Actor.current(), time, MonotonicTime.now(time).plus(TIMEOUT));
  }

  /**
   * Returns a context with the same caller and a new deadline. Use it for a step that follows a
   * wait with a separate timeout.
   */
  public RequestContext renewed() {
    return new RequestContext(actor, time, MonotonicTime.now(time).plus(TIMEOUT));
  }

  /** Returns a context with the same deadline and a different caller. */
  public RequestContext as(String other) {
    return new RequestContext(other, time, deadline);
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

  /** Submits a request to the leader's control loop on behalf of this context's actor. */
  public <T> CompletionStage<T> submitTo(ControlLoop control, Function<Transaction, T> request) {
    return actor.equals(Actor.current())
        ? control.submit(request)
        : Actor.as(actor, () -> control.submit(request));
  }
}
