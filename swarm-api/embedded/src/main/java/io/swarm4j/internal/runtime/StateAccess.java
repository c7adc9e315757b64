package io.swarm4j.internal.runtime;

import io.swarm4j.dispatcher.internal.Manager;
import io.swarm4j.model.UnavailableException;
import io.swarm4j.store.Change;
import io.swarm4j.store.ChangeFeed;
import io.swarm4j.store.StoreCounts;
import io.swarm4j.store.Transaction;
import io.swarm4j.store.View;
import io.swarm4j.time.Ids;
import io.swarm4j.write.internal.RequestContext;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.Function;
import java.util.function.Predicate;

/**
 * The interface through which the public API reads, writes and watches the swarm's state. An
 * implementation supplies this process's copy of the state, and passes writes to the leader.
 *
 * <p>A reader chooses between speed and freshness. {@link #known} never blocks but may lag behind
 * the leader, whereas {@link #view} includes every confirmed change but may block.
 *
 * <p>The API calls an implementation on the threads of its users, so it must be thread-safe. The
 * exception is the backend of a simulation, which only one thread uses.
 */
public interface StateAccess {

  /** The message of a call that fails because the swarm or node has been closed. */
  String CLOSED = "the swarm is closed";

  /**
   * Returns the manager whose replica of the state this process reads.
   *
   * @throws io.swarm4j.model.UnavailableException if this node is a worker
   */
  Manager manager();

  /** Submits a request, which is run in a transaction and committed by the leader. */
  <T> CompletionStage<T> submit(RequestContext context, Function<Transaction, T> request);

  /**
   * Returns the newest state that this process has, without blocking. The state may lag behind the
   * leader's.
   */
  default View known() {
    return manager().store().view();
  }

  /**
   * Returns a state that includes every change that was confirmed before this call. May block until
   * the local replica has caught up.
   *
   * @throws io.swarm4j.model.UnavailableException if the swarm has no leader
   */
  default View view() {
    return known();
  }

  /**
   * Returns a stage that completes once {@link #known} includes every change that was confirmed
   * before this call.
   */
  default CompletionStage<?> caughtUp() {
    return CompletableFuture.completedFuture(null);
  }

  /**
   * Returns whether the swarm has an established leader. The node statuses in {@link #known} can be
   * trusted only if it has. During a leader change they are stale, because they still show the
   * connections of the nodes to the previous leader.
   */
  default boolean isLed() {
    return true;
  }

  /**
   * Returns the current time on the clock from which the timestamps in the swarm's state are taken.
   * Returns an empty optional if the timestamps are taken from this process's own clock.
   */
  default Optional<Instant> swarmTime() {
    return Optional.empty();
  }

  /** Returns whether the manager in this process is the leader. */
  default boolean isLeading() {
    return manager().isLeading();
  }

  /** Returns the failures that keep managers in this process from storing changes. */
  default List<UnavailableException> logFailures() {
    return List.of();
  }

  /** Returns the activity counters of the store of the manager in this process. */
  default StoreCounts counts() {
    return manager().store().counts();
  }

  /**
   * Returns the generator of new object ids. It may only be used inside a request, which runs on a
   * manager's event loop.
   */
  default Ids ids() {
    return manager().control().ids();
  }

  /**
   * Returns the feed of changes to this process's copy of the swarm's state. {@link #known} returns
   * that copy.
   */
  default ChangeFeed feed() {
    return manager().store().feed();
  }

  /**
   * Subscribes a listener to the changes that are committed after revision {@code after} and match
   * the filter.
   */
  default AutoCloseable watch(
      long after, Predicate<Change> filter, Executor executor, ChangeFeed.Listener listener) {
    return feed().watch(after, filter, executor, listener);
  }

  /**
   * Subscribes a listener to all changes after revision {@code after}. If those changes are no
   * longer retained, the listener is notified of the loss immediately and is expected to
   * resynchronize.
   */
  default AutoCloseable follow(long after, Executor executor, ChangeFeed.Listener listener) {
    return feed().follow(after, executor, listener);
  }
}
