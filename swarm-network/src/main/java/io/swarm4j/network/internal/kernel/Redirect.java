package io.swarm4j.network.internal.kernel;

import io.swarm4j.model.Ip;
import io.swarm4j.network.internal.kernel.NatTable.Family;
import java.net.InetSocketAddress;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Redirects a container's DNS queries from the address {@code asked} to the node's DNS server at
 * {@code server}. No route back to the Docker Engine's resolver is set up. This is sufficient if
 * the engine already forwards the container's queries to the node, but uses an address that the
 * node no longer has.
 */
record Redirect(Ip asked, Ip server) implements NameDetour {
  /** The hook priority of the redirection, which runs before the Docker Engine's rules. */
  static final int PRIORITY = -120;

  private static final String QUERY = " meta l4proto { tcp, udp } th dport 53 ";

  @Override
  public @Nullable InetSocketAddress wayBack() {
    return null;
  }

  @Override
  public List<String> create() {
    return rules(asked.toString(), server);
  }

  /** Returns the nft commands that redirect the queries to an address, or to a set of them. */
  static List<String> rules(String asked, Ip server) {
    String lead = "ip daddr " + asked + QUERY + "dnat to " + server;
    // Masquerading gives the query the container's overlay address, which identifies the client.
    String mask = "ip daddr " + server + QUERY + "ct status dnat masquerade";
    List<String> commands = Family.V4.addNat("names", "output", PRIORITY, List.of(lead));
    commands.addAll(Family.V4.addNat("names_source", "postrouting", 90, List.of(mask)));
    return commands;
  }
}
