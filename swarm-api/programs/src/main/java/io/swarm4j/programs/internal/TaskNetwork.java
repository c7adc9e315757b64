package io.swarm4j.programs.internal;

import io.swarm4j.agent.PortMap;
import io.swarm4j.agent.TaskContext;
import io.swarm4j.agent.internal.Relays;
import io.swarm4j.agent.internal.TaskAddresses;
import io.swarm4j.model.Attachment;
import io.swarm4j.model.Ip;
import io.swarm4j.model.UnavailableException;
import io.swarm4j.model.internal.ComposeProject;
import io.swarm4j.model.internal.ContainerHostName;
import io.swarm4j.programs.internal.agent.Settings;
import java.io.IOException;
import java.net.ConnectException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.UnknownHostException;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Resolves host names for the program that one task runs. It also translates the addresses that the
 * program connects to into real addresses on this machine.
 *
 * <p>A task has an address on each of its networks, but a socket can bind only one address. The
 * program therefore listens on the task's first address, and other programs use that address on all
 * of the task's networks.
 *
 * <p>This class is thread-safe. Its methods may block.
 */
final class TaskNetwork {
  private static final Ip MACHINE = Ip.v4(127, 0, 0, 1);
  private static final Ip HOST_GATEWAY = Ip.parse(Settings.HOST_GATEWAY);

  private final TaskContext context;
  private final boolean externalNames;
  private final Map<Ip, TaskNetwork> peers;
  private final @Nullable PortMap shared;
  private final @Nullable Relays relays;
  private final List<Ip> addresses;
  private final Set<Integer> ports = new TreeSet<>();
  private Consumer<Integer> listener = _ -> {};

  /** For each address that the program has resolved, the name that it looked up. */
  private final Map<Ip, String> names = new ConcurrentHashMap<>();

  /**
   * Maps the source port of each connection that another task is opening to this task to the
   * address of that other task. The map is used only if all tasks share 127.0.0.1, where the source
   * address does not identify the caller.
   */
  private final Map<Integer, Ip> callers = new ConcurrentHashMap<>();

  /**
   * The UDP ports that this task has bound, as a map from the actual port on the machine to the
   * port number that the task sees. An entry is removed when another task binds the same port on
   * the machine. Used only if all tasks share 127.0.0.1.
   */
  private final Map<Integer, Integer> datagramPorts = new ConcurrentHashMap<>();

  TaskNetwork(TaskContext context, boolean externalNames, Map<Ip, TaskNetwork> peers) {
    this.context = context;
    this.externalNames = externalNames;
    this.peers = peers;
    this.shared = TaskAddresses.sharedBy(context);
    this.relays = context.names() instanceof Relays some ? some : null;
    this.addresses =
        shared != null
            ? TaskAddresses.assigned(context)
            : TaskAddresses.of(context).stream().map(Ip::of).toList();
  }

  /**
   * Registers the task's addresses, so that the other tasks of this runtime can find the task by
   * address. Called just before the task's program starts.
   *
   * @param java whether the program runs with the Java agent. Injected network faults then also
   *     affect the program's outgoing connections
   */
  void open(boolean java) {
    if (isIsolated()) {
      addresses.forEach(address -> peers.put(address, this));
      if (relays != null && java) {
        relays.covers(context.task().id());
      }
    }
  }

  void close() {
    addresses.forEach(address -> peers.remove(address, this));
  }

  private boolean isIsolated() {
    return !address().equals(MACHINE);
  }

  Ip address() {
    return addresses.getFirst();
  }

  /**
   * Returns all addresses that the task has on this machine, except the first. The task's program
   * listens only on the first address, so connections to the returned addresses must be forwarded
   * to it.
   */
  List<Ip> furtherAddresses() {
    return shared != null ? List.of() : addresses.subList(1, addresses.size());
  }

  boolean isMapped() {
    return shared != null;
  }

  boolean isRelayed() {
    return relays != null;
  }

  String hostName() {
    return ContainerHostName.of(
        context.hostname(), context.service().task().container().hostname() != null);
  }

  /**
   * Resolves a name as a container would: first {@code localhost}, the task's host name and its
   * extra hosts, then the swarm's names, and finally external names if these are enabled.
   *
   * @return the addresses, of which there is at least one
   * @throws UnknownHostException if the name cannot be resolved
   */
  List<Ip> resolve(String name) throws UnknownHostException {
    String plain = name.endsWith(".") ? name.substring(0, name.length() - 1) : name;
    if (plain.equalsIgnoreCase("localhost")) {
      return List.of(MACHINE);
    } else if (plain.equalsIgnoreCase(hostName())) {
      return List.of(address());
    }
    List<Ip> found =
        context.service().task().container().hostAddresses().stream()
            .filter(line -> line.name().equalsIgnoreCase(plain))
            .map(line ->
                line.address().equals("host-gateway") ? HOST_GATEWAY : Ip.parse(line.address()))
            .toList();
    if (found.isEmpty()) {
      // With Docker Compose semantics, a service name resolves directly to its tasks, even if they
      // are not healthy yet.
      found = ComposeProject.includes(context.service()) ? inSwarm("tasks." + plain) : List.of();
      found = found.isEmpty() ? inSwarm(plain) : found;
      found.forEach(address -> names.put(address, plain));
    }
    if (!found.isEmpty()) {
      return found;
    } else if (plain.equalsIgnoreCase("host.docker.internal")) {
      return List.of(HOST_GATEWAY);
    } else if (externalNames) {
      return Arrays.stream(InetAddress.getAllByName(name)).map(Ip::of).toList();
    }
    throw new UnknownHostException(
        name
            + ": no running task or service has this name on the networks of "
            + context.name()
            + "; names outside of the swarm need Program.withExternalNames");
  }

  private List<Ip> inSwarm(String name) throws UnknownHostException {
    try {
      return context
          .names()
          .resolve(name, context.task().attachments().stream().map(Attachment::network).toList())
          .stream()
          .map(this::listening)
          .distinct()
          .toList();
    } catch (UnavailableException silent) {
      throw new UnknownHostException(
          name
              + ": the name cannot be resolved, because no manager is reachable: "
              + silent.getMessage());
    }
  }

  private Ip listening(Ip address) {
    TaskNetwork peer = peers.get(address);
    return peer == null ? address : peer.address();
  }

  /**
   * Returns the host name of an address, for a reverse lookup.
   *
   * @throws UnknownHostException if the address has no known name
   */
  String nameOf(Ip address) throws UnknownHostException {
    TaskNetwork peer = peers.get(address);
    String name = peer != null ? peer.hostName() : names.get(address);
    if (address.equals(MACHINE)) {
      return "localhost";
    } else if (name != null) {
      return name;
    } else if (externalNames && !address.toInetAddress().isLoopbackAddress()) {
      return address.toInetAddress().getCanonicalHostName();
    }
    throw new UnknownHostException(address.toString());
  }

  /**
   * Returns whether the address belongs to the swarm, whose addresses all share their first 16
   * bits.
   */
  boolean isOfSwarm(Ip address) {
    return isIsolated() && address.isV4() && address.lo() >>> 16 == address().lo() >>> 16;
  }

  /**
   * Returns the real port on this machine that is reserved for a port that the task listens on, or
   * 0 if none is reserved. Ports are mapped in this way only if all tasks share one address.
   */
  int reservedMachinePort(int port) {
    InetSocketAddress chosen = shared == null ? null : shared.find(address(), port);
    return chosen == null ? 0 : chosen.getPort();
  }

  /**
   * Records that the program has bound a port.
   *
   * @param port the port number that the program sees
   * @param machinePort the port number that is actually bound on this machine
   * @param stream true for TCP, and false for UDP
   * @param serves whether the program is assumed to accept connections on the port. This is the
   *     case for a TCP port whose number the program chose explicitly
   */
  void bound(int port, int machinePort, boolean stream, boolean serves) {
    if (shared != null) {
      if (!stream) {
        // Removes the UDP port from the task that had bound it before. The port identifies the
        // sender of a datagram, and a datagram may be read after its sender has closed the socket.
        // The Java agent therefore does not report closed sockets, and the entry is kept until now.
        peers.values().forEach(former -> former.datagramPorts.remove(machinePort));
        datagramPorts.put(machinePort, port);
      }
      if (serves || port != machinePort || reservedMachinePort(port) == 0) {
        shared.opened(addresses, port, machinePort);
      }
    }
    if (serves) {
      synchronized (this) {
        if (ports.add(port)) {
          listener.accept(port);
        }
      }
    }
  }

  /** Returns the TCP server ports that the program has bound, in ascending order. */
  synchronized List<Integer> ports() {
    return List.copyOf(ports);
  }

  synchronized void onPort(Consumer<Integer> newListener) {
    listener = newListener;
    ports.forEach(newListener);
  }

  /**
   * Returns the address on this machine to which the program must connect in order to reach the
   * given destination.
   *
   * @throws ConnectException if it is known that nothing listens at the destination
   */
  InetSocketAddress connect(Ip destination, int port, int sourcePort) throws IOException {
    Ip to = listening(destination);
    InetSocketAddress named = new InetSocketAddress(to.toInetAddress(), port);
    InetSocketAddress relay = relays == null ? null : relays.connect(context.task().id(), named);
    if (relay != null || shared == null || !isOfSwarm(to)) {
      return relay != null ? relay : named;
    }
    InetSocketAddress place = shared.find(to, port);
    if (place == null) {
      throw new ConnectException("Connection refused");
    }
    TaskNetwork peer = peers.get(to);
    if (peer != null) {
      peer.callers.put(sourcePort, address());
    }
    return place;
  }

  /**
   * Returns the address on this machine to which the program must send datagrams in order to reach
   * the given destination.
   */
  InetSocketAddress send(Ip destination, int port) throws IOException {
    Ip to = taskBehind(listening(destination));
    InetSocketAddress named = new InetSocketAddress(to.toInetAddress(), port);
    // The receiver's port is mapped to a port of this machine. If the receiver has not bound its
    // port yet, reserve that mapping now.
    InetSocketAddress place =
        shared != null && isOfSwarm(to) ? shared.reserve(List.of(to), port) : named;
    InetSocketAddress relay = relays == null ? null : relays.datagrams(context.task().id(), named);
    return relay != null ? relay : place;
  }

  /**
   * Replaces the virtual IP address of a service with the address of one of its tasks, and returns
   * any other address unchanged. The sender must choose a task itself, because a virtual IP address
   * forwards UDP only for published ports.
   */
  private Ip taskBehind(Ip address) throws UnknownHostException {
    String name = peers.containsKey(address) ? null : names.get(address);
    List<Ip> tasks = name == null ? List.of() : inSwarm("tasks." + name);
    return tasks.isEmpty() || tasks.contains(address)
        ? address
        : tasks.get(Math.floorMod(address().lo(), tasks.size()));
  }

  /**
   * Returns the swarm address of the task that has just opened a connection, or null if the
   * connection did not come from a task.
   *
   * @param machinePort the connection's real source port on this machine
   */
  @Nullable Ip caller(int machinePort) {
    Ip direct = callers.remove(machinePort);
    return direct != null || relays == null ? direct : relays.caller(machinePort);
  }

  /**
   * Identifies the task that sent a datagram from the given UDP port of the machine. Returns the
   * task's address and port within the swarm, or null if no task uses that machine port.
   */
  @Nullable InetSocketAddress sender(int machinePort) {
    Ip relayed = relays == null ? null : relays.sender(machinePort);
    if (relayed != null) {
      return new InetSocketAddress(relayed.toInetAddress(), machinePort);
    }
    for (TaskNetwork peer : peers.values()) {
      Integer port = peer.datagramPorts.get(machinePort);
      if (port != null) {
        return new InetSocketAddress(peer.address().toInetAddress(), port);
      }
    }
    return null;
  }
}
