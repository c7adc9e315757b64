package io.swarm4j.network.internal.kernel;

import io.swarm4j.network.internal.kernel.NatTable.Family;
import java.nio.ByteBuffer;
import java.util.List;

/**
 * The nftables rules that receive probe packets. Nodes send probes to each other to test whether
 * overlay traffic gets through.
 *
 * <p>A probe is a VXLAN packet that is sent to the VXLAN port, so that firewalls treat it like
 * overlay traffic. Once a probe has passed all filter chains, these rules redirect it to a socket
 * of the node.
 */
final class ProbeChain {
  private static final int VNI = 0xffffff;

  /**
   * The ASCII bytes "S4JP", which identify a probe. They stand where an Ethernet frame has its
   * destination, and form a multicast address to which no overlay network sends.
   */
  private static final int MARK = 0x53344a50;

  private static final int VNI_IS_VALID = 0x08000000;
  private static final int BEHIND_FILTERS = 1000;

  /**
   * The table for IPv6. The rule for IPv4 is in the host's {@link NatTable}, which always exists.
   */
  private static final String NAME = "swarm4j_probes";

  private static final String TABLE = "ip6 " + NAME;

  private ProbeChain() {}

  static byte[] header() {
    return ByteBuffer.allocate(12).putInt(VNI_IS_VALID).putInt(VNI << 8).putInt(MARK).array();
  }

  /**
   * Returns the nft commands that redirect probes from the VXLAN port {@code overlays} to the local
   * port {@code socket}.
   */
  static List<String> create(Family path, int overlays, int socket) {
    String rule =
        "udp dport "
            + overlays
            + " @th,96,24 "
            + VNI
            + " @th,128,32 "
            + MARK
            + " udp dport set "
            + socket;
    if (path == Family.V4) {
      return path.addFilter("probes", "input", BEHIND_FILTERS, List.of(rule));
    }
    return List.of(
        "add table " + TABLE,
        "add chain "
            + TABLE
            + " probes { type filter hook input priority "
            + BEHIND_FILTERS
            + "; }",
        "flush chain " + TABLE + " probes",
        "add rule " + TABLE + " probes " + rule);
  }

  /** Removes the table for IPv6, if the host has it. */
  static void remove(NamespaceTools host) {
    if (host.table("ip6", NAME) != null) {
      host.nft(List.of("delete table " + TABLE));
    }
  }
}
