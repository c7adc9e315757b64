package io.swarm4j.internal.host;

import io.swarm4j.event.SwarmEvent;
import io.swarm4j.internal.calls.CallbackExecutor;
import io.swarm4j.internal.calls.UpdateCall;
import io.swarm4j.internal.calls.Waiting;
import io.swarm4j.internal.runtime.StateAccess;
import io.swarm4j.internal.streams.TaskAccess;
import io.swarm4j.model.ConflictException;
import io.swarm4j.model.StoredRecord;
import io.swarm4j.model.SwarmException;
import io.swarm4j.model.UnavailableException;
import io.swarm4j.model.UsageAccount;
import io.swarm4j.store.Change;
import io.swarm4j.store.ChangeFeed;
import io.swarm4j.store.View;
import io.swarm4j.time.Loop;
import io.swarm4j.time.VirtualTime;
import io.swarm4j.time.internal.Callbacks;
import io.swarm4j.time.internal.OpenOperations;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BiConsumer;
import java.util.function.Predicate;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Implements the watches and waits of the public API.
 *
 * <p>Internal watchers and timers run on a non-blocking event loop. User listeners and conditions
 * run on separate threads, which costs a thread handoff but lets user code block without stalling
 * the swarm. The class tracks all pending waits, and fails them when it is closed.
 *
 * <p>This class is thread-safe.
 */
public final class Watches {
  private static final Logger LOG = LoggerFactory.getLogger(Watches.class);
  private static final Duration CATCH_UP_WAIT = Duration.ofSeconds(2);

  private final StateAccess state;
  private final Loop loop;
  private final Waiting waiting;
  private final CallbackExecutor results;
  private final Executor callbacks;
  private final OpenOperations<CompletableFuture<?>> waits;
  private final AtomicInteger recordWatches;
  private final AtomicBoolean closed;

  /**
   * Creates an instance that runs its timers on {@code loop} and user code on the threads of {@code
   * access}.
   */
  public Watches(StateAccess state, Loop loop, Waiting waiting, TaskAccess access) {
    this.state = state;
    this.loop = loop;
    this.waiting = waiting;
    this.results = access.results();
    this.callbacks = waiting.time() instanceof VirtualTime ? loop : access.callbacks();
    this.waits = new OpenOperations<>();
    this.recordWatches = new AtomicInteger();
    this.closed = new AtomicBoolean();
  }

  /**
   * Creates an instance that watches only the given part of the state, such as one scope. It shares
   * the threads of {@code whole} and is closed together with it.
   */
  public Watches(Watches whole, StateAccess state) {
    this.state = state;
    this.loop = whole.loop;
    this.waiting = whole.waiting;
    this.results = whole.results;
    this.callbacks = whole.callbacks;
    this.waits = whole.waits;
    this.recordWatches = whole.recordWatches;
    this.closed = whole.closed;
  }

  /** Returns the executor for users' listeners and conditions, which may block. */
  public Executor callbacks() {
    return callbacks;
  }

  /**
   * Returns the event loop for the swarm's internal watchers and timers. User code must never run
   * on this loop.
   */
  public Loop loop() {
    return loop;
  }

  /**
   * Subscribes a user's listener, which may block, to the changes that are committed after revision
   * {@code after} and match the filter.
   */
  public AutoCloseable listen(long after, Predicate<Change> filter, ChangeFeed.Listener listener) {
    return state.watch(after, filter, callbacks, listener);
  }

  /**
   * Subscribes a listener like {@link #listen}, but calls its method {@code lost} instead of
   * throwing if the changes after that revision are gone. Even the revision of a view that was just
   * taken can be gone, because the manager may have installed a snapshot since.
   */
  public AutoCloseable follow(long after, Predicate<Change> filter, ChangeFeed.Listener listener) {
    return follow(after, filter, callbacks, listener);
  }

  private AutoCloseable follow(
      long after, Predicate<Change> filter, Executor executor, ChangeFeed.Listener listener) {
    try {
      return state.watch(after, filter, executor, listener);
    } catch (ConflictException gone) {
      return state.follow(after, executor, listener);
    }
  }

  /**
   * Subscribes an internal listener like {@link #follow}. The listener runs on the {@link #loop}
   * and must not block.
   */
  public AutoCloseable watch(long after, Predicate<Change> filter, ChangeFeed.Listener listener) {
    return follow(after, filter, loop, listener);
  }

  /**
   * Subscribes a user's listener to all changes after revision {@code after}. Changes accumulate
   * for {@code delay} and are then delivered together.
   */
  public AutoCloseable watchInBatches(long after, Duration delay, ChangeFeed.Listener listener) {
    return state.follow(
        after, batch -> loop.schedule(delay, () -> callbacks.execute(batch)), listener);
  }

  /**
   * Subscribes a user's listener to all future events. If the listener falls too far behind, the
   * missed events are skipped and a warning is logged.
   */
  public AutoCloseable watch(BiConsumer<SwarmEvent, View> listener) {
    var _ = catchUp();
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

  /**
   * Returns whether a change concerns the swarm's internal bookkeeping. Such changes are hidden
   * from listeners.
   */
  private static boolean isBookkeeping(Change change) {
    return change.latest() instanceof UsageAccount
        || (change.latest() instanceof StoredRecord record && record.isReserved());
  }

  /**
   * Calls a listener and logs any exception, so that the listener still receives the remaining
   * events of the commit.
   */
  private void deliver(SwarmEvent event, View after, BiConsumer<SwarmEvent, View> listener) {
    try {
      listener.accept(event, after);
    } catch (Throwable fault) {
      LOG.error("a watcher failed; it continues with the next event", fault);
      passToTest(fault);
    }
  }

  /**
   * Rethrows a listener's {@link AssertionError} on the event loop, so that the test that drives
   * the loop fails. Does nothing unless the swarm runs on virtual time.
   */
  public void passToTest(Throwable failure) {
    if (waiting.time() instanceof VirtualTime && failure instanceof AssertionError assertion) {
      loop.execute(() -> {
        throw assertion;
      });
    }
  }

  /**
   * Makes this manager catch up with the leader before a new watch starts. If a leader is known,
   * this method blocks briefly until the manager has caught up. A watch that starts after that
   * point reports each of the caller's later writes as a separate change.
   *
   * <p>This method never fails and never blocks for long, because applications also start watches
   * before their cluster has a quorum.
   *
   * @return a future that completes once this manager has every change that was confirmed before
   *     the call
   */
  public CompletableFuture<?> catchUp() {
    CompletableFuture<?> barrier = state.caughtUp().toCompletableFuture();
    boolean mayBlock = !(waiting.time() instanceof VirtualTime) && !UpdateCall.isRunning();
    if (!barrier.isDone() && mayBlock && state.isLed()) {
      try {
        waiting.join(barrier, CATCH_UP_WAIT);
      } catch (SwarmException notYet) {
        LOG.debug("a watch begins before this manager has caught up with the leader", notYet);
      }
    }
    return barrier;
  }

  /** Returns the counter of the open watches of records, which all scopes share. */
  public AtomicInteger recordWatches() {
    return recordWatches;
  }

  public boolean isClosed() {
    return closed.get();
  }

  /** Registers a future to be failed if the swarm is closed before the future completes. */
  public void untilClosed(CompletableFuture<?> wait) {
    waits.add(wait);
    Callbacks.whenComplete(wait, (_, _) -> waits.remove(wait));
    if (closed.get()) {
      giveUp(wait);
    }
  }

  /**
   * Checks that the swarm is still open, before a new wait is started.
   *
   * @throws UnavailableException if the swarm is closed
   */
  public void requireOpen() {
    if (closed.get()) {
      throw new UnavailableException(StateAccess.CLOSED);
    }
  }

  /** Fails all pending waits, and any wait that is started later. */
  public void close() {
    closed.set(true);
    waits.forEach(Watches::giveUp);
  }

  private static void giveUp(CompletableFuture<?> wait) {
    wait.completeExceptionally(new UnavailableException(StateAccess.CLOSED));
  }

  /**
   * Blocks until the committed state satisfies the condition. Returns false if the timeout expires
   * first.
   */
  public boolean await(Predicate<View> condition, Duration timeout) {
    UpdateCall.refuseBlocking();
    if (waiting.time() instanceof VirtualTime virtual) {
      return virtual.runUntil(() -> condition.test(state.known()), timeout);
    }
    return waiting.joinTimed(awaitAsync(condition, timeout), timeout);
  }

  /**
   * Returns a stage that completes with true once the committed state satisfies the condition, or
   * with false if the timeout expires first.
   */
  public CompletionStage<Boolean> awaitAsync(Predicate<View> condition, Duration timeout) {
    CompletableFuture<Boolean> result = new CompletableFuture<>();
    untilClosed(result);
    if (!result.isDone()) {
      new ConditionWait(state, condition, result).begin(loop, callbacks, timeout);
    }
    return UpdateCall.guard(results.of(result));
  }
}
