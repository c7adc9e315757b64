package io.swarm4j.write.internal;

import io.swarm4j.store.State;
import io.swarm4j.store.Transaction;

/**
 * Decides whether a request can be retried without the risk of applying it twice. One instance
 * belongs to one request and all its retries. This class is thread-safe.
 *
 * <p>A request that commits stores a {@linkplain RequestReceipts receipt}, which its retries look
 * for. Old receipts are deleted, so a missing receipt proves that the request has not committed
 * only if no receipts of that age have been deleted.
 */
public final class RetryGuard {
  private long base = Long.MAX_VALUE;

  /**
   * Records that an attempt to run the request has written to {@code tx}. From now on, a retry must
   * assume that the request may already have been committed.
   */
  public synchronized void wrote(Transaction tx) {

    base = Math.min(base, tx.revision() - 1);
  }

  /**
   * Returns whether any attempt of the request has written to a transaction. If so, the request may
   * have been committed even if no response arrived.
   */
  public synchronized boolean hasWritten() {
    return base != Long.MAX_VALUE;
  }

  /**
   * Returns whether the request may have committed although {@code state} does not show it. A
   * committed request leaves a receipt in the state, but old receipts are deleted. The result is
   * true if the request's receipt may have been deleted already.
   */
  public synchronized boolean mayHaveLostReceipt(State state) {
    return hasWritten() && RequestReceipts.mayBeDeleted(state, base);
  }

  /**
   * Checks that a request can safely be retried after its receipt was not found in {@code state}. A
   * receipt is the stored record that a request has committed, and old receipts are deleted.
   *
   * @throws io.swarm4j.model.OutcomeUnknownException if the request may have committed and its
   *     receipt may have been deleted since
   */
  public void requireNotCommitted(State state) {
    if (mayHaveLostReceipt(state)) {
      throw RequestReceipts.outcomeUnknown();
    }
  }
}
