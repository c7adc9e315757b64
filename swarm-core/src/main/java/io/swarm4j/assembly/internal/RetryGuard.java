package io.swarm4j.assembly.internal;

import io.swarm4j.store.State;
import io.swarm4j.store.Transaction;
import io.swarm4j.time.Time;
import io.swarm4j.time.internal.MonotonicTime;
import org.jspecify.annotations.Nullable;

/**
 * Decides whether a request that has not found its {@linkplain RequestReceipts receipt} may run
 * again. One instance belongs to one request and all its retries. Thread-safe.
 *
 * <p>Leaders below feature level 5 delete receipts without advancing the horizon. In such a swarm,
 * the guard trusts a missing receipt only for as long as those leaders keep one.
 */
public final class RetryGuard {
  private final Time time;
  private @Nullable MonotonicTime firstWrite;
  private long base = Long.MAX_VALUE;
  private boolean horizonIsMaintained = true;

  public RetryGuard(Time time) {
    this.time = time;
  }

  /** Notes that a run of the request has written to {@code tx}, and may therefore commit. */
  public synchronized void wrote(Transaction tx) {
    firstWrite = firstWrite == null ? MonotonicTime.now(time) : firstWrite;
    base = Math.min(base, tx.revision() - 1);
    horizonIsMaintained &= tx.cluster().featureLevel() >= RequestReceipts.HORIZON_LEVEL;
  }

  /** Returns whether any run of the request may have committed. */
  public synchronized boolean hasWritten() {
    return firstWrite != null;
  }

  /** Returns whether the request may have committed although {@code state} has no receipt of it. */
  public synchronized boolean mayHaveLostReceipt(State state) {
    if (firstWrite == null) {
      return false;
    }
    return horizonIsMaintained
        ? RequestReceipts.horizon(state) > base
        : MonotonicTime.now(time).isAfter(firstWrite.plus(RequestReceipts.WRITE_RETENTION));
  }

  /**
   * Checks that a request without a receipt in {@code state} has not committed.
   *
   * @throws OutcomeUnknownException if the receipt may have been deleted
   */
  public void requireNotCommitted(State state) {
    if (mayHaveLostReceipt(state)) {
      throw RequestReceipts.outcomeUnknown();
    }
  }
}
