package io.swarm4j.network.internal.kernel;

import io.swarm4j.model.Ip;
import io.swarm4j.model.Subnet;
import io.swarm4j.network.dataplane.Difference;
import io.swarm4j.network.internal.kernel.KernelConfig.Egress;
import io.swarm4j.network.internal.kernel.KernelConfig.Isolation;
import io.swarm4j.network.internal.kernel.KernelConfig.PublishedPort;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * The nftables table on a host that restricts the traffic that comes from tenants' overlay
 * networks. The rules recognize this traffic by the bridge on which it arrives, regardless of its
 * source address. The number of rules grows only with the tenants that have exceptions of their
 * own. A host without a tenant's network does not have this table.
 *
 * <p>Other classes complete the isolation. {@link Gates} stops the traffic if this table is lost.
 * {@link NatTable} isolates all overlay networks from each other, and {@link IngressLinks} protects
 * the ingress network, which all tenants share.
 *
 * @param port the UDP port of VXLAN
 */
record IsolationTable(Isolation isolation, int port) {
  static final String NAME = "swarm4j_scopes";

  private static final String TABLE = "inet " + NAME;
  private static final String FROM_SCOPE = "iifname @bridges ";
  private static final String ANSWER = "ct state established,related accept";
  private static final String QUERY =
      "meta l4proto { tcp, udp } th dport 53 fib daddr . iif type local accept";
  private static final String TO_ROUTER = "meta nfproto ipv4 meta l4proto . th dport @routers";

  /** The statement that tells {@link NatTable} that this table has checked the packet. */
  private static final String CHECKED =
      "meta mark set meta mark & " + Integer.toUnsignedString(~Gate.TENANT_BIT);

  /** The hook priority that runs before the filter chains of {@link NatTable}. */
  private static final int BEFORE_FILTERS = -1;

  /** The hook priority that runs after connection tracking and before all address translation. */
  private static final int BEFORE_NAT = -110;

  /**
   * The nft rules for new connections from a tenant's tasks to the address of a node. They allow
   * only DNS queries, the ports of the routing mesh, and the ports of routers. A router is a
   * service that serves all tenants, such as a reverse proxy.
   *
   * <p>A connection to a port of the routing mesh is marked, so that this node applies destination
   * NAT and sends it directly to a task. The connection must not reach the node that it addresses,
   * because a program on that host may be using the same port.
   */
  private static final List<String> CALLS =
      List.of(
          QUERY,
          TO_ROUTER + " accept",
          "meta nfproto ipv4 meta l4proto . th dport @mesh " + Steering.MARK + " accept",
          "drop");

  private static final List<String> ENTERING =
      List.of(
          CHECKED,
          ANSWER,
          QUERY,
          "icmpv6 type { nd-neighbor-solicit, nd-neighbor-advert } accept",
          "drop");

  /**
   * Returns the nftables rules for the packets that the host forwards from tenants' tasks. The
   * operator's exceptions come after the rules that protect the nodes, so that they cannot undo
   * those.
   *
   * <p>VXLAN packets are dropped whatever their destination. A list of node addresses would not be
   * enough, because a node also accepts VXLAN packets at addresses that the swarm does not know,
   * such as NAT addresses.
   */
  private List<String> leaving() {
    List<String> rules =
        new ArrayList<>(
            List.of(
                CHECKED,
                "oifname \"s4jb*\" accept",
                ANSWER,
                "udp dport " + port + " drop",
                "oifname \"docker*\" drop",
                "ip daddr @engines drop",
                "ip6 daddr @engines6 drop",
                "ip daddr @nodes " + TO_ROUTER + " accept",
                "ip daddr @nodes drop",
                "ip6 daddr @nodes6 drop",
                // These are the metadata services of cloud providers.
                "ip daddr 169.254.0.0/16 drop",
                "ip6 daddr { fd00:ec2::254, fd20:ce::254 } drop"));
    Egress egress = isolation.egress();
    addRules("", egress.allowed(), "accept", rules);
    Map<List<Subnet>, List<String>> bridges = new LinkedHashMap<>();
    egress
        .allowedByOverlay()
        .forEach((vni, prefixes) ->
            bridges.computeIfAbsent(prefixes, _ -> new ArrayList<>()).add(bridge(vni)));
    bridges.forEach((prefixes, names) ->
        addRules("iifname { " + String.join(", ", names) + " } ", prefixes, "accept", rules));
    addRules("", egress.closed(), "drop", rules);
    return rules;
  }

  private static void addRules(
      String condition, List<Subnet> destinations, String verdict, List<String> rules) {
    for (boolean v4 : List.of(true, false)) {
      List<String> ranges = ranges(destinations, v4);
      if (!ranges.isEmpty()) {
        rules.add(
            condition
                + (v4 ? "ip" : "ip6")
                + " daddr { "
                + String.join(", ", ranges)
                + " } "
                + verdict);
      }
    }
  }

  private static String bridge(int vni) {
    return "\"s4jb" + vni + "\"";
  }

  boolean isEmpty() {
    return isolation.overlays().isEmpty();
  }

  /**
   * Returns a table that applies this table's firewall rules to the overlay networks of both this
   * table and {@code other}. Returns {@code other} itself if this table is empty.
   */
  IsolationTable withOverlaysOf(IsolationTable other) {
    if (isEmpty()) {
      return other;
    }
    List<Integer> all =
        Stream.concat(isolation.overlays().stream(), other.isolation.overlays().stream())
            .distinct()
            .toList();
    return new IsolationTable(isolation.withOverlays(all), port);
  }

  /**
   * Returns the nft commands that delete the table. They also succeed if the table does not exist.
   */
  static List<String> removal() {
    return List.of("add table " + TABLE, "delete table " + TABLE);
  }

  /** Returns the nft commands that replace any existing table of this name with this table. */
  List<String> create() {
    List<String> commands = new ArrayList<>(removal());
    commands.add("table " + TABLE + " { comment \"made by swarm4j\"; }");
    set("bridges", "ifname", commands);
    set("nodes", "ipv4_addr", commands);
    set("nodes6", "ipv6_addr", commands);
    set("engines", "ipv4_addr; flags interval", commands);
    set("engines6", "ipv6_addr; flags interval", commands);
    set("mesh", "inet_proto . inet_service", commands);
    set("routers", "inet_proto . inet_service", commands);
    chain("calls", "", CALLS, commands);
    chain("entering", "", ENTERING, commands);
    chain("leaving", "", leaving(), commands);
    List<String> toNodes =
        Stream.of("ip daddr @nodes", "fib daddr type local")
            .map(node -> FROM_SCOPE + "ct state new " + node + " goto calls")
            .toList();
    hook("prerouting", BEFORE_NAT, toNodes, commands);
    hook("input", BEFORE_FILTERS, List.of(FROM_SCOPE + "goto entering"), commands);
    hook("forward", BEFORE_FILTERS, List.of(FROM_SCOPE + "goto leaving"), commands);
    elements().forEach((set, elements) -> change("add", set, elements, commands));
    return commands;
  }

  private static void set(String name, String type, List<String> commands) {
    commands.add("add set " + TABLE + " " + name + " { type " + type + "; }");
  }

  private static void hook(String hook, int priority, List<String> rules, List<String> commands) {
    chain(hook, " { type filter hook " + hook + " priority " + priority + "; }", rules, commands);
  }

  private static void chain(String name, String kind, List<String> rules, List<String> commands) {
    commands.add("add chain " + TABLE + " " + name + kind);
    rules.forEach(rule -> commands.add("add rule " + TABLE + " " + name + " " + rule));
  }

  private static void change(
      String verb, String set, List<String> elements, List<String> commands) {
    if (!elements.isEmpty()) {
      commands.add(
          verb + " element " + TABLE + " " + set + " { " + String.join(", ", elements) + " }");
    }
  }

  /** Returns the nft commands that turn this table into {@code next}. */
  List<String> changesTo(IsolationTable next) {
    if (next.isEmpty()) {
      return isEmpty() ? List.of() : removal();
    } else if (isEmpty()
        || !isolation.engines().equals(next.isolation.engines())
        || !isolation.egress().equals(next.isolation.egress())) {
      // Recreates the table, because nft may reject adding an address range in the same transaction
      // that deletes a smaller range inside it.
      return next.create();
    }
    List<String> commands = new ArrayList<>();
    if (!equals(next)) {
      Map<String, List<String>> before = elements();
      next.elements()
          .forEach((set, after) -> {
            var difference = ListDifference.of(before.getOrDefault(set, List.of()), after);
            change("delete", set, difference.gone(), commands);
            change("add", set, difference.added(), commands);
          });
    }
    return commands;
  }

  /** Returns the desired elements of each set, formatted as nft lists them. */
  private Map<String, List<String>> elements() {
    List<Ip> nodes = isolation.nodes();
    return new TreeMap<>(
        Map.of(
            "bridges", isolation.overlays().stream().map(IsolationTable::bridge).toList(),
            "nodes", nodes.stream().filter(Ip::isV4).map(Ip::toString).toList(),
            "nodes6", nodes.stream().filter(ip -> !ip.isV4()).map(Ip::toString).toList(),
            "engines", ranges(isolation.engines(), true),
            "engines6", ranges(isolation.engines(), false),
            "mesh", keys(isolation.mesh()),
            "routers", keys(isolation.routers())));
  }

  private static List<String> ranges(List<Subnet> all, boolean v4) {
    return all.stream()
        .filter(range -> range.address().isV4() == v4)
        .map(range -> range.first() + "/" + range.prefix())
        .toList();
  }

  private static List<String> keys(List<PublishedPort> ports) {
    return ports.stream().map(NatTable::key).distinct().toList();
  }

  /**
   * Compares the intended elements of this table's nftables sets with the elements that the host
   * actually has, and returns the differences.
   */
  List<Difference> differences(NamespaceTools host) {
    List<Difference> found = new ArrayList<>();
    if (!isEmpty()) {
      Map<String, Map<String, String>> actual = NftListing.read(host.table("inet", NAME));
      elements()
          .forEach((set, elements) -> {
            Map<String, String> intended = new TreeMap<>();
            elements.forEach(element -> intended.put(element, ""));
            String place = "nftables of the host for scopes, " + set + " ";
            Differences.add(place, intended, actual.getOrDefault(set, Map.of()), found);
          });
    }
    return found;
  }
}
