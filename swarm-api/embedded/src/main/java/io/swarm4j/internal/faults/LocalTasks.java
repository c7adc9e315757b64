package io.swarm4j.internal.faults;

import io.swarm4j.agent.Container;
import io.swarm4j.agent.TaskContext;
import io.swarm4j.agent.internal.TaskAddresses;
import io.swarm4j.model.Attachment;
import io.swarm4j.model.Ip;
import io.swarm4j.model.NetworkId;
import io.swarm4j.model.TaskId;
import io.swarm4j.time.internal.Callbacks;
import java.net.InetSocketAddress;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Tracks the tasks that actually exist on the nodes, independently of the managers' state. For each
 * task, this class also records whether its traffic passes through the relays that inject network
 * faults. Thread-safe.
 */
final class LocalTasks {
  private final Map<TaskId, LocalTask> live = new ConcurrentHashMap<>();

  /**
   * Maps each address to the task that had it most recently. An entry remains after its task has
   * ended. When a task is lost with its node, other tasks keep connecting to its address, which
   * must still be attributed to that task.
   */
  private final Map<Ip, LocalTask> byAddress = new ConcurrentHashMap<>();

  /**
   * The slots that each host name has led to. An entry outlasts its tasks, so that the name stays
   * known.
   */
  private final Map<String, Set<String>> slotsByName = new ConcurrentHashMap<>();

  private final Set<TaskId> covered = ConcurrentHashMap.newKeySet();

  private final Set<TaskId> killed = ConcurrentHashMap.newKeySet();
  private final Set<TaskId> foreign = ConcurrentHashMap.newKeySet();
  private final Set<TaskId> relayed = ConcurrentHashMap.newKeySet();
  private final Set<TaskId> resolving = ConcurrentHashMap.newKeySet();
  private final Map<TaskId, Supplier<Map<InetSocketAddress, String>>> destinations =
      new ConcurrentHashMap<>();
  private final Map<TaskId, Consumer<Boolean>> disks = new ConcurrentHashMap<>();

  /** The peer of the task that each slot has had most recently. */
  private final Map<String, Peer> latest = new ConcurrentHashMap<>();

  private final Map<String, List<NetworkId>> networksBySlot = new ConcurrentHashMap<>();

  /**
   * Maps the slot of each sidecar to the slot whose network namespace it shares. An entry outlasts
   * the sidecar's task, so that a fault stays in force while the sidecar restarts.
   */
  private final Map<String, String> networkOwners = new ConcurrentHashMap<>();

  /** The peer to which the packets of each slot's own network namespace are attributed. */
  private final Map<String, Peer> namespaces = new ConcurrentHashMap<>();

  private final List<Consumer<LocalTask>> onEnd = new CopyOnWriteArrayList<>();

  record LocalTask(TaskId id, Peer peer, List<Ip> addresses, Container container) {}

  LocalTask add(String node, TaskContext context, Container container) {
    String scope = context.task().scope().isEmpty() ? "" : context.task().scope() + "/";
    Peer peer = new Peer(node, scope + context.service().name(), scope + context.name());
    LocalTask task =
        new LocalTask(context.task().id(), peer, TaskAddresses.assigned(context), container);
    live.put(task.id(), task);
    latest.put(peer.slot(), peer);
    networksBySlot.put(
        peer.slot(), context.task().attachments().stream().map(Attachment::network).toList());
    for (String name : NamedRoutes.namesOf(context)) {
      slotsByName.computeIfAbsent(name, _ -> ConcurrentHashMap.newKeySet()).add(peer.slot());
    }
    task.addresses().forEach(address -> byAddress.put(address, task));
    Callbacks.whenComplete(container.exit(), (_, _) -> ended(task));
    return task;
  }

  private void ended(LocalTask task) {
    onEnd.forEach(listener -> listener.accept(task));
    if (live.remove(task.id(), task)) {
      List.of(covered, killed, foreign, relayed, resolving).forEach(set -> set.remove(task.id()));
      destinations.remove(task.id());
      disks.remove(task.id());
    }
  }

  /**
   * Registers a listener that is called for each task that exits, before the task is removed from
   * this registry.
   */
  void onEnd(Consumer<LocalTask> listener) {
    onEnd.add(listener);
  }

  @Nullable LocalTask get(TaskId id) {
    return live.get(id);
  }

  /** Records that a fault has killed a task, whose runtime may report the exit only later. */
  void markKilled(TaskId id) {
    live.computeIfPresent(
        id,
        (_, task) -> {
          killed.add(id);
          return task;
        });
  }

  boolean isKilled(TaskId id) {
    return killed.contains(id);
  }

  /** Makes {@link #at} find a container by the addresses that its engine has assigned. */
  void hasAddressesOnEngine(LocalTask task, Collection<Ip> addresses) {
    namespaces.put(task.peer().slot(), task.peer());
    networkOwners.remove(task.peer().slot());
    addresses.forEach(address -> byAddress.put(address, task));
  }

  void releaseAddressesOnEngine(Collection<Ip> addresses) {
    addresses.forEach(byAddress::remove);
  }

  /** Returns the slots whose tasks have or had a host name, which must be in lower case. */
  Set<String> slotsNamed(String host) {
    return slotsByName.getOrDefault(host, Set.of());
  }

  /** Checks whether the latest task of a slot is or was attached to a network. */
  boolean isOn(String slot, NetworkId network) {
    return networksBySlot.getOrDefault(slot, List.of()).contains(network);
  }

  /** Checks whether a task is a container in a network namespace that has a helper. */
  boolean isContainer(LocalTask task) {
    return namespaces.containsKey(onNetwork(task.peer()).slot());
  }

  @Nullable LocalTask at(Ip address) {
    return byAddress.get(address);
  }

  /** Returns the tasks that have not exited, sorted by name. */
  List<LocalTask> live() {
    return live.values().stream().sorted(Comparator.comparing(task -> task.peer().slot())).toList();
  }

  void covered(TaskId id) {
    covered.add(id);
  }

  /** Checks whether a task is Java code in this JVM, which has relays but no files of its own. */
  boolean isJavaCode(LocalTask task) {
    return covered.contains(task.id()) && !disks.containsKey(task.id());
  }

  /** Checks whether a task is a container on the network of the host or of a foreign container. */
  boolean hasForeignNetwork(LocalTask task) {
    return foreign.contains(task.id());
  }

  void markForeignNetwork(TaskId id) {
    foreign.add(id);
  }

  void calls(TaskId id, Supplier<Map<InetSocketAddress, String>> known) {
    destinations.put(id, known);
  }

  /**
   * Returns the addresses to which the task may connect directly, bypassing the relays that inject
   * network faults. Each address is mapped to the reason why the task may connect to it. Returns
   * null if the task may connect directly to any address. This method may block.
   */
  @Nullable Map<InetSocketAddress, String> destinations(LocalTask task) {
    Supplier<Map<InetSocketAddress, String>> known = destinations.get(task.id());
    return known == null ? null : known.get();
  }

  void hasDisk(TaskId id, Consumer<Boolean> eraseAtEnd) {
    disks.put(id, eraseAtEnd);
  }

  /**
   * Returns the callback with which a test simulates the loss of a task's disk. Passing true makes
   * the runtime erase the task's files when the task ends. Returns null if the task's runtime
   * cannot erase them.
   */
  @Nullable Consumer<Boolean> disk(LocalTask task) {
    return disks.get(task.id());
  }

  void sharesNetwork(LocalTask task, Peer owner) {
    networkOwners.put(task.peer().slot(), owner.slot());
  }

  /** Returns the task in whose network namespace a container runs, or null if it has its own. */
  @Nullable Peer networkOwner(LocalTask task) {
    Peer owner = onNetwork(task.peer());
    return owner.equals(task.peer()) ? null : owner;
  }

  /**
   * Returns the peer against which the traffic of a task is matched. For a sidecar, that is the
   * owner of the network namespace.
   */
  Peer onNetwork(Peer task) {
    String owner = networkOwners.get(task.slot());
    return owner == null ? task : namespaces.getOrDefault(owner, task);
  }

  /** Returns the sidecars in the network namespace of a task, as if they ran on the task's node. */
  Stream<Peer> sidecarsOf(Peer owner) {
    return networkOwners.entrySet().stream()
        .filter(entry -> entry.getValue().equals(owner.slot()))
        .flatMap(entry -> Stream.ofNullable(latest.get(entry.getKey())))
        .map(sidecar -> new Peer(owner.node(), sidecar.service(), sidecar.slot()));
  }

  /** Returns the peer of the latest task of a slot, which may have ended. */
  @Nullable Peer latestOf(String slot) {
    return latest.get(slot);
  }

  void relayed(TaskId id) {
    relayed.add(id);
  }

  void resolved(TaskId id) {
    resolving.add(id);
  }

  /**
   * Explains why injected network faults cannot affect a task's outgoing connections, and what to
   * do about it. Returns null if the connections pass through the relays that inject the faults.
   */
  @Nullable String bypass(LocalTask task) {
    String serverOnly =
        "if the task opens no connections, declare that with serverOnly(\""
            + task.peer().service()
            + "\")";
    if (!covered.contains(task.id())) {
      return "the task is a native program, or a container with a network that the swarm does not control,"
          + " whose outgoing connections bypass fault"
          + " injection; "
          + serverOnly;
    }
    return resolving.contains(task.id()) && !relayed.contains(task.id())
        ? "the task looks addresses up with resolve(), so its connections bypass fault injection;"
            + " use connect() or reach() of its JvmTask or, "
            + serverOnly
        : null;
  }
}
