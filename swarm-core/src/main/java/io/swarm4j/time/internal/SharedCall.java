package io.swarm4j.time.internal;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Lets concurrent callers share the runs of an expensive query. One run is in progress at a time.
 * All callers that arrive during a run share the next one, so each gets a result of work that began
 * after its call. This class is thread-safe.
 */
public final class SharedCall<T> {
  private final Supplier<? extends CompletionStage<T>> query;
  private boolean running;
  private @Nullable CompletableFuture<T> next;

  /** Creates an instance for a query that begins its work without blocking. */
  public SharedCall(Supplier<? extends CompletionStage<T>> query) {
    this.query = query;
  }

  /** Returns the result of the next run. Cancelling the future does not affect other callers. */
  public CompletableFuture<T> call() {
    CompletableFuture<T> own;
    boolean begins;
    synchronized (this) {
      next = next == null ? new CompletableFuture<>() : next;
      own = next.copy();
      begins = !running;
      running = true;
    }
    if (begins) {
      runNext();
    }
    return own;
  }

  /** Runs the query for as long as callers wait. */
  private void runNext() {
    for (CompletableFuture<T> result = take(); result != null; result = take()) {
      CompletableFuture<?> run = run(result);
      if (!run.isDone()) {
        Callbacks.thenRun(run, this::runNext);
        return;
      }
    }
  }

  private synchronized @Nullable CompletableFuture<T> take() {
    CompletableFuture<T> result = next;
    next = null;
    running = result != null;
    return result;
  }

  private CompletableFuture<?> run(CompletableFuture<T> result) {
    return CompletableFuture.completedFuture(query)
        .thenCompose(Supplier::get)
        .handle((value, failure) ->
            failure == null ? result.complete(value) : result.completeExceptionally(failure));
  }
}
