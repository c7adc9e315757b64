package io.swarm4j.internal.api;

import io.swarm4j.event.SwarmEvent;
import io.swarm4j.internal.CallbackExecutor;
import io.swarm4j.internal.Host;
import io.swarm4j.internal.StateAccess;
import io.swarm4j.internal.Waiting;
import io.swarm4j.model.StoredRecord;
import io.swarm4j.model.UnavailableException;
import io.swarm4j.model.UsageAccount;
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
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;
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
  private final Executor callbacks;
  private final Set<CompletableFuture<?>> waits;
  private final AtomicBoolean closed;

  /** Runs its timers on {@code loop}, and code of users on the threads of {@code access}. */
  public Watches(StateAccess state, Loop loop, Waiting waiting, TaskAccess access) {
    this.state = state;
    this.loop = loop;
    this.waiting = waiting;
    this.results = access.results();
    this.callbacks = waiting.time() instanceof VirtualTime ? loop : access.callbacks();
    this.waits = ConcurrentHashMap.newKeySet();
    this.closed = new AtomicBoolean();
  }

  /** The watches of a part of the state, which are closed with {@code whole}. */
  public Watches(Watches whole, StateAccess state) {
    this.state = state;
    this.loop = whole.loop;
    this.waiting = whole.waiting;
    this.results = whole.results;
    this.callbacks = whole.callbacks;
    this.waits = whole.waits;
    this.closed = whole.closed;
  }

  /** Where listeners and conditions of users are called: each call may block. */
  public Executor callbacks() {
    return callbacks;
  }

  /** Where the swarm's own watchers and timers run; never code of users. */
  public Loop loop() {
    return loop;
  }

  /** Watches the committed changes that pass a filter, for a user. */
  public AutoCloseable listen(long after, Predicate<Change> filter, ChangeFeed.Listener listener) {
    return state.watch(after, filter, callbacks, listener);
  }

  /** The same on the {@link #loop}, for a listener that does not block. */
  AutoCloseable watch(long after, Predicate<Change> filter, ChangeFeed.Listener listener) {
    return state.watch(after, filter, loop, listener);
  }

  /** Watches all changes, which pile up for a while. */
  public AutoCloseable watchInBatches(long after, Duration delay, ChangeFeed.Listener listener) {
    return state.follow(
        after, batch -> loop.schedule(delay, () -> callbacks.execute(batch)), listener);
  }

  /** Watches what happens from now on. */
  public AutoCloseable watch(BiConsumer<SwarmEvent, View> listener) {
    return EndlessWatch.begin(
        state,
        callbacks,
        state.known().revision(),
        commit ->
            commit.changes().stream()
                .filter(change -> !isBookkeeping(change))
                .forEach(
                    change -> deliver(SwarmEvent.of(commit, change), commit.after(), listener)),
        revision ->
            LOG.warn(
                "a watcher misses events after revision {}: it was too slow, or this manager has"
                    + " caught up from a snapshot",
                revision));
  }

  /** What the swarm stores for itself, in kinds that older programs do not know. */
  private static boolean isBookkeeping(Change change) {
    return change.latest() instanceof UsageAccount
        || (change.latest() instanceof StoredRecord record && record.isReserved());
  }

  /** A listener that fails at one event still gets the others of the same commit. */
  private static void deliver(SwarmEvent event, View after, BiConsumer<SwarmEvent, View> listener) {
    try {
      listener.accept(event, after);
    } catch (RuntimeException fault) {
      LOG.error("a watcher failed; it continues with the next event", fault);
    }
  }

  /** Has {@code wait} fail if the swarm is closed before it is done. */
  public void untilClosed(CompletableFuture<?> wait) {
    waits.add(wait);
    wait.whenComplete((value, failure) -> waits.remove(wait));
    if (closed.get()) {
      giveUp(wait);
    }
  }

  /**
   * Refuses a new wait on a closed swarm.
   *
   * @throws UnavailableException if the swarm is closed
   */
  public void requireOpen() {
    if (closed.get()) {
      throw new UnavailableException(Host.CLOSED);
    }
  }

  /** Fails present and future waits. */
  public void close() {
    closed.set(true);
    waits.forEach(Watches::giveUp);
  }

  private static void giveUp(CompletableFuture<?> wait) {
    wait.completeExceptionally(new UnavailableException(Host.CLOSED));
  }

  /** Waits for a condition on the committed state. */
  public boolean await(Predicate<View> condition, Duration timeout) {
    UpdateCall.refuseBlocking();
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
      new ConditionWait(state, condition, result).begin(loop, callbacks, timeout);
    }
    return UpdateCall.guard(results.of(result));
  }
}
