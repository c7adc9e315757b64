package io.swarm4j.network.internal.kernel;

import io.swarm4j.network.dataplane.Difference;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Maintains the iptables rules that let the traffic of overlay networks pass on a host. The swarm's
 * own nftables tables cannot do this, because they cannot accept a packet that iptables drops.
 * {@link FilterTable} computes the rules and their positions. All methods block.
 *
 * <p>Two kinds of software drop this traffic. A Docker Engine drops packets that are forwarded to
 * containers, and packets from bridges on which it has no containers. A firewall such as ufw drops
 * the queries that containers send to the DNS server on their bridge.
 *
 * <p>A Docker Engine that uses nftables instead of iptables is not handled here. It is configured
 * through the options of its networks.
 */
final class HostFirewall {
  private static final Logger log = LoggerFactory.getLogger(HostFirewall.class);

  private final NamespaceTools host;
  private boolean hasBothBackEnds;

  HostFirewall(NamespaceTools host) {
    this.host = host;
  }

  /**
   * Adds or repositions the node's iptables rules, and returns whether any rule had to be changed.
   */
  boolean open() {
    boolean changed = false;
    for (Map.Entry<String, FilterTable> table : tables().entrySet()) {
      changed |= change(table.getKey(), table.getValue().forwarding());
      changed |= change(table.getKey(), table.getValue().queries());
    }
    return changed;
  }

  /**
   * Reports each iptables back end in which the rules that accept the swarm's forwarded traffic are
   * missing or misplaced. This can block published ports, or let traffic bypass the operator's own
   * rules.
   */
  List<Difference> differences() {
    List<Difference> found = new ArrayList<>();
    tables()
        .forEach((program, table) -> {
          if (!table.forwarding().isEmpty()) {
            String wanted =
                "rules that accept the traffic of the s4jb+ bridges, placed after the rules of"
                    + " DOCKER-USER and FORWARD";
            found.add(new Difference(program + ", chain " + FilterTable.FORWARD, wanted, ""));
          }
        });
    return found;
  }

  void close() {
    tables().forEach((program, table) -> change(program, table.removal()));
  }

  /**
   * Reads the filter table of each iptables back end. The result is keyed by the name of the back
   * end's program.
   */
  private Map<String, FilterTable> tables() {
    Map<String, FilterTable> tables = new LinkedHashMap<>();
    for (String program : backEnds()) {
      try {
        tables.put(program, FilterTable.parse(host.run(program, "-w", "-S")));
      } catch (KernelException absent) {
        log.trace("cannot list the rules of {}", program, absent);
      }
    }
    return tables;
  }

  /**
   * Returns the program of each iptables back end in use, because a packet must pass all of them.
   * The legacy back end is included only if its filter table exists, since listing that table would
   * create it.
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

  /**
   * Applies the changes atomically, and returns whether anything was changed. The update fails if
   * another program has modified the table since it was read, in which case the next check tries
   * again.
   */
  private boolean change(String program, List<String> changes) {
    if (changes.isEmpty()) {
      return false;
    }
    String input = "*filter\n" + String.join("\n", changes) + "\nCOMMIT\n";
    try {
      host.commands().run(host.namespace().command(program + "-restore", "-w", "-n"), input);
      return true;
    } catch (KernelException refused) {
      log.debug("{} rejected the node's firewall rules", program, refused);
      return false;
    }
  }
}
