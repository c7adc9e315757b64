package io.swarm4j.network.dataplane.kernel;

import io.swarm4j.network.dataplane.Difference;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The rules that overlays need in the iptables of a host, where a packet that is dropped stays so
 * whatever a table of ours says. Blocks.
 *
 * <p>A Docker Engine drops what is forwarded to containers, and from bridges on which it has none;
 * it leaves the chain DOCKER-USER to others. One that makes its firewall by nftables has no such
 * chain, and is told by the options of its networks instead. A firewall such as ufw drops what
 * containers ask the name server on their bridge.
 */
final class HostFirewall {
  private static final Logger log = LoggerFactory.getLogger(HostFirewall.class);
  private static final String OURS = "--comment swarm4j";

  /** Our rules of one chain. */
  private record Chain(String name, List<String> matches) {
    Stream<String> rules() {
      return matches.stream()
          .map(match -> name + " " + match + " -m comment " + OURS + " -j ACCEPT");
    }
  }

  /** What published ports lead to, the engine's own among them, and the replies. */
  private static final Chain FORWARDED =
      new Chain(
          "DOCKER-USER",
          List.of(
              "-o s4jb+ -m conntrack --ctstate DNAT",
              "-i s4jb+ -m conntrack --ctstate RELATED,ESTABLISHED",
              "-i s4jb+ -m conntrack --ctstate DNAT"));

  /** Only at the bridge's own address: other name servers of the host stay behind its firewall. */
  private static final Chain QUERIES =
      new Chain(
          "INPUT",
          List.of(
              "-i s4jb+ -p udp --dport 53 -m addrtype --dst-type LOCAL --limit-iface-in",
              "-i s4jb+ -p tcp --dport 53 -m addrtype --dst-type LOCAL --limit-iface-in"));

  private final NetworkNamespace namespace;
  private final CommandRunner commands;

  HostFirewall(NetworkNamespace namespace, CommandRunner commands) {
    this.namespace = namespace;
    this.commands = commands;
  }

  /** Inserts the rules that are missing; returns whether there were any. */
  boolean open() {
    boolean inserted = open(FORWARDED);
    try {
      inserted |= open(QUERIES);
    } catch (KernelException unsupported) {
      // Most hosts need no such rules; DroppedQueries tells of those that do.
      log.debug("iptables takes no rules for name servers", unsupported);
    }
    return inserted;
  }

  private boolean open(Chain chain) {
    if (!lacksRules(chain)) {
      return false;
    }
    List<String> missing = chain.rules().filter(rule -> !succeeds("-C " + rule)).toList();
    missing.forEach(rule -> iptables("-I " + rule));
    return !missing.isEmpty();
  }

  /** A chain that accepts everything needs none, and is not brought into being for them. */
  private boolean lacksRules(Chain chain) {
    try {
      List<String> present = iptables("-S " + chain.name()).lines().toList();
      return !present.equals(List.of("-P " + chain.name() + " ACCEPT"))
          && present.stream().filter(rule -> rule.contains(OURS)).count() < chain.matches().size();
    } catch (KernelException noSuchChainOrProgram) {
      return false;
    }
  }

  /** What keeps published ports from answering. */
  List<Difference> differences() {
    return lacksRules(FORWARDED)
        ? List.of(new Difference("iptables, chain " + FORWARDED.name(), "rules for s4jb+", ""))
        : List.of();
  }

  void close() {
    for (String rule : Stream.of(FORWARDED, QUERIES).flatMap(Chain::rules).toList()) {
      while (succeeds("-D " + rule)) {
        // it may have been inserted twice
      }
    }
  }

  private boolean succeeds(String arguments) {
    try {
      iptables(arguments);
      return true;
    } catch (KernelException noSuchRuleOrProgram) {
      return false;
    }
  }

  private String iptables(String arguments) {
    List<String> command = new ArrayList<>(List.of("iptables", "-w"));
    command.addAll(List.of(arguments.split(" ", -1)));
    return commands.run(namespace.command(command.toArray(String[]::new)), "");
  }
}
