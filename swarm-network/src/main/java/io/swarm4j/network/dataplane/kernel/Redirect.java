package io.swarm4j.network.dataplane.kernel;

import io.swarm4j.model.Ip;
import io.swarm4j.network.dataplane.kernel.NatTable.Family;
import java.net.InetSocketAddress;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Leads a container's questions for names from one address to the node's server. That is all it
 * takes if the container's engine forwards to an address that the node once had.
 */
record Redirect(Ip asked, Ip server) implements NameDetour {
  /** Before the rules of the engine. */
  static final int PRIORITY = -120;

  private static final String QUERY = " meta l4proto { tcp, udp } th dport 53 ";

  @Override
  public @Nullable InetSocketAddress wayBack() {
    return null;
  }

  @Override
  public List<String> create() {
    String lead = "ip daddr " + asked + QUERY + "dnat to " + server;
    String mask = "ip daddr " + server + QUERY + "ct status dnat masquerade"; // tells who asks
    List<String> commands = Family.V4.addNat("names", "output", PRIORITY, List.of(lead));
    commands.addAll(Family.V4.addNat("names_source", "postrouting", 90, List.of(mask)));
    return commands;
  }
}
