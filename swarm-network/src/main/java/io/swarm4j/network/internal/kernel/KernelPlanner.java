package io.swarm4j.network.internal.kernel;

import io.swarm4j.model.Attachment;
import io.swarm4j.model.Cluster;
import io.swarm4j.model.Ip;
import io.swarm4j.model.Network;
import io.swarm4j.model.NetworkId;
import io.swarm4j.model.Node;
import io.swarm4j.model.NodeId;
import io.swarm4j.model.OverlayKey;
import io.swarm4j.model.Subnet;
import io.swarm4j.model.Task;
import io.swarm4j.model.TaskId;
import io.swarm4j.network.internal.LanNetworks;
import io.swarm4j.network.internal.NetworkLookup;
import io.swarm4j.network.internal.dns.Askers.Outlook;
import io.swarm4j.network.internal.kernel.KernelConfig.LocalTask;
import io.swarm4j.network.internal.kernel.KernelConfig.Overlay;
import io.swarm4j.network.internal.kernel.KernelConfig.Target;
import io.swarm4j.store.Change;
import io.swarm4j.store.State;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.StringJoiner;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Computes the {@link KernelConfig} of one node from the swarm's state, and updates it
 * incrementally as the state changes. This class is not thread-safe.
 */
final class KernelPlanner {
  private final ServiceContributions shares;
  private final Overlays overlays;
  private final IsolationPlanner isolation;
  private final Map<TaskId, ConnectedContainer> connectedContainers = new HashMap<>();
  private final Map<TaskId, Set<Integer>> proxied = new HashMap<>();
  private final NodeId node;
  private Map<TaskId, Outlook> outlooks = Map.of();
  private @Nullable NameHandover handover;

  /**
   * The DNS setup of a container that was created first and connected to a swarm network later. The
   * Docker Engine fixes a container's upstream DNS servers when it creates the container, so the
   * queries of such a container may have to be redirected to this node.
   *
   * @param server the address of this node to which the Docker Engine forwards the container's DNS
   *     queries, or null if it does not forward them to this node
   */
  record ConnectedContainer(@Nullable Ip server, EngineResolver resolver) {}

  /** Creates a planner, which must be initialized with {@link #reset} before it is used. */
  KernelPlanner(NodeId node, State state) {
    this.node = node;
    this.shares = new ServiceContributions(node, state);
    this.overlays = new Overlays(node);
    this.isolation = new IsolationPlanner(node);
  }

  /** Discards all cached results and recomputes them from the state. */
  void reset(State state) {
    shares.reset(state);
    overlays.reset(state);
    isolation.reset(state);
  }

  /**
   * Updates the cached results for changes of the state.
   *
   * @param state the state after all the changes
   * @return whether the node's kernel configuration may have changed
   */
  @SuppressWarnings("ShortCircuitBoolean") // Every operand must be evaluated.
  boolean apply(List<Change> changes, State state) {
    return shares.apply(changes, state)
        | overlays.apply(changes, state)
        | isolation.apply(changes)
        | changes.stream().anyMatch(KernelPlanner::changesOverlayKeys)
        | (handover != null && changes.stream().anyMatch(each -> each.latest() instanceof Node));
  }

  /** Sets the tasks of other nodes that do not answer this node's probes. */
  void avoid(Set<TaskId> silent) {
    shares.setSilent(silent);
  }

  /** See {@link KernelNode#confine}. */
  void confine(List<Subnet> closed, List<Subnet> allowed) {
    isolation.confine(closed, allowed);
  }

  /** Redirects the containers' DNS queries to other nodes in all later configurations. */
  void handOverNames() {
    if (handover == null) {
      handover = new NameHandover(node);
    }
  }

  private static boolean changesOverlayKeys(Change change) {
    return change.before() instanceof Cluster before
        && change.after() instanceof Cluster after
        && !before.overlayKeys().equals(after.overlayKeys());
  }

  /**
   * Sets the host's interfaces and their addresses, which are needed for ports that are bound to an
   * interface. Returns whether they have changed.
   */
  boolean know(Map<String, List<Ip>> interfaces) {
    return shares.setInterfaces(interfaces);
  }

  /**
   * Returns the complete kernel configuration of the node.
   *
   * @param state the state that was last passed to {@link #reset} or {@link #apply}
   * @param namespaces the network namespace of each task that runs on this node
   */
  KernelConfig config(State state, Map<TaskId, NetworkNamespace> namespaces) {
    List<OverlayKey> keys = state.cluster().overlayKeys();
    // Omit encrypted networks until their keys exist, so that no packet leaves unencrypted.
    List<Overlay> present =
        overlays.all(state).stream()
            .filter(overlay -> !overlay.encrypted() || !keys.isEmpty())
            .toList();
    List<LocalTask> tasks = tasks(state, namespaces);
    return new KernelConfig(
        state.revision(),
        present,
        shares.published(),
        overlays.here(),
        tasks,
        keys,
        state.cluster().spec().dataPathPort(),
        called(state, tasks),
        isolation.isolation(state, namespaces, shares::mesh));
  }

  /**
   * Returns the container addresses and ports to which programs on the host connect directly. The
   * Docker Engine's port proxy connects to the ports that the engine publishes. The node's DNS
   * server connects to the engine's DNS resolver inside a container.
   */
  private Set<Target> called(State state, List<LocalTask> tasks) {
    Set<Target> called = new HashSet<>();
    proxied.forEach((id, ports) ->
        addresses(Stream.ofNullable(state.task(id)).toList())
            .forEach(address -> ports.forEach(port -> called.add(new Target(address, port)))));
    for (LocalTask task : tasks) {
      if (task.detour() instanceof BeforeEngine detour) {
        called.add(new Target(detour.container(), detour.wayBack().getPort()));
      }
    }
    return called;
  }

  /**
   * Records the ports of a task that the Docker Engine publishes itself, and returns whether they
   * have changed.
   */
  boolean proxy(TaskId task, Set<Integer> ports) {
    Set<Integer> before = ports.isEmpty() ? proxied.remove(task) : proxied.put(task, ports);
    return !ports.equals(before == null ? Set.of() : before);
  }

  /**
   * Records the container of a task for the case that the container already existed when it was
   * connected to the task's network. Pass null as {@code container} to remove the record.
   */
  void know(TaskId task, @Nullable ConnectedContainer container) {
    connectedContainers.compute(task, (_, _) -> container);
  }

  /**
   * Returns the DNS settings of the tasks that cannot use the default settings, as computed by the
   * last call of {@link #config}. A task has its own settings if its container's DNS queries are
   * redirected. It also has them if its container has several tasks, which happens when networks
   * are connected to a container after its creation.
   */
  Map<TaskId, Outlook> outlooks() {
    return outlooks;
  }

  /**
   * Returns the published ports that are not open because they are bound to an interface that does
   * not exist.
   */
  Set<MissingInterface> missing() {
    return shares.missing();
  }

  /**
   * Returns one entry for each container on this node, and recomputes the containers' DNS settings
   * in {@link #outlooks}. Several tasks can share an entry, because a standalone container gets an
   * additional task for each network that it is connected to after its creation.
   */
  private List<LocalTask> tasks(State state, Map<TaskId, NetworkNamespace> namespaces) {
    Map<NetworkNamespace, List<Task>> containers = new LinkedHashMap<>();
    namespaces.forEach((id, namespace) -> {
      Task task = state.task(id);
      if (task != null) {
        containers.computeIfAbsent(namespace, _ -> new ArrayList<>(1)).add(task);
      }
    });
    List<LocalTask> local = new ArrayList<>();
    Map<TaskId, Outlook> seen = new HashMap<>();
    containers.forEach((namespace, tasks) -> {
      LocalTask container = container(state, namespace, tasks);
      local.add(container);
      NameDetour detour = container.detour();
      if ((detour != null && !(detour instanceof ToOtherNode)) || tasks.size() > 1) {
        Outlook outlook = new Outlook(networks(tasks), detour == null ? null : detour.wayBack());
        tasks.forEach(task -> seen.put(task.id(), outlook));
      }
    });
    outlooks = Map.copyOf(seen);
    return local;
  }

  /**
   * Returns the kernel network configuration for one container. Several tasks can share the
   * container's network namespace, and the configuration covers all of them.
   *
   * <p>The configuration lists the virtual addresses of the services that the container can reach.
   * Containers on the same networks share one such list, so that changes to the list are computed
   * only once.
   */
  private LocalTask container(State state, NetworkNamespace namespace, List<Task> tasks) {
    StringJoiner id = new StringJoiner("+");
    Ip gateway = null;
    NameDetour detour = null;
    Set<NetworkId> reached = new TreeSet<>();
    for (Task task : tasks) {
      id.add(task.id().toString());
      List<NetworkId> own = reached(state, task);
      reached.addAll(own);
      if (isolation.isRouter(task)) {
        reached.add(ServiceContribution.ROUTED);
      }
      if (own.size() > 1 && !LanNetworks.joins(state, task)) {
        gateway = gateway(state, task);
      }
      if (detour == null) {
        detour = detour(state, task, tasks);
      }
    }
    // Another node would not know the further tasks or the own resolver of a standalone container.
    if (handover != null && detour == null && tasks.size() == 1) {
      List<Network> overlaid =
          reached(state, tasks.getFirst()).stream()
              .flatMap(network -> Stream.ofNullable(state.network(network)))
              .filter(network -> !network.onLan())
              .toList();
      detour = handover.detour(state, tasks.getFirst(), overlaid);
    }
    return new LocalTask(id.toString(), namespace, shares.virtual(reached), gateway, detour);
  }

  /**
   * Returns the networks on which a task may open connections. For a task of a named scope
   * (tenant), this excludes the ingress network.
   */
  private static List<NetworkId> reached(State state, Task task) {
    List<NetworkId> all = networks(List.of(task));
    return task.scope().isEmpty()
        ? all
        : all.stream().filter(id -> state.in(task.scope()).network(id) != null).toList();
  }

  private static List<NetworkId> networks(List<Task> tasks) {
    return tasks.stream()
        .flatMap(task -> task.attachments().stream())
        .map(Attachment::network)
        .distinct()
        .toList();
  }

  /**
   * Returns how to redirect a container's DNS queries to this node, or null if the queries already
   * reach the node.
   *
   * @param all all tasks of the container
   */
  private @Nullable NameDetour detour(State state, Task task, List<Task> all) {
    ConnectedContainer container = connectedContainers.get(task.id());
    Overlay overlay =
        container == null ? null : overlaysOf(state, List.of(task)).findFirst().orElse(null);
    if (container == null || overlay == null) {
      return null;
    }
    Ip asked = container.server();
    if (asked == null) {
      Ip own = addresses(List.of(task)).filter(Ip::isV4).findFirst().orElseThrow();
      return new BeforeEngine(overlay.address(), own, container.resolver());
    }
    return overlaysOf(state, all).anyMatch(each -> each.address().equals(asked))
        ? null
        : new Redirect(asked, overlay.address());
  }

  private Stream<Overlay> overlaysOf(State state, List<Task> tasks) {
    return overlays.all(state).stream()
        .filter(overlay -> addresses(tasks).anyMatch(overlay.subnet()::contains));
  }

  private static Stream<Ip> addresses(List<Task> tasks) {
    return tasks.stream().flatMap(task -> task.attachments().stream()).map(Attachment::address);
  }

  /**
   * Returns the network through which published ports reach a task, or null if there is none.
   *
   * <p>A task that belongs to a tenant is reached through the network that has its default route.
   * Any other task is reached through the ingress network if it is attached to that network, and
   * otherwise through its first network.
   */
  private static @Nullable Network publishingNetwork(State state, Task task) {
    if (!task.scope().isEmpty()) {
      Attachment wayOut = IsolationPlanner.defaultRouteAttachment(state, task);
      return wayOut == null ? null : state.network(wayOut.network());
    }
    Network ingress = NetworkLookup.ingress(state);
    boolean onIngress =
        ingress != null
            && task.attachments().stream().anyMatch(each -> each.network().equals(ingress.id()));
    return onIngress ? ingress : state.network(task.attachments().getFirst().network());
  }

  private @Nullable Ip gateway(State state, Task task) {
    Network entrance = publishingNetwork(state, task);
    if (entrance == null || entrance.spec().internal()) {
      return null;
    }
    return overlays.all(state).stream()
        .filter(overlay -> overlay.vni() == entrance.vni())
        .map(Overlay::address)
        .findFirst()
        .orElse(null);
  }
}
