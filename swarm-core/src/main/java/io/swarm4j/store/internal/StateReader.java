package io.swarm4j.store.internal;

import io.swarm4j.model.Cluster;
import io.swarm4j.model.ClusterId;
import io.swarm4j.model.Config;
import io.swarm4j.model.ConfigId;
import io.swarm4j.model.Id;
import io.swarm4j.model.Network;
import io.swarm4j.model.NetworkId;
import io.swarm4j.model.Node;
import io.swarm4j.model.NodeId;
import io.swarm4j.model.RecordId;
import io.swarm4j.model.Scope;
import io.swarm4j.model.ScopeId;
import io.swarm4j.model.Secret;
import io.swarm4j.model.SecretId;
import io.swarm4j.model.Service;
import io.swarm4j.model.ServiceId;
import io.swarm4j.model.SlotKey;
import io.swarm4j.model.StoreObject;
import io.swarm4j.model.StoredRecord;
import io.swarm4j.model.Task;
import io.swarm4j.model.TaskId;
import io.swarm4j.model.Volume;
import io.swarm4j.model.VolumeId;
import io.swarm4j.store.State;
import io.swarm4j.store.internal.ReadKey.Query;
import io.swarm4j.store.internal.queue.RequestTable;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Implements the read methods of views and transactions. Every read passes through a {@link
 * Confinement} here, so this is the single place that hides the objects of other scopes.
 *
 * <p>This class has no state of its own, and is as thread-safe as the subclass that supplies the
 * tables.
 */
public abstract class StateReader implements State {

  /**
   * Returns the set in which the getters record their queries, or null if queries are not recorded.
   * The recorded queries are used to detect conflicting changes at commit time.
   */
  abstract @Nullable ReadSet reads();

  final void note(Query query, String kind, String name, @Nullable Id id) {
    ReadSet reads = reads();
    if (reads != null) {
      reads.add(new ReadKey(query, rule().isNone() ? null : rule().scope(), kind, name, id));
    }
  }

  private void note(Query query, Id id) {
    note(query, "", "", id);
  }

  private void noteAll(StoredKind kind) {
    note(Query.ALL, kind.name(), "", null);
  }

  private @Nullable StoreObject named(StoredKind kind, String name) {
    note(Query.NAMED, kind.name(), name, null);
    return objectTables().named(rule().scope(), kind, name);
  }

  abstract Confinement rule();

  abstract ObjectTables objectTables();

  /** Returns the unfiltered index of the tasks of all scopes. */
  abstract TaskIndex taskIndex();

  /**
   * Returns whether reads must filter their results. This is the case if this reader is confined to
   * one scope, and the state contains objects that this scope may not see.
   */
  final boolean hides() {
    return rule().isTenant() || (!rule().isNone() && !objectTables().scopes().isEmpty());
  }

  private @Nullable StoreObject get(StoredKind kind, Id id) {
    note(Query.OBJECT, id);
    return rule().visible(objectTables().get(kind, id));
  }

  /**
   * Returns the visible objects of one kind. For a named scope, the cost is proportional to the
   * size of the scope instead of the whole state.
   */
  @SuppressWarnings({"unchecked", "TypeParameterUnusedInFormals"}) // T matches the kind.
  final <T extends StoreObject> List<T> list(StoredKind kind) {
    noteAll(kind);
    ObjectTables objects = objectTables();
    List<? extends StoreObject> seen =
        switch (kind) {
          case CLUSTER -> List.of(cluster());
          case SCOPE -> rule().scopes(objects.scopes());
          case TASK -> tasks();
          default ->
              rule().isTenant() && kind != StoredKind.NODE
                  ? objects.scopes().owned(rule().scope(), kind.type(), objects::get)
                  : seen(objects.all(kind));
        };
    return (List<T>) seen;
  }

  private List<StoreObject> seen(List<StoreObject> all) {
    return hides() ? rule().visible(all) : all;
  }

  @Override
  public Cluster cluster() {
    noteAll(StoredKind.CLUSTER);
    return rule().cluster(objectTables().cluster());
  }

  @Override
  public @Nullable StoreObject object(Id id) {
    if (id instanceof TaskId task) {
      return task(task);
    } else if (id instanceof ClusterId) {
      return cluster().id().equals(id) ? cluster() : null;
    }
    return get(StoredKind.of(id), id);
  }

  @Override
  public @Nullable Service service(ServiceId id) {
    return (Service) get(StoredKind.SERVICE, id);
  }

  @Override
  public @Nullable Node node(NodeId id) {
    return (Node) get(StoredKind.NODE, id);
  }

  @Override
  public @Nullable Network network(NetworkId id) {
    return (Network) get(StoredKind.NETWORK, id);
  }

  @Override
  public @Nullable Secret secret(SecretId id) {
    return (Secret) get(StoredKind.SECRET, id);
  }

  @Override
  public @Nullable Config config(ConfigId id) {
    return (Config) get(StoredKind.CONFIG, id);
  }

  @Override
  public @Nullable Scope scope(ScopeId id) {
    return (Scope) get(StoredKind.SCOPE, id);
  }

  @Override
  public @Nullable Volume volume(VolumeId id) {
    return (Volume) get(StoredKind.VOLUME, id);
  }

  @Override
  public @Nullable StoredRecord record(RecordId id) {
    return (StoredRecord) get(StoredKind.RECORD, id);
  }

  @Override
  public @Nullable Service serviceNamed(String name) {
    return (Service) named(StoredKind.SERVICE, name);
  }

  @Override
  public @Nullable Network networkNamed(String name) {
    return (Network) named(StoredKind.NETWORK, name);
  }

  @Override
  public @Nullable Secret secretNamed(String name) {
    return (Secret) named(StoredKind.SECRET, name);
  }

  @Override
  public @Nullable Config configNamed(String name) {
    return (Config) named(StoredKind.CONFIG, name);
  }

  @Override
  public List<Service> services() {
    return list(StoredKind.SERVICE);
  }

  @Override
  public List<Network> networks() {
    return list(StoredKind.NETWORK);
  }

  @Override
  public List<Secret> secrets() {
    return list(StoredKind.SECRET);
  }

  @Override
  public List<Config> configs() {
    return list(StoredKind.CONFIG);
  }

  @Override
  public List<Volume> volumes() {
    return list(StoredKind.VOLUME);
  }

  @Override
  public List<Node> nodes() {
    return list(StoredKind.NODE);
  }

  @Override
  public List<Scope> scopes() {
    return list(StoredKind.SCOPE);
  }

  @Override
  public @Nullable Scope scopeNamed(String name) {
    note(Query.NAMED, StoredKind.SCOPE.name(), name, null);
    return rule().visible(objectTables().scopes().byName().get(name));
  }

  @Override
  public List<Volume> volumesClaimed(String source, SlotKey slot) {
    return volumes(new VolumeTable.OfSlot(rule().scope(), source, slot));
  }

  final List<ServiceId> mounting(String name) {
    noteAll(StoredKind.SERVICE);
    return objectTables().volumes().mounting(new VolumeTable.Named(rule().scope(), name));
  }

  final ServiceTable serviceTable() {
    noteAll(StoredKind.SERVICE);
    return objectTables().services();
  }

  final List<Volume> volumes(VolumeTable.Key key) {
    noteAll(StoredKind.VOLUME);
    return objectTables().volumes().find(key);
  }

  @Override
  public List<StoredRecord> records(String kind) {
    note(Query.RECORDS, kind, "", null);
    return objectTables().recordsOf(rule().scope(), kind);
  }

  @Override
  public int recordCount() {
    note(Query.RECORD_TOTALS, "", "", null);
    return objectTables().records().total(rule().scope()).count();
  }

  @Override
  public long recordBytes() {
    note(Query.RECORD_TOTALS, "", "", null);
    return objectTables().records().total(rule().scope()).bytes();
  }

  @Override
  public @Nullable Task task(TaskId id) {
    note(Query.OBJECT, id);
    return rule().visible(taskIndex().get(id));
  }

  @Override
  public List<Task> tasks() {
    noteAll(StoredKind.TASK);
    if (!hides()) {
      return taskIndex().all();
    }
    List<Task> tasks = new ArrayList<>();
    services().forEach(service -> tasks.addAll(taskIndex().of(service.id())));
    return tasks;
  }

  @Override
  public int taskCount() {
    noteAll(StoredKind.TASK);
    return hides() ? tasks().size() : taskIndex().size();
  }

  @Override
  public List<Task> tasksOf(ServiceId service) {
    note(Query.TASKS_OF, service);
    return hides(service) ? new ArrayList<>() : taskIndex().of(service);
  }

  @Override
  public List<Task> tasksIn(ServiceId service, SlotKey slot) {
    note(Query.TASKS_OF, service);
    return hides(service) ? new ArrayList<>() : taskIndex().in(service, slot);
  }

  @Override
  public List<SlotKey> slotsOf(ServiceId service) {
    note(Query.TASKS_OF, service);
    return hides(service) ? new ArrayList<>() : taskIndex().slotsOf(service);
  }

  @Override
  public List<Task> tasksOn(NodeId node) {
    note(Query.TASKS_ON, node);
    return hides() ? rule().visible(taskIndex().on(node)) : taskIndex().on(node);
  }

  private boolean hides(ServiceId service) {
    return hides() && service(service) == null;
  }

  /** Returns the reader behind a state. Every view and transaction of the store is one. */
  static StateReader of(State state) {
    return (StateReader) state;
  }

  /** Returns the requests of the jobs of a scope. */
  public static RequestTable requests(State state, String scope) {
    return of(state).objectTables().records().requestsOf(scope);
  }
}
