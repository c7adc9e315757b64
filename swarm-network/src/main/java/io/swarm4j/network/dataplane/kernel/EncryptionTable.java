package io.swarm4j.network.dataplane.kernel;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;

/**
 * The nftables table that marks the outgoing packets of encrypted overlay networks for IPsec, and
 * drops incoming packets that were not encrypted. It is a separate table, so that hosts without
 * encrypted networks do not run its hooks.
 *
 * @param networks the VXLAN identifiers of the encrypted networks, formatted as nft lists them
 */
record EncryptionTable(Set<String> networks, int port) {
  static final String NAME = "swarm4j_esp";

  private static final String SET = "networks";

  /**
   * The nft expression for a packet's VXLAN identifier, which follows eight bytes of UDP header and
   * four bytes of VXLAN header.
   */
  private static final String VNI = "@th,96,24";

  /**
   * Returns the nftables table that enforces IPsec on the encrypted overlay networks of a
   * configuration.
   */
  static EncryptionTable of(KernelConfig config, int port) {
    return new EncryptionTable(
        config.overlays().stream()
            .filter(KernelConfig.Overlay::encrypted)
            .map(overlay -> String.format(Locale.ROOT, "0x%x", overlay.vni()))
            .collect(Collectors.toCollection(TreeSet::new)),
        port);
  }

  /** Returns a table that covers the networks of both this table and {@code other}. */
  EncryptionTable with(EncryptionTable other) {
    Set<String> all = new TreeSet<>(networks);
    all.addAll(other.networks);
    return new EncryptionTable(all, port);
  }

  /**
   * Returns the nft commands that replace any existing table of this name with this table. If there
   * are no encrypted networks, the commands only delete the table.
   */
  List<String> create() {
    List<String> commands = new ArrayList<>();
    commands.add("add table ip " + NAME);
    commands.add("delete table ip " + NAME);
    if (!networks.isEmpty()) {
      String ours = "udp dport " + port + " " + VNI + " @" + SET;
      commands.add("table ip " + NAME + " { comment \"made by swarm4j\"; }");
      commands.add(
          String.format(
              Locale.ROOT,
              "add set ip %s %s { typeof %s; elements = { %s }; }",
              NAME,
              SET,
              VNI,
              String.join(", ", networks)));
      commands.add("add chain ip " + NAME + " outgoing { type route hook output priority -300; }");
      commands.add(
          String.format(
              Locale.ROOT,
              "add rule ip %s outgoing %s meta mark set 0x%08x",
              NAME,
              ours,
              Encryption.MARK));
      commands.add("add chain ip " + NAME + " incoming { type filter hook input priority -300; }");
      commands.add("add rule ip " + NAME + " incoming " + ours + " meta ipsec missing drop");
    }
    return commands;
  }
}
