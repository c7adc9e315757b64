package io.swarm4j.network.dataplane.kernel;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The filter table of iptables, and where the node's rules belong in it. All changes are lines for
 * {@code iptables-restore --noflush}.
 *
 * <p>The node accepts packets only in chains of its own. The jumps to these follow the operator's
 * rules, except for a default policy that is written as a rule. Docker's rules precede such a one,
 * too.
 *
 * @param chains the rules of each chain, without the leading {@code -A CHAIN}
 * @param strict the built-in chains whose policy is not to accept
 */
record FilterTable(Map<String, List<String>> chains, List<String> strict) {
  static final String FORWARD = "SWARM4J-FORWARD";
  static final String INPUT = "SWARM4J-INPUT";

  private static final String OPERATORS = "DOCKER-USER";
  private static final String COMMENT = "-m comment --comment swarm4j -j ";

  /** What published ports lead to, the engine's own among them, and the replies. */
  private static final List<String> PUBLISHED =
      List.of(
          "-o s4jb+ -m conntrack --ctstate DNAT",
          "-i s4jb+ -m conntrack --ctstate RELATED,ESTABLISHED",
          "-i s4jb+ -m conntrack --ctstate DNAT");

  /** The table of nftables keeps overlays apart. */
  private static final String BRIDGED = "-i s4jb+ -o s4jb+";

  /** Only at the bridge's own address: other name servers of the host stay behind its firewall. */
  private static final List<String> QUERIES =
      List.of(
          "-i s4jb+ -p udp -m udp --dport 53 -m addrtype --dst-type LOCAL --limit-iface-in",
          "-i s4jb+ -p tcp -m tcp --dport 53 -m addrtype --dst-type LOCAL --limit-iface-in");

  /** Where versions of the engine drop what passes from one of their bridges to another. */
  private static final List<String> ISOLATION =
      List.of("DOCKER-ISOLATION-STAGE-1", "DOCKER-INTERNAL", "DOCKER");

  private static final Pattern TARGET = Pattern.compile("(?:^| )-[jg] (\\S+)[^\"]*$");

  /** A rule for all new connections, whatever their interface, address and port. */
  private static final Pattern CATCH_ALL =
      Pattern.compile(
          "(?:(?:! -i lo|-p (?:tcp|udp)|-m (?:tcp|udp|state|conntrack)|--(?:ct)?state \\S*NEW\\S*"
              + "|-m comment --comment (?:\"[^\"]*\"|\\S+)) )*-[jg] .*");

  /** Reads what {@code iptables -S} writes. */
  static FilterTable parse(String listing) {
    Map<String, List<String>> chains = new LinkedHashMap<>();
    List<String> strict = new ArrayList<>();
    for (String line : listing.lines().filter(each -> each.matches("-[PNA] \\S.*")).toList()) {
      String[] words = line.strip().split(" ", 3);
      List<String> rules = chains.computeIfAbsent(words[1], name -> new ArrayList<>());
      String rest = words.length > 2 ? words[2] : "";
      if (words[0].equals("-A")) {
        rules.add(rest);
      } else if (words[0].equals("-P") && !rest.equals("ACCEPT")) {
        strict.add(words[1]);
      }
    }
    return new FilterTable(chains, strict);
  }

  /** What it takes for published ports and overlays; empty if all is in place. */
  List<String> forwarding() {
    List<String> changes = new ArrayList<>();
    if (!filters("FORWARD") && !chains.containsKey(OPERATORS)) {
      return changes;
    }
    List<String> others = others("FORWARD");
    List<String> own = new ArrayList<>();
    if (chains.containsKey(OPERATORS) && !others.contains("-j " + OPERATORS)) {
      own.add("-j " + OPERATORS); // a flush has taken the engine's jump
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
    place(OPERATORS, List.of(), 0, changes); // version 0.2.0 had its rules there
    return changes;
  }

  /** What it takes for tasks to reach their name server; empty if all is in place. */
  List<String> queries() {
    List<String> changes = new ArrayList<>();
    if (filters("INPUT")) {
      fill(INPUT, ending(QUERIES, "-j ACCEPT"), changes);
      place("INPUT", List.of(COMMENT + INPUT), first(others("INPUT"), 0, this::isPolicy), changes);
    }
    return changes;
  }

  /** What removes all that is the node's. */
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

  /** A chain that accepts everything needs no rules, and is not brought into being for them. */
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

  /** Makes these the node's only rules in a chain of others, after so many of their rules. */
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

  /** Whether a rule refuses all that gets to it, itself or by its chain. Chains have no cycles. */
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

  /** The number of rules if none matches. */
  private static int first(List<String> rules, int from, Predicate<String> wanted) {
    int index = from;
    while (index < rules.size() && !wanted.test(rules.get(index))) {
      index++;
    }
    return index;
  }

  /** -1 if none matches. */
  private static int last(List<String> rules, Predicate<String> wanted) {
    int index = rules.size() - 1;
    while (index >= 0 && !wanted.test(rules.get(index))) {
      index--;
    }
    return index;
  }
}
