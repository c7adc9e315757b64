package io.swarm4j.store;

import io.swarm4j.model.Cluster;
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
import io.swarm4j.model.UsageAccount;
import io.swarm4j.model.UsageAccountId;
import io.swarm4j.model.Volume;
import io.swarm4j.model.VolumeId;
import io.swarm4j.store.Tables.Name;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The state at one revision; never changes, costs nothing to take or to keep, and may be read by
 * any thread.
 */
public final class View implements State {

  /** Before anything was stored. */
  public static final View EMPTY = new View(Tables.EMPTY);

  private final Tables tables;
  private final Confinement rule;
  private final View whole;

  View(Tables tables) {
    this.tables = tables;
    this.rule = Confinement.NONE;
    this.whole = this;
  }

  private View(View whole, Confinement rule) {
    this.tables = whole.tables;
    this.rule = rule;
    this.whole = whole;
  }

  @Override
  public View in(String scope) {
    if (!rule.isNone() && scope.equals(rule.scope())) {
      return this;
    }
    return new View(rule.isTenant() ? EMPTY : whole, Confinement.to(scope));
  }

  @Override
  public String confinedTo() {
    return rule.scope();
  }

  View whole() {
    return whole;
  }

  Confinement confinement() {
    return rule;
  }

  boolean hasScopes() {
    return !tables.scopes().isEmpty();
  }

  /** Another state, confined as this one is. */
  View alike(View other) {
    return rule.isNone() ? other : other.under(rule);
  }

  View under(Confinement other) {
    return new View(whole, other);
  }

  /** Whether lists have to leave something out. */
  private boolean hides() {
    return rule.isTenant() || (!rule.isNone() && hasScopes());
  }

  /**
   * The state that consists of the given objects, for reading snapshots.
   *
   * @param revision the revision that it had
   * @param objects all objects, the cluster among them, as stored
   */
  public static View of(long revision, Iterable<StoreObject> objects) {
    return StoreTransaction.load(revision, objects);
  }

  /** The state that a committed entry leads to from here. */
  public View after(LogEntry entry) {
    StoreTransaction tx = new StoreTransaction(this, entry.at(), Integer.MAX_VALUE);
    tx.replay(entry);
    return alike(tx.result(tx.netChanges(), entry.authors()));
  }

  /** All objects of this state, for writing snapshots; those that others refer to come first. */
  public Iterable<StoreObject> objects() {
    List<StoreObject> all = new ArrayList<>(taskCount() + 64);
    all.add(cluster());
    all.addAll(scopes());
    all.addAll(nodes());
    all.addAll(networks());
    all.addAll(secrets());
    all.addAll(configs());
    all.addAll(volumes());
    all.addAll(owned(StoredRecord.class, tables.records().byId()));
    all.addAll(services());
    all.addAll(tasks());
    all.addAll(usageAccounts());
    return all;
  }

  Tables tables() {
    return tables;
  }

  @Override
  public long revision() {
    return tables.revision();
  }

  /**
   * Whether both show the same scopes, and neither a service nor a network was written between this
   * view and {@code other}; takes constant time. What is derived from them alone then still holds.
   */
  public boolean sharesServicesAndNetworksWith(View other) {
    return rule.hidesAs(other.rule)
        && tables.services() == other.tables.services()
        && tables.networks() == other.tables.networks();
  }

  /**
   * Whether both show the same scopes, and no network, secret or config was written between this
   * view and {@code other}; takes constant time. What a spec names then still has the same id.
   */
  public boolean sharesReferencesWith(View other) {
    return rule.hidesAs(other.rule)
        && tables.networks() == other.tables.networks()
        && tables.secrets() == other.tables.secrets()
        && tables.configs() == other.tables.configs();
  }

  /**
   * A view that {@link #sharesReferencesWith} tells from others as it does this one, and that holds
   * on to nothing else; to be kept instead of it.
   */
  public View referencesOnly() {
    Tables none = Tables.EMPTY;
    return alike(
        new View(
            new Tables(
                revision(),
                none.cluster(),
                none.tasks(),
                none.services(),
                none.nodes(),
                tables.networks(),
                tables.secrets(),
                tables.configs(),
                none.volumes(),
                tables.scopes(),
                none.records(),
                none.slots(),
                none.onNode(),
                none.names(),
                none.usage(),
                none.chronicle())));
  }

  @Override
  public Cluster cluster() {
    return rule.cluster(tables.cluster());
  }

  @Override
  public @Nullable Task task(TaskId id) {
    return rule.own(tables.tasks().get(id));
  }

  @Override
  public @Nullable Service service(ServiceId id) {
    return rule.own(tables.services().get(id));
  }

  @Override
  public @Nullable Node node(NodeId id) {
    return rule.own(tables.nodes().get(id));
  }

  @Override
  public @Nullable Network network(NetworkId id) {
    return rule.own(tables.networks().get(id));
  }

  @Override
  public @Nullable Secret secret(SecretId id) {
    return rule.own(tables.secrets().get(id));
  }

  @Override
  public @Nullable Config config(ConfigId id) {
    return rule.own(tables.configs().get(id));
  }

  @Override
  public @Nullable Service serviceNamed(String name) {
    return named(Name.Kind.SERVICE, name) instanceof ServiceId id ? service(id) : null;
  }

  @Override
  public @Nullable Network networkNamed(String name) {
    return named(Name.Kind.NETWORK, name) instanceof NetworkId id ? network(id) : null;
  }

  @Override
  public @Nullable Secret secretNamed(String name) {
    return named(Name.Kind.SECRET, name) instanceof SecretId id ? secret(id) : null;
  }

  @Override
  public @Nullable Config configNamed(String name) {
    return named(Name.Kind.CONFIG, name) instanceof ConfigId id ? config(id) : null;
  }

  private @Nullable Id named(Name.Kind kind, String name) {
    return tables.names().get(Name.of(rule.scope(), kind, name));
  }

  @Override
  public List<Service> services() {
    return owned(Service.class, tables.services());
  }

  @Override
  public List<Node> nodes() {
    return rule.own(listed(tables.nodes()));
  }

  @Override
  public List<Network> networks() {
    return owned(Network.class, tables.networks());
  }

  @Override
  public List<Secret> secrets() {
    return owned(Secret.class, tables.secrets());
  }

  @Override
  public List<Config> configs() {
    return owned(Config.class, tables.configs());
  }

  @Override
  public @Nullable Scope scope(ScopeId id) {
    return rule.own(tables.scopes().byId().get(id));
  }

  @Override
  public @Nullable Scope scopeNamed(String name) {
    return rule.own(tables.scopes().byName().get(name));
  }

  @Override
  public List<Scope> scopes() {
    return rule.scopes(tables.scopes());
  }

  @Override
  public @Nullable UsageAccount usageAccount(UsageAccountId id) {
    return rule.own(tables.usage().get(id));
  }

  @Override
  public List<UsageAccount> usageAccounts() {
    return owned(UsageAccount.class, tables.usage());
  }

  @Override
  public @Nullable Volume volume(VolumeId id) {
    return rule.own(tables.volumes().byId().get(id));
  }

  @Override
  public List<Volume> volumes() {
    return owned(Volume.class, tables.volumes().byId());
  }

  @Override
  public List<Volume> volumesClaimed(String source, SlotKey slot) {
    return tables.volumes().claimed(rule.scope(), source, slot);
  }

  @Override
  public @Nullable StoredRecord record(RecordId id) {
    return rule.own(tables.records().byId().get(id));
  }

  @Override
  public List<StoredRecord> records(String kind) {
    return tables.records().of(rule.scope(), kind);
  }

  @Override
  public int recordCount() {
    return tables.records().total(rule.scope()).count();
  }

  @Override
  public long recordBytes() {
    return tables.records().total(rule.scope()).bytes();
  }

  @Override
  public List<Task> tasks() {
    return hides() ? Confinement.tasks(this) : listed(tables.tasks());
  }

  @Override
  public int taskCount() {
    return hides() ? tasks().size() : tables.tasks().size();
  }

  @Override
  public List<Task> tasksOf(ServiceId service) {
    PersistentMap<SlotKey, List<TaskId>> slots = slots(service);
    List<Task> found = new ArrayList<>(slots == null ? 0 : slots.size());
    if (slots != null) {
      slots.forEach((slot, ids) -> addTasks(ids, found));
    }
    return found;
  }

  @Override
  public List<Task> tasksIn(ServiceId service, SlotKey slot) {
    PersistentMap<SlotKey, List<TaskId>> slots = slots(service);
    List<TaskId> ids = slots == null ? null : slots.get(slot);
    List<Task> found = new ArrayList<>(ids == null ? 0 : ids.size());
    if (ids != null) {
      addTasks(ids, found);
    }
    return found;
  }

  @Override
  public List<SlotKey> slotsOf(ServiceId service) {
    PersistentMap<SlotKey, List<TaskId>> slots = slots(service);
    List<SlotKey> keys = new ArrayList<>(slots == null ? 0 : slots.size());
    if (slots != null) {
      slots.keys().forEach(keys::add);
    }
    return keys;
  }

  @Override
  public List<Task> tasksOn(NodeId node) {
    PersistentSet<TaskId> ids = tables.onNode().get(node);
    List<Task> found = new ArrayList<>(ids == null ? 0 : ids.size());
    if (ids != null) {
      addTasks(ids, found);
    }
    return hides() ? rule.own(found) : found;
  }

  private @Nullable PersistentMap<SlotKey, List<TaskId>> slots(ServiceId service) {
    return hides() && service(service) == null ? null : tables.slots().get(service);
  }

  private <T extends StoreObject> List<T> owned(Class<T> type, PersistentMap<?, T> table) {
    return rule.owned(type, tables.scopes(), whole, () -> listed(table));
  }

  private void addTasks(Iterable<TaskId> ids, List<Task> target) {
    for (TaskId id : ids) {
      Task task = tables.tasks().get(id);
      if (task == null) {
        throw new IllegalStateException("an index names task " + id + ", which does not exist");
      }
      target.add(task);
    }
  }

  private static <T> List<T> listed(PersistentMap<?, T> table) {
    List<T> list = new ArrayList<>(table.size());
    table.forEach((id, object) -> list.add(object));
    return list;
  }

  @Override
  public String toString() {
    return "View[revision "
        + revision()
        + ", "
        + (hides() ? services().size() : tables.services().size())
        + " services, "
        + taskCount()
        + " tasks]";
  }
}
