package io.swarm4j.internal.api;

import io.swarm4j.event.SwarmEvent;
import io.swarm4j.internal.CallbackExecutor;
import io.swarm4j.internal.Closeables;
import io.swarm4j.internal.Host;
import io.swarm4j.internal.StateAccess;
import io.swarm4j.internal.Waiting;
import io.swarm4j.model.UnavailableException;
import io.swarm4j.store.Change;
import io.swarm4j.store.ChangeFeed;
import io.swarm4j.store.View;
import io.swarm4j.time.Loop;
import io.swarm4j.time.VirtualTime;
import java.time.Duration;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BiConsumer;
import java.util.function.Predicate;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The watches and waits of a facade's users; closing it fails the waits. Thread-safe. */
public final class Watches {
  private static final Logger LOG = LoggerFactory.getLogger(Watches.class);

  private final StateAccess state;
  private final Loop loop;
  private final Waiting waiting;
  private final CallbackExecutor results;
  private final BatchLoop batches;
  private final Set<CompletableFuture<?>> waits = ConcurrentHashMap.newKeySet();
  private volatile boolean closed;

  /** Calls watchers on {@code loop}. */
  public Watches(
      String name, StateAccess state, Loop loop, Waiting waiting, CallbackExecutor results) {
    this.state = state;
    this.loop = loop;
    this.waiting = waiting;
    this.results = results;
    this.batches = new BatchLoop(waiting.time(), "swarm-" + name + "-batches");
  }

  /** Where watchers are called. */
  Loop loop() {
    return loop;
  }

  /** Watches the committed changes that pass a filter. */
  public AutoCloseable watch(long after, Predicate<Change> filter, ChangeFeed.Listener listener) {
    return state.watch(after, filter, loop, listener);
  }

  /** Watches all changes, which pile up for a while. */
  public AutoCloseable watchInBatches(long after, Duration delay, ChangeFeed.Listener listener) {
    return state.follow(after, batches.delaying(delay), listener);
  }

  /** Watches what happens from now on. */
  public AutoCloseable watch(BiConsumer<SwarmEvent, View> listener) {
    return EndlessWatch.begin(
        state,
        loop,
        state.known().revision(),
        commit ->
            commit
                .changes()
                .forEach(change -> listener.accept(SwarmEvent.of(commit, change), commit.after())),
        revision ->
            LOG.warn(
                "a watcher misses events after revision {}: it was too slow, or this manager has"
                    + " caught up from a snapshot",
                revision));
  }

  /** Has {@code wait} fail if the swarm is closed before it is done. */
  public void untilClosed(CompletableFuture<?> wait) {
    waits.add(wait);
    wait.whenComplete((value, failure) -> waits.remove(wait));
    if (closed) {
      giveUp(wait);
    }
  }

  /**
   * Refuses a new wait on a closed swarm.
   *
   * @throws UnavailableException if the swarm is closed
   */
  public void requireOpen() {
    if (closed) {
      throw new UnavailableException(Host.CLOSED);
    }
  }

  /** Fails present and future waits, and delivers no more batches. */
  public void close() {
    closed = true;
    waits.forEach(Watches::giveUp);
    batches.close();
  }

  private static void giveUp(CompletableFuture<?> wait) {
    wait.completeExceptionally(new UnavailableException(Host.CLOSED));
  }

  /** Waits for a condition on the committed state. */
  public boolean await(Predicate<View> condition, Duration timeout) {
    if (waiting.time() instanceof VirtualTime virtual) {
      return virtual.runUntil(() -> condition.test(state.known()), timeout);
    }
    return waiting.join(awaitAsync(condition, timeout), timeout.plusSeconds(5));
  }

  /** Completes with whether the condition came to hold in time. */
  public CompletionStage<Boolean> awaitAsync(Predicate<View> condition, Duration timeout) {
    CompletableFuture<Boolean> result = new CompletableFuture<>();
    untilClosed(result);
    if (!result.isDone()) {
      look(condition, timeout, result);
    }
    return results.of(result);
  }

  private void look(
      Predicate<View> condition, Duration timeout, CompletableFuture<Boolean> result) {
    CompletableFuture<?> current = state.caughtUp().toCompletableFuture();
    View start = state.known();
    Runnable look =
        () -> {
          if (!result.isDone() && current.isDone() && condition.test(state.known())) {
            result.complete(true);
          }
        };
    look.run();
    if (result.isDone()) {
      return;
    }
    AutoCloseable watch =
        EndlessWatch.begin(state, loop, start.revision(), commit -> look.run(), gap -> look.run());
    if (!current.isDone()) {
      current.whenComplete((done, failure) -> loop.execute(look));
    }
    loop.schedule(timeout, () -> result.complete(condition.test(state.known())));
    result.whenComplete((done, failure) -> Closeables.quietly(watch));
  }
}
