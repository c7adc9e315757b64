package io.swarm4j.network.internal.lb;

import java.io.IOException;
import org.jspecify.annotations.Nullable;

/** A non-blocking listening TCP socket that all event loops share. */
interface ListenSocket extends WatchedSocket {

  /**
   * Accepts the next connection, with SO_KEEPALIVE and TCP_NODELAY enabled. Returns null if no
   * connection is pending.
   */
  @Nullable StreamSocket accept() throws IOException;
}
