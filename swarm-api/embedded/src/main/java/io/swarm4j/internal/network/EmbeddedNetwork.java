package io.swarm4j.internal.network;

import io.swarm4j.NodeNetwork;
import io.swarm4j.NodeOptions;
import io.swarm4j.RuntimeFactory;
import io.swarm4j.agent.NameResolver;
import io.swarm4j.agent.PortMap;
import io.swarm4j.internal.runtime.NetworkAccess;
import io.swarm4j.internal.runtime.NetworkSurroundings;
import io.swarm4j.internal.runtime.SwarmOptions;
import io.swarm4j.model.Ip;
import io.swarm4j.model.NetworkId;
import io.swarm4j.model.NodeId;
import io.swarm4j.network.internal.BackendRelays;
import io.swarm4j.network.internal.allocator.AllocatorOptions;
import io.swarm4j.network.internal.dataplane.AddressPlan;
import io.swarm4j.network.internal.dataplane.Neighbours;
import io.swarm4j.network.internal.dataplane.ServedNames;
import io.swarm4j.network.internal.dataplane.SharedNames;
import io.swarm4j.network.internal.dataplane.UserSpacePlane;
import io.swarm4j.network.internal.dns.Discovery;
import io.swarm4j.store.ChangeFeed;
import io.swarm4j.store.State;
import io.swarm4j.store.View;
import io.swarm4j.time.Loop;
import io.swarm4j.time.internal.Times;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Manages the addresses and the data plane of an embedded swarm.
 *
 * <p>By default, one user-space data plane carries the traffic of all nodes. It needs no
 * privileges, but supports only the subnets of the swarm's address plan. If the nodes' runtimes
 * provide their own data planes, this class delegates to those instead.
 *
 * <p>The class owns the user-space data plane and service discovery. It is thread-safe after {@link
 * #start} has been called.
 */
public final class EmbeddedNetwork extends UserSpaceNetwork {
  private final SwarmOptions options;
  private final Supplier<View> views;
  private final Discovery discovery;
  private final NodeNetworks nodeNetworks;
  private final MachinePlane plane;
  private final DynamicPortLease dynamicPorts;
  private volatile NetworkSurroundings surroundings;
  private volatile AddressPlan addresses = AddressPlan.none();

  /**
   * Creates the network, which carries no traffic until {@link #start} is called. Blocks while it
   * reads the routing tables of the hosts.
   */
  public EmbeddedNetwork(SwarmOptions options, Loop loop, Supplier<View> views) {
    super(options.name());
    this.options = options;
    this.views = views;
    this.discovery = new Discovery(views, this::isHeld);
    this.nodeNetworks = new NodeNetworks(loop, views, Duration.ZERO);
    this.plane = new MachinePlane(name, options.time(), options.localhost(), Neighbours.NONE);
    this.surroundings = NodeNetworks.surroundingsOf(ofFirstNodes(options));
    boolean usesLocalhost =
        options.localhost() || (options.block() == null && !options.leasesAddresses());
    this.dynamicPorts =
        options.network() && usesLocalhost ? DynamicPortLease.take() : DynamicPortLease.NONE;
  }

  /** Returns the data planes that the runtimes of the swarm's initial nodes provide. */
  public static List<NodeNetwork> ofFirstNodes(SwarmOptions options) {
    return options.nodes().stream().flatMap(node -> Stream.ofNullable(of(options, node))).toList();
  }

  private static @Nullable NodeNetwork of(SwarmOptions options, NodeOptions node) {
    RuntimeFactory runtime = options.runtimeFor(node);
    return runtime == null ? null : runtime.network();
  }

  /**
   * Returns the address allocator's options for a swarm. Blocks while it reads the routing tables
   * of the hosts.
   */
  public static AllocatorOptions allocation(SwarmOptions options) {
    List<NodeNetwork> planes = ofFirstNodes(options);
    return AllocatorOptions.DEFAULT
        .withAddressForEveryTask(options.network() && planes.isEmpty())
        .withAddressForEveryNode(!planes.isEmpty())
        .withForeignRoutes(NodeNetworks.surroundingsOf(planes).foreignRoutes());
  }

  @Override
  public AllocatorOptions allocation() {
    return allocation(options).withFirstDynamicPort(dynamicPorts.first());
  }

  /**
   * Stores the plan that defines the swarm's local IP addresses. If this process has reserved a
   * block of addresses for the plan, also starts the user-space data plane.
   *
   * @param relays the relays that inject network faults, or null if fault injection is disabled
   */
  public void start(
      AddressPlan plan, Supplier<View> states, ChangeFeed feed, @Nullable BackendRelays relays) {
    addresses = plan;
    if (plan.isLeased()) {
      boolean onEngine = options.usesOnlyDocker();
      surroundings = surroundings.withCarried(plan.overlays(), onEngine);
      // Containers call each other directly, so a virtual address would only be a further open
      // port.
      plane.start(
          states, feed, onEngine ? _ -> false : this::isHeld, plan.ports(), discovery, relays);
    }
  }

  /**
   * Registers and returns the data plane that a node's runtime provides. Returns null if the
   * runtime provides none.
   */
  public @Nullable NodeNetwork add(NodeOptions node) {
    NodeNetwork network = of(options, node);
    if (network != null) {
      nodeNetworks.add(node.name(), network);
    }
    return network;
  }

  /**
   * Returns the handle that releases this swarm's block of dynamically assigned published ports.
   * The constructor reserves the block if swarms on this machine must share one address. The caller
   * must close the handle even if the network is never started.
   */
  public AutoCloseable lease() {
    return dynamicPorts;
  }

  @Override
  public AddressPlan plan() {
    return addresses;
  }

  @Override
  @Nullable UserSpacePlane runningPlane() {
    return plane.running();
  }

  @Override
  NetworkAccess fallback() {
    return nodeNetworks;
  }

  @Override
  public boolean claimsPorts() {
    return plane.running() == null
        ? nodeNetworks.claimsPorts()
        : options.localhost() || options.usesOnlyDocker();
  }

  /**
   * Closes the published ports of a halted node, or reopens them, as {@link
   * UserSpacePlane#setHalted} does. The stage completes with false if no user-space data plane is
   * running.
   */
  public CompletionStage<Boolean> setHalted(NodeId node, boolean halted) {
    UserSpacePlane open = plane.running();
    return open == null
        ? CompletableFuture.completedFuture(false)
        : open.setHalted(node, halted).thenApply(_ -> true);
  }

  /**
   * Unregisters a node's data plane. Operations that wait for all nodes to apply a network change
   * then no longer wait for this node.
   */
  public void forget(NodeOptions node) {
    nodeNetworks.forget(node.name());
  }

  @Override
  public NetworkSurroundings surroundings(State state) {
    return surroundings;
  }

  @Override
  public Map<NetworkId, InetSocketAddress> nameServers() {
    UserSpacePlane open = plane.running();
    return open == null ? Map.of() : open.nameServers();
  }

  /**
   * Returns whether a task's address is reachable, so that service discovery may give it to
   * clients. An address is reachable if it is local to this machine, or if a node's runtime
   * provides the networking for tasks. Any other address would lead nowhere or to an unrelated
   * program. In a simulation with virtual time, every address is accepted, because no connection is
   * ever opened.
   */
  private boolean isHeld(Ip address) {
    return addresses.holds(address) || !nodeNetworks.isEmpty() || !Times.isReal(options.time());
  }

  @Override
  public @Nullable InetSocketAddress reach(Ip address, int port) {
    PortMap ports = addresses.ports();
    if (ports != null) {
      return ports.find(address, port);
    }
    return addresses.holds(address) ? new InetSocketAddress(address.toInetAddress(), port) : null;
  }

  /**
   * Returns the resolver with which tasks look up service names. While the user-space data plane
   * runs, each network also has a DNS server. The resolver then supplies the addresses of these
   * servers for tasks that run as separate processes.
   */
  public NameResolver names() {
    PortMap ports = addresses.ports();
    if (ports != null) {
      return new SharedNames(discovery, ports);
    }
    return plane.running() == null ? discovery : new ServedNames(discovery, views, this::isHeld);
  }

  @Override
  public void close() {
    plane.close();
  }
}
