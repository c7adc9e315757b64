package io.swarm4j.docker.internal.kernel;

import io.swarm4j.model.Ip;
import io.swarm4j.model.Network;
import io.swarm4j.model.NetworkSpec.IpPool;
import io.swarm4j.model.NodeDescription;
import io.swarm4j.model.Subnet;
import io.swarm4j.model.internal.Prefixes;
import io.swarm4j.store.View;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Tracks the subnets that a node's host uses outside the swarm, and reports their overlaps with the
 * swarm's networks. The subnets come from the host's routes and the engine's own networks. This
 * class is thread-safe.
 */
final class HostSubnets {
  private static final Logger LOG = LoggerFactory.getLogger(HostSubnets.class);

  /**
   * The shortest prefix length of a route that is tracked. Wider routes act as a default route,
   * like the two /1 routes that a VPN installs.
   */
  private static final int WIDEST = 8;

  /**
   * The maximum number of routes, and of addresses, that are tracked. A host that is a router may
   * have a million routes.
   */
  private static final int MAX_COUNT = 256;

  private List<Subnet> routes = List.of();
  private Map<Subnet, String> engineNetworks = Map.of();
  private List<Subnet> addresses = List.of();
  private List<Subnet> bridges = List.of();
  private Supplier<View> states = () -> View.EMPTY;
  private String conflicts = "";

  synchronized void follow(Supplier<View> newest) {
    states = newest;
  }

  /**
   * Replaces the tracked routes with the host's current routes. At most {@link #MAX_COUNT} routes
   * are kept. Routes to private address ranges are kept first, and then routes with shorter
   * prefixes.
   */
  void routes(List<Subnet> found) {
    List<Subnet> kept =
        found.stream()
            .filter(route -> route.prefix() >= WIDEST)
            .distinct()
            .sorted(
                Comparator.comparing(
                        (Subnet route) -> Prefixes.PRIVATE.stream().noneMatch(route::overlaps))
                    .thenComparingInt(Subnet::prefix)
                    .thenComparing(Subnet::address))
            .limit(MAX_COUNT)
            .toList();
    synchronized (this) {
      routes = kept;
    }
  }

  /** Replaces the tracked addresses with the host's current addresses. */
  synchronized void addresses(List<Ip> found) {
    addresses =
        found.stream()
            .distinct()
            .sorted()
            .limit(MAX_COUNT)
            .map(ip -> new Subnet(ip, ip.isV4() ? 32 : 128))
            .toList();
  }

  /**
   * Replaces the tracked subnets of the engine's own networks.
   *
   * @param found the subnets, each mapped to the name of its network
   * @param ofBridges the subnets among {@code found} that belong to bridge networks, and so exist
   *     only on this host
   */
  synchronized void engineNetworks(Map<Subnet, String> found, Collection<Subnet> ofBridges) {
    engineNetworks = found;
    bridges = List.copyOf(ofBridges);
  }

  /**
   * Returns the node's description with the subnets that the host uses for its routes and its
   * engine's networks. If any of these subnets overlaps a network of the swarm, the description
   * also reports that problem.
   */
  synchronized NodeDescription complete(NodeDescription description) {
    List<Subnet> all =
        Stream.concat(engineNetworks.keySet().stream(), routes.stream()).distinct().toList();
    String found = String.join("; ", conflicts(all));
    if (!found.isEmpty() && !found.equals(conflicts)) {
      LOG.warn("{}", found);
    }
    conflicts = found;
    return description
        .withHostSubnets(all)
        .withOwnRanges(Stream.concat(addresses.stream(), bridges.stream()).toList())
        .withTrouble(
            Stream.of(description.trouble(), found)
                .filter(text -> !text.isEmpty())
                .collect(Collectors.joining("; ")));
  }

  private List<String> conflicts(List<Subnet> own) {
    List<String> found = new ArrayList<>();
    for (Network network : states.get().networks()) {
      for (IpPool pool : network.pools().isEmpty() ? network.spec().pools() : network.pools()) {
        own.stream()
            .filter(subnet -> !network.onLan() && pool.subnet().overlaps(subnet))
            .findFirst()
            .ifPresent(subnet -> found.add(conflict(network, pool.subnet(), subnet)));
      }
    }
    return found;
  }

  private String conflict(Network network, Subnet overlay, Subnet own) {
    String name = engineNetworks.get(own);
    String anew = "recreate network " + network.name() + " with a different subnet";
    return "subnet "
        + overlay
        + " of network "
        + network.name()
        + " overlaps "
        + own
        + (name == null
            ? ", a route of this node's host, so tasks on the network cannot reach the machines in"
                + " that range; "
            : ", a subnet of this node's container engine, so tasks on the network cannot start on"
                + " this node; remove the engine's network "
                + name
                + ", or ")
        + anew;
  }
}
