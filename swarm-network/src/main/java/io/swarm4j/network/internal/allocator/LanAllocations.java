package io.swarm4j.network.internal.allocator;

import io.swarm4j.model.Ip;
import io.swarm4j.model.NetworkId;
import io.swarm4j.model.NetworkSpec.IpPool;
import io.swarm4j.model.Node;
import io.swarm4j.model.Subnet;
import io.swarm4j.model.TaskId;
import io.swarm4j.network.internal.ipam.AddressAllocator;
import io.swarm4j.store.State;
import io.swarm4j.store.internal.LanClaims;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * Keeps those addresses of LAN networks from new tasks that a node has, or that are in {@link
 * LanClaims}.
 */
final class LanAllocations {
  private final AddressAllocator addresses;
  private final Waiters waiters;
  private final Set<NetworkId> networks = new TreeSet<>();
  private final Map<TaskId, LanClaims.Claim> claims = new TreeMap<>();

  LanAllocations(AddressAllocator addresses, Waiters waiters) {
    this.addresses = addresses;
    this.waiters = waiters;
  }

  /** Returns a copy of a pool that reserves the addresses which the nodes' hosts have in it. */
  static IpPool withoutHosts(State state, IpPool pool) {
    Map<String, Ip> reserved = new TreeMap<>(pool.reserved());
    for (Node node : state.nodes()) {
      for (Subnet own : node.description().ownRanges()) {
        if (own.size() == 1
            && pool.subnet().contains(own.address())
            && !reserved.containsValue(own.address())) {
          reserved.put(node.hostname() + "-" + own.address(), own.address());
        }
      }
    }
    return new IpPool(pool.subnet(), pool.range(), pool.gateway(), reserved);
  }

  /** Marks the claimed addresses in a network whose pools have been opened. */
  void open(State state, NetworkId network) {
    networks.add(network);
    for (LanClaims.Claim claim : LanClaims.all(state)) {
      claims.put(claim.task(), claim);
      claim.addresses().forEach(address -> addresses.restore(network, address, claim.task()));
    }
  }

  void close(NetworkId network) {
    networks.remove(network);
  }

  /**
   * Checks whether an ended task keeps its addresses on a network until {@link #releaseEnded} frees
   * them.
   */
  boolean keeps(State state, NetworkId network, TaskId task) {
    LanClaims.Claim claim = networks.contains(network) ? LanClaims.of(state, task) : null;
    if (claim != null) {
      claims.put(task, claim);
    }
    return claim != null;
  }

  /** Releases the addresses whose claims have ended. */
  void releaseEnded(State state) {
    for (LanClaims.Claim claim : List.copyOf(claims.values())) {
      if (LanClaims.of(state, claim.task()) == null) {
        claims.remove(claim.task());
        for (NetworkId network : networks) {
          claim.addresses().forEach(address -> addresses.release(network, address, claim.task()));
          waiters.freed(network);
        }
      }
    }
  }
}
