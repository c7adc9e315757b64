package io.swarm4j.internal.services;

import io.swarm4j.internal.runtime.NetworkAccess;
import io.swarm4j.model.Check;
import io.swarm4j.model.Ip;
import io.swarm4j.model.Node;
import io.swarm4j.model.NodeDescription;
import io.swarm4j.model.NotFoundException;
import io.swarm4j.model.PortSpec;
import io.swarm4j.model.Service;
import io.swarm4j.model.Task;
import io.swarm4j.model.TaskState;
import io.swarm4j.model.UnavailableException;
import io.swarm4j.model.internal.AdvertisedAddress;
import io.swarm4j.network.internal.endpoint.BindAddresses;
import io.swarm4j.store.View;
import java.net.URI;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Finds an address at which clients can reach a published port of a service.
 *
 * @param running the host names of the nodes that run in this process; empty if the nodes run in
 *     other processes
 */
record PublishedPorts(View view, Service service, Set<String> running) {

  /**
   * Orders nodes by host name, with the leader first. The leader has just responded, so it is known
   * to be alive.
   */
  private static final Comparator<Node> BEST_FIRST =
      Comparator.comparing((Node node) -> node.manager() == null || !node.manager().leader())
          .thenComparing(Node::hostname);

  URI uri(int number) {
    List<PortSpec> declared = service.stable().spec().endpoint().ports();
    PortSpec port =
        find(service.endpoint().ports(), number)
            .or(() -> find(declared, number))
            .orElseThrow(() -> notPublished(number, declared));
    return view.nodes().stream()
        .filter(node -> port.published() != 0 && isUp(node) && isOpenOn(node, port))
        .sorted(BEST_FIRST)
        .map(node -> uri(host(node, port), port.published()))
        .findFirst()
        .orElseThrow(() ->
            new UnavailableException(
                "port "
                    + number
                    + " of service "
                    + service.name()
                    + " is not open on any node; await the service first"));
  }

  /**
   * Returns the URI of a port of one specific task. The URI uses the node's address if the port is
   * published in host mode, and the task's own address otherwise.
   */
  URI uri(Task task, int number, NetworkAccess network) {
    String name = view.nameOf(task);
    Node node = task.nodeId() == null ? null : view.node(task.nodeId());
    if (node == null || task.state() != TaskState.RUNNING) {
      throw new UnavailableException("no task runs in slot " + name + "; await the service first");
    }
    PortSpec port = find(service.endpoint().ports(), number).orElse(null);
    if (port != null && port.publishMode() == PortSpec.PublishMode.HOST && port.published() != 0) {
      return uri(host(node, port), port.published());
    }
    int target = port == null ? number : port.target();
    Check.of("uri of " + name)
        .that(target > 0 && target <= 0xffff, "port", target, "1 to 65535")
        .orThrow();
    return task.attachments().stream()
        .limit(1)
        .flatMap(attachment -> Stream.ofNullable(network.reach(attachment.address(), target)))
        .map(place -> uri(place.getAddress().getHostAddress(), place.getPort()))
        .findFirst()
        .orElseThrow(() ->
            new UnavailableException(
                "this process has no route to port "
                    + target
                    + " of "
                    + name
                    + "; use connect, or publish the port in host mode"));
  }

  private static Optional<PortSpec> find(List<PortSpec> ports, int number) {
    return Stream.concat(
            ports.stream().filter(port -> number != 0 && port.published() == number),
            ports.stream().filter(port -> port.target() == number))
        .filter(port -> port.protocol() == PortSpec.Protocol.TCP)
        .findFirst();
  }

  private NotFoundException notPublished(int number, List<PortSpec> declared) {
    for (PortSpec port : declared) {
      if (port.protocol() == PortSpec.Protocol.TCP && hasMoved(number, port.published())) {
        return new NotFoundException(
            "freePorts has replaced the published port "
                + number
                + " of service "
                + service.name()
                + " by a free port; ask for its target port "
                + port.target()
                + " instead");
      }
    }
    List<String> others =
        declared.stream()
            .map(port -> port.published() + ":" + port.target() + "/" + port.protocol())
            .toList();
    return new NotFoundException(
        "service "
            + service.name()
            + " publishes no TCP port "
            + number
            + (others.isEmpty() ? "" : ", only " + String.join(", ", others))
            + "; publish it with ServiceSpec.withPort");
  }

  /** Checks whether a test with {@code freePorts} has replaced one published port by another. */
  private boolean hasMoved(int fixed, int free) {
    String moved = service.spec().task().container().env().getOrDefault("SWARM_MOVED_PORTS", "");
    return List.of(moved.split(" ")).contains(fixed + "=" + free);
  }

  private boolean isUp(Node node) {
    return node.status().state() == Node.NodeState.READY
        && !node.status().address().isEmpty()
        && (running.isEmpty() || running.contains(node.hostname()));
  }

  private boolean isOpenOn(Node node, PortSpec port) {
    return port.publishMode() == PortSpec.PublishMode.INGRESS
        || view.tasksOn(node.id()).stream()
            .filter(task -> task.serviceId().equals(service.id()))
            .anyMatch(task -> task.isDesiredAlive() && task.state() == TaskState.RUNNING);
  }

  /**
   * Returns the address at which clients reach a published port on a node. This is normally the
   * node's address. If the port is bound only to specific IP addresses and the node's address is
   * not among them, the first of them is returned.
   */
  private String host(Node node, PortSpec port) {
    String own = outside(node, port);
    // The nodes of an embedded swarm have the interfaces of this machine.
    List<String> binds =
        running.isEmpty()
            ? port.bind()
            : port.bind().stream()
                .flatMap(bind ->
                    BindAddresses.of(bind, BindAddresses::ofThisMachine).stream()
                        .sorted(Comparator.comparing(address -> !address.isV4())))
                .map(Ip::toString)
                .toList();
    List<String> addresses = binds.stream().filter(PublishedPorts::isOneAddress).toList();
    return addresses.isEmpty() || addresses.size() < binds.size() || addresses.contains(own)
        ? own
        : addresses.getFirst();
  }

  /**
   * Returns the advertised address of a node if a port is open there, and otherwise the address in
   * its status. With the user-space data plane, that is a loopback address. A machine with several
   * nodes opens ports on the advertised address of only one of them.
   */
  private String outside(Node node, PortSpec port) {
    NodeDescription.Relay relay = node.description().relay();
    String advertised = AdvertisedAddress.of(node);
    if (relay == null
        || relay.machine().isEmpty()
        || advertised.matches("127\\..*|localhost|::1")) {
      return node.status().address();
    }
    boolean ambiguous =
        view.nodes().stream()
            .filter(other -> !other.id().equals(node.id()) && isUp(other))
            .filter(other ->
                other.description().relay() != null
                    && other.description().relay().machine().equals(relay.machine()))
            .anyMatch(other ->
                port.publishMode() == PortSpec.PublishMode.HOST
                    || !AdvertisedAddress.of(other).equals(advertised));
    return ambiguous ? node.status().address() : advertised;
  }

  private static boolean isOneAddress(String bind) {
    return (bind.contains(":") || bind.matches("[0-9.]+")) && !bind.matches("[0.:]+");
  }

  private static URI uri(String host, int port) {
    return URI.create("http://" + (host.contains(":") ? "[" + host + "]" : host) + ":" + port);
  }
}
