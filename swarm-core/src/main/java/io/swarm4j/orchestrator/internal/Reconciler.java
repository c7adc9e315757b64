package io.swarm4j.orchestrator.internal;

import io.swarm4j.store.Change;
import io.swarm4j.store.Transaction;
import java.util.List;

/**
 * A component of the leader that reacts to changes of the state by writing further changes.
 *
 * <p>All reconcilers run one after another on the leader's loop, in a shared transaction that
 * becomes one log entry. Each reconciler sees every change exactly once, including its own changes.
 * It must not block or retain a transaction, and must take time and randomness only from its {@link
 * Control}.
 *
 * <p>Any state that a reconciler keeps between calls must be derived from the store, and dropped
 * when leadership ends. Any manager can therefore take over, at the cost of scanning the state in
 * {@link #begin}.
 */
public interface Reconciler {

  /**
   * Called when this manager becomes the leader. The reconciler should scan the whole state, and
   * finish any work that the previous leader left incomplete.
   *
   * @param control provides time, randomness and timers; valid until {@link #end()} is called
   */
  void begin(Control control, Transaction tx);

  /**
   * Reacts to changes of the state.
   *
   * <p>If {@code tx.isFull()} returns true, the reconciler should defer its remaining work and call
   * {@link Control#again()}.
   *
   * @param changes the changes since the last call, in order; may be empty
   */
  void reconcile(List<Change> changes, Transaction tx);

  /** Called when this manager stops leading. The reconciler must discard all its derived state. */
  void end();
}
