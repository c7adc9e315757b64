package io.swarm4j.internal.admission;

import io.swarm4j.NodeNetwork;
import io.swarm4j.model.Fault;
import io.swarm4j.model.NetworkId;
import io.swarm4j.model.NetworkSpec;
import io.swarm4j.model.Subnet;
import io.swarm4j.network.NetworkLookup;
import io.swarm4j.network.ipam.SubnetConflicts;
import io.swarm4j.store.State;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * What a network has to fit into.
 *
 * @param foreignRoutes ranges that belong to others, such as the networks of the hosts
 * @param planes data planes that came with the runtimes of nodes
 * @param carried the only ranges that the user-space data plane has addresses of; empty where
 *     another one carries the traffic, or none
 */
public record NetworkSurroundings(
    List<Subnet> foreignRoutes, List<NodeNetwork> planes, List<Subnet> carried) {
  public static final NetworkSurroundings NONE =
      new NetworkSurroundings(List.of(), List.of(), List.of());

  /** The same with the user-space data plane. */
  public NetworkSurroundings withCarried(List<Subnet> ranges) {
    return new NetworkSurroundings(foreignRoutes, planes, ranges);
  }

  /**
   * Why a network cannot be.
   *
   * @param self the network that is changed; null for a new one
   */
  public List<Fault> check(State state, NetworkSpec spec, @Nullable NetworkId self) {
    List<Fault> faults = new ArrayList<>(SubnetConflicts.check(state, spec, self, foreignRoutes));
    planes.stream()
        .flatMap(plane -> plane.unsupported(spec).stream())
        .distinct()
        .forEach(faults::add);
    if (!carried.isEmpty() && NetworkLookup.hasAddresses(spec)) {
      notCarried(spec, faults);
    }
    if (!planes.isEmpty() && !state.confinedTo().isEmpty() && !spec.pools().isEmpty()) {
      // A node takes an address of the subnet for its own, and no other scope could have it.
      faults.add(
          new Fault(
              Fault.Code.UNSUPPORTED,
              "pools[0].subnet",
              spec.pools().get(0).subnet().toString(),
              "none: the swarm chooses the subnets of a scope's networks"));
    }
    return faults;
  }

  /**
   * What becomes of a stack's network: one of a named scope, or one whose subnets the user-space
   * data plane cannot carry, gets the next free one. Stack files name subnets out of habit, and
   * everything in them finds everything else by name.
   */
  public NetworkSpec ofStack(State state, NetworkSpec spec) {
    List<Fault> faults = new ArrayList<>();
    if (!carried.isEmpty() && NetworkLookup.hasAddresses(spec)) {
      notCarried(spec, faults);
    }
    return faults.isEmpty() && state.confinedTo().isEmpty() ? spec : spec.withPools(List.of());
  }

  /** What the author of a network should know whose subnet became another. */
  public static String otherSubnet(State state, NetworkSpec wanted) {
    return "network "
        + wanted.name()
        + (state.confinedTo().isEmpty()
            ? ": the user-space data plane cannot carry subnet "
            : ": a scope cannot choose subnet ")
        + wanted.pools().get(0).subnet()
        + "; the network gets the next free one";
  }

  /** What the author of a network should know who asks for more than its data plane does. */
  public Optional<String> shortfall(NetworkSpec spec) {
    return spec.internal() && !carried.isEmpty()
        ? Optional.of(
            "network "
                + spec.name()
                + " is internal, but the user-space data plane cannot keep its tasks from reaching"
                + " the outside; the kernel's data plane does")
        : Optional.empty();
  }

  /** Elsewhere the addresses of its tasks are those of other machines, and names led there. */
  private void notCarried(NetworkSpec spec, List<Fault> faults) {
    for (int i = 0; i < spec.pools().size(); i++) {
      Subnet wanted = spec.pools().get(i).subnet();
      if (carried.stream().noneMatch(range -> range.covers(wanted))) {
        faults.add(
            new Fault(
                Fault.Code.UNSUPPORTED,
                "pools[" + i + "].subnet",
                wanted.toString(),
                "none, or a part of "
                    + carried.get(0)
                    + ": the user-space data plane cannot carry subnet "
                    + wanted
                    + "; leave the subnet out, or use the kernel's data plane"));
      }
    }
  }
}
