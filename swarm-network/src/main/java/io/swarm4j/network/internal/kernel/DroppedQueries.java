package io.swarm4j.network.internal.kernel;

import io.swarm4j.network.dataplane.Difference;
import io.swarm4j.network.internal.kernel.NatTable.Family;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;

/**
 * Detects a host firewall that drops the DNS queries of tasks. This class adds two sets to the
 * host's {@link NatTable}, which record the bridges from which queries have recently arrived. One
 * set is filled before all filter chains, and the other after them. A bridge that is only in the
 * first set has had its queries dropped.
 */
final class DroppedQueries {
  private static final String SEEN_BEFORE_FILTERS = "asked";
  private static final String SEEN_AFTER_FILTERS = "heard";

  /**
   * The names of the two nftables sets that record the bridges from which DNS queries arrive, one
   * before and one after the host's firewall. The kernel adds and expires their elements
   * automatically.
   */
  static final Set<String> SETS = Set.of(SEEN_BEFORE_FILTERS, SEEN_AFTER_FILTERS);

  private static final int BEFORE_FILTERS = -1000;
  private static final int BEHIND_FILTERS = 1000;

  private DroppedQueries() {}

  /**
   * Returns the nft commands that add two sets to the host's table, and the chains that fill them.
   * The sets record the bridges from which DNS queries arrive, one before the firewall's filter
   * chains and one after them.
   */
  static List<String> create() {
    List<String> commands = new ArrayList<>(note(SEEN_BEFORE_FILTERS, BEFORE_FILTERS, 60));
    // Entries in the HEARD set expire one second later than those in the ASKED set. A query that
    // passed the firewall therefore never appears only in ASKED, where it would look like a dropped
    // query.
    commands.addAll(note(SEEN_AFTER_FILTERS, BEHIND_FILTERS, 61));
    return commands;
  }

  private static List<String> note(String set, int priority, int seconds) {
    String content = "{ type ifname; flags dynamic; timeout " + seconds + "s; }";
    String rule =
        "udp dport 53 iifname \"s4jb*\" fib daddr . iif type local update @" + set + " { iifname }";
    List<String> commands = new ArrayList<>(List.of(Family.V4.add("set", set, content)));
    commands.addAll(Family.V4.addFilter("note_" + set, "input", priority, List.of(rule)));
    return commands;
  }

  /**
   * Reports the network bridges for which the host's firewall has dropped all DNS queries during
   * the last minute. Each result describes the firewall rule that is needed and the one that is in
   * effect.
   *
   * @param table the contents of the host's nftables table, as the elements of each set by the
   *     set's name
   */
  static List<Difference> differences(Map<String, Map<String, String>> table) {
    Set<String> dropped = bridges(table, SEEN_BEFORE_FILTERS);
    dropped.removeAll(bridges(table, SEEN_AFTER_FILTERS));
    return dropped.stream()
        .map(bridge ->
            new Difference(
                "the host's firewall for DNS queries from bridge " + bridge,
                "a rule that accepts input from s4jb* to port 53 over UDP and TCP",
                "a rule that drops the queries"))
        .toList();
  }

  /**
   * Returns the bridge names in a set. nft lists each element in the form {@code "s4jb4097" expires
   * 59s}.
   */
  private static Set<String> bridges(Map<String, Map<String, String>> table, String set) {
    return table.getOrDefault(set, Map.of()).keySet().stream()
        .map(element -> element.split("\"", -1)[1])
        .collect(Collectors.toCollection(TreeSet::new));
  }
}
