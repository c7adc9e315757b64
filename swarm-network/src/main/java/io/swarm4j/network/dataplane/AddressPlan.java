package io.swarm4j.network.dataplane;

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
import io.swarm4j.network.NetworkLookup;
import io.swarm4j.network.ipam.ReservedRanges;
import io.swarm4j.store.State;
import io.swarm4j.store.Transaction;
import io.swarm4j.time.Ids;
import io.swarm4j.time.Time;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Who gets which addresses of the machine's loopback network, or of what takes its place: overlays
 * the lower half of the swarm's block, the ingress network the third quarter, nodes the last.
 *
 * <p>All nodes of a machine share its loopback network, whatever process they live in: the process
 * that runs a task binds the task's own address, and so does the balancer.
 */
public final class AddressPlan implements AutoCloseable {
  /** Node addresses per value of the third octet. */
  private static final int NODES_PER_OCTET = 254;

  private static final int PREFIX = 16;
  private static final int LAST_OCTET = 255;
  private static final int FIRST_NODE_OCTET = 192;
  private static final int OVERLAYS_PREFIX = 17;

  /** For swarms without a network of their own: addresses that nothing listens on. */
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

  /** Nothing listens anywhere. */
  public static AddressPlan none() {
    return new AddressPlan(null, null, null);
  }

  /** A block that the operator has set aside for the swarm. */
  public static AddressPlan of(Subnet block) {
    return new AddressPlan(block, null, null);
  }

  private static AddressPlan of(LoopbackLease lease) {
    return new AddressPlan(lease.subnet(), lease, null);
  }

  /** A block of its own for a new swarm. */
  static AddressPlan lease(Time time) {
    int blocks = LoopbackLease.LAST_BLOCK - LoopbackLease.FIRST_BLOCK + 1;
    return of(LoopbackLease.acquire(LoopbackLease.FIRST_BLOCK + time.newChance().nextInt(blocks)));
  }

  /** The block that an address lies in, or the next one that is free. */
  static AddressPlan leaseNear(Ip address) {
    return of(LoopbackLease.acquire((int) (address.lo() >>> PREFIX) & 0xff));
  }

  /**
   * Moves a swarm into this block, unless it is here.
   *
   * @param ingress where its ingress network is
   */
  void settle(Transaction tx, Subnet ingress) {
    if (block != null && !block.covers(ingress)) {
      new Renumbering(new Subnet(ingress.first(), PREFIX), block).carryOut(tx);
    }
  }

  /**
   * A block of its own for a new swarm, the block that its addresses lie in for one that was here
   * before.
   *
   * @throws ConflictException if another swarm holds that block
   */
  public static AddressPlan lease(String swarm, Time time, @Nullable Network ingress) {
    if (ingress == null) {
      return lease(time);
    }
    Subnet mine = ingress.spec().pools().get(0).subnet();
    LoopbackLease candidate = LoopbackLease.acquire((int) (mine.first().lo() >>> 16) & 0xff);
    if (!candidate.subnet().contains(mine.first())) {
      candidate.close();
      throw new ConflictException(
          "the addresses of swarm "
              + swarm
              + " lie in "
              + mine
              + ", which another swarm on this machine holds; close that one, then start again");
    }
    return of(candidate);
  }

  /**
   * For a machine whose only loopback address is 127.0.0.1: the addresses of tasks and services
   * exist within the swarm alone, and all nodes have that one.
   *
   * @param ingress the network of a previous incarnation of the swarm; null for a new one
   */
  public static AddressPlan sharingOne(@Nullable Network ingress) {
    Subnet block =
        ingress == null
            ? new Subnet(Ip.v4(127, LoopbackLease.FIRST_BLOCK, 0, 0), PREFIX)
            : new Subnet(ingress.spec().pools().get(0).subnet().first(), PREFIX);
    return new AddressPlan(block, null, new PortMap());
  }

  /** Where ports are if all share one address; null if each has its own. */
  public @Nullable PortMap ports() {
    return ports;
  }

  /** Whether anybody listens. */
  public boolean isLeased() {
    return block != null;
  }

  /**
   * Makes cluster and ingress network, unless a previous incarnation of the swarm did.
   *
   * @param wanted what a new swarm begins with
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

  /** The addresses that networks can have; none if they are not carried by this machine alone. */
  public List<Subnet> overlays() {
    return block == null ? List.of() : List.of(new Subnet(block.first(), OVERLAYS_PREFIX));
  }

  /** The same as a swarm's state tells it, of nodes that are processes of one machine. */
  public static List<Subnet> overlays(State state) {
    return state.cluster().spec().addressPools().stream()
        .filter(pool -> isLoopback(pool.address()))
        .toList();
  }

  /** Whether an address is one of this machine, so that what is sent there does not leave it. */
  public boolean holds(Ip address) {
    return isLoopback(address) || (block != null && block.contains(address));
  }

  /** Whether an address is one of the loopback network, which no packet leaves. */
  public static boolean isLoopback(Ip address) {
    return address.toInetAddress().isLoopbackAddress();
  }

  private Subnet ingressSubnet() {
    return block == null
        ? NetworkLookup.USUAL_INGRESS
        : new Subnet(block.first().plus(128 << 8), 18);
  }

  /** The address of the {@code number}th node of a swarm, from 1. */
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
   * A free address for one more node of a swarm whose ingress network lies in the loopback network.
   *
   * @return empty if it lies elsewhere, or all are taken
   */
  public static String freeNodeAddress(State state) {
    Network ingress = NetworkLookup.ingress(state);
    if (ingress == null || ingress.spec().pools().isEmpty()) {
      return "";
    }
    Ip first = ingress.spec().pools().get(0).subnet().first();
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
    // One of these is free, and it is the first unless nodes were removed.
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
