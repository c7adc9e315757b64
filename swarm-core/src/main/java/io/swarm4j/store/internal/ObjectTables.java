package io.swarm4j.store.internal;

import io.swarm4j.model.Cluster;
import io.swarm4j.model.ClusterId;
import io.swarm4j.model.ClusterSpec;
import io.swarm4j.model.Id;
import io.swarm4j.model.Meta;
import io.swarm4j.model.RecordId;
import io.swarm4j.model.Service;
import io.swarm4j.model.ServiceId;
import io.swarm4j.model.StoreObject;
import io.swarm4j.model.StoredRecord;
import io.swarm4j.model.Volume;
import io.swarm4j.model.VolumeId;
import io.swarm4j.store.Change;
import io.swarm4j.store.internal.collections.ComputedList;
import io.swarm4j.store.internal.collections.PersistentMap;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The immutable tables of one state, with one table for each kind of object, and their indexes.
 * Tasks are stored separately, in {@link Tables}.
 */
@SuppressWarnings("EnumOrdinal") // An array is cheaper to copy than any map.
final class ObjectTables {
  static final ObjectTables EMPTY = empty();

  private final Cluster cluster;

  /**
   * The tables, indexed by the ordinal of their {@link StoredKind}. The tables for the cluster and
   * for tasks are always empty, and the table of records contains no receipts.
   */
  private final PersistentMap<? extends Id, ? extends StoreObject>[] tables;

  private final PersistentMap<Name, Id> names;
  private final ServiceTable services;
  private final VolumeTable volumes;
  private final ScopeTable scopes;
  private final RecordTable records;

  /**
   * Takes ownership of the {@code tables} array and modifies it, so the caller must pass a copy.
   */
  private ObjectTables(
      Cluster cluster,
      PersistentMap<? extends Id, ? extends StoreObject>[] tables,
      PersistentMap<Name, Id> names,
      ServiceTable services,
      VolumeTable volumes,
      ScopeTable scopes,
      RecordTable records) {
    this.cluster = cluster;
    this.tables = tables;
    this.names = names;
    this.services = services;
    this.volumes = volumes;
    this.scopes = scopes;
    this.records = records;
    tables[StoredKind.VOLUME.ordinal()] = volumes.byId();
    tables[StoredKind.SCOPE.ordinal()] = scopes.byId();
    tables[StoredKind.RECORD.ordinal()] = records.byId();
  }

  @SuppressWarnings("unchecked") // Java cannot create an array of a generic type.
  private static ObjectTables empty() {
    var tables =
        (PersistentMap<Id, StoreObject>[]) new PersistentMap<?, ?>[StoredKind.values().length];
    Arrays.fill(tables, PersistentMap.empty());
    return new ObjectTables(
        new Cluster(new ClusterId(0, 0), Meta.NEW, ClusterSpec.DEFAULT),
        tables,
        PersistentMap.empty(),
        ServiceTable.EMPTY,
        VolumeTable.EMPTY,
        ScopeTable.EMPTY,
        RecordTable.EMPTY);
  }

  Cluster cluster() {
    return cluster;
  }

  PersistentMap<Name, Id> names() {
    return names;
  }

  ServiceTable services() {
    return services;
  }

  VolumeTable volumes() {
    return volumes;
  }

  ScopeTable scopes() {
    return scopes;
  }

  RecordTable records() {
    return records;
  }

  @SuppressWarnings("unchecked") // A lookup with an id of another kind returns null.
  PersistentMap<Id, StoreObject> table(StoredKind kind) {
    return (PersistentMap<Id, StoreObject>) tables[kind.ordinal()];
  }

  /**
   * Returns the object with the given id, or null if there is none. Tasks and the cluster object
   * are not found here.
   */
  @Nullable StoreObject get(Id id) {
    return get(StoredKind.of(id), id);
  }

  @Nullable StoreObject get(StoredKind kind, Id id) {
    return id instanceof RecordId record ? records.get(record) : table(kind).get(id);
  }

  /** Returns the objects of one kind in all scopes. Tasks and the cluster object are not found. */
  List<StoreObject> all(StoredKind kind) {
    List<StoreObject> all = new ArrayList<>(table(kind).size());
    table(kind).forEach((_, object) -> all.add(object));
    return kind == StoredKind.RECORD ? ComputedList.concat(all, records.receipts().all()) : all;
  }

  /**
   * Returns the records of one scope and kind. Receipts have no index by kind. For a tenant's scope
   * they are selected from that scope's records, so that listing them for every scope does not take
   * quadratic time.
   */
  List<StoredRecord> recordsOf(String scope, String kind) {
    if (!ReceiptKinds.includes(kind)) {
      return records.of(scope, kind);
    }
    ReceiptTable receipts = records.receipts();
    return receipts.of(
        scope, kind, scope.isEmpty() ? receipts.ids() : scopes.ids(scope, StoredRecord.class));
  }

  @Nullable StoreObject named(String scope, StoredKind kind, String name) {
    Id id = names.get(Name.of(scope, kind, name));
    return id == null ? null : table(kind).get(id);
  }

  /** Returns the tables that result from applying a change. */
  @SuppressWarnings("ReferenceEquality") // An unchanged table is the same instance.
  ObjectTables after(Change change) {
    StoredKind kind = StoredKind.of(change.id());
    StoreObject after = change.after();
    // Passes every change to the table of stored records, even a change of another kind of object.
    // Any object can be owned by a stored record, and that table indexes the objects by owner.
    RecordTable newRecords = records.after(change);
    if (kind == StoredKind.TASK && newRecords == records) {
      return this;
    }
    var newTables = tables.clone();
    Cluster newCluster = cluster;
    VolumeTable newVolumes =
        change.id() instanceof ServiceId id
            ? volumes.after(id, (Service) table(kind).get(id), (Service) after)
            : volumes;
    switch (kind) {
      // Changes nothing here, because these kinds have separate tables with extra indexes.
      case TASK, SCOPE, RECORD -> {}
      case CLUSTER -> newCluster = (Cluster) Objects.requireNonNull(after);
      case VOLUME ->
          newVolumes =
              after == null ? volumes.remove((VolumeId) change.id()) : volumes.put((Volume) after);
      default ->
          newTables[kind.ordinal()] =
              after == null ? table(kind).remove(change.id()) : table(kind).put(after.id(), after);
    }
    return new ObjectTables(
        newCluster,
        newTables,
        namesAfter(kind, change),
        kind == StoredKind.RECORD ? services : services.after(table(kind).get(change.id()), after),
        newVolumes,
        scopes.after(change),
        newRecords);
  }

  private PersistentMap<Name, Id> namesAfter(StoredKind kind, Change change) {
    StoreObject after = change.after();
    Name name = Name.of(kind, after);
    if (after != null && name != null) {
      StoreObject latest = named(name.scope(), kind, name.lowerCase());
      boolean newest = latest == null || kind.versionOf(latest) <= kind.versionOf(after);
      return newest ? names.put(name, after.id()) : names;
    }
    StoreObject before = change.before();
    Name former = Name.of(kind, before);
    if (before == null || former == null || !before.id().equals(names.get(former))) {
      return names;
    } else if (kind.versionOf(before) == 1) {
      return names.remove(former);
    }
    Iterable<? extends StoreObject> candidates =
        before.scope().isEmpty()
            ? table(kind).values()
            : scopes.owned(before.scope(), kind.type(), this::get);
    StoreObject next = null;
    for (StoreObject other : candidates) {
      if (!other.id().equals(before.id())
          && former.equals(Name.of(kind, other))
          && (next == null || kind.versionOf(other) > kind.versionOf(next))) {
        next = other;
      }
    }
    return next == null ? names.remove(former) : names.put(former, next.id());
  }

  /** Returns a copy without the secrets, configs, records and usage accounts. */
  ObjectTables withoutPayloads() {
    var kept = tables.clone();
    for (StoredKind kind : List.of(StoredKind.SECRET, StoredKind.CONFIG, StoredKind.USAGE)) {
      kept[kind.ordinal()] = PersistentMap.empty();
    }
    return new ObjectTables(cluster, kept, names, services, volumes, scopes, RecordTable.EMPTY);
  }

  ObjectTables withoutReceipts() {
    return new ObjectTables(
        cluster, tables.clone(), names, services, volumes, scopes, records.withoutReceipts());
  }

  /**
   * Returns a copy that keeps only the objects of the given kinds and the list of scopes. The
   * copy's name index is empty, so its objects cannot be looked up by name.
   */
  ObjectTables only(List<StoredKind> kinds) {
    var kept = EMPTY.tables.clone();
    kinds.forEach(kind -> kept[kind.ordinal()] = table(kind));
    return new ObjectTables(
        EMPTY.cluster, kept, EMPTY.names, EMPTY.services, EMPTY.volumes, scopes, EMPTY.records);
  }

  /**
   * Returns whether no object of the given kinds was written between this state and {@code other}.
   * Takes constant time.
   */
  @SuppressWarnings("ReferenceEquality")
  boolean shares(List<StoredKind> kinds, ObjectTables other) {
    for (StoredKind kind : kinds) {
      if (table(kind) != other.table(kind)) {
        return false;
      }
    }
    return true;
  }

  @Override
  public boolean equals(@Nullable Object other) {
    return other instanceof ObjectTables that && parts().equals(that.parts());
  }

  @Override
  public int hashCode() {
    return parts().hashCode();
  }

  private List<Object> parts() {
    return List.of(cluster, List.of(tables), names, services, volumes, scopes, records);
  }

  /** A key of the case-insensitive name index. */
  record Name(String scope, StoredKind kind, String lowerCase) {
    static Name of(String scope, StoredKind kind, String name) {
      return new Name(scope, kind, name.toLowerCase(Locale.ROOT));
    }

    static @Nullable Name of(StoredKind kind, @Nullable StoreObject object) {
      String name = object == null ? null : kind.nameOf(object);
      return object == null || name == null ? null : of(object.scope(), kind, name);
    }

    /**
     * Compares all record components, like the default implementation. This method is declared only
     * because {@code hashCode} is overridden. The default hash code would use the identity hash of
     * the enum {@code kind}, which differs between JVM runs.
     */
    @Override
    public boolean equals(@Nullable Object other) {
      return other instanceof Name that
          && scope.equals(that.scope)
          && kind == that.kind
          && lowerCase.equals(that.lowerCase);
    }

    @Override
    public int hashCode() {
      return (scope.hashCode() * 31 + lowerCase.hashCode()) * 31 + kind.ordinal();
    }
  }
}
