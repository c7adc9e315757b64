package io.swarm4j.network.dataplane.kernel;

import io.swarm4j.network.dataplane.Difference;
import io.swarm4j.network.dataplane.kernel.NatTable.Family;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;

/**
 * The part of a host's {@link NatTable} that notices a firewall between tasks and their name
 * server. It notes the bridges from which queries have come of late, before and behind all filters.
 */
final class DroppedQueries {
  private static final String ASKED = "asked";
  private static final String HEARD = "heard";

  /** The sets whose elements come and go by themselves. */
  static final Set<String> SETS = Set.of(ASKED, HEARD);

  private static final int BEFORE_FILTERS = -1000;
  private static final int BEHIND_FILTERS = 1000;

  private DroppedQueries() {}

  /** The commands that add it to the table. */
  static List<String> create() {
    List<String> commands = new ArrayList<>(note(ASKED, BEFORE_FILTERS, 60));
    commands.addAll(note(HEARD, BEHIND_FILTERS, 61)); // never forgotten before its query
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
   * The bridges whose queries were all dropped in the last minute.
   *
   * @param table the elements of the host's table, by set
   */
  static List<Difference> differences(Map<String, Map<String, String>> table) {
    Set<String> dropped = bridges(table, ASKED);
    dropped.removeAll(bridges(table, HEARD));
    return dropped.stream()
        .map(
            bridge ->
                new Difference(
                    "the host's firewall, for the name server on " + bridge,
                    "a rule that accepts input from s4jb* to port 53, UDP and TCP,",
                    "one that drops it"))
        .toList();
  }

  /** An element is listed as {@code "s4jb4097" expires 59s}. */
  private static Set<String> bridges(Map<String, Map<String, String>> table, String set) {
    return table.getOrDefault(set, Map.of()).keySet().stream()
        .map(element -> element.split("\"", -1)[1])
        .collect(Collectors.toCollection(TreeSet::new));
  }
}
