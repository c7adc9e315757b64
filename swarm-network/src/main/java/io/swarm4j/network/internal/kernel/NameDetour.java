package io.swarm4j.network.internal.kernel;

import java.net.InetSocketAddress;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A set of nftables rules that redirects a container's DNS queries to the node's DNS server. The
 * Docker Engine fixes a container's upstream DNS servers when it creates the container. A container
 * that is connected to a swarm network later therefore needs this redirection. During a restart of
 * the node, the queries go to another node instead.
 */
public sealed interface NameDetour permits BeforeEngine, Redirect, ToOtherNode {

  /**
   * Returns the resolver to which the node forwards the container's queries for names outside the
   * swarm, or null to use the usual upstream servers.
   */
  @Nullable InetSocketAddress wayBack();

  /**
   * Returns the nft commands that set up this DNS redirection in the container's nftables table.
   */
  List<String> create();
}
