package io.swarm4j.internal;

import io.swarm4j.model.UnavailableException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Keeps the calls that wait for a slow leader from exhausting a follower's heap. An asynchronous
 * call must not block, and retains its data until it ends, so a new call has to be refused instead.
 *
 * <p>This class counts the pending requests of all scopes, and is thread-safe.
 */
public final class Backlog {
  /** This many requests may always be pending, so that a caller can still free memory. */
  private static final int ALWAYS_ACCEPTED = 16;

  private final AtomicInteger pending = new AtomicInteger();
  private final BooleanSupplier lacksMemory;

  Backlog(BooleanSupplier lacksMemory) {
    this.lacksMemory = lacksMemory;
  }

  /** Counts a request until its stage completes, and returns that stage. */
  <T> CompletionStage<T> track(CompletionStage<T> request) {
    pending.incrementAndGet();
    var unused = request.whenComplete((value, failure) -> pending.decrementAndGet());
    return request;
  }

  /** Returns the failure for a call that would begin now, or null if the call may begin. */
  public @Nullable UnavailableException refusal() {
    int requests = pending.get();
    return requests >= ALWAYS_ACCEPTED && lacksMemory.getAsBoolean()
        ? new UnavailableException(
            "the call was not sent, because "
                + requests
                + " requests are waiting for the leader and this manager's memory is nearly full; wait for your earlier calls, and try again")
        : null;
  }
}
