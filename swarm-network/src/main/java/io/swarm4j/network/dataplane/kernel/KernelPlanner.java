package io.swarm4j.network.dataplane.kernel;

import io.swarm4j.model.Attachment;
import io.swarm4j.model.Cluster;
import io.swarm4j.model.Ip;
import io.swarm4j.model.Network;
import io.swarm4j.model.NetworkId;
import io.swarm4j.model.NodeId;
import io.swarm4j.model.OverlayKey;
import io.swarm4j.model.Task;
import io.swarm4j.model.TaskId;
import io.swarm4j.network.NetworkLookup;
import io.swarm4j.network.dataplane.kernel.KernelConfig.LocalTask;
import io.swarm4j.network.dataplane.kernel.KernelConfig.Overlay;
import io.swarm4j.network.dataplane.kernel.KernelConfig.Target;
import io.swarm4j.network.dns.Askers.Outlook;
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
 * Works out what one node's kernel shall do, in step with the state of the swarm. Not thread-safe.
 */
final class KernelPlanner {
  private final ServiceShares shares;
  private final Overlays overlays;
  private final IsolationPlanner isolation;
  private final Map<TaskId, Latecomer> latecomers = new HashMap<>();
  private final Map<TaskId, Set<Integer>> proxied = new HashMap<>();
  private Map<TaskId, Outlook> outlooks = Map.of();

  /**
   * A container that was connected to the network of a task after its creation.
   *
   * @param server the address of this node to which its engine forwards; null if it does not
   */
  record Latecomer(@Nullable Ip server, EngineResolver resolver) {}

  /** Knows of services alone until {@link #reset}. */
  KernelPlanner(NodeId node, State state) {
    this.shares = new ServiceShares(node, state);
    this.overlays = new Overlays(node);
    this.isolation = new IsolationPlanner(node);
  }

  /** Computes everything anew, as after a restart. */
  void reset(State state) {
    shares.reset(state);
    overlays.reset(state);
    isolation.reset(state);
  }

  /**
   * Follows the state.
   *
   * @param state after all changes
   * @return whether the node's kernel may have to do anything else than before
   */
  boolean apply(List<Change> changes, State state) {
    return shares.apply(changes, state)
        | overlays.apply(changes, state)
        | isolation.apply(changes)
        | changes.stream().anyMatch(KernelPlanner::bringsOtherKeys);
  }

  private static boolean bringsOtherKeys(Change change) {
    return change.before() instanceof Cluster before
        && change.after() instanceof Cluster after
        && !before.overlayKeys().equals(after.overlayKeys());
  }

  /**
   * The host's interfaces, for ports that are open on some; whether they are others than before.
   */
  boolean know(Map<String, List<Ip>> interfaces) {
    return shares.know(interfaces);
  }

  /**
   * The whole of it.
   *
   * @param state what was followed up to
   * @param namespaces of the tasks that run here
   */
  KernelConfig config(State state, Map<TaskId, NetworkNamespace> namespaces) {
    List<OverlayKey> keys = state.cluster().overlayKeys();
    // None is there before its keys are: nothing may leave unencrypted.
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

  /** The ports behind the engine's proxy, and the ways back to the engine's name server. */
  private Set<Target> called(State state, List<LocalTask> tasks) {
    Set<Target> called = new HashSet<>();
    proxied.forEach(
        (id, ports) ->
            addresses(Stream.ofNullable(state.task(id)).toList())
                .forEach(address -> ports.forEach(port -> called.add(new Target(address, port)))));
    for (LocalTask task : tasks) {
      if (task.detour() instanceof BeforeEngine detour) {
        called.add(new Target(detour.container(), detour.wayBack().getPort()));
      }
    }
    return called;
  }

  /** Notes the ports of a task that its engine publishes; whether they are others than before. */
  boolean proxy(TaskId task, Set<Integer> ports) {
    Set<Integer> before = ports.isEmpty() ? proxied.remove(task) : proxied.put(task, ports);
    return !ports.equals(before == null ? Set.of() : before);
  }

  /** Notes whose task it is; null if it has no owner any more. */
  void know(TaskId task, @Nullable Latecomer container) {
    latecomers.compute(task, (id, before) -> container);
  }

  /** What the tasks of latecomers see, by the last {@link #config}. */
  Map<TaskId, Outlook> outlooks() {
    return outlooks;
  }

  /** Published ports that are not open since there is no such interface. */
  Set<MissingInterface> missing() {
    return shares.missing();
  }

  /** A container has a further task for each network that it was connected to later. */
  private List<LocalTask> tasks(State state, Map<TaskId, NetworkNamespace> namespaces) {
    Map<NetworkNamespace, List<Task>> containers = new LinkedHashMap<>();
    namespaces.forEach(
        (id, namespace) -> {
          Task task = state.task(id);
          if (task != null) {
            containers.computeIfAbsent(namespace, first -> new ArrayList<>(1)).add(task);
          }
        });
    List<LocalTask> local = new ArrayList<>();
    Map<TaskId, Outlook> seen = new HashMap<>();
    containers.forEach(
        (namespace, tasks) -> {
          LocalTask container = container(state, namespace, tasks);
          local.add(container);
          NameDetour detour = container.detour();
          if (detour != null || tasks.size() > 1) {
            Outlook outlook =
                new Outlook(networks(tasks), detour == null ? null : detour.wayBack());
            tasks.forEach(task -> seen.put(task.id(), outlook));
          }
        });
    outlooks = Map.copyOf(seen);
    return local;
  }

  /** Tasks of the same networks share one list, so that its changes are worked out once. */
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
        reached.add(ServiceShare.ROUTED);
      }
      if (own.size() > 1) {
        gateway = gateway(state, task);
      }
      if (detour == null) {
        detour = detour(state, task, tasks);
      }
    }
    return new LocalTask(id.toString(), namespace, shares.virtual(reached), gateway, detour);
  }

  /** The networks on which a task makes calls: for that of a scope not the ingress network. */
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
   * None for a container whose engine reaches this node as it is.
   *
   * @param all the tasks of that container
   */
  private @Nullable NameDetour detour(State state, Task task, List<Task> all) {
    Latecomer container = latecomers.get(task.id());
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
   * Published ports lead to a task of the default scope on the ingress network, or else on its
   * first.
   */
  private static @Nullable Network entrance(State state, Task task) {
    if (!task.scope().isEmpty()) {
      Attachment wayOut = IsolationPlanner.wayOut(state, task);
      return wayOut == null ? null : state.network(wayOut.network());
    }
    Network ingress = NetworkLookup.ingress(state);
    boolean onIngress =
        ingress != null
            && task.attachments().stream().anyMatch(each -> each.network().equals(ingress.id()));
    return onIngress ? ingress : state.network(task.attachments().get(0).network());
  }

  private @Nullable Ip gateway(State state, Task task) {
    Network entrance = entrance(state, task);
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
