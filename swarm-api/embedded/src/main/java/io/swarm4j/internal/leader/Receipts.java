package io.swarm4j.internal.leader;

import io.swarm4j.model.RecordId;
import io.swarm4j.model.Scope;
import io.swarm4j.model.StoredRecord;
import io.swarm4j.orchestrator.internal.Control;
import io.swarm4j.orchestrator.internal.Reconciler;
import io.swarm4j.store.Change;
import io.swarm4j.store.Transaction;
import io.swarm4j.time.Timer;
import io.swarm4j.write.internal.RequestReceipts;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Deletes expired and excess transaction receipts. A receipt is the record that a committed
 * transaction stores under its request id, so that a retry is not applied twice.
 *
 * <p>The receipts of users' request ids always stay for their whole time. If there are too many
 * other receipts, the scope with the most loses its oldest ones. That is safe, because a retry
 * which needs such a receipt fails with an unknown outcome.
 */
public final class Receipts implements Reconciler {
  /**
   * The kind of the stored records that mark a transaction as committed, so that a retry is not
   * applied twice. Such a record is called a receipt. This kind is used for transactions whose
   * request id was supplied by the user.
   */
  public static final String OF_REQUESTS = RequestReceipts.OF_REQUESTS;

  /**
   * The record kind of the receipts for single writes whose request id was generated automatically.
   * A receipt records that a request was applied, so that a retry is not applied twice. Receipts of
   * this kind are needed only until the API call that made the write has returned.
   */
  static final String OF_WRITES = RequestReceipts.OF_WRITES;

  private static final Map<String, Duration> KEPT =
      Map.of(OF_REQUESTS, Duration.ofHours(24), OF_WRITES, RequestReceipts.WRITE_RETENTION);
  private static final int MAX_COUNT = 100_000;
  private static final Duration SWEEP = Duration.ofMinutes(1);

  private record Queue(String scope, String kind) {}

  private record Written(long version, RecordId id) {}

  private final int most;

  /**
   * The ids of the receipts of each scope and kind, from oldest to newest. The ids are shared with
   * the store, so a receipt costs only one reference here.
   */
  private final Map<Queue, Deque<RecordId>> queues = new LinkedHashMap<>();

  /** The receipts that this class has deleted, until it is notified of those deletions. */
  private final Set<RecordId> ownDeletions = new HashSet<>();

  private int count;

  /**
   * The highest revision among the receipts that this leader has deleted. A receipt is the stored
   * record that a transaction was committed.
   */
  private long deletedUpTo;

  private @Nullable Control control;
  private @Nullable Timer sweep;

  public Receipts() {
    this(MAX_COUNT);
  }

  Receipts(int most) {
    this.most = most;
  }

  @Override
  public void begin(Control leader, Transaction tx) {
    control = leader;
    List<String> scopes = new ArrayList<>(List.of(""));
    for (Scope scope : tx.scopes()) {
      scopes.add(scope.name());
    }
    Collections.sort(scopes);
    for (String scope : scopes) {
      for (String kind : List.of(OF_REQUESTS, OF_WRITES)) {
        tx.in(scope).records(kind).stream()
            .map(receipt -> new Written(receipt.meta().version(), receipt.id()))
            .filter(written -> written.version() < tx.revision()) // The others arrive as changes.
            .sorted(Comparator.comparingLong(Written::version))
            .forEach(written -> note(new Queue(scope, kind), written.id()));
      }
    }
    planSweep();
  }

  @Override
  public void reconcile(List<Change> changes, Transaction tx) {
    Map<Queue, Set<RecordId>> deleted = new HashMap<>();
    for (Change change : changes) {
      if (change.latest() instanceof StoredRecord receipt && KEPT.containsKey(receipt.kind())) {
        Queue queue = new Queue(receipt.scope(), receipt.kind());
        if (change.before() == null) {
          forget(deleted); // A new receipt may have the id of a deleted one.
          note(queue, receipt.id());
        } else if (change.after() == null && !ownDeletions.remove(receipt.id())) {
          deleted.computeIfAbsent(queue, _ -> new HashSet<>()).add(receipt.id());
        }
      }
    }
    forget(deleted);
    // The receipts of single writes share the room with request ids, but keep a quarter of it.
    int requestIds = io.swarm4j.store.internal.ReceiptKinds.requestIds(tx);
    int room = requestIds + Math.max(most / 4, most - requestIds);
    if (count > room) {
      // The limit is exceeded by about the number of receipts that this transaction has added, so
      // the deletions fit into the same transaction.
      Queue longest = longestOfWrites();
      while (longest != null && count > room && queues.containsKey(longest)) {
        deleteOldest(longest, tx);
      }
      RequestReceipts.advanceHorizon(tx, deletedUpTo);
    }
    planSweep();
  }

  private @Nullable Queue longestOfWrites() {
    return queues.entrySet().stream()
        .filter(queue -> queue.getKey().kind().equals(OF_WRITES))
        .max(Comparator.comparingInt(queue -> queue.getValue().size()))
        .map(Map.Entry::getKey)
        .orElse(null);
  }

  private void note(Queue queue, RecordId id) {
    queues.computeIfAbsent(queue, _ -> new ArrayDeque<>()).add(id);
    count++;
  }

  /**
   * Removes the receipts that were deleted with their scope, and clears {@code deleted}. They are
   * removed together, because each removal scans a whole queue.
   */
  private void forget(Map<Queue, Set<RecordId>> deleted) {
    deleted.forEach((queue, gone) -> {
      Deque<RecordId> ids = queues.get(queue);
      if (ids != null) {
        int before = ids.size();
        ids.removeAll(gone);
        count -= before - ids.size();
        if (ids.isEmpty()) {
          queues.remove(queue);
        }
      }
    });
    deleted.clear();
  }

  private boolean isOldestExpired(Queue queue, Transaction tx) {
    StoredRecord oldest = tx.record(Objects.requireNonNull(queues.get(queue)).element());
    return oldest == null
        || oldest.meta().createdAt().plus(KEPT.get(queue.kind())).isBefore(tx.now());
  }

  private void deleteOldest(Queue queue, Transaction tx) {
    Deque<RecordId> ids = Objects.requireNonNull(queues.get(queue));
    StoredRecord receipt = tx.record(ids.remove());
    count--;
    if (ids.isEmpty()) {
      queues.remove(queue);
    }
    if (receipt != null) {
      deletedUpTo = Math.max(deletedUpTo, receipt.meta().version());
      ownDeletions.add(receipt.id());
      tx.delete(receipt.id());
    }
  }

  private void planSweep() {
    if (sweep == null && count > 0) {
      sweep = Objects.requireNonNull(control).after(SWEEP, this::expire);
    }
  }

  private void expire(Transaction tx) {
    for (Queue queue : List.copyOf(queues.keySet())) {
      while (queues.containsKey(queue) && isOldestExpired(queue, tx)) {
        if (tx.isFull()) {
          sweep = Objects.requireNonNull(control).after(Duration.ZERO, this::expire);
          RequestReceipts.advanceHorizon(tx, deletedUpTo);
          return;
        }
        deleteOldest(queue, tx);
      }
    }
    RequestReceipts.advanceHorizon(tx, deletedUpTo);
    sweep = null;
  }

  @Override
  public void end() {
    if (sweep != null) {
      sweep.cancel();
    }
    sweep = null;
    control = null;
    queues.clear();
    ownDeletions.clear();
    deletedUpTo = 0;
    count = 0;
  }
}
