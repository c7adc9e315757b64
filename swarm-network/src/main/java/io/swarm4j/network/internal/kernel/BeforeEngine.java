package io.swarm4j.network.internal.kernel;

import io.swarm4j.model.Ip;
import io.swarm4j.network.internal.kernel.NatTable.Family;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;

/**
 * Redirects a container's DNS queries from the Docker Engine's resolver to the node's DNS server.
 * This is for a container that was not created on a swarm network.
 *
 * <p>The node's server cannot simply be an upstream server of the Docker Engine's resolver. The
 * Docker Engine chooses the upstream servers only once, when it creates a container. It also
 * queries them from the host, so an upstream server cannot tell which container is asking.
 *
 * <p>If the node's server does not know a name, it forwards the query back to the Docker Engine's
 * resolver. It uses a port of the container that only the node can reach.
 *
 * @param server the node's address on one of the container's overlay networks
 * @param container the container's address on that network
 * @param resolver the Docker Engine's resolver inside the container
 */
record BeforeEngine(Ip server, Ip container, EngineResolver resolver) implements NameDetour {
  private static final int PORT_BACK = 5344;
  private static final String LOOPBACK = "127.0.0.0/8";

  /**
   * The nftables table that drops packets with a loopback address unless they arrive on the
   * loopback interface. The kernel normally drops them itself, but this class disables that
   * protection by setting {@code route_localnet}. Both the table and the setting stay for the
   * lifetime of the namespace.
   */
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
   * Enables {@code route_localnet} in a container, so that packets with loopback addresses can be
   * routed. The redirection of DNS traffic needs this setting in both directions. This method also
   * adds rules that keep other hosts from reaching the container's loopback listeners. The
   * container's interfaces need not exist yet.
   *
   * @param further additional nft commands to apply in the same transaction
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
