package io.swarm4j.network.internal.dataplane;

import io.swarm4j.agent.PortMap;
import io.swarm4j.model.Check;
import io.swarm4j.model.Cluster;
import io.swarm4j.model.ClusterId;
import io.swarm4j.model.ClusterSpec;
import io.swarm4j.model.ConflictException;
import io.swarm4j.model.Ip;
import io.swarm4j.model.Network;
import io.swarm4j.model.NetworkSpec;
import io.swarm4j.model.NetworkSpecBuilder;
import io.swarm4j.model.Node;
import io.swarm4j.model.Subnet;
import io.swarm4j.network.internal.NetworkLookup;
import io.swarm4j.network.internal.ipam.ReservedRanges;
import io.swarm4j.store.State;
import io.swarm4j.store.Transaction;
import io.swarm4j.time.Ids;
import io.swarm4j.time.Time;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Divides the /16 block of local addresses that a swarm uses in the user-space data plane. Overlay
 * networks get the lower half of the block, the ingress network gets the third quarter, and nodes
 * get the last quarter.
 *
 * <p>The block is usually part of the loopback network. All nodes on a machine share that network,
 * even if they run in different processes, so each task and the balancer can bind their addresses
 * directly.
 *
 * @since 0.2.0
 */
public final class AddressPlan implements AutoCloseable {
  /** The number of node addresses for each value of the third octet. */
  private static final int NODES_PER_OCTET = 254;

  private static final int PREFIX = 16;
  private static final int LAST_OCTET = 255;
  private static final int FIRST_NODE_OCTET = 192;
  private static final int OVERLAYS_PREFIX = 17;

  /**
   * The range of node addresses for swarms without a data plane. Nothing listens on these
   * addresses.
   */
  private static final Subnet UNUSED = Subnet.parse("10.254.0.0/16");

  private final @Nullable Subnet block;
  private final @Nullable LoopbackLease lease;
  private final @Nullable PortMap ports;

  private AddressPlan(
      @Nullable Subnet block, @Nullable LoopbackLease lease, @Nullable PortMap ports) {
    this.block = block;
    this.lease = lease;
    this.ports = ports;
  }

  /** Returns a plan without an address block, for a swarm that opens no ports. */
  public static AddressPlan none() {
    return new AddressPlan(null, null, null);
  }

  /** Returns a plan for an address block that the operator has reserved for the swarm. */
  public static AddressPlan of(Subnet block) {
    return new AddressPlan(block, null, null);
  }

  private static AddressPlan of(LoopbackLease lease) {
    return new AddressPlan(lease.subnet(), lease, null);
  }

  /** Leases a free loopback block for a new swarm, starting the search at a random block. */
  static AddressPlan lease(Time time) {
    int blocks = LoopbackLease.LAST_BLOCK - LoopbackLease.FIRST_BLOCK + 1;
    return of(LoopbackLease.acquire(LoopbackLease.FIRST_BLOCK + time.newChance().nextInt(blocks)));
  }

  /**
   * Reserves a /16 range of loopback addresses for a swarm, and returns the plan for that range.
   * The range that contains {@code address} is preferred. If another swarm is using it, the next
   * free range is reserved.
   */
  static AddressPlan leaseNear(Ip address) {
    return of(LoopbackLease.acquire((int) (address.lo() >>> PREFIX) & 0xff));
  }

  /**
   * Renumbers all addresses of a swarm so that they lie in this plan's /16 address block. Does
   * nothing if they are already in that block.
   *
   * @param ingress the current subnet of the swarm's ingress network
   */
  void moveIntoBlock(Transaction tx, Subnet ingress) {
    if (block != null && !block.covers(ingress)) {
      new Renumbering(new Subnet(ingress.first(), PREFIX), block).apply(tx);
    }
  }

  /**
   * Reserves a /16 block of loopback addresses for a swarm. A new swarm gets any free block. A
   * restarted swarm gets the block that contains its stored addresses.
   *
   * @param ingress the ingress network of a restarted swarm; null for a new swarm
   * @throws ConflictException if another swarm is using the block of the restarted swarm
   */
  public static AddressPlan lease(String swarm, Time time, @Nullable Network ingress) {
    if (ingress == null) {
      return lease(time);
    }
    Subnet mine = ingress.spec().pools().getFirst().subnet();
    LoopbackLease candidate = LoopbackLease.acquire((int) (mine.first().lo() >>> 16) & 0xff);
    if (!candidate.subnet().contains(mine.first())) {
      candidate.close();
      throw new ConflictException(
          "swarm "
              + swarm
              + " has its addresses in "
              + mine
              + ", but another swarm on this machine is using that range; close the other swarm,"
              + " then start this swarm again");
    }
    return of(candidate);
  }

  /**
   * Returns an address plan for a machine whose only loopback address is 127.0.0.1. All nodes share
   * that address. Tasks and services still get their own addresses, but these exist only within the
   * swarm. Each port on such an address is mapped to a real port of the machine.
   *
   * @param ingress the ingress network of a restarted swarm; null for a new swarm
   */
  public static AddressPlan sharingOne(@Nullable Network ingress) {
    Subnet block =
        ingress == null
            ? new Subnet(Ip.v4(127, LoopbackLease.FIRST_BLOCK, 0, 0), PREFIX)
            : new Subnet(ingress.spec().pools().getFirst().subnet().first(), PREFIX);
    return new AddressPlan(block, null, new PortMap());
  }

  /**
   * Returns the map that translates the ports of tasks and services to ports on 127.0.0.1. The map
   * exists only if the whole swarm shares that one address. Returns null if nodes, services and
   * tasks listen on their own addresses.
   */
  public @Nullable PortMap ports() {
    return ports;
  }

  /**
   * Returns whether a block of local IP addresses is reserved for the swarm. The result is false
   * for {@link #none()}.
   */
  public boolean isLeased() {
    return block != null;
  }

  /**
   * Creates the cluster object and the ingress network unless they already exist, and returns the
   * stored cluster.
   *
   * @param wanted the initial cluster object for a new swarm
   */
  public Cluster bootstrap(Transaction tx, Ids ids, Cluster wanted) {
    if (tx.cluster().id().equals(new ClusterId(0, 0))) {
      tx.put(wanted.withSpec(settings(wanted.spec())));
    }
    if (NetworkLookup.ingress(tx) == null) {
      NetworkSpec.IpPool pool = NetworkSpec.IpPool.of(ingressSubnet().toString());
      tx.put(
          Network.create(
              ids.network(),
              NetworkSpecBuilder.builder()
                  .name("ingress")
                  .ingress(true)
                  .pools(List.of(pool))
                  .build()));
    }
    return tx.cluster();
  }

  private ClusterSpec settings(ClusterSpec wanted) {
    if (block != null) {
      return wanted.withAddressPools(overlays());
    }
    Check check = Check.of("ClusterSpec");
    for (int i = 0; i < wanted.addressPools().size(); i++) {
      check.addAll(ReservedRanges.check(wanted.addressPools().get(i), "addressPools[" + i + "]"));
    }
    check.orThrow();
    return wanted;
  }

  /**
   * Returns the address range from which overlay networks get their subnets. The list is empty if
   * this plan has no block of local addresses to divide, as with {@link #none()}.
   */
  public List<Subnet> overlays() {
    return block == null ? List.of() : List.of(new Subnet(block.first(), OVERLAYS_PREFIX));
  }

  /**
   * Returns those address pools of the swarm that consist of loopback addresses. A swarm whose
   * nodes are processes on one machine takes the subnets of its overlay networks from such pools.
   */
  public static List<Subnet> overlays(State state) {
    return state.cluster().spec().addressPools().stream()
        .filter(pool -> isLoopback(pool.address()))
        .toList();
  }

  /**
   * Returns whether the address is local to this machine. That is true of loopback addresses, and
   * of the /16 block from which this swarm takes its addresses.
   */
  public boolean holds(Ip address) {
    return isLoopback(address) || (block != null && block.contains(address));
  }

  /** Returns whether the address belongs to the loopback network. */
  public static boolean isLoopback(Ip address) {
    return address.toInetAddress().isLoopbackAddress();
  }

  private Subnet ingressSubnet() {
    return block == null
        ? NetworkLookup.USUAL_INGRESS
        : new Subnet(block.first().plus(128 << 8), 18);
  }

  /** Returns the address of the node with the given number, counting from 1. */
  public String nodeAddress(int number) {
    if (ports != null) {
      return ports.machine().getHostAddress();
    }
    return nodeAddress(block == null ? UNUSED : block, number).toString();
  }

  private static Ip nodeAddress(Subnet block, int number) {
    int octet = LAST_OCTET - (number - 1) / NODES_PER_OCTET;
    return block.first().plus(((long) octet << 8) + 1 + (number - 1) % NODES_PER_OCTET);
  }

  /**
   * Returns an unused loopback address for a new node. This applies only to a swarm whose ingress
   * network uses loopback addresses.
   *
   * @return the address, or an empty string if the ingress network uses other addresses or all
   *     addresses for nodes are in use
   */
  public static String freeNodeAddress(State state) {
    Network ingress = NetworkLookup.ingress(state);
    if (ingress == null || ingress.spec().pools().isEmpty()) {
      return "";
    }
    Ip first = ingress.spec().pools().getFirst().subnet().first();
    if (!isLoopback(first)) {
      return "";
    }
    Subnet block = new Subnet(first, PREFIX);
    String prefix = block.first().toString().replaceFirst("0\\.0$", "");
    Set<String> taken = new HashSet<>();
    for (Node node : state.nodes()) {
      if (node.status().address().startsWith(prefix)) {
        taken.add(node.status().address());
      }
    }
    int most = (LAST_OCTET - FIRST_NODE_OCTET + 1) * NODES_PER_OCTET;
    // Searches downwards for a free node address. Only taken.size() addresses are in use, so one of
    // the first taken.size() + 1 must be free. The highest of these is free unless nodes were
    // removed.
    for (int number = Math.min(most, taken.size() + 1); number >= 1; number--) {
      String address = nodeAddress(block, number).toString();
      if (!taken.contains(address)) {
        return address;
      }
    }
    return "";
  }

  @Override
  public void close() {
    if (lease != null) {
      lease.close();
    }
  }
}
