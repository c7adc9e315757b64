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
 * The caller and the deadline of one call of the API. It is captured on the caller's thread, and
 * every layer that retries the call's requests shares it.
 *
 * @param actor on whose behalf; empty for the program itself
 */
public record RequestContext(String actor, Time time, MonotonicTime deadline) {
  /** How long a call is retried. */
  public static final Duration TIMEOUT = Duration.ofSeconds(30);

  /** The time may have passed in an outage, after which a conflict is to be expected. */
  private static final int MIN_ATTEMPTS = 4;

  private static final Duration MIN_WAIT = Duration.ofSeconds(1);

  /** Of a call that begins now, on this thread. */
  public static RequestContext capture(Time time) {
    return new RequestContext(Actor.current(), time, MonotonicTime.now(time).plus(TIMEOUT));
  }

  /**
   * The same caller with a new deadline, for a step that follows a wait with a limit of its own.
   */
  public RequestContext renewed() {
    return new RequestContext(actor, time, MonotonicTime.now(time).plus(TIMEOUT));
  }

  /** The same deadline for another caller. */
  public RequestContext as(String other) {
    return new RequestContext(other, time, deadline);
  }

  public boolean isExpired() {
    return MonotonicTime.now(time).isAfter(deadline);
  }

  /** Whether a request that has met so many conflicts is run once more. */
  public boolean mayRetry(int conflicts) {
    return conflicts < MIN_ATTEMPTS || !isExpired();
  }

  /** How long an attempt that begins now may wait for other managers. */
  public Duration remaining() {
    Duration left = MonotonicTime.now(time).until(deadline);
    return left.compareTo(MIN_WAIT) < 0 ? MIN_WAIT : left;
  }

  /** Hands a request to a leader's control loop, in the caller's name. */
  public <T> CompletionStage<T> submitTo(ControlLoop control, Function<Transaction, T> request) {
    return actor.equals(Actor.current())
        ? control.submit(request)
        : Actor.as(actor, () -> control.submit(request));
  }
}
