package io.swarm4j.network.internal.lb;

import io.soabase.recordbuilder.core.RecordBuilder;
import io.swarm4j.model.Check;
import java.time.Duration;

/**
 * The optional settings of a {@link Frontend}.
 *
 * @param sameNodeFirst whether to prefer the backends on the balancer's own node. Other backends
 *     get a connection only if no local backend accepts it
 * @param stickiness how long after a client's last connection its next connection goes to the same
 *     backend, provided that the backend is still configured; zero to disable
 * @param maxConnections the maximum number of concurrent connections, beyond which new connections
 *     are reset; 0 for no limit. For UDP, the flow of the client that has been silent the longest
 *     is closed instead, and 0 means 16,384 flows per address
 * @param maxPerBackend the maximum number of concurrent connections per backend, counted across all
 *     frontends; 0 for no limit
 * @param idleTimeout the time without traffic in either direction after which a connection is reset
 *     on both sides, or a UDP flow is closed. Zero means no timeout for TCP, and 60 seconds for UDP
 * @param slowStart the time over which a new backend's share of connections rises to its full
 *     share; zero to disable
 * @param proxyProtocolIn whether clients are proxies that must send a PROXY protocol header of
 *     version 1 or 2. A connection without the header is reset. Enable this only on addresses that
 *     are restricted to trusted clients, because a client can claim any address
 */
@RecordBuilder
public record FrontendOptions(
    boolean sameNodeFirst,
    Duration stickiness,
    int maxConnections,
    int maxPerBackend,
    Duration idleTimeout,
    Duration slowStart,
    boolean proxyProtocolIn)
    implements FrontendOptionsBuilder.With {

  /** The default options, in which all features and limits are disabled. */
  public static final FrontendOptions NONE =
      new FrontendOptions(false, Duration.ZERO, 0, 0, Duration.ZERO, Duration.ZERO, false);

  /**
   * Validates the components.
   *
   * @throws io.swarm4j.model.InvalidSpecException if a limit or duration is negative
   */
  public FrontendOptions {
    Check.of("FrontendOptions")
        .that(!stickiness.isNegative(), "stickiness", stickiness, "zero or more")
        .that(
            maxConnections >= 0,
            "maxConnections",
            maxConnections,
            "a positive number, or 0 for no limit")
        .that(
            maxPerBackend >= 0,
            "maxPerBackend",
            maxPerBackend,
            "a positive number, or 0 for no limit")
        .that(!idleTimeout.isNegative(), "idleTimeout", idleTimeout, "zero or more")
        .that(!slowStart.isNegative(), "slowStart", slowStart, "zero or more")
        .orThrow();
  }
}
