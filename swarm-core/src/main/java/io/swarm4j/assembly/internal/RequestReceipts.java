package io.swarm4j.assembly.internal;

import io.swarm4j.model.OutcomeUnknownException;
import io.swarm4j.model.Payload;
import io.swarm4j.model.Scope;
import io.swarm4j.model.StoreObject;
import io.swarm4j.model.StoredRecord;
import io.swarm4j.store.Confinement;
import io.swarm4j.store.State;
import io.swarm4j.store.Transaction;
import io.swarm4j.store.internal.ReadSet;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * The replicated state that makes a retried request take effect at most once.
 *
 * <p>A request that can be retried stores a <em>receipt</em> in the same revision as its writes. A
 * receipt is a reserved record that is named after the request, so it is part of the log, of
 * snapshots and of backups. A retry that finds the receipt returns the first outcome. Transactions
 * and calls of jobs write their own receipts, because they also retry at the leader. The leader
 * adds a receipt to every other forwarded write.
 *
 * <p>Receipts are deleted when they are old or too many. The <em>horizon</em> is the highest
 * revision whose receipt has been deleted. A request that ran on revision {@code r} commits after
 * {@code r}. So a missing receipt proves that the request has not committed only while the horizon
 * is at most {@code r}; see {@link RetryGuard}. The proof compares revisions and needs no clock.
 */
public final class RequestReceipts {
  /**
   * The record kind of receipts for requests with a user-supplied request id. A receipt is a stored
   * record which shows that a request has been applied.
   */
  public static final String OF_REQUESTS = StoredRecord.RESERVED + "request";

  /**
   * The record kind of short-lived receipts, which are needed only while their API call is in
   * progress. A receipt is the stored record that a request was applied.
   */
  public static final String OF_WRITES = StoredRecord.RESERVED + "write";

  /**
   * The minimum time for which receipts of the kind {@link #OF_WRITES} are kept. A receipt is a
   * stored record that shows that a request was applied, so that a retry is not applied again.
   */
  public static final Duration WRITE_RETENTION = Duration.ofMinutes(2);

  /**
   * The first feature level at which every leader stores the horizon. Each applied request leaves a
   * receipt in the store, and old receipts are deleted. The horizon is the highest revision whose
   * receipt has been deleted.
   */
  static final int HORIZON_LEVEL = 5;

  /**
   * The first feature level at which receipts are stored. A receipt is a record that proves that a
   * request was applied. From this level on, every node hides receipts from the events that
   * watchers receive.
   */
  private static final int RECEIPT_LEVEL = 4;

  private static final Payload NO_CONTENT = new Payload(new byte[0]);
  private static final StoredRecord HORIZON =
      StoredRecord.of(Scope.DEFAULT, StoredRecord.RESERVED + "horizon", "receipts", NO_CONTENT);

  private RequestReceipts() {}

  /**
   * Returns the receipt (the record that a request was applied) for a request whose id the swarm
   * has generated, as opposed to an id that a user has chosen.
   */
  public static StoredRecord of(String scope, long request) {
    return StoredRecord.of(scope, OF_WRITES, Long.toHexString(request), NO_CONTENT);
  }

  /**
   * Stores a receipt, which records that a request was applied, unless the swarm's feature level is
   * too low for receipts. Create the receipt with {@link #of}.
   */
  public static void store(Transaction tx, StoredRecord receipt) {
    if (tx.cluster().featureLevel() >= RECEIPT_LEVEL) {
      tx.put(receipt);
    }
  }

  public static boolean isReceipt(StoreObject object) {
    return object instanceof StoredRecord record
        && (record.kind().equals(OF_WRITES) || record.kind().equals(OF_REQUESTS));
  }

  /**
   * Returns the highest revision whose receipt has been deleted, or 0 if no receipt has been
   * deleted. A receipt is a stored record that a request was applied.
   */
  static long horizon(State state) {
    Supplier<Optional<StoredRecord>> read =
        () -> Optional.ofNullable(Confinement.whole(state).record(HORIZON.id()));
    // Keeps this read out of the transaction's read set. If a follower forwards the transaction,
    // the leader need not validate this read. The leader always compares its own value with the
    // revision on which a forwarded write is based.
    StoredRecord horizon =
        (state instanceof Transaction tx ? ReadSet.unrecorded(tx, read) : read.get()).orElse(null);
    return horizon == null ? 0 : ByteBuffer.wrap(horizon.value().bytes()).getLong();
  }

  /**
   * Records that {@code tx} deletes the receipts of the revisions up to {@code revision}. A receipt
   * is a stored record that proves that a request was applied. For these revisions, a missing
   * receipt no longer proves that a request was not applied.
   */
  public static void advanceHorizon(Transaction tx, long revision) {
    if (tx.cluster().featureLevel() >= HORIZON_LEVEL && revision > horizon(tx)) {
      Payload value = new Payload(ByteBuffer.allocate(Long.BYTES).putLong(revision).array());
      tx.put(new StoredRecord(HORIZON.id(), HORIZON.meta(), HORIZON.kind(), HORIZON.name(), value));
    }
  }

  /**
   * Returns the exception for a request that may or may not have taken effect. The swarm stores a
   * receipt for each applied request, but deletes old receipts. A missing receipt therefore does
   * not always prove that the request was not applied.
   */
  static OutcomeUnknownException outcomeUnknown() {
    return new OutcomeUnknownException(
        "outcome unknown: the leader's answer was lost, and the swarm has no receipt from which it"
            + " could tell whether the request took effect. The request was not run again; check the"
            + " state before you repeat it");
  }
}
