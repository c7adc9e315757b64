package io.swarm4j.network.dataplane.kernel;

import io.swarm4j.network.dataplane.Difference;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps the rules that overlays need in the iptables of a host, where a packet that is dropped
 * stays so whatever a table of ours says. {@link FilterTable} tells which, and where. Blocks.
 *
 * <p>A Docker Engine drops what is forwarded to containers, and from bridges on which it has none.
 * One that makes its firewall by nftables is told by the options of its networks instead. A
 * firewall such as ufw drops what containers ask the name server on their bridge.
 */
final class HostFirewall {
  private static final Logger log = LoggerFactory.getLogger(HostFirewall.class);

  private final NamespaceTools host;
  private boolean hasBothBackEnds;

  HostFirewall(NamespaceTools host) {
    this.host = host;
  }

  /** Puts the rules in their places; returns whether any was missing or elsewhere. */
  boolean open() {
    boolean changed = false;
    for (Map.Entry<String, FilterTable> table : tables().entrySet()) {
      changed |= change(table.getKey(), table.getValue().forwarding());
      changed |= change(table.getKey(), table.getValue().queries());
    }
    return changed;
  }

  /** What keeps published ports from answering, or the operator's rules from counting. */
  List<Difference> differences() {
    List<Difference> found = new ArrayList<>();
    tables()
        .forEach(
            (program, table) -> {
              if (!table.forwarding().isEmpty()) {
                String wanted = "rules for s4jb+ after those of DOCKER-USER and FORWARD";
                found.add(new Difference(program + ", chain " + FilterTable.FORWARD, wanted, ""));
              }
            });
    return found;
  }

  void close() {
    tables().forEach((program, table) -> change(program, table.removal()));
  }

  /** By the program that changes them. */
  private Map<String, FilterTable> tables() {
    Map<String, FilterTable> tables = new LinkedHashMap<>();
    for (String program : backEnds()) {
      try {
        tables.put(program, FilterTable.parse(host.run(program, "-w", "-S")));
      } catch (KernelException absent) {
        log.trace("{} has no rules to list", program, absent);
      }
    }
    return tables;
  }

  /**
   * The program of each back end of iptables: a packet has to pass both. The legacy one is not
   * asked unless it is in use, because that would bring its table into being.
   */
  private List<String> backEnds() {
    hasBothBackEnds =
        hasBothBackEnds || !host.run("sh", "-c", "command -v iptables-nft || true").isBlank();
    if (!hasBothBackEnds) {
      return List.of("iptables");
    }
    return isLegacyInUse() ? List.of("iptables-nft", "iptables-legacy") : List.of("iptables-nft");
  }

  private boolean isLegacyInUse() {
    try {
      return host.procNet("ip_tables_names").contains("filter");
    } catch (KernelException unreadable) {
      return false;
    }
  }

  /** In one step. It fails if others have changed the table since: the next check tries again. */
  private boolean change(String program, List<String> changes) {
    if (changes.isEmpty()) {
      return false;
    }
    String input = "*filter\n" + String.join("\n", changes) + "\nCOMMIT\n";
    try {
      host.commands().run(host.namespace().command(program + "-restore", "-w", "-n"), input);
      return true;
    } catch (KernelException refused) {
      log.debug("{} does not take the node's rules", program, refused);
      return false;
    }
  }
}
