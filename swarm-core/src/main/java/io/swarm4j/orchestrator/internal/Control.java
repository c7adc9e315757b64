package io.swarm4j.orchestrator.internal;

import io.swarm4j.store.Transaction;
import io.swarm4j.time.Chance;
import io.swarm4j.time.Ids;
import io.swarm4j.time.Timer;
import java.time.Duration;
import java.time.Instant;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Gives a {@link Reconciler} access to time, randomness, ids and timers. It may be used only on the
 * leader's loop.
 */
public interface Control {

  /** Returns the current time. */
  Instant now();

  /** Returns the generator for the ids of new objects. */
  Ids ids();

  /** Returns the leader's source of randomness. */
  Chance chance();

  /** Requests another iteration of the control loop, even if the state does not change. */
  void again();

  /**
   * Runs {@code work} in a transaction of the control loop after {@code delay}, before the
   * reconcilers of that iteration. The work is dropped if this manager loses leadership first.
   */
  Timer after(Duration delay, Consumer<Transaction> work);

  /**
   * Returns a stage that completes on the leader's loop once all writes so far, including those of
   * the current transaction, are committed. The stage fails if this manager loses leadership first.
   */
  CompletionStage<@Nullable Void> committed();
}
