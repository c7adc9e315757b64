package io.swarm4j.engine.internal.http;

import org.jspecify.annotations.Nullable;

/**
 * Selects the requests that an {@link HttpServer} proxies to another server. The client's
 * connection is relayed byte for byte, so bodies of any size, streams and hijacked connections all
 * work.
 *
 * <p>The methods are called on the connection's I/O thread, so they may block only rarely and
 * briefly.
 */
@FunctionalInterface
public interface Outlet {

  /** An outlet that proxies no requests. */
  Outlet NONE = _ -> null;

  /**
   * Returns the server to which a request is proxied, or null to handle the request locally.
   *
   * @param head the request, without its body
   */
  @Nullable Peer of(Request head);

  /**
   * Returns the path and query to send to the other server, given those of the client's request. By
   * default they are unchanged.
   */
  default String target(String asked) {
    return asked;
  }
}
