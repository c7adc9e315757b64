package io.swarm4j.internal.network;

import io.swarm4j.NodeNetwork;
import io.swarm4j.NodeOptions;
import io.swarm4j.RuntimeFactory;
import io.swarm4j.agent.NameResolver;
import io.swarm4j.agent.PortMap;
import io.swarm4j.internal.NetworkAccess;
import io.swarm4j.internal.SwarmOptions;
import io.swarm4j.internal.admission.NetworkSurroundings;
import io.swarm4j.model.Ip;
import io.swarm4j.model.NetworkId;
import io.swarm4j.model.NodeId;
import io.swarm4j.network.allocator.AllocatorOptions;
import io.swarm4j.network.dataplane.AddressPlan;
import io.swarm4j.network.dataplane.LoopbackLease;
import io.swarm4j.network.dataplane.Neighbours;
import io.swarm4j.network.dataplane.ServedNames;
import io.swarm4j.network.dataplane.SharedNames;
import io.swarm4j.network.dataplane.UserSpacePlane;
import io.swarm4j.network.dns.Discovery;
import io.swarm4j.network.internal.BackendRelays;
import io.swarm4j.store.ChangeFeed;
import io.swarm4j.store.State;
import io.swarm4j.store.View;
import io.swarm4j.time.Loop;
import io.swarm4j.time.RealTime;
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
 * The addresses and the data plane of an embedded swarm: one plane in user space for all nodes, or
 * those that come with their runtimes. Thread-safe once it is started.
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

  /** Carries nothing before {@link #start}. Blocks while the routes of hosts are read. */
  public EmbeddedNetwork(SwarmOptions options, Loop loop, Supplier<View> views) {
    super(options.name());
    this.options = options;
    this.views = views;
    this.discovery = new Discovery(views, this::isHeld);
    this.nodeNetworks = new NodeNetworks(loop, views, Duration.ZERO);
    this.plane = new MachinePlane(name, options.time(), options.localhost(), Neighbours.NONE);
    this.surroundings = NodeNetworks.around(ofFirstNodes(options));
    boolean shared = options.network() && options.block() == null && !LoopbackLease.isSupported();
    this.dynamicPorts = shared ? DynamicPortLease.take() : DynamicPortLease.NONE;
  }

  /** The data planes that the runtimes of a swarm's first nodes bring. */
  public static List<NodeNetwork> ofFirstNodes(SwarmOptions options) {
    return options.nodes().stream().flatMap(node -> Stream.ofNullable(of(options, node))).toList();
  }

  private static @Nullable NodeNetwork of(SwarmOptions options, NodeOptions node) {
    RuntimeFactory runtime = options.runtimeFor(node);
    return runtime == null ? null : runtime.network();
  }

  /** What the allocator of a swarm has to know. Blocks while the routes of hosts are read. */
  public static AllocatorOptions allocation(SwarmOptions options) {
    List<NodeNetwork> planes = ofFirstNodes(options);
    return AllocatorOptions.DEFAULT
        .withAddressForEveryTask(options.network() && planes.isEmpty())
        .withAddressForEveryNode(!planes.isEmpty())
        .withForeignRoutes(NodeNetworks.around(planes).foreignRoutes());
  }

  @Override
  public AllocatorOptions allocation() {
    return allocation(options).withFirstDynamicPort(dynamicPorts.first());
  }

  /**
   * Uses some addresses, and carries their traffic if they are this process's own.
   *
   * @param relays of injected faults; null if the swarm has none
   */
  public void start(
      AddressPlan plan, Supplier<View> states, ChangeFeed feed, @Nullable BackendRelays relays) {
    addresses = plan;
    if (plan.isLeased()) {
      surroundings = surroundings.withCarried(plan.overlays());
      plane.start(states, feed, this::isHeld, plan.ports(), discovery, relays);
    }
  }

  /** Adds the data plane that a node's runtime brings, and returns it; null if it brings none. */
  public @Nullable NodeNetwork add(NodeOptions node) {
    NodeNetwork network = of(options, node);
    if (network != null) {
      nodeNetworks.add(node.name(), network);
    }
    return network;
  }

  /** What it holds from its construction on, also if it is never started. */
  public AutoCloseable lease() {
    return dynamicPorts;
  }

  @Override
  public AddressPlan plan() {
    return addresses;
  }

  @Override
  @Nullable UserSpacePlane carrying() {
    return plane.running();
  }

  @Override
  NetworkAccess otherwise() {
    return nodeNetworks;
  }

  /** See {@link UserSpacePlane#setHalted}; completes with whether that plane has the ports. */
  public CompletionStage<Boolean> setHalted(NodeId node, boolean halted) {
    UserSpacePlane open = plane.running();
    return open == null
        ? CompletableFuture.completedFuture(false)
        : open.setHalted(node, halted).thenApply(done -> true);
  }

  /** Waits no longer for the data plane of a node. */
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
   * Whether an address leads to a task of this swarm. Without a data plane it leads nowhere, or to
   * another program; in virtual time it is never called.
   */
  private boolean isHeld(Ip address) {
    return addresses.holds(address)
        || !nodeNetworks.isEmpty()
        || !(options.time() instanceof RealTime);
  }

  @Override
  public @Nullable InetSocketAddress reach(Ip address, int port) {
    PortMap ports = addresses.ports();
    if (ports != null) {
      return ports.find(address, port);
    }
    return addresses.holds(address) ? new InetSocketAddress(address.toInetAddress(), port) : null;
  }

  /** What tasks find by name, and the servers for those that are programs of their own. */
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
