package io.swarm4j.model;

import io.soabase.recordbuilder.core.RecordBuilder;
import io.swarm4j.model.internal.Names;
import io.swarm4j.model.internal.RecordText;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * The settings of a network. Use {@link #overlay} for a network with default settings. See {@code
 * docs/networking.md} in the manual.
 *
 * @param name the name of the network, which must be a DNS label and unique in its scope
 * @param labels free-form metadata
 * @param driver the name of the network driver; null means {@code overlay}
 * @param options the options of the driver
 * @param internal whether the network gives its tasks no access to the outside. The default is
 *     false
 * @param attachable whether standalone containers may join the network. The default is false
 * @param ingress whether this is the swarm's single ingress network, which carries the traffic of
 *     published ports. The default is false
 * @param ipv6 whether the network has IPv6 addresses in addition to IPv4 addresses. The default is
 *     false
 * @param encrypted whether the network's traffic between nodes is encrypted. The default is false
 * @param pools the subnets of the network, or an empty list to allocate a free subnet when the
 *     network is first used
 * @param engine the settings of the engine's network that stands for this network under {@code
 *     docker()} and {@code containers()}, or null for the engine's defaults. Since 0.13.0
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
    List<IpPool> pools,
    @SinceLevel(13) @Nullable OnEngine engine)
    implements NetworkSpecBuilder.With {

  /**
   * Creates and validates a network spec. Null lists and maps are treated as empty.
   *
   * @param name the name of the network, which must be a DNS label and unique in its scope
   * @param labels free-form metadata
   * @param driver the name of the network driver; null means {@code overlay}
   * @param options the options of the driver
   * @param internal whether the network gives its tasks no access to the outside
   * @param attachable whether standalone containers may join the network
   * @param ingress whether this is the swarm's single ingress network, which carries the traffic of
   *     published ports
   * @param ipv6 whether the network has IPv6 addresses in addition to IPv4 addresses
   * @param encrypted whether the network's traffic between nodes is encrypted
   * @param pools the subnets of the network, or an empty list to allocate a free subnet when the
   *     network is first used
   * @param engine the settings of the engine's network, or null for the engine's defaults
   * @throws InvalidSpecException if the name is invalid, two subnets overlap, or an ingress network
   *     is attachable
   */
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

  /**
   * Creates a network spec without settings for an engine.
   *
   * @param name the name of the network, which must be a DNS label and unique in its scope
   * @param labels free-form metadata
   * @param driver the name of the network driver; null means {@code overlay}
   * @param options the options of the driver
   * @param internal whether the network gives its tasks no access to the outside
   * @param attachable whether standalone containers may join the network
   * @param ingress whether this is the swarm's single ingress network, which carries the traffic of
   *     published ports
   * @param ipv6 whether the network has IPv6 addresses in addition to IPv4 addresses
   * @param encrypted whether the network's traffic between nodes is encrypted
   * @param pools the subnets of the network, or an empty list to allocate a free subnet when the
   *     network is first used
   * @throws InvalidSpecException if a value is invalid
   */
  public NetworkSpec(
      String name,
      Map<String, String> labels,
      String driver,
      Map<String, String> options,
      boolean internal,
      boolean attachable,
      boolean ingress,
      boolean ipv6,
      boolean encrypted,
      List<IpPool> pools) {
    this(
        name, labels, driver, options, internal, attachable, ingress, ipv6, encrypted, pools, null);
  }

  /**
   * Records a fault for each subnet that overlaps another. After sorting by address, each subnet
   * only needs to be compared with the last subnet that had no overlap.
   */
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

  /**
   * {@return a spec for an overlay network with default settings, whose subnet is allocated
   * automatically}
   *
   * @param name the name of the network
   * @throws InvalidSpecException if the name is not a valid DNS label
   */
  public static NetworkSpec overlay(String name) {
    return NetworkSpecBuilder.builder().name(name).build();
  }

  /**
   * The settings of a container engine's bridge network. They are separate from those of the
   * swarm's network, whose addresses the containers of {@code docker()} never see.
   *
   * @param external the name of an existing network of the engine that the containers join, or null
   *     to create a network
   * @param options the options of the bridge driver
   * @param ipv6 whether the containers also get IPv6 addresses
   * @param pools the subnets, or an empty list to let the engine choose one
   * @param ipamOptions the options of the engine's address manager
   * @since 0.13.0
   */
  public record OnEngine(
      @Nullable String external,
      Map<String, String> options,
      boolean ipv6,
      List<IpPool> pools,
      Map<String, String> ipamOptions) {

    /** The settings of a network that the engine creates with its defaults. */
    public static final OnEngine DEFAULT = new OnEngine(null, Map.of(), false, List.of(), Map.of());

    /** Creates the settings. Null lists and maps are treated as empty. */
    public OnEngine {
      options = Copies.map(options);
      pools = Copies.list(pools);
      ipamOptions = Copies.map(ipamOptions);
    }

    /** {@return a description that hides the values which could be passwords, as events do} */
    @Override
    public String toString() {
      return RecordText.of(this);
    }
  }

  /**
   * A subnet of a network, with the rules for allocating addresses from it.
   *
   * @param subnet the subnet, whose prefix length must be at most 30 for IPv4
   * @param range the part of the subnet from which tasks receive addresses, or null for the whole
   *     subnet
   * @param gateway the address of the gateway, or null for the first address
   * @param reserved addresses that are never allocated to tasks, keyed by a descriptive name
   */
  public record IpPool(
      Subnet subnet, @Nullable Subnet range, @Nullable Ip gateway, Map<String, Ip> reserved) {

    // A /30 subnet is the smallest that has two usable addresses.
    private static final int MAX_PREFIX_V4 = 30;

    /**
     * Creates and validates an address pool.
     *
     * @param subnet the subnet, whose prefix length must be at most 30 for IPv4
     * @param range the part of the subnet from which tasks receive addresses, or null for the whole
     *     subnet
     * @param gateway the address of the gateway, or null for the first address
     * @param reserved addresses that are never allocated to tasks, keyed by a descriptive name
     * @throws InvalidSpecException if the subnet is too small, an address is reserved twice, or the
     *     range, the gateway or a reserved address is outside the subnet
     */
    public IpPool {
      reserved = Copies.map(reserved);
      Check check = Check.of("IpPool");
      check
          .that(
              !subnet.address().isV4() || subnet.prefix() <= MAX_PREFIX_V4,
              "subnet",
              subnet,
              "a prefix length of at most 30, so that the subnet has two usable addresses")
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

    /**
     * {@return a pool that covers a whole subnet and uses its first address as the gateway}
     *
     * @param subnet the subnet in CIDR notation, such as {@code 10.0.9.0/24}
     * @throws InvalidSpecException if the subnet is malformed or too small
     */
    public static IpPool of(String subnet) {
      return new IpPool(Subnet.parse(subnet), null, null, Map.of());
    }

    /** {@return a description that hides the values which could be passwords, as events do} */
    @Override
    public String toString() {
      return RecordText.of(this);
    }
  }

  /** {@return a description that hides the values which could be passwords, as events do} */
  @Override
  public String toString() {
    return RecordText.of(this);
  }
}
