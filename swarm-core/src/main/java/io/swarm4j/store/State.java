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
import io.swarm4j.model.ServiceSpec;
import io.swarm4j.model.SlotKey;
import io.swarm4j.model.StoreObject;
import io.swarm4j.model.StoredRecord;
import io.swarm4j.model.Task;
import io.swarm4j.model.TaskId;
import io.swarm4j.model.UsageAccount;
import io.swarm4j.model.UsageAccountId;
import io.swarm4j.model.Volume;
import io.swarm4j.model.VolumeId;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * What can be asked of the swarm's state: of a {@link View}, which never changes, or of a {@link
 * Transaction}, which sees its own writes.
 *
 * <p>Lists are copies, in an order that follows from ids alone; callers may write to a transaction
 * while they go through one. Names are looked up without regard to case.
 *
 * <p>A state has the objects of all scopes and resolves names in the default scope, unless {@link
 * #in} has confined it.
 */
public interface State {

  /** Number of the last change that this state has seen; rises by one with each committed entry. */
  long revision();

  /**
   * This state as one scope sees it: lists, ids and names cover only the objects of that scope. A
   * named scope sees no details of nodes, and cannot reach another scope through this method.
   *
   * @param scope its name; empty for the default scope
   */
  default State in(String scope) {
    return this;
  }

  /** The scope in which names are resolved; empty for the default scope. */
  default String confinedTo() {
    return Scope.DEFAULT;
  }

  default @Nullable Scope scope(ScopeId id) {
    return null;
  }

  /** The scope of that name, also if it is being removed. */
  default @Nullable Scope scopeNamed(String name) {
    return null;
  }

  /** All named scopes, those that are being removed included. */
  default List<Scope> scopes() {
    return List.of();
  }

  /** The swarm's settings. */
  Cluster cluster();

  @Nullable Task task(TaskId id);

  @Nullable Service service(ServiceId id);

  @Nullable Node node(NodeId id);

  @Nullable Network network(NetworkId id);

  @Nullable Secret secret(SecretId id);

  @Nullable Config config(ConfigId id);

  default @Nullable Volume volume(VolumeId id) {
    return null;
  }

  default @Nullable StoredRecord record(RecordId id) {
    return null;
  }

  /** The records of a kind in the scope in which names are resolved. */
  default List<StoredRecord> records(String kind) {
    return List.of();
  }

  /** How many records that scope has, without those of reserved kinds. */
  default int recordCount() {
    return 0;
  }

  /** How many bytes their values have. */
  default long recordBytes() {
    return 0;
  }

  /** Any object by its id. */
  default @Nullable StoreObject object(Id id) {
    if (id instanceof TaskId task) {
      return task(task);
    } else if (id instanceof ServiceId service) {
      return service(service);
    } else if (id instanceof NodeId node) {
      return node(node);
    } else if (id instanceof NetworkId network) {
      return network(network);
    } else if (id instanceof SecretId secret) {
      return secret(secret);
    } else if (id instanceof ConfigId config) {
      return config(config);
    } else if (id instanceof UsageAccountId account) {
      return usageAccount(account);
    } else if (id instanceof VolumeId volume) {
      return volume(volume);
    } else if (id instanceof RecordId record) {
      return record(record);
    } else if (id instanceof ScopeId scope) {
      return scope(scope);
    }
    return cluster().id().equals(id) ? cluster() : null;
  }

  /** The service of that name, not counting removed ones. */
  @Nullable Service serviceNamed(String name);

  @Nullable Network networkNamed(String name);

  /** The latest version of the secret of that name. */
  @Nullable Secret secretNamed(String name);

  /** The latest version of the config of that name. */
  @Nullable Config configNamed(String name);

  /** All services, those that were removed and still have tasks included. */
  List<Service> services();

  List<Node> nodes();

  List<Network> networks();

  List<Secret> secrets();

  List<Config> configs();

  /**
   * Stored usage, which lags behind what {@code Swarm.usage} tells.
   *
   * @deprecated only for other parts of this library
   */
  @Deprecated(since = "0.4.0")
  default @Nullable UsageAccount usageAccount(UsageAccountId id) {
    return null;
  }

  /**
   * All of {@link #usageAccount}.
   *
   * @deprecated only for other parts of this library
   */
  @Deprecated(since = "0.4.0")
  default List<UsageAccount> usageAccounts() {
    return List.of();
  }

  /** All volumes; empty below feature level 3. */
  default List<Volume> volumes() {
    return List.of();
  }

  /**
   * The volumes on which this slot of any service has a claim.
   *
   * @param source see {@link Volume.Claim#source}
   */
  default List<Volume> volumesClaimed(String source, SlotKey slot) {
    return List.of();
  }

  /** All tasks; costs time and memory in proportion to their number. */
  List<Task> tasks();

  /** How many tasks there are. */
  int taskCount();

  /** All tasks of a service, ended ones included. */
  List<Task> tasksOf(ServiceId service);

  /** The tasks of one slot, in no particular order. */
  List<Task> tasksIn(ServiceId service, SlotKey slot);

  /** Slots of a service that have at least one task. */
  List<SlotKey> slotsOf(ServiceId service);

  /** All tasks assigned to a node, ended ones included. */
  List<Task> tasksOn(NodeId node);

  /** Versions of a service's spec that its tasks refer to, and that must therefore be kept. */
  default Set<Long> specVersionsInUse(ServiceId service) {
    Set<Long> versions = new TreeSet<>();
    tasksOf(service).forEach(task -> versions.add(task.specVersion()));
    return versions;
  }

  /**
   * How long a task may take to end: as its own spec says or, where that is longer, the present
   * spec of its service.
   */
  default Duration stopGraceOf(Task task) {
    Duration own = specOf(task).task().container().effectiveStopGrace();
    Service service = service(task.serviceId());
    Duration present =
        service == null ? own : service.spec().task().container().effectiveStopGrace();
    return present.compareTo(own) > 0 ? present : own;
  }

  /**
   * The spec that a task runs.
   *
   * @throws IllegalStateException if it is not kept, which the store rules out
   */
  default ServiceSpec specOf(Task task) {
    Service service = service(task.serviceId());
    ServiceSpec spec = service == null ? null : service.specAt(task.specVersion());
    if (spec == null) {
      throw new IllegalStateException(
          "task "
              + task.id()
              + " refers to version "
              + task.specVersion()
              + " of service "
              + task.serviceId()
              + ", which is not kept");
    }
    return spec;
  }

  /**
   * The task's name as users see it: {@code web.4}, or {@code web.<node id>} for a global service.
   */
  default String nameOf(Task task) {
    Service service = service(task.serviceId());
    return (service == null ? task.serviceId().toString() : service.name()) + "." + task.slot();
  }

  /** The name that tells a task from those of other scopes: {@code acme/web.4}. */
  default String qualifiedNameOf(Task task) {
    return task.scope().isEmpty() ? nameOf(task) : task.scope() + "/" + nameOf(task);
  }
}
