package io.swarm4j.internal.records;

import io.swarm4j.model.RecordId;
import io.swarm4j.model.Scope;
import io.swarm4j.model.StoredRecord;
import io.swarm4j.orchestrator.Control;
import io.swarm4j.orchestrator.Reconciler;
import io.swarm4j.store.Change;
import io.swarm4j.store.Transaction;
import io.swarm4j.time.Timer;
import io.swarm4j.write.internal.RequestReceipts;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Deletes expired and excess transaction receipts. A receipt is the record that a committed
 * transaction stores under its request id, so that a retry is not applied twice.
 *
 * <p>If the swarm has too many receipts, the scope with the most receipts loses its oldest ones. A
 * busy tenant therefore cannot evict the receipts of other tenants.
 */
public final class Receipts implements Reconciler {
  /**
   * The kind of the stored records that mark a transaction as committed, so that a retry is not
   * applied twice. Such a record is called a receipt. This kind is used for transactions whose
   * request id was supplied by the user.
   */
  static final String OF_REQUESTS = RequestReceipts.OF_REQUESTS;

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

  private final int most;

  /**
   * The expiry time of each receipt. A receipt is a stored record which proves that a transaction
   * was committed. There is one inner map for each scope and kind of receipt, ordered from oldest
   * to newest.
   */
  private final Map<Queue, Map<RecordId, Instant>> queues = new LinkedHashMap<>();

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
            .sorted(Comparator.comparingLong(receipt -> receipt.meta().version()))
            .forEach(this::note);
      }
    }
    planSweep();
  }

  @Override
  public void reconcile(List<Change> changes, Transaction tx) {
    for (Change change : changes) {
      if (change.latest() instanceof StoredRecord receipt && KEPT.containsKey(receipt.kind())) {
        if (change.after() == null) {
          forget(new Queue(receipt.scope(), receipt.kind()), receipt.id());
        } else {
          note(receipt);
        }
      }
    }
    if (count > most) {
      Queue longest = longest();
      // Deletes the oldest receipts until the limit is met. The limit is exceeded by at most the
      // number of receipts that this transaction has added, so the deletions fit into the same
      // transaction.
      while (count > most && queues.containsKey(longest)) {
        deleteOldest(longest, tx);
      }
      RequestReceipts.advanceHorizon(tx, deletedUpTo);
    }
    planSweep();
  }

  private Queue longest() {
    return Collections.max(
            queues.entrySet(), Comparator.comparingInt(queue -> queue.getValue().size()))
        .getKey();
  }

  private void note(StoredRecord receipt) {
    Instant expiry = receipt.meta().createdAt().plus(KEPT.get(receipt.kind()));
    Queue queue = new Queue(receipt.scope(), receipt.kind());
    if (queues.computeIfAbsent(queue, key -> new LinkedHashMap<>()).put(receipt.id(), expiry)
        == null) {
      count++;
    }
  }

  private void forget(Queue queue, RecordId id) {
    Map<RecordId, Instant> receipts = queues.get(queue);
    if (receipts != null && receipts.remove(id) != null) {
      count--;
      if (receipts.isEmpty()) {
        queues.remove(queue);
      }
    }
  }

  private Map.Entry<RecordId, Instant> oldest(Queue queue) {
    return Objects.requireNonNull(queues.get(queue)).entrySet().iterator().next();
  }

  private void deleteOldest(Queue queue, Transaction tx) {
    RecordId id = oldest(queue).getKey();
    forget(queue, id);
    StoredRecord receipt = tx.record(id);
    deletedUpTo = Math.max(deletedUpTo, receipt == null ? 0 : receipt.meta().version());
    tx.delete(id);
  }

  private void planSweep() {
    if (sweep == null && count > 0) {
      sweep = Objects.requireNonNull(control).after(SWEEP, this::expire);
    }
  }

  private void expire(Transaction tx) {
    for (Queue queue : List.copyOf(queues.keySet())) {
      while (queues.containsKey(queue) && oldest(queue).getValue().isBefore(tx.now())) {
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
    deletedUpTo = 0;
    count = 0;
  }
}
