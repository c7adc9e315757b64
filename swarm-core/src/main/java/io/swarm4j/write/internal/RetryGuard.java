package io.swarm4j.write.internal;

import io.swarm4j.store.State;
import io.swarm4j.store.Transaction;
import io.swarm4j.time.Time;
import io.swarm4j.time.internal.MonotonicTime;
import org.jspecify.annotations.Nullable;

/**
 * Decides whether a request can be retried without the risk of applying it twice. One instance
 * belongs to one request and all its retries. This class is thread-safe.
 *
 * <p>A request that commits stores a {@linkplain RequestReceipts receipt}, which its retries look
 * for. Old receipts are deleted, so a missing receipt proves that the request has not committed
 * only if no receipts of that age have been deleted.
 *
 * <p>Leaders normally record up to which revision they have deleted receipts, but leaders below
 * feature level 5 do not. In such a swarm, the guard trusts a missing receipt only for as long as
 * those leaders keep receipts.
 */
public final class RetryGuard {
  private final Time time;
  private @Nullable MonotonicTime firstWrite;
  private long base = Long.MAX_VALUE;
  private boolean horizonIsMaintained = true;

  public RetryGuard(Time time) {
    this.time = time;
  }

  /**
   * Records that an attempt to run the request has written to {@code tx}. From now on, a retry must
   * assume that the request may already have been committed.
   */
  public synchronized void wrote(Transaction tx) {
    firstWrite = firstWrite == null ? MonotonicTime.now(time) : firstWrite;
    base = Math.min(base, tx.revision() - 1);
    horizonIsMaintained &= tx.cluster().featureLevel() >= RequestReceipts.HORIZON_LEVEL;
  }

  /**
   * Returns whether any attempt of the request has written to a transaction. If so, the request may
   * have been committed even if no response arrived.
   */
  public synchronized boolean hasWritten() {
    return firstWrite != null;
  }

  /**
   * Returns whether the request may have committed although {@code state} does not show it. A
   * committed request leaves a receipt in the state, but old receipts are deleted. The result is
   * true if the request's receipt may have been deleted already.
   */
  public synchronized boolean mayHaveLostReceipt(State state) {
    if (firstWrite == null) {
      return false;
    }
    return horizonIsMaintained
        ? RequestReceipts.mayBeDeleted(state, base)
        : MonotonicTime.now(time).isAfter(firstWrite.plus(RequestReceipts.WRITE_RETENTION));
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
