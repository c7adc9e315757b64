package io.swarm4j.network.internal.kernel;

import io.swarm4j.network.internal.kernel.NatTable.Family;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;

/**
 * The nftables rules that enforce IPsec on encrypted overlay networks. They have tables of their
 * own, so that hosts without encrypted networks do not run their hooks.
 *
 * <p>The table of the family {@code bridge} marks each outgoing frame. The frame needs that mark to
 * pass the {@link Gate} of the VXLAN device, and the same mark selects the IPsec policy. The table
 * of the family {@code ip} or {@code ip6} drops a packet that no policy encrypts, or that arrives
 * unencrypted. It marks decrypted packets for the gate. The table of the family {@code inet}
 * repeats these checks, so that the loss of one table together with the policies does not release
 * plain text.
 *
 * @param networks the VXLAN identifiers of the encrypted networks, formatted as nft lists them
 * @param path the address family of the packets between the nodes
 */
record EncryptionTable(Set<String> networks, int port, Family path) {
  static final String NAME = "swarm4j_esp";

  private static final int EARLY = -300;

  /** A hook priority after the NAT rules and the packet marks of other programs. */
  private static final int LATE = 2000;

  /**
   * The nft expression for a packet's VXLAN identifier, which follows eight bytes of UDP header and
   * four bytes of VXLAN header.
   */
  private static final String VNI = "@th,96,24";

  /**
   * Returns the nftables table that enforces IPsec on the encrypted overlay networks of a
   * configuration.
   */
  static EncryptionTable of(KernelConfig config, int port, Family path) {
    return new EncryptionTable(
        config.overlays().stream()
            .filter(KernelConfig.Overlay::encrypted)
            .map(overlay -> String.format(Locale.ROOT, "0x%x", overlay.vni()))
            .collect(Collectors.toCollection(TreeSet::new)),
        port,
        path);
  }

  /** Returns a table that covers the networks of both this table and {@code other}. */
  EncryptionTable with(EncryptionTable other) {
    Set<String> all = new TreeSet<>(networks);
    all.addAll(other.networks);
    return new EncryptionTable(all, port, path);
  }

  /**
   * Returns the nft commands that replace the existing tables. If there are no encrypted networks,
   * the commands only delete the tables.
   */
  List<String> create() {
    List<String> commands = new ArrayList<>();
    for (String family : List.of("bridge", path.word, "inet")) {
      String table = family + " " + NAME;
      commands.add("add table " + table);
      commands.add("delete table " + table);
      if (!networks.isEmpty()) {
        commands.add("table " + table + " { comment \"made by swarm4j\"; }");
        commands.addAll(family.equals("bridge") ? forFrames(table) : forPackets(family, table));
      }
    }
    return commands;
  }

  private List<String> forFrames(String table) {
    String devices =
        networks.stream()
            .map(vni -> "\"s4jx" + Integer.decode(vni) + "\"")
            .collect(Collectors.joining(", "));
    return List.of(
        "add set " + table + " tunnels { type ifname; }",
        "add element " + table + " tunnels { " + devices + " }",
        chain(table, "outgoing", "filter", "postrouting", LATE),
        rule(table, "outgoing", "oifname @tunnels " + mark(Encryption.MARK)),
        chain(table, "incoming", "filter", "prerouting", EARLY),
        rule(table, "incoming", "iifname @tunnels " + mark(0)));
  }

  private List<String> forPackets(String family, String table) {
    boolean first = family.equals(path.word);
    String protocol = path == Family.V4 ? "meta nfproto ipv4 " : "meta nfproto ipv6 ";
    String ours = (first ? "" : protocol) + "udp dport " + port + " " + VNI + " @networks ";
    // Drops only this host's own packets, because it may forward the VXLAN traffic of others.
    // Another program may have changed either their source address or their mark.
    String plain = ours + "rt ipsec missing ";
    String marked = "oifname != \"s4jb*\" meta mark " + Encryption.MARK;
    List<String> commands =
        new ArrayList<>(
            List.of(
                "add set " + table + " networks { typeof " + VNI + "; }",
                "add element " + table + " networks { " + String.join(", ", networks) + " }",
                chain(table, "leaving", "filter", "postrouting", LATE),
                rule(table, "leaving", plain + "fib saddr type local drop"),
                rule(table, "leaving", plain + marked + " drop"),
                chain(table, "incoming", "filter", "input", LATE),
                rule(table, "incoming", ours + "meta ipsec missing drop"),
                rule(table, "incoming", ours + "meta ipsec exists " + mark(Encryption.DECRYPTED))));
    if (first) {
      commands.add(chain(table, "outgoing", "route", "output", EARLY));
      commands.add(rule(table, "outgoing", ours + mark(Encryption.MARK)));
    }
    return commands;
  }

  private static String chain(String table, String name, String type, String hook, int priority) {
    String settings = "type " + type + " hook " + hook + " priority " + priority;
    return "add chain " + table + " " + name + " { " + settings + "; }";
  }

  private static String rule(String table, String chain, String rule) {
    return "add rule " + table + " " + chain + " " + rule;
  }

  private static String mark(int value) {
    return String.format(Locale.ROOT, "meta mark set 0x%08x", value);
  }
}
