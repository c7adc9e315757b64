package io.swarm4j.network.internal.kernel;

import io.swarm4j.model.Ip;
import io.swarm4j.network.internal.kernel.NatTable.Family;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Redirects a container's DNS queries to another node while this node has no process. The rules are
 * part of the container's table, so the node's next process removes them with that table.
 *
 * <p>Connection tracking would keep an existing UDP flow on its former server. The queries are
 * therefore tracked in a zone of their own, where each flow begins again. When the rules are gone,
 * the flows return to the default zone, and late replies still arrive.
 *
 * @param asked this node's addresses on the container's networks
 * @param server the other node's address on one of those networks
 */
record ToOtherNode(List<Ip> asked, Ip server) implements NameDetour {
  /** The first zone above those that {@link StaleFlows} uses. */
  private static final int FIRST_ZONE = 60_001;

  private static final int ZONES = 5521;
  private static final int BEFORE_TRACKING = -295;

  @Override
  public @Nullable InetSocketAddress wayBack() {
    return null;
  }

  @Override
  public List<String> create() {
    return Redirect.rules(askedSet(), server);
  }

  /** Returns the nft commands that move existing flows. They need a kernel with zones. */
  List<String> moveFlows() {
    // Each server has its own zone, because an earlier redirection may have left flows behind.
    int zone = FIRST_ZONE + Math.floorMod(server.toString().hashCode(), ZONES);
    String rule = "ip daddr " + askedSet() + " udp dport 53 ct original zone set " + zone;
    return Family.V4.addFilter("names_zone", "output", BEFORE_TRACKING, List.of(rule));
  }

  private String askedSet() {
    return asked.stream().map(Ip::toString).collect(Collectors.joining(", ", "{ ", " }"));
  }
}
