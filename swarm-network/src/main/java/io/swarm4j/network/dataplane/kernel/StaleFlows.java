package io.swarm4j.network.dataplane.kernel;

import io.swarm4j.network.dataplane.kernel.NatTable.Family;
import io.swarm4j.network.dataplane.kernel.NatTable.Kind;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;

/**
 * The part of a {@link NatTable} that balances flows of datagrams anew once their task is gone.
 *
 * <p>Connection tracking keeps a flow where it is for as long as its sender keeps sending, and nft
 * cannot delete a flow. It can put the flow's next packets into another zone, where they begin a
 * new one. The packet that shows a flow to be stale still goes the former way.
 */
final class StaleFlows {
  /** Virtual addresses or published ports, each with an endpoint that has just left it. */
  private static final String GONE = "gone";

  /** Published ports that have just got endpoints: earlier flows to them lead nowhere. */
  private static final String OPENED = "opened";

  /** The zones of flows that were stale. */
  private static final String MOVED = "moved";

  /** The chain that gives a flow the next zone. */
  private static final String MOVE = "move";

  /** The sets whose elements come and go by themselves. */
  static final Set<String> SETS = Set.of(GONE, OPENED, MOVED);

  /** Longer than the kernel remembers a silent flow. */
  private static final String TIMEOUT = "timeout 5m;";

  private static final int BEFORE_TRACKING = -290;
  private static final int AFTER_NAT = -90;
  private static final String UDP = "meta l4proto udp ";
  private static final String UDP_NUMBER = "17";
  private static final String AND = " . ";

  private StaleFlows() {}

  /** The commands that add it to the table of a host. */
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

  /** The commands that add it to a table of a task. */
  static List<String> createInTask(Family family) {
    String stale =
        String.format(Locale.ROOT, "ct original %1$s daddr . %1$s daddr @", family.word) + GONE;
    return create(family, family.type, List.of("output"), List.of(stale));
  }

  private static List<String> create(
      Family family, String frontend, List<String> hooks, List<String> stale) {
    String packet = "udp sport . udp dport";
    String flow = "ct original proto-src . ct original proto-dst";
    if (family == Family.V4) { // nft 1.0.6 aborts at keys of more than 16 bytes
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

  /** The commands that go with a change of a host's table. */
  static List<String> changesInHost(NatTable before, NatTable after) {
    Set<String> old = udpPorts(before);
    Set<String> next = udpPorts(after);
    List<String> commands = changes(Family.V4, old, next, pair -> true);
    Set<String> opened = frontends(next);
    opened.removeAll(frontends(old));
    commands.addAll(remove(Family.V4, OPENED, opened)); // for their time to begin anew
    commands.addAll(Family.V4.elements("add", OPENED, opened));
    return commands;
  }

  /** The commands that go with a change of a task's table. */
  static List<String> changesInTask(NatTable before, NatTable after) {
    return changes(
        before.family(),
        virtualAddresses(before),
        virtualAddresses(after),
        pair -> before.hasVirtual(first(pair)));
  }

  /**
   * @param mayBeBack whether a pair that is new can have been there a moment ago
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

  /** Pairs of a virtual address and an endpoint. */
  private static Set<String> virtualAddresses(NatTable table) {
    Set<String> pairs = new TreeSet<>();
    table.forEachSlot(Kind.VIP, (key, endpoint) -> pairs.add(first(key) + AND + endpoint));
    return pairs;
  }

  /** Pairs of a published UDP port and the address of an endpoint. */
  private static Set<String> udpPorts(NatTable table) {
    Set<String> pairs = new TreeSet<>();
    for (Kind kind : List.of(Kind.PORT, Kind.BOUND)) {
      table.forEachSlot(
          kind,
          (key, endpoint) -> {
            List<String> parts = List.of(key.split(" \\. ", -1)); // ... protocol, port, slot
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

  /** Whether they are there or not. */
  private static List<String> remove(Family family, String set, Collection<String> elements) {
    List<String> commands = new ArrayList<>(family.elements("add", set, elements));
    commands.addAll(family.elements("delete", set, elements));
    return commands;
  }
}
