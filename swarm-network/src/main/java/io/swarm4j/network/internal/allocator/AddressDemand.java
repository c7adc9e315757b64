package io.swarm4j.network.internal.allocator;

import io.swarm4j.model.EndpointSpec.EndpointMode;
import io.swarm4j.model.Fault;
import io.swarm4j.model.JobStatus;
import io.swarm4j.model.Network;
import io.swarm4j.model.NetworkId;
import io.swarm4j.model.NetworkSpec.IpPool;
import io.swarm4j.model.Node;
import io.swarm4j.model.Service;
import io.swarm4j.model.ServiceSpec;
import io.swarm4j.model.Subnet;
import io.swarm4j.network.internal.LanNetworks;
import io.swarm4j.network.internal.NetworkLookup;
import io.swarm4j.network.internal.ipam.AddressPool;
import io.swarm4j.network.ipam.SubnetAllocator;
import io.swarm4j.store.Change;
import io.swarm4j.store.State;
import io.swarm4j.store.internal.Demand;
import io.swarm4j.store.internal.ServiceIndex;
import io.swarm4j.store.internal.StoredKind;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.BiPredicate;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Counts the addresses that services want on a network. The allocator sizes a network's subnet by
 * that count, and admission refuses a request that raises the count beyond the network's addresses.
 *
 * <p>A service wants its virtual address, an address for each task that runs at the same time, and
 * with the kernel's data plane an address for each node of those tasks. An instance belongs to one
 * state.
 */
public final class AddressDemand {
  /** The addresses of an IPv4 subnet that are its own: the first, the last and the gateway. */
  private static final int UNUSABLE = 3;

  private final State state;
  private final AllocatorOptions options;
  private final BiPredicate<ServiceSpec, Node> allows;

  /**
   * Creates the demand of a state with all scopes.
   *
   * @param allows checks whether the tasks of a spec may run on a node
   */
  public AddressDemand(
      State state, AllocatorOptions options, BiPredicate<ServiceSpec, Node> allows) {
    this.state = state;
    this.options = options;
    this.allows = allows;
  }

  /**
   * Returns a fault for each network that has too few addresses for its services, if the changes
   * want more of them than before. The state must include the changes.
   */
  public List<Fault> check(List<Change> changes) {
    Network ingress = NetworkLookup.ingress(state);
    Map<NetworkId, Long> growth = new LinkedHashMap<>();
    for (Change change : changes) {
      if (change.after() instanceof Service after) {
        wants(after, ingress).forEach((id, count) -> growth.merge(id, count, Long::sum));
      }
      if (change.before() instanceof Service before) {
        wants(before, ingress).forEach((id, count) -> growth.merge(id, -count, Long::sum));
      }
    }
    List<Fault> faults = new ArrayList<>();
    List<Network> unused = new ArrayList<>();
    growth.forEach((id, added) -> {
      Network network = Objects.requireNonNull(state.network(id));
      if (added > 0 && needsSubnet(network)) {
        unused.add(network);
      } else if (added > 0) {
        checkPools(network, ingress, faults);
      }
    });
    checkSubnets(unused, faults);
    return faults;
  }

  private static List<IpPool> pools(Network network) {
    return network.pools().isEmpty() ? network.spec().pools() : network.pools();
  }

  private boolean needsSubnet(Network network) {
    return network.pools().isEmpty()
        && !sources().isEmpty()
        && pools(network).stream().noneMatch(pool -> pool.subnet().address().isV4());
  }

  private List<Subnet> sources() {
    return state.cluster().spec().addressPools().stream()
        .filter(pool -> pool.address().isV4())
        .toList();
  }

  private void checkPools(Network network, @Nullable Network ingress, List<Fault> faults) {
    // A holder takes one address of each family.
    long addresses =
        pools(network).stream()
            .collect(
                Collectors.groupingBy(
                    pool -> pool.subnet().address().isV4(),
                    Collectors.summingLong(pool -> new AddressPool(pool).total())))
            .values()
            .stream()
            .min(Long::compare)
            .orElse(Long.MAX_VALUE);
    long wanted = upperBound() <= addresses ? 0 : on(network, ingress);
    if (wanted > addresses) {
      faults.add(
          fault(
              network,
              "services that want at most the "
                  + addresses
                  + " addresses of this network, instead of "
                  + wanted
                  + "; each task and each virtual address takes one. Reduce the services, "
                  + remedy(network)));
    }
  }

  private String remedy(Network network) {
    if (network.spec().ingress()) {
      return "or attach those without published ports to another network";
    } else if (network.onLan()) {
      return "or create the network again with a larger range";
    }
    return options.addressForEveryNode()
        ? "or create the network again with a larger subnet"
        : "or enlarge the network with addPool";
  }

  /** Returns a count that no network's demand exceeds, without a scan. */
  private long upperBound() {
    Demand all = ServiceIndex.demand(state);
    return ServiceIndex.count(state, StoredKind.SERVICE)
        + all.replicas()
        + all.completions()
        + (all.globals() + 1) * ServiceIndex.count(state, StoredKind.NODE);
  }

  /** Checks that the allocator will find a subnet for each of the networks. */
  private void checkSubnets(List<Network> unused, List<Fault> faults) {
    if (unused.isEmpty() || hasAmpleRoom(unused)) {
      return;
    }
    SubnetAllocator subnets = new SubnetAllocator(List.of());
    for (Network network : state.networks()) {
      network.pools().forEach(pool -> subnets.take(pool.subnet(), network.id()));
    }
    for (Network network : unused) {
      long wanted = on(network, null);
      Subnet subnet = nextSubnet(subnets, wanted);
      if (subnet == null) {
        faults.add(
            fault(
                network,
                "a network for which the swarm's address pools "
                    + sources()
                    + " have a free /"
                    + prefixFor(wanted)
                    + " subnet, because its services want "
                    + wanted
                    + " addresses; remove unused networks, let services share networks, or reduce the services"));
        return;
      }
      subnets.take(subnet, network.id());
    }
  }

  private boolean hasAmpleRoom(List<Network> unused) {
    long needed = 0;
    for (Network network : state.networks()) {
      for (int i = 0; i < network.pools().size(); i++) {
        Subnet subnet = network.pools().get(i).subnet();
        needed += subnet.address().isV4() ? subnet.size() : 0;
      }
    }
    for (Network network : unused) {
      needed += 1L << (Integer.SIZE - prefixFor(2 * on(network, null)));
    }
    return needed <= sources().getFirst().size() / 2;
  }

  private static Fault fault(Network network, String accepted) {
    return new Fault(Fault.Code.INVALID, "task.networks", network.name(), accepted);
  }

  /**
   * Returns a free IPv4 subnet of the cluster's pools for a network, or null if none is free. If
   * the pools have no room for all of the network's services, it has the cluster's usual size.
   */
  @Nullable Subnet nextSubnet(SubnetAllocator subnets, Network network) {
    Subnet sized = nextSubnet(subnets, network.spec().ingress() ? 0 : on(network, null));
    return sized != null ? sized : nextSubnet(subnets, 0);
  }

  /**
   * Returns a subnet with twice the wanted addresses, so that services can grow, or else with just
   * enough.
   */
  private @Nullable Subnet nextSubnet(SubnetAllocator subnets, long wanted) {
    Subnet ample = subnets.next(sources(), prefixFor(2 * wanted));
    return ample != null ? ample : subnets.next(sources(), prefixFor(wanted));
  }

  private int prefixFor(long addresses) {
    int bits = Long.SIZE - Long.numberOfLeadingZeros(addresses + UNUSABLE - 1);
    return Math.clamp(Integer.SIZE - bits, 0, state.cluster().spec().subnetPrefix());
  }

  /** Returns the number of addresses that all services want on a network. */
  private long on(Network network, @Nullable Network ingress) {
    List<Service> services = new ArrayList<>();
    long wanted = 0;
    for (Service service : ServiceIndex.mayUse(state, network)) {
      long own = wants(service, ingress).getOrDefault(network.id(), 0L);
      wanted += own;
      if (own > 0) {
        services.add(service);
      }
    }
    if (!options.addressForEveryNode() || network.onLan()) {
      return wanted;
    }
    long tasks = services.stream().mapToLong(this::tasks).sum();
    long nodes =
        state.nodes().stream()
            .filter(node ->
                network.spec().ingress()
                    || services.stream().anyMatch(service -> allows.test(service.spec(), node)))
            .count();
    return wanted + (network.spec().ingress() ? nodes : Math.min(nodes, tasks));
  }

  /** Returns the number of addresses that a service and its tasks want on each network. */
  private Map<NetworkId, Long> wants(Service service, @Nullable Network ingress) {
    Map<NetworkId, Long> wants = new LinkedHashMap<>();
    if (service.isRemoved()) {
      return wants;
    }
    State scope = state.in(service.scope());
    ServiceSpec spec = service.spec();
    NetworkId shared = ingress == null ? null : ingress.id();
    long tasks = tasks(service);
    NetworkRequests.ofTask(scope, service, spec, shared, options)
        .networks()
        .forEach(wish -> wants.put(wish.network(), tasks));
    if (spec.endpoint().mode() == EndpointMode.VIP) {
      NetworkRequests.ofService(scope, spec, shared, options).networks().stream()
          .filter(wish -> !LanNetworks.isOnLan(state, wish.network()))
          .forEach(wish -> wants.merge(wish.network(), 1L, Long::sum));
    }
    return wants;
  }

  private long tasks(Service service) {
    ServiceSpec spec = service.spec();
    JobStatus job = service.job();
    boolean startsRun =
        spec.effectiveJob().runsAtOnce()
            && (job == null || job.specVersion() != service.specVersion());
    if (spec.mode().isJob() && !startsRun && (job == null || job.active().isEmpty())) {
      return 0;
    }
    return spec.mode().isGlobal()
        ? state.nodes().stream()
            .filter(node -> !node.mustBeEmpty() && allows.test(spec, node))
            .count()
        : Demand.concurrentTasks(spec, 0);
  }
}
