package io.swarm4j.internal.runtime;

import io.swarm4j.NodeNetwork;
import io.swarm4j.model.Fault;
import io.swarm4j.model.Meta;
import io.swarm4j.model.Network;
import io.swarm4j.model.NetworkId;
import io.swarm4j.model.NetworkSpec;
import io.swarm4j.model.Subnet;
import io.swarm4j.model.internal.Macvlan;
import io.swarm4j.network.internal.NetworkLookup;
import io.swarm4j.network.internal.allocator.AllocatorOptions;
import io.swarm4j.network.internal.ipam.SubnetConflicts;
import io.swarm4j.store.State;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The facts about the environment that restrict which networks the swarm can create. They come from
 * the hosts and from the data planes, which carry the traffic of tasks.
 *
 * @param foreignRoutes address ranges that are in use outside the swarm, such as the networks of
 *     the hosts
 * @param planes the data planes that the nodes' runtimes provide
 * @param carried the address ranges within which all subnets must lie if the swarm uses the
 *     user-space data plane. The list is empty if the swarm uses another data plane or none
 * @param onEngine whether all tasks are containers on networks of their engine, which isolates them
 */
public record NetworkSurroundings(
    List<Subnet> foreignRoutes, List<NodeNetwork> planes, List<Subnet> carried, boolean onEngine) {
  public static final NetworkSurroundings NONE =
      new NetworkSurroundings(List.of(), List.of(), List.of());

  public NetworkSurroundings(
      List<Subnet> foreignRoutes, List<NodeNetwork> planes, List<Subnet> carried) {
    this(foreignRoutes, planes, carried, false);
  }

  /**
   * Returns a copy that allows networks only within the given address ranges. It is used when the
   * swarm has a user-space data plane, which supports no other addresses.
   */
  public NetworkSurroundings withCarried(List<Subnet> ranges, boolean onlyContainers) {
    return new NetworkSurroundings(foreignRoutes, planes, ranges, onlyContainers);
  }

  /** Returns the options of the allocator that decide which addresses a service wants. */
  public AllocatorOptions allocation() {
    return AllocatorOptions.DEFAULT
        .withAddressForEveryTask(!carried.isEmpty())
        .withAddressForEveryNode(!planes.isEmpty());
  }

  /**
   * Returns the reasons why a network cannot have the given spec, or an empty list if the spec is
   * acceptable.
   *
   * @param self the id of the network that is being changed, or null for a new network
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
      // Rejects a tenant's network that specifies its own subnet. Nodes take an address in every
      // network's subnet for themselves, so the tenant could make an address unusable for all other
      // tenants.
      faults.add(
          new Fault(
              Fault.Code.UNSUPPORTED,
              "pools[0].subnet",
              spec.pools().getFirst().subnet().toString(),
              "no subnet, because the swarm chooses the subnets of a scope's networks; remove the"
                  + " subnet"));
    }
    if (spec.engine() != null && (carried.isEmpty() || !state.confinedTo().isEmpty())) {
      faults.add(
          new Fault(
              Fault.Code.UNSUPPORTED,
              "engine",
              spec.name(),
              "no settings for an engine's network, which only the default scope of a swarm with docker() or containers() may choose"));
    }
    String obstacle = lanObstacle(state.confinedTo(), spec);
    // A macvlan network that cannot be on the LAN is accepted and ignored, unless it names a
    // config-only network.
    if (!obstacle.isEmpty()
        && (!Macvlan.configFrom(spec).isEmpty()
            || (spec.driver().equals(Macvlan.DRIVER) && !faults.isEmpty()))) {
      faults.add(
          new Fault(
              Fault.Code.UNSUPPORTED,
              "driver",
              spec.driver(),
              "a network that can join the LAN, which this one cannot, because " + obstacle));
    }
    return faults;
  }

  private static String lanObstacle(String scope, NetworkSpec spec) {
    return scope.isEmpty()
        ? Macvlan.obstacle(spec)
        : "only the default scope may use the LAN; use an overlay network, and publish a port";
  }

  private boolean supportsMacvlan() {
    return planes.stream().anyMatch(NodeNetwork::supportsMacvlan);
  }

  /** Returns a network to store. This is the only place that puts a network on the LAN. */
  public Network newNetwork(State state, NetworkId id, NetworkSpec spec) {
    return new Network(
        id,
        Meta.NEW,
        spec,
        List.of(),
        0,
        supportsMacvlan() && lanObstacle(state.confinedTo(), spec).isEmpty());
  }

  /**
   * Returns a warning if a network has the driver macvlan, but its tasks do not join the LAN or
   * could take the addresses of other machines there.
   */
  public static Optional<String> macvlanWarning(Network network) {
    if (network.onLan()
        && network.spec().pools().stream()
            .anyMatch(pool -> pool.range() == null && pool.subnet().address().isV4())) {
      return Optional.of(
          "the macvlan network "
              + network.name()
              + " has no range, so its tasks can get addresses that other machines on the LAN use; create it with --ip-range, unless the whole subnet is free");
    } else if (network.onLan() || !network.spec().driver().equals(Macvlan.DRIVER)) {
      return Optional.empty();
    }
    String obstacle = lanObstacle(network.scope(), network.spec());
    return Optional.of(
        "the macvlan network "
            + network.name()
            + " is ignored, and its tasks do not join the LAN, because "
            + (obstacle.isEmpty()
                ? "it was created without the kernel's data plane or before version 0.10.0; create it again in a swarm with that data plane"
                : obstacle));
  }

  /**
   * Returns the spec with which a network from a compose file is created. The subnets that the file
   * requests are removed in two cases, so that the network gets a free subnet instead. Either the
   * network belongs to a tenant, or the user-space data plane does not support the subnets.
   *
   * <p>This is acceptable because compose files often specify subnets out of habit, while their
   * services find each other by name.
   */
  public NetworkSpec ofStack(State state, NetworkSpec spec) {
    List<Fault> faults = new ArrayList<>();
    if (!carried.isEmpty() && NetworkLookup.hasAddresses(spec)) {
      notCarried(spec, faults);
    }
    return faults.isEmpty() && state.confinedTo().isEmpty() ? spec : spec.withPools(List.of());
  }

  /**
   * Returns the warning that a network cannot have the subnet in its spec, and gets the next free
   * subnet instead.
   */
  public static String subnetChangedWarning(State state, NetworkSpec wanted) {
    return "network "
        + wanted.name()
        + (state.confinedTo().isEmpty()
            ? ": the user-space data plane cannot carry subnet "
            : ": a scope cannot choose subnet ")
        + wanted.pools().getFirst().subnet()
        + "; the network gets the next free one";
  }

  /**
   * Returns a warning if the spec asks for an internal network and the swarm uses the user-space
   * data plane. That data plane cannot block the outbound traffic of tasks.
   */
  public Optional<String> isolationWarning(NetworkSpec spec) {
    return spec.internal() && !carried.isEmpty() && !onEngine
        ? Optional.of(
            "network "
                + spec.name()
                + " is internal, but the user-space data plane cannot keep its tasks from reaching"
                + " the outside; the kernel's data plane does")
        : Optional.empty();
  }

  /**
   * Adds a validation error for each subnet of the spec that lies outside the ranges that the
   * user-space data plane supports. The addresses in such a subnet really belong to other machines.
   * If tasks were given these addresses, DNS would send their clients to those machines.
   */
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
                    + carried.getFirst()
                    + ": the user-space data plane cannot carry subnet "
                    + wanted
                    + "; leave the subnet out, or use the kernel's data plane"));
      }
    }
  }
}
