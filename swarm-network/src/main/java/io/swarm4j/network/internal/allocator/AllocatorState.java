package io.swarm4j.network.internal.allocator;

import io.swarm4j.model.Cluster;
import io.swarm4j.model.Config;
import io.swarm4j.model.Id;
import io.swarm4j.model.Network;
import io.swarm4j.model.NetworkId;
import io.swarm4j.model.Node;
import io.swarm4j.model.NodeId;
import io.swarm4j.model.PortSpec;
import io.swarm4j.model.Scope;
import io.swarm4j.model.Secret;
import io.swarm4j.model.Service;
import io.swarm4j.model.ServiceId;
import io.swarm4j.model.StoreObject;
import io.swarm4j.model.StoredRecord;
import io.swarm4j.model.Task;
import io.swarm4j.model.TaskId;
import io.swarm4j.model.TaskState;
import io.swarm4j.model.UsageAccount;
import io.swarm4j.model.Volume;
import io.swarm4j.network.internal.NetworkLookup;
import io.swarm4j.network.internal.ipam.AddressAllocator;
import io.swarm4j.network.internal.ipam.CoolDown;
import io.swarm4j.network.internal.ipam.Holdings;
import io.swarm4j.network.internal.ports.PortKey;
import io.swarm4j.orchestrator.internal.Control;
import io.swarm4j.store.Change;
import io.swarm4j.store.Transaction;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.HashSet;
import java.util.Iterator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The in-memory state of an {@link Allocator} during one leadership: the owners of subnets,
 * addresses and ports, and the queues of objects that still need an allocation.
 *
 * <p>{@link #recordChange} records changes in the queues, and {@link #work} processes the queues in
 * the order networks, services, waiting objects, new tasks and nodes. Both run on the leader's
 * control loop. Work stops when the transaction is full and continues in the next turn, so a large
 * batch takes several log entries instead of one unbounded entry.
 */
final class AllocatorState {
  private static final Logger LOG = LoggerFactory.getLogger(Allocator.class);

  private final Waiters waiters = new Waiters();
  private final NetworkAllocations networks;
  private final ServiceAllocations services;
  private final TaskAllocations tasks;
  private final NodeAllocations nodes;
  private final boolean addressForEveryNode;

  private final LinkedHashSet<NetworkId> dirtyNetworks = new LinkedHashSet<>();
  private final LinkedHashSet<ServiceId> dirtyServices = new LinkedHashSet<>();
  private final LinkedHashSet<ServiceId> drainedServices = new LinkedHashSet<>();
  private final ArrayDeque<TaskId> newTasks = new ArrayDeque<>();
  private final LinkedHashSet<NodeId> dirtyNodes = new LinkedHashSet<>();
  private boolean hostsChanged;

  /**
   * The current time, which stays fixed during one iteration of the leader's control loop.
   *
   * <p>A released address can be reused only after a cool-down, and a failed allocation is retried
   * when the next cool-down ends. With a running clock, a cool-down could end between the failure
   * and the calculation of the retry delay. No retry would then be scheduled.
   */
  private Instant now;

  /**
   * Rebuilds the record of allocated subnets, addresses and ports from the store. Objects that may
   * still lack an allocation are queued for the allocator.
   */
  AllocatorState(
      AllocatorOptions options, Control control, Transaction tx, Consumer<Transaction> work) {
    now = tx.now();
    CoolDown coolDown = new CoolDown(options.coolDown(), () -> now);
    networks =
        new NetworkAllocations(
            options,
            new AddressAllocator(coolDown),
            waiters,
            (delay, cooled) ->
                control.after(
                    delay,
                    later -> {
                      cooled.run();
                      work.accept(later);
                    }));
    services = new ServiceAllocations(networks, waiters, options);
    tasks = new TaskAllocations(networks, services, tx, options, control.ids());
    nodes = new NodeAllocations(networks);
    addressForEveryNode = options.addressForEveryNode();
    networks.reloadHostSubnets(tx);
    for (Network network : tx.networks()) {
      networks.note(tx, network);
      if (network.spec().ingress() || !network.pools().isEmpty()) {
        dirtyNetworks.add(network.id());
      }
    }
    for (Task task : tx.tasks()) {
      if (Holdings.isHolder(task)) {
        tasks
            .restore(task)
            .forEach(ip ->
                LOG.warn(
                    "the stored address of a task is already in use or does not belong to its"
                        + " network: task={} address={}",
                    task.id(),
                    ip));
      }
      if (task.state() == TaskState.NEW) {
        newTasks.add(task.id());
      }
    }
    for (Node node : tx.nodes()) {
      nodes
          .restore(node)
          .forEach(ip ->
              LOG.warn(
                  "the stored address of a node is already in use or does not belong to its"
                      + " network: node={} address={}",
                  node.id(),
                  ip));
      markDirty(node.id());
    }
    for (Service service : tx.services()) {
      if (Holdings.isHolder(tx, service)) {
        services
            .restore(tx, service)
            .forEach(defect ->
                LOG.warn(
                    "the stored endpoint of service={} is inconsistent: {}", service.id(), defect));
      }
      if (!service.isRemoved()) {
        dirtyServices.add(service.id());
      }
    }
  }

  NetworkAllocations networks() {
    return networks;
  }

  ServiceAllocations services() {
    return services;
  }

  /**
   * Updates the allocations and the work queues for a change in the store, whichever component made
   * the change.
   */
  void recordChange(Change change, Transaction tx) {
    now = tx.now();
    StoreObject latest = change.latest();
    switch (latest) {
      case Task _ -> absorbTask((Task) change.before(), (Task) change.after(), tx);
      case Service _ -> absorbService((Service) change.before(), (Service) change.after());
      case Network _ -> absorbNetwork((Network) change.before(), (Network) change.after(), tx);
      case Node _ -> absorbNode((Node) change.before(), (Node) change.after());
      case Cluster _ -> waiters.freed(Shortage.Scarce.NETWORKS);
      case Config _, Scope _, Secret _, StoredRecord _, UsageAccount _, Volume _ -> {}
    }
  }

  private void absorbNode(@Nullable Node before, @Nullable Node after) {
    hostsChanged |= !hostOf(before).equals(hostOf(after));
    if (before == null && after != null) {
      markDirty(after.id());
    } else if (before != null && after == null) {
      nodes.release(before);
      dirtyNodes.remove(before.id());
      waiters.remove(before.id());
    }
  }

  /**
   * Returns the subnets of a node's host and the node's address, which new subnets must not
   * overlap. The caller only compares the results for two versions of a node, to detect whether
   * these values have changed.
   */
  private static List<?> hostOf(@Nullable Node node) {
    return node == null || node.description().hostSubnets().isEmpty()
        ? List.of()
        : List.of(node.description().hostSubnets(), node.status().address());
  }

  private void markDirty(@Nullable NodeId node) {
    if (addressForEveryNode && node != null) {
      dirtyNodes.add(node);
    }
  }

  /**
   * Marks the task's node for another check of its network addresses if the task has just been
   * assigned to the node or has terminated. The networks on which a node needs an address depend on
   * its tasks.
   */
  private void markDirty(@Nullable Task before, @Nullable Task after) {
    boolean held = before != null && before.nodeId() != null && Holdings.isHolder(before);
    boolean holds = after != null && after.nodeId() != null && Holdings.isHolder(after);
    if (held != holds) {
      Task task = after != null ? after : before;
      markDirty(task == null ? null : task.nodeId());
    }
  }

  private void absorbTask(@Nullable Task before, @Nullable Task after, Transaction tx) {
    markDirty(before, after);
    if (after != null && Holdings.isHolder(after)) {
      if (before == null && after.state() == TaskState.NEW && !waiters.contains(after.id())) {
        newTasks.add(after.id());
      }
      return;
    }
    if (before != null && Holdings.isHolder(before)) {
      tasks.release(tx, before);
      waiters.remove(before.id());
    }
    if (after != null) {
      tasks.release(tx, after);
    } else if (before != null && services.holdsAnything(before.serviceId())) {
      Service service = tx.service(before.serviceId());
      if (service == null || service.isRemoved()) {
        drainedServices.add(before.serviceId());
      }
    }
  }

  private void absorbService(@Nullable Service before, @Nullable Service after) {
    if (after == null || after.isRemoved()) {
      ServiceId id = after != null ? after.id() : before != null ? before.id() : null;
      if (id != null) {
        dirtyServices.remove(id);
        drainedServices.add(id);
      }
    } else if (before == null || !Objects.equals(before.stable().spec(), after.stable().spec())) {
      dirtyServices.add(after.id());
    }
  }

  private void absorbNetwork(@Nullable Network before, @Nullable Network after, Transaction tx) {
    if (after == null) {
      if (before != null) {
        networks.forget(before);
        dirtyNetworks.remove(before.id());
        tx.nodes().forEach(node -> markDirty(node.id()));
        waiters.freed(before.id());
      }
      waiters.freed(Shortage.Scarce.NETWORKS);
      return;
    }
    networks.note(tx, after);
    if (before != null && Objects.equals(before.spec(), after.spec())) {
      return;
    }
    if (after.spec().ingress() || !after.pools().isEmpty()) {
      dirtyNetworks.add(after.id());
    }
    if (before == null && after.spec().ingress()) {
      tx.services().stream()
          .filter(service -> !service.isRemoved())
          .filter(service ->
              !service.scope().isEmpty() || NetworkLookup.publishesIngress(service.stable().spec()))
          .forEach(service -> dirtyServices.add(service.id()));
    }
    waiters.freed(after.id());
    waiters.freed(Shortage.Scarce.NETWORKS);
  }

  /**
   * Performs the queued allocations until the queues are empty or the transaction is full.
   *
   * @return whether all queued work is done
   */
  boolean work(Transaction tx) {
    now = tx.now();
    tasks.startTurn(tx);
    networks.lan().releaseEnded(tx);
    if (hostsChanged) {
      hostsChanged = false;
      networks.reloadHostSubnets(tx);
      waiters.freed(Shortage.Scarce.NETWORKS);
    }
    for (ServiceId id : drainedServices) {
      Service service = tx.service(id);
      if (service == null || !Holdings.isHolder(tx, service)) {
        services.release(id);
      }
    }
    drainedServices.clear();
    return openNetworks(tx)
        && allocateServices(tx)
        && waiters.retry(tx::isFull, id -> retry(tx, id))
        && allocateTasks(tx)
        && allocateNodes(tx);
  }

  private boolean allocateNodes(Transaction tx) {
    Iterator<NodeId> queue = dirtyNodes.iterator();
    while (queue.hasNext()) {
      if (tx.isFull()) {
        return false;
      }
      NodeId id = queue.next();
      queue.remove();
      Shortage shortage = nodes.allocate(tx, id);
      if (shortage != null) {
        waiters.add(id, shortage);
      }
    }
    return true;
  }

  private boolean openNetworks(Transaction tx) {
    Iterator<NetworkId> queue = dirtyNetworks.iterator();
    while (queue.hasNext()) {
      if (tx.isFull()) {
        return false;
      }
      NetworkId id = queue.next();
      // Allocates the network's subnets and ignores a failure. The failure is reported later, on
      // the services and tasks that use the network.
      networks.open(tx, id);
      queue.remove();
      if (id.equals(networks.ingress())) {
        tx.nodes().forEach(node -> markDirty(node.id()));
      }
    }
    return true;
  }

  private boolean allocateServices(Transaction tx) {
    if (dirtyServices.isEmpty()) {
      return true;
    }
    Set<PortKey> spoken = requestedPorts(tx);
    Iterator<ServiceId> queue = dirtyServices.iterator();
    while (queue.hasNext()) {
      if (tx.isFull()) {
        return false;
      }
      ServiceId id = queue.next();
      queue.remove();
      Shortage shortage = services.allocate(tx, id, spoken);
      if (shortage != null) {
        waiters.add(id, shortage);
      } else {
        waiters.remove(id);
      }
    }
    return true;
  }

  /**
   * Returns the explicitly numbered published ports of the services that are still waiting for
   * allocation. These ports must not be assigned dynamically to other services.
   */
  private Set<PortKey> requestedPorts(Transaction tx) {
    Set<PortKey> spoken = new HashSet<>();
    for (ServiceId id : dirtyServices) {
      Service service = tx.service(id);
      if (service != null) {
        for (PortSpec port : service.spec().endpoint().ports()) {
          if (port.published() != 0) {
            spoken.add(PortKey.of(port));
          }
        }
      }
    }
    return spoken;
  }

  private @Nullable Shortage retry(Transaction tx, Id id) {
    if (id instanceof NodeId node) {
      return nodes.allocate(tx, node);
    }
    return id instanceof TaskId task
        ? tasks.allocate(tx, task)
        : services.allocate(tx, (ServiceId) id, Set.of());
  }

  private boolean allocateTasks(Transaction tx) {
    while (!newTasks.isEmpty()) {
      if (tx.isFull()) {
        return false;
      }
      TaskId id = newTasks.remove();
      Shortage shortage = tasks.allocate(tx, id);
      if (shortage != null) {
        waiters.add(id, shortage);
      }
    }
    return true;
  }
}
