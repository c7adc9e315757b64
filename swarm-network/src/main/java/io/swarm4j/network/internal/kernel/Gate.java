package io.swarm4j.network.internal.kernel;

import io.swarm4j.network.internal.kernel.KernelConfig.Overlay;
import java.util.List;
import java.util.Locale;

/**
 * A traffic control filter on a device of an overlay network, which drops each packet that the
 * swarm's nftables rules have not marked. The filter belongs to the device, so a reload of the
 * firewall does not remove it. Lost rules therefore stop the traffic that they have protected, even
 * if the node's process is not running.
 *
 * <p>The filter is a classic BPF program, which needs no compiler and no module for actions.
 *
 * @param hook {@code ingress} or {@code egress}
 * @param handle a number that identifies the filter among all gates of the host
 * @param program the instructions in the notation of {@code tc-bpf(8)}
 */
record Gate(String device, String hook, int handle, List<String> program) {
  /** The bit of the packet mark that lets a tenant's packet pass from its bridge to the host. */
  static final int TENANT_BIT = 0x1000;

  private static final int PREFERENCE = 5344;

  // The offsets are SKF_AD_OFF plus SKF_AD_MARK and SKF_AD_PKTTYPE from linux/filter.h.
  private static final String LOAD_MARK = instruction(0x20, 0, 0, -0x1000 + 20);
  private static final String LOAD_PACKET_TYPE = instruction(0x20, 0, 0, -0x1000 + 4);
  private static final String LOAD_MAC_PREFIX = instruction(0x28, 0, 0, 0);
  private static final String LOAD_ETHER_TYPE = instruction(0x28, 0, 0, 12);

  // The results are TC_ACT_UNSPEC, which continues with other filters, and TC_ACT_SHOT.
  private static final String PASS = instruction(0x06, 0, 0, -1);
  private static final String DROP = instruction(0x06, 0, 0, 2);

  private static final int PACKET_HOST = 0;
  private static final int ARP = 0x0806;
  private static final int OVERLAY_MAC_PREFIX = 0x0242;

  /** Returns the gate for the frames that an encrypted network sends to other nodes. */
  static Gate sending(Overlay overlay) {
    // The steering bit is ignored, because the NAT table of an earlier version clears it.
    int mask = ~Integer.decode(Steering.BIT);
    return new Gate(
        overlay.vxlan(),
        "egress",
        overlay.vni() << 2 | 1,
        List.of(LOAD_MARK, and(mask), skip(Encryption.MARK & mask, 0, 1), PASS, DROP));
  }

  /**
   * Returns the gate for the frames that an encrypted network receives from other nodes.
   *
   * <p>The VXLAN device's own replies to address resolution requests pass too. Only those replies
   * have the type {@code PACKET_HOST} although they are addressed to an endpoint of the overlay.
   */
  static Gate receiving(Overlay overlay) {
    return new Gate(
        overlay.vxlan(),
        "ingress",
        overlay.vni() << 2 | 2,
        List.of(
            LOAD_MARK,
            skip(Encryption.DECRYPTED, 4, 0),
            LOAD_PACKET_TYPE,
            skip(PACKET_HOST, 0, 3),
            LOAD_MAC_PREFIX,
            skip(OVERLAY_MAC_PREFIX, 0, 1),
            PASS,
            DROP));
  }

  /** Returns the gate for the packets that leave a tenant's network. ARP always passes. */
  static Gate leavingTenant(Overlay overlay) {
    return new Gate(
        overlay.bridge(),
        "ingress",
        overlay.vni() << 2 | 3,
        List.of(
            LOAD_MARK,
            and(TENANT_BIT),
            skip(TENANT_BIT, 2, 0),
            LOAD_ETHER_TYPE,
            skip(ARP, 0, 1),
            PASS,
            DROP));
  }

  /** Returns a gate for the loopback device of a temporary namespace, which tests the kernel. */
  static Gate probe() {
    return new Gate("lo", "ingress", 1, List.of(LOAD_MARK, PASS));
  }

  private static String and(int mask) {
    return instruction(0x54, 0, 0, mask);
  }

  /** Compares the loaded value with a constant, and skips one of two numbers of instructions. */
  private static String skip(int constant, int ifEqual, int otherwise) {
    return instruction(0x15, ifEqual, otherwise, constant);
  }

  private static String instruction(int code, int ifTrue, int ifFalse, int operand) {
    return code + " " + ifTrue + " " + ifFalse + " " + Integer.toUnsignedString(operand);
  }

  /** Returns the {@code tc} commands that create the filter, or replace it atomically. */
  List<String> create() {
    String code = program.size() + "," + String.join(",", program);
    return List.of(
        "qdisc replace dev " + device + " clsact",
        command("replace") + listedHandle() + "bpf direct-action bytecode \"" + code + "\"");
  }

  /** Returns the {@code tc} command that applies a verb such as {@code show} to the filter. */
  String command(String verb) {
    return "filter " + verb + " dev " + device + " " + hook + " pref " + PREFERENCE;
  }

  /** Returns the text by which the filter is recognized in the output of {@code tc}. */
  String listedHandle() {
    return String.format(Locale.ROOT, " handle 0x%x ", handle);
  }
}
