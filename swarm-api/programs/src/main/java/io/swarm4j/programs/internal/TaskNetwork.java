package io.swarm4j.programs.internal;

import io.swarm4j.agent.PortMap;
import io.swarm4j.agent.TaskAddresses;
import io.swarm4j.agent.TaskContext;
import io.swarm4j.agent.internal.Relays;
import io.swarm4j.model.Attachment;
import io.swarm4j.model.ContainerHostName;
import io.swarm4j.model.Ip;
import io.swarm4j.model.UnavailableException;
import io.swarm4j.model.internal.ComposeProject;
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
 * The network as one program sees it: names, and where its traffic has to go on this machine.
 *
 * <p>A socket binds one address, so a program listens on the first address of its task, and other
 * programs know it by that one on all its networks. Thread-safe; blocks.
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
  private Consumer<Integer> listener = port -> {};

  /** The name by which the program has found an address. */
  private final Map<Ip, String> names = new ConcurrentHashMap<>();

  /** Where all share 127.0.0.1: the tasks that are connecting to this one, by source port. */
  private final Map<Integer, Ip> callers = new ConcurrentHashMap<>();

  /** Where all share 127.0.0.1: the task's UDP ports, by those of the machine it bound last. */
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
   * The program is about to start.
   *
   * @param java whether it has the agent, so that faults reach the connections that it opens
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
    return addresses.get(0);
  }

  /** The task's addresses on this machine on which the program does not listen. */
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

  /** The addresses of a name, at least one, in the order in which a container would find them. */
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
            .map(
                line ->
                    line.address().equals("host-gateway") ? HOST_GATEWAY : Ip.parse(line.address()))
            .toList();
    if (found.isEmpty()) {
      // Under Compose a name leads to the containers themselves, healthy or not.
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
      throw new UnknownHostException(name + ": no manager can be asked: " + silent.getMessage());
    }
  }

  private Ip listening(Ip address) {
    TaskNetwork peer = peers.get(address);
    return peer == null ? address : peer.address();
  }

  /** The name of an address. */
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

  /** Whether an address is one of the swarm's, all of which have the first 16 bits in common. */
  boolean isOfSwarm(Ip address) {
    return isIsolated() && address.isV4() && address.lo() >>> 16 == address().lo() >>> 16;
  }

  /** The port of the machine that is to stand for one of the task; 0 if none was chosen. */
  int place(int port) {
    InetSocketAddress chosen = shared == null ? null : shared.find(address(), port);
    return chosen == null ? 0 : chosen.getPort();
  }

  /** Notes that the program has bound a port. */
  void bound(int port, int machinePort, boolean stream, boolean serves) {
    if (shared != null) {
      if (!stream) {
        // The agent reports no close, because a datagram may be read after it.
        peers.values().forEach(former -> former.datagramPorts.remove(machinePort));
        datagramPorts.put(machinePort, port);
      }
      if (serves || port != machinePort || place(port) == 0) {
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

  /** The TCP ports that the program has bound. */
  synchronized List<Integer> ports() {
    return List.copyOf(ports);
  }

  synchronized void onPort(Consumer<Integer> newListener) {
    listener = newListener;
    ports.forEach(newListener);
  }

  /**
   * Where a connection has to go that the program opens now.
   *
   * @throws ConnectException if nothing listens at the destination, as far as that is known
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

  /** Where the program's datagrams have to go. */
  InetSocketAddress send(Ip destination, int port) throws IOException {
    Ip to = taskBehind(listening(destination));
    InetSocketAddress named = new InetSocketAddress(to.toInetAddress(), port);
    // Before the receiver has bound its port, datagrams go where it will be.
    InetSocketAddress place =
        shared != null && isOfSwarm(to) ? shared.reserve(List.of(to), port) : named;
    InetSocketAddress relay = relays == null ? null : relays.datagrams(context.task().id(), named);
    return relay != null ? relay : place;
  }

  /** A virtual address carries only published UDP ports, so the sender picks one of the tasks. */
  private Ip taskBehind(Ip address) throws UnknownHostException {
    String name = peers.containsKey(address) ? null : names.get(address);
    List<Ip> tasks = name == null ? List.of() : inSwarm("tasks." + name);
    return tasks.isEmpty() || tasks.contains(address)
        ? address
        : tasks.get(Math.floorMod(address().lo(), tasks.size()));
  }

  /** The task that has just connected from a port of the machine; null if it was none. */
  @Nullable Ip caller(int machinePort) {
    Ip direct = callers.remove(machinePort);
    return direct != null || relays == null ? direct : relays.caller(machinePort);
  }

  /** The port of a program that a UDP port of the machine stands for; null if there is none. */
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
