package io.swarm4j.network.dataplane.kernel;

import java.net.InetSocketAddress;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A redirection that leads a container's DNS queries to the node's DNS server. It is needed for a
 * container that was connected to a swarm network after its creation.
 */
public sealed interface NameDetour permits BeforeEngine, Redirect {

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
