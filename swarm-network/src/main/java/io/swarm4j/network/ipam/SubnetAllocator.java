package io.swarm4j.network.ipam;

import io.swarm4j.model.Ip;
import io.swarm4j.model.NetworkId;
import io.swarm4j.model.Node;
import io.swarm4j.model.Subnet;
import io.swarm4j.network.internal.ipam.Ranges;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Allocates subnets to the networks of a swarm, so that they overlap neither each other nor a
 * foreign route, which is a range that the hosts use outside the swarm.
 *
 * <p>The lowest free subnet is chosen first. This class is mutable and not thread-safe.
 */
public final class SubnetAllocator {
  private static final Pattern IPV4 = Pattern.compile("\\d+(\\.\\d+){3}");

  private final List<Subnet> initialRoutes;

  /**
   * The ranges that the hosts use outside the swarm. Each maps to the name of the node that
   * reported it, or to an empty string if no node did.
   */
  private Map<Subnet, String> foreignRoutes = Map.of();

  private final TreeMap<Ip, Taken> taken = new TreeMap<>();

  /**
   * The address at which the next search starts, for each pool and prefix length. No subnet before
   * that address is free.
   */
  private final Map<Hint, Ip> hints = new HashMap<>();

  /**
   * Creates an allocator in which no subnet is allocated.
   *
   * @param foreignRoutes the ranges to avoid, such as the networks of the hosts. They may overlap
   *     each other, and default routes are ignored. They apply until nodes report their own ranges;
   *     see {@link #avoidHosts}
   */
  public SubnetAllocator(List<Subnet> foreignRoutes) {
    this.initialRoutes =
        foreignRoutes.stream().filter(route -> route.prefix() > 0).map(Ranges::aligned).toList();
    avoidHosts(List.of());
  }

  /**
   * Updates the address ranges that new subnets must avoid because the hosts use them. These ranges
   * are the host subnets that the nodes report, and the IPv4 addresses of the reporting nodes. If
   * no node reports a subnet, the ranges that were passed to the constructor apply.
   *
   * @since 0.3.0
   */
  public void avoidHosts(Iterable<Node> nodes) {
    Map<Subnet, String> found = new LinkedHashMap<>();
    for (Node node : nodes) {
      List<Subnet> reported = node.description().hostSubnets();
      reported.forEach(subnet -> found.putIfAbsent(Ranges.aligned(subnet), node.hostname()));
      if (!reported.isEmpty() && IPV4.matcher(node.status().address()).matches()) {
        found.putIfAbsent(new Subnet(Ip.parse(node.status().address()), 32), node.hostname());
      }
    }
    if (found.isEmpty()) {
      initialRoutes.forEach(route -> found.put(route, ""));
    }
    foreignRoutes = found;
    hints.clear();
  }

  /**
   * An overlap that prevents the use of a subnet.
   *
   * @param wanted the requested subnet
   * @param present the existing range that it overlaps
   * @param network the network that owns the existing range; null for a route outside the swarm
   * @param node the name of the node that has the outside route; empty if it is not known
   */
  public record Clash(Subnet wanted, Subnet present, @Nullable NetworkId network, String node) {

    /**
     * Returns a message that describes the overlap.
     *
     * @param networkName the name of {@link #network()}; not used for a route outside the swarm
     */
    public String text(String networkName) {
      return "subnet "
          + wanted
          + " overlaps "
          + present
          + (network == null
              ? ", a route outside the swarm" + (node.isEmpty() ? "" : " on node " + node)
              : " of network '" + networkName + "' (" + network + ")");
    }
  }

  /**
   * Returns the first range that overlaps {@code subnet}, or null if the subnet is free. The
   * subnets of the network {@code self} are ignored.
   */
  public @Nullable Clash clash(Subnet subnet, @Nullable NetworkId self) {
    for (Map.Entry<Subnet, String> route : foreignRoutes.entrySet()) {
      if (route.getKey().overlaps(subnet)) {
        return new Clash(subnet, route.getKey(), null, route.getValue());
      }
    }
    Map.Entry<Ip, Taken> at = taken.floorEntry(subnet.first());
    if (at == null || !at.getValue().subnet.overlaps(subnet)) {
      at = taken.higherEntry(subnet.first());
    }
    Ip last = Ranges.last(subnet);
    while (at != null) {
      Taken other = at.getValue();
      if (!other.subnet.overlaps(subnet) || at.getKey().compareTo(last) > 0) {
        return null;
      }
      if (!other.network.equals(self)) {
        return new Clash(subnet, other.subnet, other.network, "");
      }
      at = taken.higherEntry(at.getKey());
    }
    return null;
  }

  /**
   * Allocates {@code subnet} to a network. The caller must have checked with {@link #clash} that
   * the subnet is free.
   */
  public void take(Subnet subnet, NetworkId network) {
    taken.put(subnet.first(), new Taken(Ranges.aligned(subnet), network));
  }

  /**
   * Releases each of the given subnets that is allocated to {@code network}, and ignores the
   * others.
   */
  public void release(NetworkId network, List<Subnet> subnets) {
    for (Subnet subnet : subnets) {
      Taken present = taken.get(subnet.first());
      if (present != null && present.network.equals(network)) {
        taken.remove(subnet.first());
        hints.clear();
      }
    }
  }

  /**
   * Returns the lowest free subnet without allocating it, or null if no subnet is free.
   *
   * @param pools the ranges to search, in order
   * @param prefix the prefix length of the subnet
   */
  public @Nullable Subnet next(List<Subnet> pools, int prefix) {
    for (Subnet pool : pools) {
      Hint hint = new Hint(Ranges.aligned(pool), prefix);
      Ip candidate = hints.getOrDefault(hint, pool.first());
      while (prefix >= pool.prefix() && pool.contains(candidate)) {
        Subnet subnet = new Subnet(candidate, prefix);
        Clash clash = clash(subnet, null);
        if (clash == null) {
          hints.put(hint, candidate);
          return subnet;
        }
        candidate = Ranges.after(clash.present.prefix() < prefix ? clash.present : subnet);
      }
      hints.put(hint, candidate);
    }
    return null;
  }

  private record Taken(Subnet subnet, NetworkId network) {
    Taken {
      Objects.requireNonNull(network, "network");
    }
  }

  private record Hint(Subnet pool, int prefix) {}
}
