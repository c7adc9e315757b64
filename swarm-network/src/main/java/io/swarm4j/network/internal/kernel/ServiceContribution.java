package io.swarm4j.network.internal.kernel;

import io.swarm4j.model.Attachment;
import io.swarm4j.model.Ip;
import io.swarm4j.model.NetworkId;
import io.swarm4j.model.NodeId;
import io.swarm4j.model.Service;
import io.swarm4j.model.Task;
import io.swarm4j.network.internal.endpoint.BindAddresses;
import io.swarm4j.network.internal.endpoint.ServiceFrontend;
import io.swarm4j.network.internal.endpoint.ServiceFrontend.Backend;
import io.swarm4j.network.internal.endpoint.ServiceFrontend.Kind;
import io.swarm4j.network.internal.kernel.KernelConfig.PublishedPort;
import io.swarm4j.network.internal.kernel.KernelConfig.Target;
import io.swarm4j.network.internal.kernel.KernelConfig.VirtualService;
import io.swarm4j.store.State;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;

/**
 * The part of a node's kernel configuration that one service contributes.
 *
 * @param published the service's ports that are open on the node
 * @param mesh the service's ports that are open on all addresses of all nodes, without their
 *     targets
 * @param missing the service's ports that are not open because they are bound to an interface that
 *     does not exist
 * @param virtual the service's virtual addresses, by network
 */
record ServiceContribution(
    List<PublishedPort> published,
    List<PublishedPort> mesh,
    List<MissingInterface> missing,
    Map<NetworkId, List<VirtualService>> virtual) {

  /**
   * A placeholder network id that groups the virtual addresses which tenants' services have on the
   * ingress network. Only routers may use these addresses. A router is a service that may reach all
   * tenants, such as a reverse proxy.
   */
  static final NetworkId ROUTED = new NetworkId(0, 0);

  ServiceContribution {
    mesh = List.copyOf(mesh);
    published = List.copyOf(published);
    missing = List.copyOf(missing);
    virtual = Map.copyOf(virtual);
  }

  /**
   * Computes the published ports and virtual addresses that one service adds to a node's kernel
   * configuration.
   *
   * @param interfaces the addresses of each interface of the node; empty while they are not known
   *     yet
   */
  static ServiceContribution of(
      List<ServiceFrontend> frontends,
      NodeId node,
      Map<String, List<Ip>> interfaces,
      State state,
      Withdrawals withdrawals) {
    List<PublishedPort> published = new ArrayList<>();
    List<PublishedPort> mesh = new ArrayList<>();
    List<MissingInterface> missing = new ArrayList<>();
    Map<NetworkId, List<VirtualService>> virtual = new HashMap<>();
    for (ServiceFrontend place : frontends) {
      if (place.kind() == Kind.PUBLISHED
          || (place.kind() == Kind.HOST && node.equals(place.node()))) {
        open(
            place,
            withdrawals.remaining(place.backends()),
            backend -> entrance(backend, node, state),
            interfaces,
            published,
            missing);
        if (place.kind() == Kind.PUBLISHED && place.bind().isEmpty()) {
          mesh.add(new PublishedPort(null, place.protocol(), place.port(), List.of()));
        }
      } else if (place.kind() == Kind.ADDRESS) {
        addVirtual(place, withdrawals.remaining(place.backends()), virtual, state);
      }
    }
    return new ServiceContribution(published, mesh, missing, virtual);
  }

  /**
   * Returns the address at which a published port forwards connections to a backend task. This is
   * normally the task's address on the ingress network.
   *
   * <p>A tenant's task on this node is an exception. It sees the client's real address, and
   * therefore replies through its default route. For such a task, the result is its address on the
   * network that carries the default route.
   */
  private static Ip entrance(Backend backend, NodeId node, State state) {
    Task task = backend.node().equals(node) ? state.task(backend.task()) : null;
    Attachment own =
        task == null || task.scope().isEmpty()
            ? null
            : IsolationPlanner.defaultRouteAttachment(state, task);
    return own == null ? backend.address() : own.address();
  }

  private static void open(
      ServiceFrontend place,
      List<Backend> serving,
      Function<Backend, Ip> entrance,
      Map<String, List<Ip>> interfaces,
      List<PublishedPort> published,
      List<MissingInterface> missing) {
    List<Backend> backends = serving.stream().filter(backend -> backend.address().isV4()).toList();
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
      ServiceFrontend place,
      List<Backend> serving,
      Map<NetworkId, List<VirtualService>> virtual,
      State state) {
    Ip address = place.address();
    NetworkId network = place.network();
    if (address != null && network != null) {
      Service service = state.service(place.service());
      boolean routed =
          service != null
              && !service.scope().isEmpty()
              && state.in(service.scope()).network(network) == null;
      virtual
          .computeIfAbsent(routed ? ROUTED : network, _ -> new ArrayList<>())
          .add(
              new VirtualService(
                  address, serving.stream().map(Backend::address).toList(), weights(serving)));
    }
  }
}
