package io.swarm4j.network.internal.kernel;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * A snapshot of the iptables filter table. Its methods compute the changes that put this node's
 * rules in the right positions. All changes are lines for {@code iptables-restore --noflush}.
 *
 * <p>This node keeps its {@code ACCEPT} rules in chains of its own, and adds jumps to these chains.
 * The jumps come after the operator's rules. If the operator uses a catch-all rule as the default
 * policy, the jumps come before that rule, as Docker's rules do.
 *
 * @param chains the rules of each chain, without the leading {@code -A CHAIN}
 * @param strict the built-in chains whose policy is not {@code ACCEPT}
 */
record FilterTable(Map<String, List<String>> chains, List<String> strict) {
  static final String FORWARD = "SWARM4J-FORWARD";
  static final String INPUT = "SWARM4J-INPUT";

  private static final String OPERATORS = "DOCKER-USER";
  private static final String COMMENT = "-m comment --comment swarm4j -j ";

  /**
   * The iptables match expressions for traffic to published ports, including ports that the Docker
   * Engine publishes, and for the replies.
   */
  private static final List<String> PUBLISHED =
      List.of(
          "-o s4jb+ -m conntrack --ctstate DNAT",
          "-i s4jb+ -m conntrack --ctstate RELATED,ESTABLISHED",
          "-i s4jb+ -m conntrack --ctstate DNAT");

  /**
   * Matches traffic between overlay bridges. iptables can accept all of it, because the nftables
   * table isolates the overlay networks from each other.
   */
  private static final String BRIDGED = "-i s4jb+ -o s4jb+";

  /**
   * The match expressions for DNS queries from tasks. They match only the bridge's own address, so
   * other DNS servers on the host stay behind the firewall.
   */
  private static final List<String> QUERIES =
      List.of(
          "-i s4jb+ -p udp -m udp --dport 53 -m addrtype --dst-type LOCAL --limit-iface-in",
          "-i s4jb+ -p tcp -m tcp --dport 53 -m addrtype --dst-type LOCAL --limit-iface-in");

  /** The chains in which the various Docker Engine versions drop traffic between their bridges. */
  private static final List<String> ISOLATION =
      List.of("DOCKER-ISOLATION-STAGE-1", "DOCKER-INTERNAL", "DOCKER");

  private static final Pattern TARGET = Pattern.compile("(?:^| )-[jg] (\\S+)[^\"]*$");

  /**
   * Matches a rule that applies to all new connections, regardless of interface, address and port.
   */
  private static final Pattern CATCH_ALL =
      Pattern.compile(
          "(?:(?:! -i lo|-p (?:tcp|udp)|-m (?:tcp|udp|state|conntrack)|--(?:ct)?state \\S*NEW\\S*"
              + "|-m comment --comment (?:\"[^\"]*\"|\\S+)) )*-[jg] .*");

  /** Parses the output of {@code iptables -S}. */
  static FilterTable parse(String listing) {
    Map<String, List<String>> chains = new LinkedHashMap<>();
    List<String> strict = new ArrayList<>();
    for (String line : listing.lines().filter(each -> each.matches("-[PNA] \\S.*")).toList()) {
      String[] words = line.strip().split(" ", 3);
      List<String> rules = chains.computeIfAbsent(words[1], _ -> new ArrayList<>());
      String rest = words.length > 2 ? words[2] : "";
      if (words[0].equals("-A")) {
        rules.add(rest);
      } else if (words[0].equals("-P") && !rest.equals("ACCEPT")) {
        strict.add(words[1]);
      }
    }
    return new FilterTable(chains, strict);
  }

  /**
   * Returns the changes that let the traffic of published ports and overlay networks pass, or an
   * empty list if the rules are in place.
   */
  List<String> forwarding() {
    List<String> changes = new ArrayList<>();
    if (!filters("FORWARD") && !chains.containsKey(OPERATORS)) {
      return changes;
    }
    List<String> others = others("FORWARD");
    List<String> own = new ArrayList<>();
    if (chains.containsKey(OPERATORS) && !others.contains("-j " + OPERATORS)) {
      // Jumps to DOCKER-USER from the node's own chain, so that the operator's rules there still
      // apply. The Docker Engine's own jump is missing, because the FORWARD chain was flushed.
      own.add("-j " + OPERATORS);
    }
    own.addAll(ending(PUBLISHED, "-j ACCEPT"));
    own.add(BRIDGED + " -j ACCEPT");
    fill(FORWARD, own, changes);
    int engine = last(others, rule -> target(rule).startsWith("DOCKER"));
    place(
        "FORWARD", List.of(COMMENT + FORWARD), first(others, engine + 1, this::isPolicy), changes);
    for (String chain : ISOLATION) {
      if (others(chain).stream().anyMatch(FilterTable::isolates)) {
        place(chain, ending(PUBLISHED, COMMENT + "RETURN"), 0, changes);
      }
    }
    // Remove the rules that version 0.2.0 added to DOCKER-USER.
    place(OPERATORS, List.of(), 0, changes);
    return changes;
  }

  /**
   * Returns the iptables changes that allow the DNS queries of tasks to reach the DNS server.
   * Returns an empty list if no change is needed.
   */
  List<String> queries() {
    List<String> changes = new ArrayList<>();
    if (filters("INPUT")) {
      fill(INPUT, ending(QUERIES, "-j ACCEPT"), changes);
      place("INPUT", List.of(COMMENT + INPUT), first(others("INPUT"), 0, this::isPolicy), changes);
    }
    return changes;
  }

  /** Returns the iptables commands that delete all rules and chains that this node has added. */
  List<String> removal() {
    List<String> changes = new ArrayList<>();
    chains.keySet().forEach(chain -> place(chain, List.of(), 0, changes));
    for (String own : List.of(FORWARD, INPUT)) {
      if (chains.containsKey(own)) {
        changes.addAll(List.of("-F " + own, "-X " + own));
      }
    }
    return changes;
  }

  /**
   * Returns whether a built-in iptables chain can drop packets, through its policy or its rules. If
   * it cannot, this node does not need to add rules that accept the swarm's traffic, and should not
   * create the chain just to hold them.
   */
  private boolean filters(String chain) {
    return strict.contains(chain) || !rules(chain).isEmpty();
  }

  private List<String> rules(String chain) {
    return chains.getOrDefault(chain, List.of());
  }

  private List<String> others(String chain) {
    return rules(chain).stream().filter(rule -> !rule.contains(COMMENT)).toList();
  }

  private void fill(String chain, List<String> wanted, List<String> changes) {
    if (!wanted.equals(rules(chain))) {
      changes.add(":" + chain + " - [0:0]");
      wanted.forEach(rule -> changes.add("-A " + chain + " " + rule));
    }
  }

  /**
   * Appends to {@code changes} the iptables commands that place this node's rules in a chain that
   * another program owns. The commands delete the node's existing rules from the chain and insert
   * the rules in {@code own}.
   *
   * @param after the number of the other program's rules that must come before the node's rules
   */
  private void place(String chain, List<String> own, int after, List<String> changes) {
    List<String> wanted = new ArrayList<>(others(chain));
    wanted.addAll(after, own);
    if (!wanted.equals(rules(chain))) {
      rules(chain).stream()
          .filter(rule -> rule.contains(COMMENT))
          .forEach(rule -> changes.add("-D " + chain + " " + rule));
      for (int i = 0; i < own.size(); i++) {
        changes.add("-I " + chain + " " + (after + i + 1) + " " + own.get(i));
      }
    }
  }

  /**
   * Returns whether a rule drops or rejects all packets that reach it, directly or through the
   * chain that it jumps to. The recursion terminates because iptables chains have no cycles.
   */
  private boolean isPolicy(String rule) {
    String target = target(rule);
    return CATCH_ALL.matcher(rule).matches()
        && (target.equals("DROP")
            || target.equals("REJECT")
            || rules(target).stream().anyMatch(this::isPolicy));
  }

  private static boolean isolates(String rule) {
    return !Set.of("ACCEPT", "RETURN").contains(target(rule));
  }

  private static String target(String rule) {
    Matcher target = TARGET.matcher(rule);
    return target.find() ? target.group(1) : "";
  }

  private static List<String> ending(List<String> matches, String end) {
    return matches.stream().map(match -> match + " " + end).toList();
  }

  /**
   * Returns the index of the first matching rule at or after {@code from}, or the number of rules
   * if none matches.
   */
  private static int first(List<String> rules, int from, Predicate<String> wanted) {
    int index = from;
    while (index < rules.size() && !wanted.test(rules.get(index))) {
      index++;
    }
    return index;
  }

  /** Returns the index of the last matching rule, or -1 if none matches. */
  private static int last(List<String> rules, Predicate<String> wanted) {
    int index = rules.size() - 1;
    while (index >= 0 && !wanted.test(rules.get(index))) {
      index--;
    }
    return index;
  }
}
