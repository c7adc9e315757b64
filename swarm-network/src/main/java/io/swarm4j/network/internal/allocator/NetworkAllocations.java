package io.swarm4j.network.internal.allocator;

import io.swarm4j.model.ClusterSpec;
import io.swarm4j.model.Id;
import io.swarm4j.model.Ip;
import io.swarm4j.model.Network;
import io.swarm4j.model.NetworkId;
import io.swarm4j.model.NetworkSpec.IpPool;
import io.swarm4j.model.Subnet;
import io.swarm4j.network.internal.NetworkLookup;
import io.swarm4j.network.internal.ipam.AddressAllocator;
import io.swarm4j.network.internal.ipam.AddressPool;
import io.swarm4j.network.ipam.PoolUsage;
import io.swarm4j.network.ipam.SubnetAllocator;
import io.swarm4j.store.State;
import io.swarm4j.store.Transaction;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/**
 * Allocates the subnets and VXLAN identifiers of networks, and tracks the addresses in use on each
 * network.
 */
final class NetworkAllocations {
  /**
   * The unique local range from which IPv6 subnets are allocated if the cluster has no IPv6 address
   * pool.
   */
  private static final Subnet DEFAULT_V6_POOL = Subnet.parse("fd53:7761:726d::/48");

  private static final int V6_PREFIX = 64;

  private final AllocatorOptions options;
  private final AddressAllocator addresses;
  private final SubnetAllocator subnets;
  private final Vnis vnis = new Vnis();
  private final Waiters waiters;
  private final LanAllocations lan;
  private @Nullable NetworkId ingress;

  /**
   * The networks that already have an allocation retry scheduled. A released IP address cannot be
   * reused until a cool-down period has passed, and the retry runs at the end of that period.
   */
  private final Set<NetworkId> cooling = new HashSet<>();

  private final BiConsumer<Duration, Runnable> later;

  /**
   * Creates an instance that knows no networks yet.
   *
   * @param later a scheduler that runs the given action after the given delay. After the action,
   *     the scheduler must retry the allocations that are waiting
   */
  NetworkAllocations(
      AllocatorOptions options,
      AddressAllocator addresses,
      Waiters waiters,
      BiConsumer<Duration, Runnable> later) {
    this.options = options;
    this.subnets = new SubnetAllocator(options.foreignRoutes());
    this.addresses = addresses;
    this.waiters = waiters;
    this.later = later;
    this.lan = new LanAllocations(addresses, waiters);
  }

  LanAllocations lan() {
    return lan;
  }

  AddressAllocator addresses() {
    return addresses;
  }

  /** Returns the id of the ingress network, or null if there is none. */
  @Nullable NetworkId ingress() {
    return ingress;
  }

  /** Reloads the host subnets that the nodes report, so that new networks do not overlap them. */
  void reloadHostSubnets(State state) {
    subnets.avoidHosts(state.nodes());
  }

  /** Returns whether the address lies in a range that the hosts use outside the swarm. */
  boolean isForeign(Ip ip) {
    SubnetAllocator.Clash clash = subnets.clash(new Subnet(ip, ip.isV4() ? 32 : 128), null);
    return clash != null && clash.network() == null;
  }

  /** Records the subnets and the VXLAN identifier of a stored network as allocated. */
  void note(State state, Network network) {
    if (network.spec().ingress()) {
      ingress = network.id();
    }
    if (!network.pools().isEmpty()) {
      network.pools().forEach(pool -> subnets.take(pool.subnet(), network.id()));
      addresses.open(network.id(), network.pools());
      vnis.restore(network.vni(), network.id());
      if (network.onLan()) {
        lan.open(state, network.id());
      }
    }
  }

  void forget(Network network) {
    if (network.id().equals(ingress)) {
      ingress = null;
    }
    subnets.release(network.id(), network.pools().stream().map(IpPool::subnet).toList());
    addresses.close(network.id());
    lan.close(network.id());
    vnis.release(network.vni(), network.id());
  }

  /**
   * Allocates the subnets and the VXLAN identifier that a network still lacks. Returns the reason
   * if the allocation fails, or null on success.
   */
  @Nullable Shortage open(Transaction tx, NetworkId id) {
    Network network = tx.network(id);
    if (network == null) {
      return Shortage.ofNetworks("network", "network " + id + " was removed");
    }
    if (!NetworkLookup.hasAddresses(network)) {
      return null;
    }
    List<IpPool> pools = new ArrayList<>(network.pools());
    for (IpPool wanted : network.spec().pools()) {
      if (pools.stream().noneMatch(pool -> pool.subnet().first().equals(wanted.subnet().first()))) {
        SubnetAllocator.Clash clash =
            network.onLan()
                ? clashWithNetworks(tx, wanted.subnet())
                : subnets.clash(wanted.subnet(), null);
        if (clash != null) {
          return clash.network() == null && isUsualIngress(network)
              ? relocateIngress(tx, network)
              : Shortage.ofNetworks("subnet", refusal(tx, network, clash));
        }
        pools.add(withGateway(network.onLan() ? LanAllocations.withoutHosts(tx, wanted) : wanted));
      }
    }
    Shortage shortage = addDefaults(tx, network, pools);
    if (shortage == null && !pools.equals(network.pools())) {
      int vni = network.vni() == 0 ? vnis.take(id) : network.vni();
      note(tx, tx.put(network.withPools(pools, vni)));
      waiters.freed(id);
    }
    return shortage;
  }

  /**
   * Returns an overlap with another network. The routes of hosts do not count, because they lead to
   * the LAN too.
   */
  private static SubnetAllocator.@Nullable Clash clashWithNetworks(State state, Subnet wanted) {
    SubnetAllocator others = new SubnetAllocator(List.of());
    state
        .networks()
        .forEach(other -> other.pools().forEach(pool -> others.take(pool.subnet(), other.id())));
    return others.clash(wanted, null);
  }

  private static boolean isUsualIngress(Network network) {
    return network.spec().ingress()
        && network.spec().pools().stream()
            .map(IpPool::subnet)
            .toList()
            .equals(List.of(NetworkLookup.USUAL_INGRESS));
  }

  /**
   * Moves the ingress network to a free subnet of the cluster's address pools. This is called when
   * the network's default subnet overlaps a route of the host. The move is harmless, because no
   * user has asked for the default subnet.
   */
  private @Nullable Shortage relocateIngress(Transaction tx, Network ingress) {
    List<IpPool> free = new ArrayList<>();
    Shortage shortage = addDefaults(tx, ingress, free);
    if (shortage != null) {
      return shortage;
    }
    tx.put(
        new Network(
            ingress.id(), ingress.meta(), ingress.spec().withPools(free), List.of(), 0, false));
    return open(tx, ingress.id());
  }

  private static String refusal(State state, Network network, SubnetAllocator.Clash clash) {
    Network other = clash.network() == null ? null : state.network(clash.network());
    boolean known =
        network.scope().isEmpty() || (other != null && other.scope().equals(network.scope()));
    return "network '"
        + network.name()
        + "' cannot be used: "
        + (known
            ? clash.text(other == null ? "" : other.name())
            : "subnet " + clash.wanted() + " is not available")
        + "; remove the network and create it again with another subnet";
  }

  /**
   * Adds a subnet from the cluster's address pools for each address family that the network needs
   * and does not have yet. Returns the reason if no subnet is free, or null on success.
   */
  private @Nullable Shortage addDefaults(State state, Network network, List<IpPool> pools) {
    ClusterSpec cluster = state.cluster().spec();
    List<Subnet> v4 = cluster.addressPools().stream().filter(p -> p.address().isV4()).toList();
    List<Subnet> v6 = cluster.addressPools().stream().filter(p -> !p.address().isV4()).toList();
    boolean hasV4 = pools.stream().anyMatch(pool -> pool.subnet().address().isV4());
    if (!hasV4 && !v4.isEmpty()) {
      // The allocator does not know the placement filters, so it leaves room for every node.
      AddressDemand demand = new AddressDemand(state, options, (_, _) -> true);
      Shortage shortage =
          add(network, pools, demand.nextSubnet(subnets, network), v4, cluster.subnetPrefix());
      if (shortage != null) {
        return shortage;
      }
    }
    boolean wantsV6 = network.spec().ipv6() || pools.isEmpty();
    if (wantsV6 && pools.stream().allMatch(pool -> pool.subnet().address().isV4())) {
      List<Subnet> sources = v6.isEmpty() ? List.of(DEFAULT_V6_POOL) : v6;
      return add(network, pools, subnets.next(sources, V6_PREFIX), sources, V6_PREFIX);
    }
    return null;
  }

  private @Nullable Shortage add(
      Network network,
      List<IpPool> pools,
      @Nullable Subnet subnet,
      List<Subnet> sources,
      int prefix) {
    if (subnet == null) {
      return Shortage.ofNetworks(
          "subnet",
          "no /"
              + prefix
              + " subnet is free in the address pools "
              + sources
              + " for network '"
              + network.name()
              + "'; "
              + remedy(sources));
    }
    pools.add(withGateway(new IpPool(subnet, null, null, Map.of())));
    return null;
  }

  private String remedy(List<Subnet> sources) {
    for (Subnet source : sources) {
      SubnetAllocator.Clash clash = subnets.clash(source, null);
      if (clash != null && clash.network() == null && clash.present().covers(source)) {
        return (clash.node().isEmpty() ? "the host" : "node " + clash.node())
            + " has a route to "
            + clash.present()
            + ", which covers the pool; specify a subnet for the network, or give the swarm another"
            + " --default-addr-pool";
      }
    }
    return "remove unused networks, or specify a subnet for this network";
  }

  private static IpPool withGateway(IpPool pool) {
    return new IpPool(pool.subnet(), pool.range(), AddressPool.gateway(pool), pool.reserved());
  }

  /**
   * Releases an address if {@code holder} owns it, and wakes the allocations that wait for an
   * address on the network.
   */
  void release(NetworkId network, Ip address, Id holder) {
    if (addresses.release(network, address, holder)) {
      waiters.freed(network);
    }
  }

  /**
   * Returns a {@link Shortage} that reports that a network has no free address. A released address
   * cannot be reused until a delay has passed. If the network has such an address, this method also
   * schedules a retry for the end of the delay.
   */
  Shortage exhausted(State state, NetworkId id) {
    Duration wait = addresses.untilNext(id);
    if (wait != null && cooling.add(id)) {
      later.accept(
          wait,
          () -> {
            cooling.remove(id);
            waiters.freed(id);
          });
    }
    Network network = state.network(id);
    String name = network == null ? id.toString() : network.name();
    List<PoolUsage> usage = addresses.usage(id);
    String pools = String.join("; ", usage.stream().map(PoolUsage::toString).toList());
    return Shortage.usedUp(
        id,
        (usage.size() == 1
                ? "address pool "
                    + usage.getFirst().subnet()
                    + " of network '"
                    + name
                    + "' is exhausted: "
                    + usage.getFirst().held()
                    + " of "
                    + usage.getFirst().total()
                    + " addresses are in use"
                : "the address pools of network '" + name + "' are exhausted: " + pools)
            + (network != null && network.onLan()
                ? "; remove tasks, or create the network with a larger range. A task on a node that is down keeps its address until that node returns or is removed"
                : "; remove tasks, or add another address pool to the network"));
  }
}
