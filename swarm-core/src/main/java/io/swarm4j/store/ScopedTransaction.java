package io.swarm4j.store;

import io.swarm4j.model.Cluster;
import io.swarm4j.model.Config;
import io.swarm4j.model.ConfigId;
import io.swarm4j.model.Id;
import io.swarm4j.model.Network;
import io.swarm4j.model.NetworkId;
import io.swarm4j.model.Node;
import io.swarm4j.model.NodeId;
import io.swarm4j.model.NotFoundException;
import io.swarm4j.model.PermissionDeniedException;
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
import java.time.Instant;
import java.util.List;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * A transaction as one scope has it: what it creates belongs to the scope, and it reads and writes
 * nothing of another.
 */
record ScopedTransaction(StoreTransaction whole, Confinement rule) implements Transaction {

  @Override
  public Transaction in(String scope) {
    if (scope.equals(confinedTo())) {
      return this;
    } else if (rule.isTenant()) {
      throw NotFoundException.of("scope", scope);
    }
    return whole.in(scope);
  }

  @Override
  public String confinedTo() {
    return rule.scope();
  }

  @Override
  @SuppressWarnings("unchecked") // withMeta returns the type that it is called on
  public <T extends StoreObject> T put(T object) {
    requireWritable(object);
    StoreObject before = whole.object(object.id());
    if (before != null && rule.own(before) == null) {
      throw NotFoundException.of("object", object.id().toString());
    } else if (object instanceof Task task && service(task.serviceId()) == null) {
      throw NotFoundException.of("service", task.serviceId().toString());
    }
    return whole.put((T) object.withMeta(object.meta().in(confinedTo())));
  }

  @Override
  public void delete(Id id) {
    StoreObject object = rule.own(whole.object(id));
    if (object != null) {
      requireWritable(object);
      whole.delete(id);
    }
  }

  private void requireWritable(StoreObject object) {
    if (rule.isTenant()
        && (object instanceof Node || object instanceof Cluster || object instanceof Scope)) {
      throw new PermissionDeniedException(
          "scope " + confinedTo() + " cannot change nodes, scopes or the swarm's settings");
    }
  }

  private <T extends StoreObject> List<T> owned(Class<T> type, Supplier<List<T>> all) {
    return rule.owned(type, whole.scopeTable(), whole, all);
  }

  @Override
  public Instant now() {
    return whole.now();
  }

  @Override
  public int size() {
    return whole.size();
  }

  @Override
  public boolean isFull() {
    return whole.isFull();
  }

  @Override
  public long revision() {
    return whole.revision();
  }

  @Override
  public Cluster cluster() {
    return rule.cluster(whole.cluster());
  }

  @Override
  public @Nullable Task task(TaskId id) {
    return rule.own(whole.task(id));
  }

  @Override
  public @Nullable Service service(ServiceId id) {
    return rule.own(whole.service(id));
  }

  @Override
  public @Nullable Node node(NodeId id) {
    return rule.own(whole.node(id));
  }

  @Override
  public @Nullable Network network(NetworkId id) {
    return rule.own(whole.network(id));
  }

  @Override
  public @Nullable Secret secret(SecretId id) {
    return rule.own(whole.secret(id));
  }

  @Override
  public @Nullable Config config(ConfigId id) {
    return rule.own(whole.config(id));
  }

  @Override
  public @Nullable UsageAccount usageAccount(UsageAccountId id) {
    return rule.own(whole.usageAccount(id));
  }

  @Override
  public List<UsageAccount> usageAccounts() {
    return owned(UsageAccount.class, whole::usageAccounts);
  }

  @Override
  public @Nullable Volume volume(VolumeId id) {
    return rule.own(whole.volume(id));
  }

  @Override
  public @Nullable Scope scope(ScopeId id) {
    return rule.own(whole.scope(id));
  }

  @Override
  public @Nullable Scope scopeNamed(String name) {
    return rule.own(whole.scopeNamed(name));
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
    return whole.named(Name.of(confinedTo(), kind, name));
  }

  @Override
  public List<Scope> scopes() {
    return rule.scopes(whole.scopeTable());
  }

  @Override
  public List<Service> services() {
    return owned(Service.class, whole::services);
  }

  @Override
  public List<Node> nodes() {
    return rule.own(whole.nodes());
  }

  @Override
  public List<Network> networks() {
    return owned(Network.class, whole::networks);
  }

  @Override
  public List<Secret> secrets() {
    return owned(Secret.class, whole::secrets);
  }

  @Override
  public List<Config> configs() {
    return owned(Config.class, whole::configs);
  }

  @Override
  public List<Volume> volumes() {
    return owned(Volume.class, whole::volumes);
  }

  @Override
  public List<Volume> volumesClaimed(String source, SlotKey slot) {
    return whole.volumeTable().claimed(confinedTo(), source, slot);
  }

  @Override
  public @Nullable StoredRecord record(RecordId id) {
    return rule.own(whole.record(id));
  }

  @Override
  public List<StoredRecord> records(String kind) {
    return whole.recordTable().of(confinedTo(), kind);
  }

  @Override
  public int recordCount() {
    return whole.recordTable().total(confinedTo()).count();
  }

  @Override
  public long recordBytes() {
    return whole.recordTable().total(confinedTo()).bytes();
  }

  @Override
  public List<Task> tasks() {
    return Confinement.tasks(this);
  }

  @Override
  public int taskCount() {
    return tasks().size();
  }

  @Override
  public List<Task> tasksOf(ServiceId service) {
    return service(service) == null ? List.of() : whole.tasksOf(service);
  }

  @Override
  public List<Task> tasksIn(ServiceId service, SlotKey slot) {
    return service(service) == null ? List.of() : whole.tasksIn(service, slot);
  }

  @Override
  public List<SlotKey> slotsOf(ServiceId service) {
    return service(service) == null ? List.of() : whole.slotsOf(service);
  }

  @Override
  public List<Task> tasksOn(NodeId node) {
    return rule.own(whole.tasksOn(node));
  }
}
