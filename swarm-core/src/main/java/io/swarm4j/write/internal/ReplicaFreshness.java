package io.swarm4j.write.internal;

import io.swarm4j.model.UnavailableException;
import io.swarm4j.time.Loop;
import io.swarm4j.time.Timer;
import io.swarm4j.time.internal.Failures;
import io.swarm4j.time.internal.MonotonicTime;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Delays the requests of a follower manager until its copy of the state is known to be recent.
 *
 * <p>The swarm stores a {@linkplain RequestReceipts receipt} for each applied request, but only for
 * a limited time. Suppose that a follower's copy is older than that time, and the leader refuses
 * one of its writes. The follower then cannot tell whether the write had already been applied. This
 * would happen to the first write of a manager that was stopped, paused or partitioned for some
 * minutes. Such a manager therefore catches up with the leader before it sends anything.
 *
 * <p>A follower that writes regularly never waits here, because each of its commits shows that its
 * copy is current. This class is confined to the manager's loop.
 */
final class ReplicaFreshness {
  /**
   * The maximum age of a follower's copy of the state at which the follower sends a request without
   * catching up first. The margin of one request timeout ensures that the leader keeps the receipts
   * of all newer writes for as long as the request is retried.
   */
  private static final Duration MAX_AGE =
      RequestReceipts.WRITE_RETENTION.minus(RequestContext.TIMEOUT);

  private static final Duration RETRY_DELAY = Duration.ofMillis(100);

  private final Loop loop;
  private final Supplier<CompletionStage<Void>> barrier;

  /**
   * The futures of the requests that are waiting for the replica to catch up, in the order of their
   * arrival.
   */
  private final List<CompletableFuture<@Nullable Void>> waiting = new ArrayList<>();

  private @Nullable MonotonicTime currentAt;
  private @Nullable Throwable lastFailure;
  private boolean asking;

  ReplicaFreshness(Loop loop, Supplier<CompletionStage<Void>> barrier) {
    this.loop = loop;
    this.barrier = barrier;
  }

  boolean isFresh() {
    return currentAt != null && MonotonicTime.now(loop).isBefore(currentAt.plus(MAX_AGE));
  }

  /**
   * Records that this follower's copy of the state contains every change that was confirmed before
   * {@code time}.
   */
  void wasCurrentAt(MonotonicTime time) {
    currentAt = currentAt == null || time.isAfter(currentAt) ? time : currentAt;
  }

  /**
   * Returns a future that completes once this follower has caught up with the leader, or fails if
   * that takes longer than {@code limit}.
   */
  CompletableFuture<@Nullable Void> await(Duration limit) {
    CompletableFuture<@Nullable Void> fresh = new CompletableFuture<>();
    waiting.add(fresh);
    Timer timeout = loop.schedule(limit, () -> fresh.completeExceptionally(failure()));
    var _ = fresh.whenComplete((_, _) -> timeout.cancel());
    if (!asking) {
      ask();
    }
    return fresh;
  }

  private Throwable failure() {
    return lastFailure != null
        ? lastFailure
        : new UnavailableException(
            "this manager has not caught up with the leader in time, so the request was not sent;"
                + " try again, or use another manager");
  }

  private void ask() {
    waiting.removeIf(CompletableFuture::isDone);
    asking = !waiting.isEmpty();
    if (asking) {
      MonotonicTime asked = MonotonicTime.now(loop);
      var _ =
          barrier.get().whenComplete((_, failure) -> loop.execute(() -> answered(asked, failure)));
    }
  }

  private void answered(MonotonicTime asked, @Nullable Throwable failure) {
    if (failure != null) {
      lastFailure = Failures.cause(failure);
      loop.schedule(RETRY_DELAY, this::ask);
      return;
    }
    lastFailure = null;
    asking = false;
    wasCurrentAt(asked);
    List<CompletableFuture<@Nullable Void>> released = List.copyOf(waiting);
    waiting.clear();
    released.forEach(fresh -> fresh.complete(null));
  }
}
