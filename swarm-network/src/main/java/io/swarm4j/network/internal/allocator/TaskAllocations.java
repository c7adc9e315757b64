package io.swarm4j.network.internal.allocator;

import io.swarm4j.model.Attachment;
import io.swarm4j.model.Id;
import io.swarm4j.model.Ip;
import io.swarm4j.model.Network;
import io.swarm4j.model.NetworkId;
import io.swarm4j.model.NetworkSpec;
import io.swarm4j.model.Node;
import io.swarm4j.model.Node.NodeState;
import io.swarm4j.model.NodeId;
import io.swarm4j.model.Reason;
import io.swarm4j.model.Service;
import io.swarm4j.model.ServiceId;
import io.swarm4j.model.ServiceSpec;
import io.swarm4j.model.Task;
import io.swarm4j.model.TaskId;
import io.swarm4j.model.TaskState;
import io.swarm4j.model.TaskStatus;
import io.swarm4j.model.internal.TaskWaits;
import io.swarm4j.network.internal.NetworkLookup;
import io.swarm4j.network.internal.allocator.NetworkRequests.Wish;
import io.swarm4j.network.internal.ipam.Holdings;
import io.swarm4j.store.State;
import io.swarm4j.store.Transaction;
import io.swarm4j.store.internal.LanClaims;
import io.swarm4j.time.Ids;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Allocates the addresses of tasks. A task gets one address per network and address family when it
 * leaves the state NEW, and keeps these addresses until it terminates.
 */
final class TaskAllocations {
  private static final String DONE = "pending task scheduling"; // This is Docker's status text.

  private final NetworkAllocations networks;
  private final ServiceAllocations services;
  private final AllocatorOptions options;
  private final Ids ids;

  /**
   * The tasks that were given addresses since the last call of {@link #startTurn}. That method
   * releases the addresses of those that terminated within the same transaction, because no change
   * event reports them.
   */
  private final List<Task> latest = new ArrayList<>();

  /**
   * The service whose requested networks are cached in {@code lastWishes}. One cache entry is
   * enough, because consecutive tasks usually belong to the same service.
   */
  private @Nullable ServiceId lastService;

  private long lastVersion;
  private NetworkRequests lastWishes = NetworkRequests.NONE;
  private TaskStatus pending;

  TaskAllocations(
      NetworkAllocations networks,
      ServiceAllocations services,
      Transaction tx,
      AllocatorOptions options,
      Ids ids) {
    this.networks = networks;
    this.services = services;
    this.options = options;
    this.ids = ids;
    this.pending = TaskStatus.of(TaskState.PENDING, tx.now(), DONE);
  }

  /**
   * Prepares a new iteration of the leader's control loop. Clears the cache of the networks that a
   * service's tasks request. Also releases the addresses of tasks that both received their
   * addresses and terminated in the previous iteration.
   */
  void startTurn(Transaction tx) {
    lastService = null;
    pending = TaskStatus.of(TaskState.PENDING, tx.now(), DONE);
    for (Task task : latest) {
      Task now = tx.task(task.id());
      if (now == null || !Holdings.isHolder(now)) {
        // Releases the task's addresses now. The task got them and terminated within one
        // transaction, so the allocator will never receive a change that shows the task holding
        // them.
        release(tx, task);
      }
    }
    latest.clear();
  }

  /**
   * Marks the addresses that a stored task already has as allocated to that task. Returns the
   * addresses for which this failed, because they are invalid or allocated to something else.
   */
  List<Ip> restore(Task task) {
    List<Ip> refused = new ArrayList<>();
    for (Attachment held : task.attachments()) {
      if (!networks.addresses().restore(held.network(), held.address(), task.id())) {
        refused.add(held.address());
      }
    }
    return refused;
  }

  /** Releases the addresses of a task, except for those on the LAN that the task may still use. */
  void release(State state, Task task) {
    for (Attachment held : task.attachments()) {
      if (!networks.lan().keeps(state, held.network(), task.id())) {
        networks.release(held.network(), held.address(), task.id());
      }
    }
  }

  /**
   * Allocates the network addresses of a task in the state {@code NEW}, and moves the task to
   * {@code PENDING}. If something that the task needs is not available, writes the reason into the
   * task's status instead.
   *
   * @return a description of what is not available, or null if the task does not have to wait
   */
  @Nullable Shortage allocate(Transaction tx, TaskId id) {
    Task task = tx.task(id);
    if (task == null || task.state() != TaskState.NEW || !task.isDesiredAlive()) {
      return null;
    }
    Service service = tx.service(task.serviceId());
    ServiceSpec spec = service == null ? null : service.specAt(task.specVersion());
    if (service == null || spec == null) {
      // Allocates nothing for a task whose service or spec version no longer exists, because the
      // task is about to be deleted.
      return null;
    }
    Shortage shortage = tryAllocate(tx, task, service, spec);
    if (shortage != null && !shortage.reason().equals(task.status().reason())) {
      tx.put(task.withStatus(task.status().because(shortage.reason(), shortage.reason().detail())));
    }
    return shortage;
  }

  private @Nullable Shortage tryAllocate(
      Transaction tx, Task task, Service service, ServiceSpec spec) {
    Shortage ofService = services.shortage(service.id());
    if (ofService != null && task.specVersion() == service.specVersion()) {
      return ofService.of(service.id());
    }
    NetworkRequests wishes = wishes(tx, service, task.specVersion(), spec);
    if (wishes.shortage() != null) {
      return wishes.shortage();
    }
    if (wishes.networks().isEmpty()) {
      tx.put(task.withStatus(pending(task)));
      return null;
    }
    List<Attachment> attachments = new ArrayList<>(wishes.networks().size());
    for (Wish wish : wishes.networks()) {
      Shortage shortage = attach(tx, task, wish, attachments);
      if (shortage != null) {
        for (Attachment given : attachments) {
          networks.addresses().giveBack(given.network(), given.address(), task.id());
        }
        return shortage;
      }
    }
    latest.add(tx.put(task.with().attachments(attachments).status(pending(task)).build()));
    return null;
  }

  /**
   * Returns the PENDING status for a task whose addresses have been allocated. The task's current
   * status may say that it is waiting for something other than addresses, such as the task that it
   * replaces. The new status keeps that explanation.
   */
  private TaskStatus pending(Task task) {
    Reason reason = task.status().reason();
    if (TaskWaits.isWaitingForStorage(task)) {
      return pending.because(reason, task.status().err());
    }
    return reason instanceof Reason.InProgress || reason instanceof Reason.Allocation
        ? pending
        : pending.because(reason == null ? Reason.InProgress.of(TaskState.PENDING) : reason, "");
  }

  private NetworkRequests wishes(Transaction tx, Service service, long version, ServiceSpec spec) {
    if (!service.id().equals(lastService) || version != lastVersion) {
      Transaction scope = tx.in(service.scope());
      NetworkRequests wishes =
          NetworkRequests.ofTask(scope, service, spec, networks.ingress(), options);
      if (options.addressForEveryNode()
          && wishes.shortage() == null
          && NetworkRequests.needsDefaultNetwork(scope, spec)) {
        wishes = wishes.and(defaultNetwork(scope), networks.ingress());
      }
      for (Wish wish : wishes.networks()) {
        Shortage shortage = networks.open(tx, wish.network());
        if (shortage != null) {
          wishes = new NetworkRequests(List.of(), shortage);
          break;
        }
      }
      lastService = service.id();
      lastVersion = version;
      lastWishes = wishes;
    }
    return lastWishes;
  }

  private NetworkId defaultNetwork(Transaction scope) {
    Network network = scope.networkNamed(NetworkLookup.DEFAULT_OF_SCOPE);
    if (network == null) {
      NetworkSpec spec = NetworkSpec.overlay(NetworkLookup.DEFAULT_OF_SCOPE);
      network = scope.put(Network.create(ids.network(), spec));
    }
    return network.id();
  }

  private @Nullable Shortage attach(
      State state, Task task, Wish wish, List<Attachment> attachments) {
    NetworkId network = wish.network();
    Ip fixed = wish.address();
    List<Ip> given =
        fixed == null
            ? networks.addresses().allocate(network, task.id())
            : networks.addresses().allocate(network, task.id(), task.serviceId(), fixed);
    if (given.isEmpty()) {
      return fixed == null
          ? networks.exhausted(state, network)
          : Shortage.ofAddress(network, describeOwner(state, network, fixed));
    }
    for (Ip ip : given) {
      attachments.add(new Attachment(network, ip, wish.aliases()));
    }
    return null;
  }

  /**
   * Returns a message that names the current owner of a fixed address and explains how the address
   * becomes free.
   */
  private String describeOwner(State state, NetworkId network, Ip address) {
    Id holder = networks.addresses().holder(network, address);
    Task task = holder instanceof TaskId id ? state.task(id) : null;
    LanClaims.Claim claim = holder instanceof TaskId id ? LanClaims.of(state, id) : null;
    NodeId home = claim != null ? claim.node() : task == null ? null : task.nodeId();
    Node node = home == null ? null : state.node(home);
    if (node == null || node.status().state() != NodeState.DOWN) {
      return "address "
          + address
          + " is held by "
          + holder
          + "; the task waits until the address is free";
    }
    return "address "
        + address
        + " is held by a task on node "
        + node.hostname()
        + ", which is down; start that node again, or remove it from the swarm";
  }
}
