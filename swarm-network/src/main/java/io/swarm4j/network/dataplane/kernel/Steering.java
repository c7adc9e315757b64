package io.swarm4j.network.dataplane.kernel;

import static io.swarm4j.network.dataplane.kernel.NatTable.CALLED;
import static io.swarm4j.network.dataplane.kernel.NatTable.GATEWAYS;
import static io.swarm4j.network.dataplane.kernel.NatTable.HERE;
import static io.swarm4j.network.dataplane.kernel.NatTable.SUBNETS;

import io.swarm4j.network.dataplane.kernel.NatTable.Family;
import java.util.ArrayList;
import java.util.List;

/**
 * The part of a host's {@link NatTable} that marks the packets which {@link HostRouting} leads into
 * overlays: those to published ports, and replies to tasks. Others to the same addresses are meant
 * for machines on the host's own networks.
 *
 * <p>It decides by what connection tracking knows anyway, so it also holds for connections that are
 * older than the table.
 */
final class Steering {
  /**
   * In the mark of a packet: it goes into an overlay. In that of a connection: its client has an
   * address of an overlay's subnet, but is not on the overlay. All other bits stay as they are.
   */
  static final String BIT = "0x2000";

  /** The statement that leads a packet into an overlay. */
  static final String MARK = "meta mark set meta mark | " + BIT;

  /** Matches after that statement. */
  static final String MARKED = "meta mark & " + BIT + " != 0";

  /** Matches unless the client is a machine that shares its address with an overlay. */
  static final String NOT_FOREIGN = "ct mark & " + BIT + " == 0";

  private static final String INWARD = "inward";
  private static final int AFTER_NAT = -95;

  private Steering() {}

  /** The commands that add it to the table. */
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
            // The first packet to a task on another node is marked where it is translated.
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
    // Else the packet that VXLAN wraps it in would have the mark, too.
    String unmark = "oifname \"s4jb*\" meta mark set meta mark & 0xffffdfff";
    commands.addAll(family.addFilter("unmark", "postrouting", 0, List.of(unmark)));
    return commands;
  }

  /** Matches packets to the ports of containers that programs of the host call. */
  static String called(Family family) {
    return "meta l4proto { tcp, udp } " + family.word + " daddr . th dport @" + CALLED;
  }
}
