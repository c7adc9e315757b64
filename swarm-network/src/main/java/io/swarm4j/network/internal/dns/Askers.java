package io.swarm4j.network.internal.dns;

import io.swarm4j.model.NetworkId;
import io.swarm4j.network.internal.dns.AddressHolders.Holder;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/**
 * Gives the DNS server the data plane's information about its clients. Implementations must be
 * thread-safe and must not block.
 */
public interface Askers {

  /**
   * Returns whether a DNS client's resolver configuration lists further DNS servers after this one.
   * If so, this server refuses the client's queries for names outside the swarm, so that the client
   * falls back to those servers.
   */
  boolean hasOwnServers(Holder asker);

  /**
   * The DNS settings for a container that was connected to further networks after its creation.
   *
   * @param networks all swarm networks of the container. The container may resolve the names on all
   *     of them, whichever source address its query has
   * @param resolver the DNS server for names outside the swarm, or null to use the usual upstream
   *     servers
   */
  record Outlook(List<NetworkId> networks, @Nullable InetSocketAddress resolver) {
    /** Creates an instance with an immutable copy of the list. */
    public Outlook {
      networks = List.copyOf(networks);
    }
  }

  /**
   * Returns the special DNS settings of the container that sent a query. Returns null for an
   * ordinary container, which has one task and is only on the networks of that task.
   *
   * @param asker the task that owns the source address of the query
   */
  @Nullable Outlook outlook(Holder asker);

  /**
   * Returns a stage that completes once the client {@code asker} can connect to the addresses that
   * the DNS server returns. The server delays its DNS responses to that client until then, so the
   * stage must complete within a few seconds.
   */
  CompletionStage<?> ready(Holder asker);
}
