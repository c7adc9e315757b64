package io.swarm4j.internal.admission;

import java.util.ArrayDeque;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.Supplier;

/**
 * A FIFO queue that runs conflicting requests through the admission hooks one at a time.
 *
 * <p>A request must be reviewed again if another request changes the state on which its review was
 * based. Without this queue, only one of several conflicting requests would succeed in each round
 * of reviews, and a request could starve. This class is thread-safe.
 */
final class ReviewQueue {
  private final Executor executor;

  /**
   * One future for each queued request, in order of arrival. A future completes when its request
   * may run. Only the request at the head of the queue is running.
   */
  private final ArrayDeque<CompletableFuture<Boolean>> queue = new ArrayDeque<>();

  /**
   * Creates an empty queue. When a request completes, the next one is started on {@code executor}
   * instead of the same call stack, so that a long queue does not overflow the stack.
   */
  ReviewQueue(Executor executor) {
    this.executor = executor;
  }

  synchronized boolean isTaken() {
    return !queue.isEmpty();
  }

  /**
   * Runs {@code work} after the work that all earlier callers passed to this method has completed.
   */
  <R> CompletionStage<R> inTurn(Supplier<CompletionStage<R>> work) {
    CompletableFuture<Boolean> turn = new CompletableFuture<>();
    synchronized (this) {
      if (queue.isEmpty()) {
        turn.complete(true);
      }
      queue.add(turn);
    }
    return turn.thenCompose(begun -> work.get()).whenComplete((result, failure) -> leave());
  }

  private void leave() {
    CompletableFuture<Boolean> next;
    synchronized (this) {
      queue.poll();
      next = queue.peek();
    }
    if (next != null) {
      executor.execute(() -> next.complete(true));
    }
  }

  /** Fails all requests that are still queued for their admission review. */
  void failAll(RuntimeException reason) {
    List<CompletableFuture<Boolean>> waiting;
    synchronized (this) {
      waiting = List.copyOf(queue);
      queue.clear();
    }
    waiting.forEach(turn -> turn.completeExceptionally(reason));
  }
}
