package io.swarm4j.network.internal.ipam;

import io.swarm4j.model.Fault;
import io.swarm4j.model.Network;
import io.swarm4j.model.NetworkId;
import io.swarm4j.model.NetworkSpec;
import io.swarm4j.model.NetworkSpec.IpPool;
import io.swarm4j.model.Subnet;
import io.swarm4j.model.internal.Macvlan;
import io.swarm4j.network.ipam.SubnetAllocator;
import io.swarm4j.store.State;
import io.swarm4j.store.internal.Confinement;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Checks whether the subnets in a network spec are available, when the network is created or
 * updated.
 */
public final class SubnetConflicts {
  private SubnetConflicts() {}

  /**
   * Returns a fault for each subnet of the spec that overlaps a {@linkplain ReservedRanges reserved
   * range}, another network, or a route outside the swarm.
   *
   * @param self the network that is being updated; null for a new network
   * @param foreignRoutes the ranges that are used outside the swarm, such as the networks of the
   *     hosts
   */
  public static List<Fault> check(
      State seen, NetworkSpec spec, @Nullable NetworkId self, List<Subnet> foreignRoutes) {
    if (spec.pools().isEmpty()) {
      return List.of();
    }
    // Checks against the networks of all scopes (tenants), because they share one address space.
    State state = Confinement.whole(seen);
    // The hosts usually have a route to the subnet of a network on their LAN.
    boolean onLan = seen.confinedTo().isEmpty() && Macvlan.obstacle(spec).isEmpty();
    SubnetAllocator subnets = new SubnetAllocator(onLan ? List.of() : foreignRoutes);
    subnets.avoidHosts(onLan ? List.of() : state.nodes());
    for (Network network : state.networks()) {
      if (!network.id().equals(self)) {
        allPools(network).forEach(pool -> subnets.take(pool.subnet(), network.id()));
      }
    }
    List<Fault> faults = new ArrayList<>();
    for (int i = 0; i < spec.pools().size(); i++) {
      Subnet wanted = spec.pools().get(i).subnet();
      if (state.cluster().spec().addressPools().stream().noneMatch(pool -> pool.covers(wanted))) {
        faults.addAll(ReservedRanges.check(wanted, "pools[" + i + "].subnet"));
      }
      SubnetAllocator.Clash clash = subnets.clash(wanted, self);
      if (clash != null) {
        Network other = clash.network() == null ? null : state.network(clash.network());
        faults.add(
            new Fault(
                Fault.Code.IN_USE,
                "pools[" + i + "].subnet",
                wanted.toString(),
                !seen.confinedTo().isEmpty() && (other == null || seen.network(other.id()) == null)
                    ? "another subnet, because this subnet is not available; omit the subnet to"
                        + " have a free one assigned"
                    : "another subnet: " + clash.text(other == null ? "" : other.name())));
      }
    }
    return faults;
  }

  private static List<IpPool> allPools(Network network) {
    List<IpPool> all = new ArrayList<>(network.spec().pools());
    all.addAll(network.pools());
    return all;
  }
}
