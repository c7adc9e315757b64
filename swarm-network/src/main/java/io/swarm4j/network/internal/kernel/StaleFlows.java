package io.swarm4j.network.internal.kernel;

import io.swarm4j.network.internal.kernel.NatTable.Family;
import io.swarm4j.network.internal.kernel.NatTable.Kind;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;

/**
 * The rules of a {@link NatTable} that redirect a UDP flow to another task when the task that
 * served the flow is gone.
 *
 * <p>Connection tracking sends a flow to the same task for as long as the client keeps sending, and
 * nft cannot delete a connection tracking entry. These rules therefore put the flow's later packets
 * into another connection tracking zone, where the kernel treats them as a new flow. The rules
 * detect a stale flow only when one of its packets arrives, and that packet still goes to the old
 * task's address.
 */
final class StaleFlows {
  /**
   * The name of the nftables set of recently removed load balancer targets. Each element consists
   * of a service's virtual address or published port, and a task endpoint that no longer serves it.
   */
  private static final String GONE = "gone";

  /**
   * The name of the nftables set of published ports that recently got their first task. UDP flows
   * that began before then had no destination NAT applied, so they reach no task.
   */
  private static final String OPENED = "opened";

  /**
   * The name of the nftables map that holds the new connection tracking zone of each UDP flow that
   * was moved to another task.
   */
  private static final String MOVED = "moved";

  /** The name of the chain that assigns a new connection tracking zone to a flow. */
  private static final String MOVE = "move";

  /**
   * The names of this class's nftables sets and maps. The kernel deletes their elements
   * automatically after a timeout.
   */
  static final Set<String> SETS = Set.of(GONE, OPENED, MOVED);

  /**
   * The lifetime of the elements in this class's nftables sets. It is longer than the time for
   * which the kernel's connection tracking remembers an idle UDP flow.
   */
  private static final String TIMEOUT = "timeout 5m;";

  private static final int BEFORE_TRACKING = -290;
  private static final int AFTER_NAT = -90;
  private static final String UDP = "meta l4proto udp ";
  private static final String UDP_NUMBER = "17";
  private static final String AND = " . ";

  private StaleFlows() {}

  /**
   * Returns the nft commands that add the sets and chains for redirecting stale UDP flows to the
   * host's NAT table. A flow is stale if connection tracking still sends it to a removed task, or
   * to no task at all.
   */
  static List<String> createInHost() {
    Family family = Family.V4;
    List<String> commands = new ArrayList<>();
    commands.add(family.add("set", OPENED, "{ type inet_service; " + TIMEOUT + " }"));
    List<String> stale =
        List.of(
            "ct status dnat ct original proto-dst . ip daddr @" + GONE,
            "udp dport @"
                + OPENED
                + " iifname != \"lo\" fib daddr type local"
                + " ct status & (dnat | seen-reply | confirmed) == confirmed");
    commands.addAll(create(family, "inet_service", List.of("prerouting", "output"), stale));
    return commands;
  }

  /** Returns the nft commands that add the sets and chains to a task's table. */
  static List<String> createInTask(Family family) {
    String stale =
        String.format(Locale.ROOT, "ct original %1$s daddr . %1$s daddr @", family.word) + GONE;
    return create(family, family.type, List.of("output"), List.of(stale));
  }

  private static List<String> create(
      Family family, String frontend, List<String> hooks, List<String> stale) {
    String packet = "udp sport . udp dport";
    String flow = "ct original proto-src . ct original proto-dst";
    // Only IPv4 keys include the addresses, because nft 1.0.6 aborts on keys longer than 16 bytes.
    if (family == Family.V4) {
      packet += " . ip saddr . ip daddr";
      flow += " . ct original ip saddr . ct original ip daddr";
    }
    String entry = "@" + MOVED + " { " + flow + " : ";
    List<String> commands = new ArrayList<>();
    commands.add(
        family.add("set", GONE, "{ type " + frontend + AND + family.type + "; " + TIMEOUT + " }"));
    commands.add(
        family.add(
            "map",
            MOVED,
            "{ typeof " + packet + " : ct zone; flags dynamic; size 65535; " + TIMEOUT + " }"));
    commands.add(family.add("chain", MOVE, ""));
    commands.add(family.add("rule", MOVE, UDP + "delete " + entry + "0 }"));
    commands.add(
        family.add("rule", MOVE, UDP + "add " + entry + "numgen inc mod 60000 offset 1 }"));
    List<String> checks = new ArrayList<>();
    stale.forEach(
        condition -> checks.add(UDP + "ct direction original " + condition + " goto " + MOVE));
    checks.add(UDP + "ct status dnat ct original zone != 0 update " + entry + "ct original zone }");
    for (String hook : hooks) {
      String zone = "ct original zone set " + packet + " map @" + MOVED;
      commands.addAll(family.addFilter("zone_" + hook, hook, BEFORE_TRACKING, List.of(zone)));
      commands.addAll(family.addFilter("stale_" + hook, hook, AFTER_NAT, checks));
    }
    return commands;
  }

  /**
   * Returns the nft commands that record two kinds of change between two versions of the host's NAT
   * table. The commands record each endpoint that was removed from a published UDP port, and each
   * such port that got its first endpoint. The nftables rules use these records to detect UDP flows
   * that no longer lead to a task.
   */
  static List<String> changesInHost(NatTable before, NatTable after) {
    Set<String> old = udpPorts(before);
    Set<String> next = udpPorts(after);
    List<String> commands = changes(Family.V4, old, next, _ -> true);
    Set<String> opened = frontends(next);
    opened.removeAll(frontends(old));
    // Deletes the newly served UDP ports from the nft set before adding them, so that a port that
    // is already in the set gets a new timeout.
    commands.addAll(remove(Family.V4, OPENED, opened));
    commands.addAll(Family.V4.elements("add", OPENED, opened));
    return commands;
  }

  /**
   * Returns the nft commands that note which endpoints were removed from virtual addresses when a
   * task's NAT table changes from {@code before} to {@code after}. UDP flows to those endpoints can
   * then be moved to other endpoints.
   */
  static List<String> changesInTask(NatTable before, NatTable after) {
    return changes(
        before.family(),
        virtualAddresses(before),
        virtualAddresses(after),
        pair -> before.hasVirtual(first(pair)));
  }

  /**
   * Returns the nft commands that update the set of removed endpoints, which the nftables rules use
   * to detect stale flows. Each element pairs an endpoint with the virtual address or published
   * port that it served. Pairs that are only in {@code before} are added to the set. Pairs that are
   * only in {@code after} are deleted from the set.
   *
   * @param mayBeBack tests whether a new pair may also have existed recently. Only such a pair can
   *     be in the set
   */
  private static List<String> changes(
      Family family, Set<String> before, Set<String> after, Predicate<String> mayBeBack) {
    List<String> gone = before.stream().filter(pair -> !after.contains(pair)).toList();
    List<String> back =
        after.stream().filter(pair -> !before.contains(pair)).filter(mayBeBack).toList();
    List<String> commands = new ArrayList<>(family.elements("add", GONE, gone));
    commands.addAll(remove(family, GONE, back));
    return commands;
  }

  /** Returns all pairs of a virtual address and one of its endpoints in the table. */
  private static Set<String> virtualAddresses(NatTable table) {
    Set<String> pairs = new TreeSet<>();
    table.forEachSlot(Kind.VIP, (key, endpoint) -> pairs.add(first(key) + AND + endpoint));
    return pairs;
  }

  /** Returns one (port, address) pair for each endpoint of each published UDP port in the table. */
  private static Set<String> udpPorts(NatTable table) {
    Set<String> pairs = new TreeSet<>();
    for (Kind kind : List.of(Kind.PORT, Kind.BOUND)) {
      table.forEachSlot(
          kind,
          (key, endpoint) -> {
            // Splits the key of the nft map into its fields. The last three fields are the
            // protocol, the port and the number of the load-balancing entry.
            List<String> parts = List.of(key.split(" \\. ", -1));
            if (parts.get(parts.size() - 3).equals(UDP_NUMBER)) {
              pairs.add(parts.get(parts.size() - 2) + AND + first(endpoint));
            }
          });
    }
    return pairs;
  }

  private static Set<String> frontends(Set<String> pairs) {
    Set<String> frontends = new TreeSet<>();
    pairs.forEach(pair -> frontends.add(first(pair)));
    return frontends;
  }

  private static String first(String pair) {
    return pair.substring(0, pair.indexOf(AND));
  }

  /**
   * Returns the nft commands that remove elements from a set. The elements are added first, because
   * deleting a missing element fails.
   */
  private static List<String> remove(Family family, String set, Collection<String> elements) {
    List<String> commands = new ArrayList<>(family.elements("add", set, elements));
    commands.addAll(family.elements("delete", set, elements));
    return commands;
  }
}
