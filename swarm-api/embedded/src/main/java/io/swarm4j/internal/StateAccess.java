package io.swarm4j.internal;

import io.swarm4j.assembly.internal.RequestContext;
import io.swarm4j.dispatcher.Manager;
import io.swarm4j.store.Change;
import io.swarm4j.store.ChangeFeed;
import io.swarm4j.store.StoreCounts;
import io.swarm4j.store.Transaction;
import io.swarm4j.store.View;
import io.swarm4j.time.Ids;
import java.time.Instant;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.Function;
import java.util.function.Predicate;

/** The facade's access to the state: reads, writes and watches. Thread-safe. */
public interface StateAccess {
  /**
   * The manager whose copy of the state is read.
   *
   * @throws UnavailableException on a worker
   */
  Manager manager();

  /** Has the leader run a request in a transaction. */
  <T> CompletionStage<T> submit(RequestContext context, Function<Transaction, T> request);

  /** The newest state that is known here; does not wait. */
  default View known() {
    return manager().store().view();
  }

  /**
   * The state with every change that was confirmed before the call; may wait for it.
   *
   * @throws UnavailableException if no manager leads
   */
  default View view() {
    return known();
  }

  /** Completes once {@link #known} holds every change that was confirmed before the call. */
  default CompletionStage<?> caughtUp() {
    return CompletableFuture.completedFuture(null);
  }

  /**
   * Whether a leader vouches for what {@link #known} says of nodes. Between two leaders, the state
   * lists nodes as connected that were so to the earlier one.
   */
  default boolean isLed() {
    return true;
  }

  /** The time by which the state is stamped; empty if that is the time of this process. */
  default Optional<Instant> swarmTime() {
    return Optional.empty();
  }

  /** Whether the manager of this process leads. */
  default boolean isLeading() {
    return manager().isLeading();
  }

  /** What the manager of this process has done. */
  default StoreCounts counts() {
    return manager().store().counts();
  }

  /** New ids; only inside a request, which runs on a manager's loop. */
  default Ids ids() {
    return manager().control().ids();
  }

  /** Reports what changes in {@link #known}. */
  default ChangeFeed feed() {
    return manager().store().feed();
  }

  /** Watches the committed changes that pass a filter. */
  default AutoCloseable watch(
      long after, Predicate<Change> filter, Executor executor, ChangeFeed.Listener listener) {
    return feed().watch(after, filter, executor, listener);
  }

  /** Watches all changes for a listener that starts afresh whenever it is lost. */
  default AutoCloseable follow(long after, Executor executor, ChangeFeed.Listener listener) {
    return feed().follow(after, executor, listener);
  }
}
