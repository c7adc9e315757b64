package io.swarm4j.network.internal.kernel;

import static io.swarm4j.network.internal.kernel.NatTable.CALLED;
import static io.swarm4j.network.internal.kernel.NatTable.GATEWAYS;
import static io.swarm4j.network.internal.kernel.NatTable.HERE;
import static io.swarm4j.network.internal.kernel.NatTable.SUBNETS;

import io.swarm4j.network.internal.kernel.NatTable.Family;
import java.util.ArrayList;
import java.util.List;

/**
 * Generates the rules in the host's {@link NatTable} that mark packets for routing into overlay
 * networks. {@link HostRouting} routes the marked packets. Only packets to published ports and
 * replies to tasks are marked. Unmarked packets with the same destination addresses are meant for
 * machines on the host's own networks.
 *
 * <p>The rules use only information that connection tracking keeps anyway, so they also work for
 * connections that were opened before the table was created.
 */
final class Steering {
  /**
   * The bit of netfilter's packet marks and connection marks that steers packets.
   *
   * <p>In a packet mark, the bit causes the packet to be routed into an overlay network. In a
   * connection mark, it identifies a client that is outside the overlay networks, but whose address
   * happens to lie in the subnet of one of them.
   */
  static final String BIT = "0x2000";

  /** The nft statement that marks a packet for routing into an overlay network. */
  static final String MARK = "meta mark set meta mark | " + BIT;

  /** The nft expression that matches packets marked by {@link #MARK}. */
  static final String MARKED = "meta mark & " + BIT + " != 0";

  /**
   * The nft expression that matches every connection whose client is not foreign. A foreign client
   * is a machine outside the overlay networks whose address happens to lie within an overlay's
   * subnet.
   */
  static final String NOT_FOREIGN = "ct mark & " + BIT + " == 0";

  private static final String INWARD = "inward";
  private static final int AFTER_NAT = -95;

  private Steering() {}

  /**
   * Returns the nft commands that add this class's chains to the host's NAT table. The chains mark
   * the packets that must be routed into an overlay network.
   */
  static List<String> create(Family family) {
    String from = family.word + " saddr @";
    String to = family.word + " daddr @";
    String toTask = to + (family == Family.V4 ? HERE : SUBNETS);
    String reply = "ct direction reply " + NOT_FOREIGN + " ";
    String translated = "ct direction original ct status dnat ";
    List<String> commands = new ArrayList<>(List.of(family.add("chain", INWARD, "")));
    for (String match :
        List.of(
            reply + toTask,
            reply + "iifname \"s4jb*\"",
            translated + toTask,
            // This rule marks the packets of a connection that was translated to a task on another
            // node. The first packet of such a connection is marked by the NAT rule instead.
            translated + "ct reply " + to + GATEWAYS)) {
      commands.add(family.add("rule", INWARD, match + " " + MARK + " accept"));
    }
    String inward = to + SUBNETS + " goto " + INWARD;
    String foreign =
        "iifname != \"s4jb*\" "
            + (from + SUBNETS)
            + " ct direction original ct mark set ct mark | "
            + BIT;
    commands.addAll(
        family.addFilter("steer_prerouting", "prerouting", AFTER_NAT, List.of(foreign, inward)));
    String call = "ct direction original " + called(family) + " " + MARK + " accept";
    commands.addAll(
        family.addChain("route", "steer_output", "output", AFTER_NAT, List.of(call, inward)));
    // Clears the packet mark that routes a packet into an overlay network. The VXLAN packet that
    // encapsulates the packet would otherwise inherit the mark. A frame of an encrypted network
    // must keep its mark, and passes this hook if the host filters bridged traffic.
    String unmark =
        "oifname \"s4jb*\" meta mark != "
            + Encryption.MARK
            + " meta mark set meta mark & 0xffffdfff accept";
    // If the routes to the overlays are lost, their packets must not follow the default route.
    String astray = " " + to + SUBNETS + " oifname != \"s4jb*\" oifname != \"lo\" drop";
    List<String> leaving = List.of(unmark, MARKED + astray, from + GATEWAYS + astray);
    commands.addAll(family.addFilter("unmark", "postrouting", 0, leaving));
    return commands;
  }

  /**
   * Returns the nft expression that matches TCP and UDP packets whose destination is in the set
   * {@code CALLED}. That set holds the container ports to which programs of the host connect, such
   * as the Docker Engine's port proxy.
   */
  static String called(Family family) {
    return "meta l4proto { tcp, udp } " + family.word + " daddr . th dport @" + CALLED;
  }
}
