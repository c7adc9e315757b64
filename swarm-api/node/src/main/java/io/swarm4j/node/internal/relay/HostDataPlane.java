package io.swarm4j.node.internal.relay;

import io.swarm4j.internal.network.LeaderNetwork;
import io.swarm4j.internal.network.MachinePlane;
import io.swarm4j.internal.network.ManagerNetwork;
import io.swarm4j.model.Attachment;
import io.swarm4j.model.InvalidSpecException;
import io.swarm4j.model.Ip;
import io.swarm4j.model.Network;
import io.swarm4j.model.Node;
import io.swarm4j.model.NodeDescription.Relay;
import io.swarm4j.model.PortSpec.Protocol;
import io.swarm4j.model.Service;
import io.swarm4j.model.SwarmException;
import io.swarm4j.model.Task;
import io.swarm4j.model.TaskState;
import io.swarm4j.model.UnavailableException;
import io.swarm4j.network.internal.NetworkLookup;
import io.swarm4j.network.internal.dataplane.AddressPlan;
import io.swarm4j.network.internal.dataplane.Neighbours;
import io.swarm4j.network.internal.dataplane.UserSpacePlane;
import io.swarm4j.network.internal.endpoint.EndpointTable;
import io.swarm4j.network.internal.ports.PortKey;
import io.swarm4j.node.internal.config.Advertised;
import io.swarm4j.node.internal.config.HostAddresses;
import io.swarm4j.node.internal.config.HostPort;
import io.swarm4j.node.internal.config.NodeSettings;
import io.swarm4j.node.internal.pki.OwnCredentials;
import io.swarm4j.node.internal.relay.RelayClient.Place;
import io.swarm4j.node.internal.relay.RelayPeers.Peer;
import io.swarm4j.node.internal.rpc.GrpcEventLoops;
import io.swarm4j.store.View;
import io.swarm4j.store.internal.FollowedState;
import io.swarm4j.time.Loop;
import io.swarm4j.time.Time;
import java.io.IOException;
import java.net.InetAddress;
import java.net.NetworkInterface;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Carries the network traffic of tasks in user space for one machine of a swarm that spans several
 * machines.
 *
 * <p>Tasks have loopback addresses, which cannot be reached from another machine. One node process
 * on each machine therefore listens on the addresses of the remote tasks, and relays each
 * connection to the task's node. That process also listens on the virtual IPs and published ports,
 * unless a manager on this machine already does so. Relaying needs no kernel configuration, but
 * carries only TCP and adds a hop through each node process.
 *
 * <p>This class owns the node's {@link RelayServer} and {@link RelayClient}, and the machine's load
 * balancer if this process runs it. It polls the network state on its own event loop, whose name
 * ends in {@code -machine}.
 */
public final class HostDataPlane implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(HostDataPlane.class);

  /**
   * How often the network state is checked for changes. The period is shorter than the connect
   * timeout of a client.
   */
  private static final Duration PERIOD = Duration.ofMillis(100);

  /**
   * The number that is added to the node's listen port to get the port of its relay server. The
   * listen port itself serves the node API, and the next port serves Raft replication.
   */
  private static final int RELAY_PORT_OFFSET = 2;

  private final String name;
  private final String id;
  private final FollowedState state;
  private final Supplier<@Nullable ManagerNetwork> managers;
  private final List<Ip> outside;
  private final GrpcEventLoops connections;
  private final RelayServer server;
  private final RelayClient client;
  private final Loop loop;
  private final Supplier<MachinePlane> planes;
  private volatile MachinePlane plane;
  private volatile String address;
  private volatile List<String> troubles = List.of();
  private View seen = View.EMPTY;
  private boolean carried;
  private boolean warned;

  private HostDataPlane(
      NodeSettings settings,
      String host,
      OwnCredentials own,
      FollowedState state,
      Supplier<@Nullable ManagerNetwork> managers) {
    this.name = settings.hostname();
    this.id = machine();
    boolean localhost = settings.publishOnLocalhost();
    Time time = settings.time();
    this.state = state;
    this.managers = managers;
    this.outside = outside(settings);
    this.planes = () -> new MachinePlane(name + "-machine", time, localhost, neighbours());
    this.plane = planes.get();
    this.connections = new GrpcEventLoops("swarm-" + name + "-relay", time);
    try {
      this.server = listen(settings, host, own, state, connections);
    } catch (RuntimeException refused) {
      connections.close();
      throw refused;
    }
    this.address = new HostPort(host, server.port()).toString();
    this.loop = time.newLoop("swarm-" + name + "-machine");
    this.client = new RelayClient(own, connections, time, loop);
  }

  /**
   * Creates the data plane of a node that other machines can reach.
   *
   * <p>Returns null if the node has a loopback address, because all nodes of its swarm are then on
   * one machine. Also returns null if this machine cannot be identified, or if the relay for
   * traffic between machines cannot start.
   *
   * @param state the node's view of the swarm's state
   * @param managers returns the network of the manager in this process, or null if there is no
   *     manager
   */
  public static @Nullable HostDataPlane of(
      NodeSettings settings,
      OwnCredentials own,
      FollowedState state,
      Supplier<@Nullable ManagerNetwork> managers) {
    try {
      String host = address(settings);
      return machine().isEmpty() || InetAddress.getByName(host).isLoopbackAddress()
          ? null
          : new HostDataPlane(settings, host, own, state, managers);
    } catch (SwarmException | IOException unfit) {
      LOG.warn(
          "tasks on other machines and those of this node cannot reach each other: {}",
          unfit.getMessage());
      return null;
    }
  }

  /**
   * Returns the host to which other machines send the traffic of tasks. This is the data path
   * address, or the advertise address if the data path address is unset or a loopback address.
   */
  private static String address(NodeSettings settings) {
    String data = settings.dataAddress();
    return data == null || data.startsWith("127.") ? Advertised.address(settings, 0).host() : data;
  }

  /**
   * Returns an id for this process's loopback network, which consists of the kernel's boot id and
   * the network namespace. Returns an empty string if the operating system does not provide these
   * values.
   */
  public static String machine() {
    try {
      return Files.readString(Path.of("/proc/sys/kernel/random/boot_id")).strip()
          + "/"
          + Files.readSymbolicLink(Path.of("/proc/self/ns/net"));
    } catch (IOException | UnsupportedOperationException unknown) {
      return "";
    }
  }

  /** Returns the local addresses on which published ports are opened for other machines. */
  private static List<Ip> outside(NodeSettings settings) {
    List<Ip> ipv6 = settings.publishOnIpv6() ? HostAddresses.read().stableIpv6() : List.of();
    return Stream.concat(advertised(settings).stream(), ipv6.stream()).distinct().toList();
  }

  private static List<Ip> advertised(NodeSettings settings) {
    String advertised = Advertised.address(settings, 0).host();
    List<Ip> own = ownAddress(advertised);
    String behind = own.isEmpty() ? Advertised.localAddressBehind(advertised) : null;
    return behind == null ? own : ownAddress(behind);
  }

  /**
   * Returns a list with the IP address of {@code host}, or an empty list if this machine does not
   * have that address, for example because it is behind NAT.
   */
  private static List<Ip> ownAddress(String host) {
    try {
      InetAddress address = InetAddress.getByName(host);
      return NetworkInterface.getByInetAddress(address) == null
          ? List.of()
          : List.of(Ip.of(address));
    } catch (IOException unknown) {
      return List.of();
    }
  }

  private static RelayServer listen(
      NodeSettings settings,
      String host,
      OwnCredentials own,
      FollowedState state,
      GrpcEventLoops connections) {
    boolean apart =
        host.equals(settings.dataAddress())
            && !settings.addresses().listensAnywhere()
            && !ownAddress(host).isEmpty();
    HostPort nodes = apart ? new HostPort(host, settings.listen().port()) : settings.listen();
    int usual = nodes.port() == 0 ? 0 : nodes.port() + RELAY_PORT_OFFSET;
    try {
      return new RelayServer(
          nodes.withPort(usual).resolve(), own, state::view, connections, settings.time());
    } catch (UnavailableException taken) {
      RelayServer other =
          new RelayServer(
              nodes.withPort(0).resolve(), own, state::view, connections, settings.time());
      LOG.info(
          "port {} is in use, so other machines reach the tasks of this node through port {}"
              + " instead",
          usual,
          other.port());
      return other;
    }
  }

  /**
   * Handles a change of the node's IP addresses, by updating the address through which other
   * machines reach this node's tasks. Published ports stay on the old address until the node
   * restarts, and {@link #troubles} reports this.
   */
  public void moveTo(NodeSettings settings) {
    address = new HostPort(address(settings), server.port()).toString();
    troubles =
        outside.isEmpty() || outside.equals(outside(settings))
            ? List.of()
            : List.of(
                "node "
                    + name
                    + " has moved to "
                    + Advertised.address(settings, 0).host()
                    + ", but still opens its published ports at "
                    + outside.getFirst()
                    + "; restart the node");
  }

  /**
   * Returns a message if published ports are still open on a former address of the node, or an
   * empty list otherwise.
   */
  public List<String> troubles() {
    return troubles;
  }

  /**
   * Returns the relay address and machine id that other machines need to reach the tasks of this
   * node.
   */
  public Relay relay() {
    return new Relay(address, id);
  }

  /**
   * Returns the information that the data plane needs to exchange traffic with the swarm's other
   * machines. The result contains this machine's external addresses. It also contains a predicate
   * that tests whether a node runs on another machine.
   */
  public Neighbours neighbours() {
    return new Neighbours(outside, this::isElsewhere);
  }

  /**
   * Returns the data plane that this process runs for its machine, or null if it has not started
   * one. A process starts such a data plane only when the swarm's leader is on another machine.
   */
  public @Nullable UserSpacePlane plane() {
    return plane.running();
  }

  private boolean isElsewhere(Node node) {
    Relay relay = node.description().relay();
    return relay != null && !relay.machine().equals(id);
  }

  public void start() {
    loop.execute(this::check);
  }

  /**
   * Stops the data plane that this process runs for its machine, if any, so that another process
   * can take over.
   */
  public void release() {
    loop.execute(() -> {
      plane.close();
      plane = planes.get();
    });
  }

  private void check() {
    loop.schedule(PERIOD, this::check);
    View view = state.view();
    boolean byManager = managers.get() instanceof LeaderNetwork own && own.isCarrying();
    if (plane() == null && !byManager && isLedFromElsewhere(view)) {
      carry(view);
    }
    boolean carries = plane() != null || byManager;
    if (view != seen || carries != carried) {
      seen = view;
      carried = carries;
      client.listen(carries ? remotePorts(view) : Set.of());
    }
  }

  /** Returns whether the swarm has a leader that runs on another machine. */
  private boolean isLedFromElsewhere(View view) {
    return view.nodes().stream()
        .anyMatch(node -> node.manager() != null && node.manager().leader() && isElsewhere(node));
  }

  private void carry(View view) {
    Network ingress = NetworkLookup.ingress(view);
    if (ingress == null || ingress.spec().pools().isEmpty()) {
      return;
    }
    try {
      plane.lease(name, ingress);
    } catch (SwarmException taken) {
      if (!warned && isAlone(view)) {
        warned = true;
        LOG.warn("this node cannot start the data plane of its machine: {}", taken.getMessage());
      }
      return;
    }
    plane.start(state::view, state.feed());
  }

  /** Returns whether this node is the only node of the swarm on this machine. */
  private boolean isAlone(View view) {
    return view.nodes().stream()
            .map(node -> node.description().relay())
            .filter(relay -> relay != null && relay.machine().equals(id))
            .count()
        <= 1;
  }

  /**
   * Returns the addresses and TCP ports of the running tasks on other machines. Only loopback
   * addresses are returned, and any other address of a task is left out.
   */
  private Set<Place> remotePorts(View view) {
    Set<Place> places = new HashSet<>();
    for (Node node : view.nodes()) {
      Relay relay = node.description().relay();
      HostPort address = relay != null && isElsewhere(node) ? parse(relay.address()) : null;
      if (address != null) {
        Peer peer = new Peer(node.id(), address);
        view.tasksOn(node.id()).forEach(task -> add(view, peer, task, places));
      }
    }
    return places;
  }

  /**
   * Parses a node's relay address, or returns null if it is malformed. One node with an invalid
   * address must not make the other nodes unreachable.
   */
  private static @Nullable HostPort parse(String address) {
    try {
      return HostPort.parse(address);
    } catch (InvalidSpecException malformed) {
      LOG.debug(
          "the tasks of a node on another machine are unreachable, because its relay address is"
              + " invalid: {}",
          malformed.getMessage());
      return null;
    }
  }

  private static void add(View view, Peer peer, Task task, Set<Place> places) {
    Service service = view.service(task.serviceId());
    if (service == null || task.state() != TaskState.RUNNING) {
      return;
    }
    for (PortKey port : EndpointTable.ports(service, task)) {
      for (Attachment attachment : task.attachments()) {
        if (port.protocol() == Protocol.TCP && AddressPlan.isLoopback(attachment.address())) {
          places.add(new Place(peer, task.id(), attachment.address(), port.port()));
        }
      }
    }
  }

  @Override
  public void close() {
    loop.close();
    client.close();
    server.close();
    connections.close();
    plane.close();
  }
}
