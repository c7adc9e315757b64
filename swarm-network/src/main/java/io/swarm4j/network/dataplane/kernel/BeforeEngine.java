package io.swarm4j.network.dataplane.kernel;

import io.swarm4j.model.Ip;
import io.swarm4j.network.dataplane.kernel.NatTable.Family;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;

/**
 * Puts the swarm's name server before the engine's, in a container that was not created for
 * networks of the swarm. An engine fixes the servers to which it forwards when it creates a
 * container, and asks them from the host, where a query cannot be traced to its container.
 *
 * <p>So the container's questions are led to the node's server, which hands those that it cannot
 * answer back to the engine's, by a port of the container that only the node reaches.
 *
 * @param server the node's address on an overlay of the container
 * @param container the container's address there
 * @param resolver the engine's name server
 */
record BeforeEngine(Ip server, Ip container, EngineResolver resolver) implements NameDetour {
  private static final int PORT_BACK = 5344;
  private static final String LOOPBACK = "127.0.0.0/8";

  /** Stays for as long as the namespace does, like the setting that it makes up for. */
  private static final String GUARD = "ip swarm4j_loopback";

  @Override
  public InetSocketAddress wayBack() {
    return new InetSocketAddress(container.toInetAddress(), PORT_BACK);
  }

  @Override
  public List<String> create() {
    String back = String.format(Locale.ROOT, "ip saddr %s ip daddr %s ", server, container);
    String toEngine = " dport " + PORT_BACK + " dnat to " + EngineResolver.ADDRESS + ":";
    List<String> commands = new Redirect(EngineResolver.ADDRESS, server).create();
    commands.addAll(
        Family.V4.addNat(
            "names_back",
            "prerouting",
            Redirect.PRIORITY,
            List.of(
                back + "udp" + toEngine + resolver.udpPort(),
                back + "tcp" + toEngine + resolver.tcpPort())));
    return commands;
  }

  /**
   * Lets a container route loopback addresses, as both ways need, without opening to neighbors what
   * listens on these. Its interfaces need not be there yet.
   *
   * @param further commands of nft that take effect in the same step
   */
  static void prepare(NamespaceTools inContainer, List<String> further) {
    List<String> commands =
        new ArrayList<>(
            List.of(
                "add table " + GUARD,
                "add chain " + GUARD + " guard { type filter hook prerouting priority -300; }",
                "flush chain " + GUARD + " guard",
                "add rule " + GUARD + " guard iifname != \"lo\" ip daddr " + LOOPBACK + " drop",
                "add rule " + GUARD + " guard iifname != \"lo\" ip saddr " + LOOPBACK + " drop"));
    commands.addAll(further);
    String script = "nft -f - && echo 1 > /proc/sys/net/ipv4/conf/all/route_localnet";
    inContainer.batch(commands, "sh", "-c", script);
  }
}
