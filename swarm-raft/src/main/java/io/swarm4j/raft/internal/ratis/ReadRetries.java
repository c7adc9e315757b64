package io.swarm4j.raft.internal.ratis;

import io.swarm4j.time.Loop;
import io.swarm4j.time.Timer;
import io.swarm4j.time.internal.Callbacks;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.Supplier;

/**
 * Repeats a read request that has neither succeeded nor failed. If gRPC cannot start a thread for a
 * call, it can lose that call together with its deadline. The application's reads share one request
 * at a time, so all later reads would wait for ever.
 *
 * <p>An earlier attempt may only be slow, so it is not cancelled, and the first outcome counts.
 *
 * @param blocking runs the repeated attempts, which may wait for the locks of Ratis
 */
public record ReadRetries(Executor blocking, Loop timers) {
  private static final Duration DELAY = Duration.ofSeconds(5);

  /** Sends a request without side effects, and returns the first outcome of any attempt. */
  public <T> CompletionStage<T> send(Supplier<CompletionStage<T>> request) {
    CompletableFuture<T> result = new CompletableFuture<>();
    attempt(request, result);
    return result;
  }

  private <T> void attempt(Supplier<CompletionStage<T>> request, CompletableFuture<T> result) {
    Callbacks.whenComplete(
        CompletableFuture.completedFuture(request).thenCompose(Supplier::get),
        (reply, failure) -> {
          if (failure == null) {
            result.complete(reply);
          } else {
            result.completeExceptionally(failure);
          }
        });
    if (!result.isDone()) {
      Timer retry = timers.schedule(DELAY, () -> blocking.execute(() -> attempt(request, result)));
      Callbacks.whenComplete(result, (reply, failure) -> retry.cancel());
    }
  }
}
