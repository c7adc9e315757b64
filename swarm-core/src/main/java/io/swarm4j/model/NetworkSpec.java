package io.swarm4j.model;

import io.soabase.recordbuilder.core.RecordBuilder;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * The description of a network.
 *
 * @param name DNS label, unique in the swarm
 * @param labels free-form metadata
 * @param driver by default {@code overlay}
 * @param options options of the driver
 * @param internal whether its tasks have no connection to the outside
 * @param attachable whether plain containers may join
 * @param ingress whether it is the one network that carries published ports
 * @param ipv6 whether it also has IPv6 addresses
 * @param encrypted whether traffic between nodes is encrypted
 * @param pools its subnets; if empty, it gets the next free one when it is first used
 */
@RecordBuilder
public record NetworkSpec(
    String name,
    Map<String, String> labels,
    String driver,
    Map<String, String> options,
    boolean internal,
    boolean attachable,
    boolean ingress,
    boolean ipv6,
    boolean encrypted,
    List<IpPool> pools)
    implements NetworkSpecBuilder.With {

  public NetworkSpec {
    labels = Copies.map(labels);
    driver = Copies.or(driver, "overlay");
    options = Copies.map(options);
    pools = Copies.list(pools);
    Check check = Check.of("NetworkSpec");
    Names.dnsLabel(check, name, "name");
    check.that(
        !(ingress && attachable),
        Fault.Code.CONTRADICTION,
        "attachable",
        attachable,
        "false: the ingress network cannot be attachable");
    checkDisjoint(pools.stream().map(IpPool::subnet).toList(), check);
    check.orThrow();
  }

  /** In the order of their addresses, a subnet can only overlap the last one that did not. */
  private static void checkDisjoint(List<Subnet> subnets, Check check) {
    if (subnets.size() < 2) {
      return;
    }
    Comparator<Subnet> byAddress =
        Comparator.comparing((Subnet subnet) -> subnet.address().isV4())
            .thenComparing(Subnet::first)
            .thenComparingInt(Subnet::prefix);
    List<Integer> order = new ArrayList<>(IntStream.range(0, subnets.size()).boxed().toList());
    order.sort(Comparator.comparing(subnets::get, byAddress));
    int outer = -1;
    for (int i : order) {
      if (outer < 0 || !subnets.get(outer).overlaps(subnets.get(i))) {
        outer = i;
      } else {
        int later = Math.max(outer, i);
        check.that(
            false,
            Fault.Code.DUPLICATE,
            "pools[" + later + "].subnet",
            subnets.get(later),
            "a subnet that does not overlap " + subnets.get(Math.min(outer, i)));
      }
    }
  }

  /** An overlay with the next free subnet. */
  public static NetworkSpec overlay(String name) {
    return NetworkSpecBuilder.builder().name(name).build();
  }

  /**
   * A range of addresses of a network.
   *
   * @param subnet the range
   * @param range the part of it with the addresses for tasks; null for all
   * @param gateway address of the gateway; null for the first
   * @param reserved addresses, by name, that tasks never get
   */
  public record IpPool(
      Subnet subnet, @Nullable Subnet range, @Nullable Ip gateway, Map<String, Ip> reserved) {

    private static final int MAX_PREFIX_V4 = 30; // two usable addresses at the least

    public IpPool {
      reserved = Copies.map(reserved);
      Check check = Check.of("IpPool");
      check
          .that(
              !subnet.address().isV4() || subnet.prefix() <= MAX_PREFIX_V4,
              "subnet",
              subnet,
              "a prefix of at most 30, which leaves two addresses")
          .that(
              range == null
                  || (range.prefix() >= subnet.prefix() && subnet.contains(range.address())),
              "range",
              range,
              "a range inside subnet " + subnet)
          .that(
              gateway == null || subnet.contains(gateway),
              "gateway",
              gateway,
              "an address inside subnet " + subnet);
      for (Map.Entry<String, Ip> entry : reserved.entrySet()) {
        check.that(
            subnet.contains(entry.getValue()),
            "reserved." + entry.getKey(),
            entry.getValue(),
            "an address inside subnet " + subnet);
      }
      check.unique(new ArrayList<>(reserved.values()), ip -> ip, "reserved");
      check.orThrow();
    }

    /** The whole subnet, gateway first. */
    public static IpPool of(String subnet) {
      return new IpPool(Subnet.parse(subnet), null, null, Map.of());
    }
  }
}
