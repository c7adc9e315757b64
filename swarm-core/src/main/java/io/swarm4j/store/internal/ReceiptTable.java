package io.swarm4j.store.internal;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.swarm4j.model.Id;
import io.swarm4j.model.Meta;
import io.swarm4j.model.Payload;
import io.swarm4j.model.RecordId;
import io.swarm4j.model.StoredRecord;
import io.swarm4j.store.internal.collections.ComputedList;
import io.swarm4j.store.internal.collections.PersistentMap;
import java.nio.ByteBuffer;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * An immutable table of the {@linkplain ReceiptKinds receipts} of one state.
 *
 * <p>A swarm keeps 100,000 receipts or more and rarely reads one. The table therefore packs each
 * receipt into one byte array, instead of keeping its seven objects, and unpacks it for every read.
 * The packed form exists only in memory. A receipt that the packed form cannot represent exactly,
 * such as one with a very long name, is kept as it is.
 */
final class ReceiptTable {
  static final ReceiptTable EMPTY =
      new ReceiptTable(PersistentMap.empty(), PersistentMap.empty(), 0);

  private static final long NANOS_PER_SECOND = 1_000_000_000;

  /** The bytes for the version, the creation time, the kind, and the lengths of scope and name. */
  private static final int HEADER = 2 * Long.BYTES + 3;

  /** Each value is a byte array or a {@link StoredRecord}. */
  private final PersistentMap<RecordId, Object> byId;

  /** The number of users' request ids in each scope that has any. */
  private final PersistentMap<String, Integer> requestIdsByScope;

  private final int requestIds;

  private ReceiptTable(
      PersistentMap<RecordId, Object> byId,
      PersistentMap<String, Integer> requestIdsByScope,
      int requestIds) {
    this.byId = byId;
    this.requestIdsByScope = requestIdsByScope;
    this.requestIds = requestIds;
  }

  int requestIds() {
    return requestIds;
  }

  Map<String, Integer> requestIdsByScope() {
    Map<String, Integer> counts = new HashMap<>();
    requestIdsByScope.forEach(counts::put);
    return counts;
  }

  boolean isEmpty() {
    return byId.isEmpty();
  }

  Iterable<RecordId> ids() {
    return byId.keys();
  }

  @Nullable StoredRecord get(RecordId id) {
    Object stored = byId.get(id);
    return stored instanceof byte[] packed ? unpack(id, packed) : (StoredRecord) stored;
  }

  /** Returns all receipts in a list that unpacks each one when it is requested. */
  List<StoredRecord> all() {
    return among(ids(), _ -> true);
  }

  /**
   * Returns the receipts of one scope and kind, like {@link #all}.
   *
   * @param candidates the ids to consider, which may include those of other records
   */
  List<StoredRecord> of(String scope, String kind, Iterable<? extends Id> candidates) {
    return among(
        candidates,
        id -> {
          StoredRecord receipt = get(id);
          return receipt != null && receipt.kind().equals(kind) && receipt.scope().equals(scope);
        });
  }

  private List<StoredRecord> among(Iterable<? extends Id> candidates, Predicate<RecordId> wanted) {
    List<RecordId> ids = new ArrayList<>();
    for (Id candidate : candidates) {
      if (candidate instanceof RecordId id && wanted.test(id)) {
        ids.add(id);
      }
    }
    return new ComputedList<>(ids.size(), index -> Objects.requireNonNull(get(ids.get(index))));
  }

  ReceiptTable with(StoredRecord receipt) {
    byte[] packed = pack(receipt);
    boolean exact = unpack(receipt.id(), packed).equals(receipt);
    return changed(byId.put(receipt.id(), exact ? packed : receipt), receipt);
  }

  ReceiptTable without(StoredRecord receipt) {
    return changed(byId.remove(receipt.id()), receipt);
  }

  private ReceiptTable changed(PersistentMap<RecordId, Object> next, StoredRecord receipt) {
    if (!receipt.kind().equals(ReceiptKinds.OF_REQUESTS)) {
      return new ReceiptTable(next, requestIdsByScope, requestIds);
    }
    int added = next.size() - byId.size();
    String scope = receipt.scope();
    int count = Objects.requireNonNullElse(requestIdsByScope.get(scope), 0) + added;
    return new ReceiptTable(
        next,
        count == 0 ? requestIdsByScope.remove(scope) : requestIdsByScope.put(scope, count),
        requestIds + added);
  }

  private static byte[] pack(StoredRecord receipt) {
    byte[] scope = receipt.scope().getBytes(UTF_8);
    byte[] name = receipt.name().getBytes(UTF_8);
    byte[] value = receipt.value().bytes();
    Instant created = receipt.meta().createdAt();
    return ByteBuffer.allocate(HEADER + scope.length + name.length + value.length)
        .putLong(receipt.meta().version())
        .putLong(created.getEpochSecond() * NANOS_PER_SECOND + created.getNano())
        .put((byte) (receipt.kind().equals(ReceiptKinds.OF_REQUESTS) ? 1 : 0))
        .put((byte) scope.length)
        .put((byte) name.length)
        .put(scope)
        .put(name)
        .put(value)
        .array();
  }

  private static StoredRecord unpack(RecordId id, byte[] packed) {
    ByteBuffer header = ByteBuffer.wrap(packed);
    long version = header.getLong();
    Instant created = Instant.ofEpochSecond(0, header.getLong());
    String kind = header.get() == 1 ? ReceiptKinds.OF_REQUESTS : ReceiptKinds.OF_WRITES;
    int scopeLength = Byte.toUnsignedInt(header.get());
    int nameLength = Byte.toUnsignedInt(header.get());
    return new StoredRecord(
        id,
        new Meta(version, created, created, new String(packed, HEADER, scopeLength, UTF_8), null),
        kind,
        new String(packed, HEADER + scopeLength, nameLength, UTF_8),
        new Payload(Arrays.copyOfRange(packed, HEADER + scopeLength + nameLength, packed.length)));
  }

  @Override
  public boolean equals(@Nullable Object other) {
    return other instanceof ReceiptTable that
        && byId.size() == that.byId.size()
        && all().stream().allMatch(receipt -> receipt.equals(that.get(receipt.id())));
  }

  @Override
  public int hashCode() {
    return byId.size();
  }
}
