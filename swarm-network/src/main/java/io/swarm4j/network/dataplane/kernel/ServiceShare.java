package io.swarm4j.network.dataplane.kernel;

import io.swarm4j.model.Attachment;
import io.swarm4j.model.Ip;
import io.swarm4j.model.NetworkId;
import io.swarm4j.model.NodeId;
import io.swarm4j.model.Service;
import io.swarm4j.model.Task;
import io.swarm4j.network.dataplane.kernel.KernelConfig.PublishedPort;
import io.swarm4j.network.dataplane.kernel.KernelConfig.Target;
import io.swarm4j.network.dataplane.kernel.KernelConfig.VirtualService;
import io.swarm4j.network.endpoint.BindAddresses;
import io.swarm4j.network.endpoint.ServiceFrontend;
import io.swarm4j.network.endpoint.ServiceFrontend.Backend;
import io.swarm4j.network.endpoint.ServiceFrontend.Kind;
import io.swarm4j.store.State;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;

/**
 * What one service makes of a node's kernel.
 *
 * @param published its ports that are open there
 * @param mesh its ports that are open on all addresses of all nodes, without their targets
 * @param missing its ports that are not, since there is no such interface
 * @param virtual its virtual addresses, by network
 */
record ServiceShare(
    List<PublishedPort> published,
    List<PublishedPort> mesh,
    List<MissingInterface> missing,
    Map<NetworkId, List<VirtualService>> virtual) {

  /** Stands for the ingress network in services of scopes: only routers use those addresses. */
  static final NetworkId ROUTED = new NetworkId(0, 0);

  ServiceShare {
    mesh = List.copyOf(mesh);
    published = List.copyOf(published);
    missing = List.copyOf(missing);
    virtual = Map.copyOf(virtual);
  }

  /**
   * Works it out.
   *
   * @param interfaces those of the node with their addresses; none are known at first
   */
  static ServiceShare of(
      List<ServiceFrontend> frontends, NodeId node, Map<String, List<Ip>> interfaces, State state) {
    List<PublishedPort> published = new ArrayList<>();
    List<PublishedPort> mesh = new ArrayList<>();
    List<MissingInterface> missing = new ArrayList<>();
    Map<NetworkId, List<VirtualService>> virtual = new HashMap<>();
    for (ServiceFrontend place : frontends) {
      if (place.kind() == Kind.PUBLISHED
          || (place.kind() == Kind.HOST && node.equals(place.node()))) {
        open(place, backend -> entrance(backend, node, state), interfaces, published, missing);
        if (place.kind() == Kind.PUBLISHED && place.bind().isEmpty()) {
          mesh.add(new PublishedPort(null, place.protocol(), place.port(), List.of()));
        }
      } else if (place.kind() == Kind.ADDRESS) {
        addVirtual(place, virtual, state);
      }
    }
    return new ServiceShare(published, mesh, missing, virtual);
  }

  /**
   * A task on this node sees the client's own address, and answers by its default route. For a task
   * of a scope that is not on the ingress network.
   */
  private static Ip entrance(Backend backend, NodeId node, State state) {
    Task task = backend.node().equals(node) ? state.task(backend.task()) : null;
    Attachment own =
        task == null || task.scope().isEmpty() ? null : IsolationPlanner.wayOut(state, task);
    return own == null ? backend.address() : own.address();
  }

  private static void open(
      ServiceFrontend place,
      Function<Backend, Ip> entrance,
      Map<String, List<Ip>> interfaces,
      List<PublishedPort> published,
      List<MissingInterface> missing) {
    List<Backend> backends =
        place.backends().stream().filter(backend -> backend.address().isV4()).toList();
    List<Target> targets =
        backends.stream()
            .map(backend -> new Target(entrance.apply(backend), backend.port()))
            .toList();
    List<Integer> weights = weights(backends);
    if (place.bind().isEmpty()) {
      published.add(new PublishedPort(null, place.protocol(), place.port(), targets, weights));
    }
    for (String bind : place.bind()) {
      List<Ip> found = BindAddresses.of(bind, name -> interfaces.getOrDefault(name, List.of()));
      if (found.isEmpty() && !interfaces.isEmpty()) {
        missing.add(new MissingInterface(place.service(), bind, place.port()));
      }
      found.stream()
          .filter(Ip::isV4)
          .map(ip -> new PublishedPort(ip, place.protocol(), place.port(), targets, weights))
          .forEach(published::add);
    }
  }

  private static List<Integer> weights(List<Backend> backends) {
    return backends.stream().map(Backend::weight).filter(weight -> weight > 0).toList();
  }

  private static void addVirtual(
      ServiceFrontend place, Map<NetworkId, List<VirtualService>> virtual, State state) {
    Ip address = place.address();
    NetworkId network = place.network();
    if (address != null && network != null) {
      Service service = state.service(place.service());
      boolean routed =
          service != null
              && !service.scope().isEmpty()
              && state.in(service.scope()).network(network) == null;
      virtual
          .computeIfAbsent(routed ? ROUTED : network, id -> new ArrayList<>())
          .add(
              new VirtualService(
                  address,
                  place.backends().stream().map(Backend::address).toList(),
                  weights(place.backends())));
    }
  }
}
