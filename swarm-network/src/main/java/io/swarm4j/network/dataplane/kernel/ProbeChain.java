package io.swarm4j.network.dataplane.kernel;

import io.swarm4j.network.dataplane.kernel.NatTable.Family;
import java.nio.ByteBuffer;
import java.util.List;

/**
 * The part of a host's {@link NatTable} that takes probes of the data path. A probe is a VXLAN
 * packet for the port of overlays, so that firewalls treat it as they treat those. Behind all
 * filters it gets the port of a socket of the node.
 */
final class ProbeChain {
  private static final int VNI = 0xffffff;

  /** Where a frame has its destination: "S4JP", a group address, to which no overlay sends. */
  private static final int MARK = 0x53344a50;

  private static final int VNI_IS_VALID = 0x08000000;
  private static final int BEHIND_FILTERS = 1000;

  private ProbeChain() {}

  static byte[] header() {
    return ByteBuffer.allocate(12).putInt(VNI_IS_VALID).putInt(VNI << 8).putInt(MARK).array();
  }

  /** The commands that add it to the table. */
  static List<String> create(int overlays, int socket) {
    String rule =
        "udp dport "
            + overlays
            + " @th,96,24 "
            + VNI
            + " @th,128,32 "
            + MARK
            + " udp dport set "
            + socket;
    return Family.V4.addFilter("probes", "input", BEHIND_FILTERS, List.of(rule));
  }
}
