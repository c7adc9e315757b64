package io.swarm4j.store.internal;

import io.swarm4j.model.Id;
import io.swarm4j.model.RecordId;
import io.swarm4j.model.StoreObject;
import io.swarm4j.model.StoredRecord;
import io.swarm4j.store.Change;
import io.swarm4j.store.internal.collections.PersistentMap;
import io.swarm4j.store.internal.collections.PersistentSet;
import io.swarm4j.store.internal.queue.RequestTable;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * An immutable table of the {@link StoredRecord} objects of one state, with an index of the objects
 * that each record owns.
 *
 * @param byId all records except {@linkplain ReceiptKinds receipts}
 * @param receipts the receipts. Almost every request adds one receipt and later deletes it, so they
 *     have their own table without further indexes, which can be {@linkplain #withoutReceipts
 *     dropped} in constant time
 * @param totals the number and total size of the records in each scope, keyed by scope name.
 *     Records that the swarm stores for its own use are not counted
 * @param owned the ids of the objects that each record owns, keyed by the record's id. An entry may
 *     remain after its record has been deleted
 * @param requests the index of the enqueued requests of each scope that has any
 */
record RecordTable(
    PersistentMap<RecordId, StoredRecord> byId,
    ReceiptTable receipts,
    PersistentMap<Kind, PersistentSet<RecordId>> byKind,
    PersistentMap<String, Total> totals,
    PersistentMap<RecordId, PersistentSet<Id>> owned,
    PersistentMap<String, RequestTable> requests) {
  static final RecordTable EMPTY =
      new RecordTable(
          PersistentMap.empty(),
          ReceiptTable.EMPTY,
          PersistentMap.empty(),
          PersistentMap.empty(),
          PersistentMap.empty(),
          PersistentMap.empty());

  record Kind(String scope, String name) {
    @Override
    public boolean equals(@Nullable Object other) {
      return other instanceof Kind that && scope.equals(that.scope) && name.equals(that.name);
    }

    @Override
    public int hashCode() {
      return 31 * scope.hashCode() + name.hashCode();
    }
  }

  record Total(int count, long bytes) {
    private static final Total NONE = new Total(0, 0);
  }

  @Nullable StoredRecord get(RecordId id) {
    StoredRecord record = byId.get(id);
    return record != null ? record : receipts.get(id);
  }

  RecordTable withoutReceipts() {
    return new RecordTable(byId, ReceiptTable.EMPTY, byKind, totals, owned, requests);
  }

  /** Returns the records of one scope and kind. Receipts are not found by this method. */
  List<StoredRecord> of(String scope, String kind) {
    List<StoredRecord> found = new ArrayList<>();
    for (RecordId id : members(byKind, new Kind(scope, kind))) {
      found.add(Objects.requireNonNull(byId.get(id)));
    }
    return found;
  }

  Total total(String scope) {
    return Objects.requireNonNullElse(totals.get(scope), Total.NONE);
  }

  List<Id> ownedBy(RecordId owner) {
    List<Id> found = new ArrayList<>();
    members(owned, owner).forEach(found::add);
    return found;
  }

  /**
   * Returns a copy of this table with one change applied. The changed object need not be a record,
   * because the table also indexes the objects that each record owns, and those can be of any kind.
   */
  RecordTable after(Change change) {
    RecordTable table =
        change.latest() instanceof StoredRecord record ? with(change, record) : this;
    RecordId before = owner(change.before());
    RecordId after = owner(change.after());
    if (Objects.equals(before, after)) {
      return table;
    }
    var index = before == null ? owned : without(owned, before, change.id());
    index = after == null ? index : with(index, after, change.id());
    return new RecordTable(
        table.byId, table.receipts, table.byKind, table.totals, index, table.requests);
  }

  private RecordTable with(Change change, StoredRecord record) {
    if (ReceiptKinds.includes(record.kind())) {
      var changed = change.after() == null ? receipts.without(record) : receipts.with(record);
      return new RecordTable(byId, changed, byKind, totals, owned, requests);
    }
    Kind kind = new Kind(record.scope(), record.kind());
    var sums = record.isReserved() ? totals : counted(change, record.scope());
    var queued = RequestTable.isRequest(record) ? indexed(change, record.scope()) : requests;
    if (change.after() == null) {
      return new RecordTable(
          byId.remove(record.id()),
          receipts,
          without(byKind, kind, record.id()),
          sums,
          owned,
          queued);
    }
    var kinds = change.before() == null ? with(byKind, kind, record.id()) : byKind;
    return new RecordTable(byId.put(record.id(), record), receipts, kinds, sums, owned, queued);
  }

  RequestTable requestsOf(String scope) {
    return Objects.requireNonNullElse(requests.get(scope), RequestTable.EMPTY);
  }

  private PersistentMap<String, RequestTable> indexed(Change change, String scope) {
    RequestTable table = requestsOf(scope).after(change);
    return table.count() == 0 ? requests.remove(scope) : requests.put(scope, table);
  }

  private PersistentMap<String, Total> counted(Change change, String scope) {
    int count = total(scope).count;
    long bytes = total(scope).bytes;
    if (change.before() instanceof StoredRecord before) {
      count--;
      bytes -= before.value().size();
    }
    if (change.after() instanceof StoredRecord after) {
      count++;
      bytes += after.value().size();
    }
    return count == 0 ? totals.remove(scope) : totals.put(scope, new Total(count, bytes));
  }

  private static @Nullable RecordId owner(@Nullable StoreObject object) {
    return object == null ? null : object.meta().owner();
  }

  private static <K, E> PersistentSet<E> members(PersistentMap<K, PersistentSet<E>> index, K key) {
    return Objects.requireNonNullElse(index.get(key), PersistentSet.empty());
  }

  private static <K, E> PersistentMap<K, PersistentSet<E>> with(
      PersistentMap<K, PersistentSet<E>> index, K key, E member) {
    return index.put(key, members(index, key).add(member));
  }

  private static <K, E> PersistentMap<K, PersistentSet<E>> without(
      PersistentMap<K, PersistentSet<E>> index, K key, E member) {
    PersistentSet<E> rest = members(index, key).remove(member);
    return rest.isEmpty() ? index.remove(key) : index.put(key, rest);
  }
}
