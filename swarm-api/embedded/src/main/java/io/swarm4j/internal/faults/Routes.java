package io.swarm4j.internal.faults;

import io.swarm4j.agent.PortMap;
import io.swarm4j.internal.faults.LocalTasks.LocalTask;
import io.swarm4j.model.Ip;
import io.swarm4j.model.Node;
import io.swarm4j.model.Service;
import io.swarm4j.model.Task;
import io.swarm4j.model.TaskId;
import io.swarm4j.model.TaskState;
import io.swarm4j.store.View;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.Comparator;
import java.util.List;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Resolves network addresses to the tasks, services and nodes behind them, so that fault rules can
 * be applied to a connection.
 *
 * @param ports the port mapping if all tasks share 127.0.0.1, or null if each task has its own
 *     address
 */
record Routes(Supplier<View> views, LocalTasks tasks, Rules rules, @Nullable PortMap ports) {

  /** The address under which a Java program reaches 127.0.0.1 of the machine. */
  private static final Ip HOST_GATEWAY = Ip.v4(127, 0, 0, 254);

  /**
   * The order in which {@link io.swarm4j.Services#uri} chooses a node: ready nodes first, then the
   * leader, then by host name.
   */
  private static final Comparator<Node> BEST_FIRST =
      Comparator.comparing((Node node) -> node.status().state() != Node.NodeState.READY)
          .thenComparing(node -> node.manager() == null || !node.manager().leader())
          .thenComparing(Node::hostname);

  /**
   * Returns the route from a task to a destination, or null if the destination is the task itself
   * or is outside the swarm. The host gateway has a route, although it is outside the swarm.
   */
  @Nullable Route of(LocalTask caller, InetSocketAddress destination) {
    if (destination.isUnresolved() || caller.addresses().isEmpty()) {
      return null;
    }
    Ip address = Ip.of(destination.getAddress());
    Ip own = source(caller, address);
    if (address.equals(HOST_GATEWAY)) {
      return toMachine(caller.peer(), own, destination.getPort());
    }
    InetAddress source = ports == null ? own.toInetAddress() : ports.machine();
    InetSocketAddress target =
        ports == null ? destination : ports.find(address, destination.getPort());
    View view = views.get();
    for (Service service : view.services()) {
      if (service.endpoint().virtualIps().stream().anyMatch(vip -> vip.address().equals(address))) {
        Peer any = new Peer("", service.qualifiedName(), "");
        return new Route(caller.peer(), any, Route.Kind.VIRTUAL, own, source, target);
      }
    }
    LocalTask called = tasks.at(address);
    if (called != null && ports != null && !called.addresses().contains(address)) {
      // This is a container's address on its engine, as a server such as Redis Sentinel advertises
      // it. A port that the container has opened just now may not be mapped yet.
      target = ports.find(called.addresses().getFirst(), destination.getPort());
      if (target == null) {
        return new Route(
            caller.peer(),
            tasks.onNetwork(called.peer()),
            Route.Kind.DIRECT,
            own,
            null,
            destination);
      }
    }
    if (called != null) {
      return called.id().equals(caller.id())
          ? null
          : new Route(
              caller.peer(),
              tasks.onNetwork(called.peer()),
              Route.Kind.DIRECT,
              own,
              source,
              target);
    }
    Peer node = ports == null ? nodeAt(view, address) : null;
    return node == null
        ? null
        : new Route(caller.peer(), node, Route.Kind.PUBLISHED, own, source, target);
  }

  /**
   * Returns the route to a port of 127.0.0.1. A port that no service publishes belongs to the
   * application.
   */
  private Route toMachine(Peer caller, Ip own, int port) {
    InetAddress machine = RelayPort.ANY.getAddress();
    boolean published = isPublished(port);
    return new Route(
        caller,
        published ? Peer.ofNode(caller.node()) : Peer.ofApplication(""),
        published ? Route.Kind.PUBLISHED : Route.Kind.DIRECT,
        own,
        machine,
        new InetSocketAddress(machine, port));
  }

  private boolean isPublished(int port) {
    return views.get().services().stream()
        .flatMap(service -> service.endpoint().ports().stream())
        .anyMatch(each -> each.published() == port);
  }

  /**
   * Returns the caller's address on the destination's network, which is taken to be the address
   * that shares the longest prefix with the destination.
   */
  private static Ip source(LocalTask caller, Ip destination) {
    return caller.addresses().stream()
        .min((a, b) -> Long.compareUnsigned(a.lo() ^ destination.lo(), b.lo() ^ destination.lo()))
        .orElseThrow();
  }

  private static @Nullable Peer nodeAt(View view, Ip address) {
    String text = address.toString();
    return view.nodes().stream()
        .filter(node -> node.status().address().equals(text))
        .map(node -> Peer.ofNode(node.hostname()))
        .findFirst()
        .orElse(null);
  }

  /**
   * Returns the node, service and name by which network fault rules identify a task. The task is
   * looked up in the swarm's state, so this also works for a task whose node has been lost.
   */
  Peer peerOf(TaskId id) {
    View view = views.get();
    Task task = view.task(id);
    Service service = task == null ? null : view.service(task.serviceId());
    if (task == null || service == null) {
      return Peer.ofNode("");
    }
    Node node = task.nodeId() == null ? null : view.node(task.nodeId());
    return tasks.onNetwork(
        new Peer(
            node == null ? "" : node.hostname(),
            service.qualifiedName(),
            view.qualifiedNameOf(task)));
  }

  /**
   * Returns the {@link Peer} that stands for a client when injected faults are matched against its
   * connection. This method is for clients that have connected directly to the load balancer's
   * address {@code frontend}, without passing a fault injection relay.
   */
  Peer client(InetSocketAddress frontend) {
    Peer node = entryNode(frontend.getAddress());
    Ip address = Ip.of(frontend.getAddress());
    List<Service> services = views.get().services();
    boolean published =
        services.stream()
                .flatMap(service -> service.endpoint().virtualIps().stream())
                .noneMatch(vip -> vip.address().equals(address))
            && isPublished(frontend.getPort());
    return published ? Peer.ofApplication(node.node()) : node;
  }

  /**
   * Returns the node at which an external client is considered to enter the swarm when it connects
   * to the given load balancer address. If the address does not identify a node, the best node that
   * no fault blocks is chosen.
   */
  private Peer entryNode(InetAddress frontend) {
    View view = views.get();
    Peer own = ports == null ? nodeAt(view, Ip.of(frontend)) : null;
    return own != null
        ? own
        : view.nodes().stream()
            .sorted(BEST_FIRST)
            .map(node -> Peer.ofNode(node.hostname()))
            .filter(node -> rules.connects(node, node))
            .findFirst()
            .orElse(Peer.ofNode(""));
  }

  /**
   * Returns whether an injected network fault blocks connection attempts from the route's source to
   * its destination. If the destination is a service's virtual IP address, the route is blocked
   * only if all running tasks of the service are unreachable.
   */
  boolean isBlocked(Route route) {
    return destinations(route).stream().noneMatch(peer -> rules.connects(route.from(), peer));
  }

  /**
   * Checks a route as {@link #isBlocked} does, but does not count as traffic that has met a fault.
   */
  boolean wouldBlock(Route route) {
    return destinations(route).stream().allMatch(peer -> rules.separates(route.from(), peer));
  }

  private List<Peer> destinations(Route route) {
    List<Peer> backends = route.kind() == Route.Kind.VIRTUAL ? backends(route.to()) : List.of();
    return backends.isEmpty() ? List.of(route.to()) : backends;
  }

  private List<Peer> backends(Peer any) {
    View view = views.get();
    Service service = FaultTarget.services(view, any.service()).stream().findFirst().orElse(null);
    return service == null
        ? List.of()
        : view.tasksOf(service.id()).stream()
            .filter(task -> task.isDesiredAlive() && task.state() == TaskState.RUNNING)
            .flatMap(task -> task.attachments().stream().limit(1))
            .flatMap(attachment -> Stream.ofNullable(tasks.at(attachment.address())))
            .map(task -> tasks.onNetwork(task.peer()))
            .toList();
  }
}
