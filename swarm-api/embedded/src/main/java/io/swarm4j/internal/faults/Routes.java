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
 * Finds the peers behind addresses.
 *
 * @param ports where ports are if all share one address
 */
record Routes(Supplier<View> views, LocalTasks tasks, Rules rules, @Nullable PortMap ports) {

  /** The order in which {@link io.swarm4j.Services#uri} chooses a node. */
  private static final Comparator<Node> BEST_FIRST =
      Comparator.comparing((Node node) -> node.status().state() != Node.NodeState.READY)
          .thenComparing(node -> node.manager() == null || !node.manager().leader())
          .thenComparing(Node::hostname);

  /** The way from a task to an address; null if that is its own, or not of this swarm. */
  @Nullable Route of(LocalTask caller, InetSocketAddress destination) {
    if (destination.isUnresolved() || caller.addresses().isEmpty()) {
      return null;
    }
    Ip address = Ip.of(destination.getAddress());
    Ip own = source(caller, address);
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
    if (called != null) {
      return called.id().equals(caller.id())
          ? null
          : new Route(caller.peer(), called.peer(), Route.Kind.DIRECT, own, source, target);
    }
    Peer node = ports == null ? nodeAt(view, address) : null;
    return node == null
        ? null
        : new Route(caller.peer(), node, Route.Kind.PUBLISHED, own, source, target);
  }

  /** The caller's address on the destination's network: the one that differs least from it. */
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

  /** A task as a peer, also one that was lost with its node. */
  Peer peerOf(TaskId id) {
    View view = views.get();
    Task task = view.task(id);
    Service service = task == null ? null : view.service(task.serviceId());
    if (task == null || service == null) {
      return Peer.ofNode("");
    }
    Node node = task.nodeId() == null ? null : view.node(task.nodeId());
    return new Peer(
        node == null ? "" : node.hostname(), service.qualifiedName(), view.qualifiedNameOf(task));
  }

  /** The node through which a client from outside has come to a balancer's address. */
  Peer entrance(InetAddress frontend) {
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

  /** Whether an attempt to connect gets no answer; behind a virtual address, from any task. */
  boolean isSilent(Route route) {
    List<Peer> backends = route.kind() == Route.Kind.VIRTUAL ? backends(route.to()) : List.of();
    return (backends.isEmpty() ? List.of(route.to()) : backends)
        .stream().noneMatch(peer -> rules.connects(route.from(), peer));
  }

  private List<Peer> backends(Peer any) {
    View view = views.get();
    Service service = Side.services(view, any.service()).stream().findFirst().orElse(null);
    return service == null
        ? List.of()
        : view.tasksOf(service.id()).stream()
            .filter(task -> task.isDesiredAlive() && task.state() == TaskState.RUNNING)
            .flatMap(task -> task.attachments().stream().limit(1))
            .flatMap(attachment -> Stream.ofNullable(tasks.at(attachment.address())))
            .map(LocalTask::peer)
            .toList();
  }
}
