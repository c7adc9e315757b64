package io.swarm4j.network.internal.kernel;

import io.swarm4j.model.Attachment;
import io.swarm4j.model.Cluster;
import io.swarm4j.model.Ip;
import io.swarm4j.model.Network;
import io.swarm4j.model.Node;
import io.swarm4j.model.NodeId;
import io.swarm4j.model.PortSpec;
import io.swarm4j.model.Scope;
import io.swarm4j.model.ScopePolicy;
import io.swarm4j.model.Service;
import io.swarm4j.model.ServiceId;
import io.swarm4j.model.StoreObject;
import io.swarm4j.model.Subnet;
import io.swarm4j.model.Task;
import io.swarm4j.model.TaskId;
import io.swarm4j.model.internal.Prefixes;
import io.swarm4j.network.internal.NetworkLookup;
import io.swarm4j.network.internal.ipam.Holdings;
import io.swarm4j.network.internal.kernel.KernelConfig.Egress;
import io.swarm4j.network.internal.kernel.KernelConfig.Isolation;
import io.swarm4j.network.internal.kernel.KernelConfig.PublishedPort;
import io.swarm4j.store.Change;
import io.swarm4j.store.State;
import io.swarm4j.store.internal.ScopePolicies;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Computes the settings that isolate the tasks of named scopes on one node. This class is not
 * thread-safe.
 */
final class IsolationPlanner {
  private final NodeId node;
  private final Map<ServiceId, Service> routers = new TreeMap<>();

  private List<Subnet> closed = Prefixes.widest(Prefixes.PRIVATE.stream());
  private List<Subnet> allowed = List.of();

  IsolationPlanner(NodeId node) {
    this.node = node;
  }

  void reset(State state) {
    routers.clear();
    state.services().forEach(this::note);
  }

  /**
   * Sets the prefixes that this node closes beside the private ones, and those that it allows for
   * all tenants.
   */
  void confine(List<Subnet> further, List<Subnet> exceptions) {
    closed = Prefixes.widest(Stream.concat(Prefixes.PRIVATE.stream(), further.stream()));
    allowed = Prefixes.widest(exceptions.stream());
  }

  /**
   * Updates the set of router services from the given changes. A router is a service, such as a
   * reverse proxy, that may reach the tasks of all tenants.
   *
   * @return whether a router, the addresses of a node or the allowed prefixes have changed. The
   *     caller needs this result because its own tracking of overlay networks and services does not
   *     detect these changes
   */
  boolean apply(List<Change> changes) {
    boolean changed = false;
    for (Change change : changes) {
      if (change.latest() instanceof Service service) {
        changed |= routers.remove(service.id()) != null;
        changed |= change.after() != null && note(service);
      } else if (change.before() instanceof Node before && change.after() instanceof Node after) {
        changed |=
            !before.status().address().equals(after.status().address())
                || !before.description().ownRanges().equals(after.description().ownRanges());
      } else {
        changed |= !Objects.equals(prefixesOf(change.before()), prefixesOf(change.after()));
      }
    }
    return changed;
  }

  private static @Nullable ScopePolicy prefixesOf(@Nullable StoreObject object) {
    return switch (object) {
      case Scope scope -> ScopePolicies.onlyPrefixes(scope.policy());
      case Cluster cluster -> ScopePolicies.onlyPrefixes(cluster.spec().scopePolicy());
      case null, default -> null;
    };
  }

  private boolean note(Service service) {
    boolean routes = NetworkLookup.isRouter(service);
    if (routes) {
      routers.put(service.id(), service);
    }
    return routes;
  }

  boolean isRouter(Task task) {
    return routers.containsKey(task.serviceId());
  }

  /**
   * Computes the complete isolation settings of the node.
   *
   * @param namespaces the network namespace of each task that runs on this node
   * @param mesh supplies the ports that are published on all addresses of all nodes
   */
  Isolation isolation(
      State state, Map<TaskId, NetworkNamespace> namespaces, Supplier<List<PublishedPort>> mesh) {
    Set<Integer> overlays = new TreeSet<>();
    Map<Integer, List<Subnet>> byOverlay = new TreeMap<>();
    Node self = state.node(node);
    for (Attachment own : self == null ? List.<Attachment>of() : self.attachments()) {
      Network network = state.network(own.network());
      if (network != null && !network.scope().isEmpty()) {
        overlays.add(network.vni());
        List<Subnet> prefixes = ScopePolicies.allowedPrefixes(state, network.scope());
        if (!prefixes.isEmpty()) {
          byOverlay.put(network.vni(), prefixes);
        }
      }
    }
    if (self == null || overlays.isEmpty()) {
      return Isolation.NONE;
    }
    Network ingress = NetworkLookup.ingress(state);
    Map<NetworkNamespace, Ip> links = new HashMap<>();
    if (on(ingress, self.attachments()).findAny().isPresent()) {
      namespaces.forEach((id, namespace) -> {
        Task task = state.task(id);
        if (task != null && !task.scope().isEmpty() && Holdings.isHolder(task)) {
          on(ingress, task.attachments()).forEach(address -> links.put(namespace, address));
        }
      });
    }
    return new Isolation(
        List.copyOf(overlays),
        addressesOfNodes(state),
        Prefixes.widest(ownRanges(state).filter(range -> !isAddress(range))),
        mesh.get(),
        portsOfRouters(),
        callers(state, ingress),
        links,
        new Egress(closed, allowed, byOverlay));
  }

  private static List<Ip> addressesOfNodes(State state) {
    Stream<Ip> advertised =
        state.nodes().stream()
            .flatMap(
                each -> Stream.of(each.status().address(), each.description().dataPathAddress()))
            .filter(address -> !address.isEmpty())
            .map(Ip::parse);
    Stream<Ip> others = ownRanges(state).filter(IsolationPlanner::isAddress).map(Subnet::address);
    return Stream.concat(advertised, others).distinct().toList();
  }

  private static Stream<Subnet> ownRanges(State state) {
    return state.nodes().stream().flatMap(each -> each.description().ownRanges().stream());
  }

  private static boolean isAddress(Subnet range) {
    return range.prefix() == (range.address().isV4() ? 32 : 128);
  }

  private List<PublishedPort> portsOfRouters() {
    return routers.values().stream()
        .flatMap(router -> router.endpoint().ports().stream())
        .filter(port -> port.publishMode() == PortSpec.PublishMode.HOST && port.bind().isEmpty())
        .map(port -> new PublishedPort(null, port.protocol(), port.published(), List.of()))
        .toList();
  }

  private List<Ip> callers(State state, @Nullable Network ingress) {
    List<Attachment> held = new ArrayList<>();
    state.nodes().forEach(each -> held.addAll(each.attachments()));
    for (ServiceId router : routers.keySet()) {
      state.tasksOf(router).stream()
          .filter(Holdings::isHolder)
          .forEach(task -> held.addAll(task.attachments()));
    }
    return on(ingress, held).distinct().sorted().toList();
  }

  private static Stream<Ip> on(@Nullable Network network, List<Attachment> attachments) {
    return attachments.stream()
        .filter(each -> network != null && each.network().equals(network.id()))
        .map(Attachment::address)
        .filter(Ip::isV4);
  }

  /**
   * Returns the network attachment through which a tenant's task has its default route. Published
   * ports on the task's own node also forward to this attachment.
   *
   * <p>The result is the first IPv4 attachment to a network that is neither internal nor the
   * ingress network, or null if there is none.
   */
  static @Nullable Attachment defaultRouteAttachment(State state, Task task) {
    for (Attachment attachment : task.attachments()) {
      Network network = state.network(attachment.network());
      if (network != null
          && !network.spec().internal()
          && !network.spec().ingress()
          && attachment.address().isV4()) {
        return attachment;
      }
    }
    return null;
  }
}
