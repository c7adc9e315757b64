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
import io.swarm4j.model.Volume;
import io.swarm4j.model.VolumeId;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * Read access to the swarm's state. It is implemented by {@link View}, an immutable snapshot, and
 * by {@link Transaction}, which sees its own writes.
 *
 * <p>Returned lists are copies, in an order that depends only on the ids of the objects. Callers
 * may therefore write to a transaction while they iterate over a list. Name lookups are
 * case-insensitive.
 *
 * <p>Unless it was confined with {@link #in}, a state contains the objects of all scopes (tenants)
 * and resolves names in the default scope.
 */
public interface State {

  /**
   * Returns the revision of this state. The revision increases by one with each committed
   * transaction.
   */
  long revision();

  /**
   * Returns this state confined to one scope, so that lists and lookups cover only the objects of
   * that scope. A named scope sees no details of nodes, and cannot use this method to reach another
   * scope.
   *
   * @param scope the name of the scope, or an empty string for the default scope
   * @since 0.3.0
   */
  default State in(String scope) {
    return this;
  }

  /**
   * Returns the name of the scope in which names are resolved, or an empty string for the default
   * scope.
   *
   * @since 0.3.0
   */
  default String confinedTo() {
    return Scope.DEFAULT;
  }

  /**
   * Returns the scope with the given id, or null if there is none.
   *
   * @since 0.3.0
   */
  @Nullable Scope scope(ScopeId id);

  /**
   * Returns the scope with the given name, even if it is being removed, or null if there is none.
   *
   * @since 0.3.0
   */
  @Nullable Scope scopeNamed(String name);

  /**
   * Returns all named scopes, including those that are being removed.
   *
   * @since 0.3.0
   */
  List<Scope> scopes();

  /** Returns the cluster object, which holds the swarm's settings. */
  Cluster cluster();

  /** Returns the task with the given id, or null if there is none. */
  @Nullable Task task(TaskId id);

  /** Returns the service with the given id, or null if there is none. */
  @Nullable Service service(ServiceId id);

  /** Returns the node with the given id, or null if there is none. */
  @Nullable Node node(NodeId id);

  /** Returns the network with the given id, or null if there is none. */
  @Nullable Network network(NetworkId id);

  /** Returns the secret with the given id, or null if there is none. */
  @Nullable Secret secret(SecretId id);

  /** Returns the config with the given id, or null if there is none. */
  @Nullable Config config(ConfigId id);

  /**
   * Returns the volume with the given id, or null if there is none.
   *
   * @since 0.3.0
   */
  @Nullable Volume volume(VolumeId id);

  /**
   * Returns the record with the given id, or null if there is none.
   *
   * @since 0.3.0
   */
  @Nullable StoredRecord record(RecordId id);

  /**
   * Returns the application records of the given kind. Only the records of one scope are included,
   * namely the scope that {@link #confinedTo} returns.
   *
   * @since 0.3.0
   */
  List<StoredRecord> records(String kind);

  /**
   * Returns the number of application records in this state's scope, which {@link #confinedTo}
   * returns. Records of the kinds that the swarm reserves for itself are not counted.
   *
   * @since 0.3.0
   */
  int recordCount();

  /**
   * Returns the total size in bytes of the values of the records that {@link #recordCount} counts.
   *
   * @since 0.3.0
   */
  long recordBytes();

  /** Returns the object of any kind that has the given id, or null if there is none. */
  @Nullable StoreObject object(Id id);

  /**
   * Returns the service with the given name, or null if there is none. Removed services are not
   * found.
   */
  @Nullable Service serviceNamed(String name);

  /** Returns the network with the given name, or null if there is none. */
  @Nullable Network networkNamed(String name);

  /** Returns the latest version of the secret with the given name, or null if there is none. */
  @Nullable Secret secretNamed(String name);

  /** Returns the latest version of the config with the given name, or null if there is none. */
  @Nullable Config configNamed(String name);

  /** Returns all services, including removed services that still have tasks. */
  List<Service> services();

  /** Returns all nodes. */
  List<Node> nodes();

  /** Returns all networks. */
  List<Network> networks();

  /** Returns all secrets, with one element for each stored version. */
  List<Secret> secrets();

  /** Returns all configs, with one element for each stored version. */
  List<Config> configs();

  /**
   * Returns all volumes.
   *
   * @since 0.3.0
   */
  List<Volume> volumes();

  /**
   * Returns the volumes in which a replica slot keeps its data under the given volume name. The
   * result is not limited to one service. For example, slot 2 matches the second replica of every
   * service.
   *
   * @param source the volume name that the slot's tasks request; see {@link Volume.Claim#source}
   * @since 0.3.0
   */
  List<Volume> volumesClaimed(String source, SlotKey slot);

  /** Returns all tasks. This takes time and memory in proportion to the number of tasks. */
  List<Task> tasks();

  /** Returns the number of tasks. */
  int taskCount();

  /** Returns all tasks of a service, including terminated tasks. */
  List<Task> tasksOf(ServiceId service);

  /** Returns the tasks of one slot of a service, in no particular order. */
  List<Task> tasksIn(ServiceId service, SlotKey slot);

  /** Returns the slots of a service that have at least one task. */
  List<SlotKey> slotsOf(ServiceId service);

  /** Returns all tasks that are assigned to a node, including terminated tasks. */
  List<Task> tasksOn(NodeId node);

  /**
   * Returns the versions of a service's spec that its tasks refer to. These versions must be
   * retained.
   */
  default Set<Long> specVersionsInUse(ServiceId service) {
    Set<Long> versions = new TreeSet<>();
    tasksOf(service).forEach(task -> versions.add(task.specVersion()));
    return versions;
  }

  /**
   * Returns the stop grace period of a task, which is the longer of the periods in the task's own
   * spec version and in the service's current spec.
   *
   * @since 0.2.0
   */
  default Duration stopGraceOf(Task task) {
    Duration own = specOf(task).task().container().effectiveStopGrace();
    Service service = service(task.serviceId());
    Duration present =
        service == null ? own : service.spec().task().container().effectiveStopGrace();
    return present.compareTo(own) > 0 ? present : own;
  }

  /**
   * Returns the version of the service spec that a task runs.
   *
   * @throws IllegalStateException if that version is not retained, which the store prevents for the
   *     tasks of this state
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
   * Returns the task's display name, such as {@code web.4}, or {@code web.<node id>} for a global
   * service.
   */
  default String nameOf(Task task) {
    Service service = service(task.serviceId());
    return (service == null ? task.serviceId().toString() : service.name()) + "." + task.slot();
  }

  /**
   * Returns the task's display name prefixed with its scope, such as {@code acme/web.4}. Tasks of
   * the default scope have no prefix.
   *
   * @since 0.3.0
   */
  default String qualifiedNameOf(Task task) {
    return task.scope().isEmpty() ? nameOf(task) : task.scope() + "/" + nameOf(task);
  }
}
