package io.swarm4j.network.internal.lb;

import java.util.concurrent.CompletableFuture;

/**
 * A bound TCP or UDP socket of the balancer, together with the frontend that it currently serves.
 */
interface BoundSocket {

  /** Starts accepting connections or datagrams. */
  CompletableFuture<Void> start();

  /** Stops accepting and closes the socket. The port is free when the future completes. */
  CompletableFuture<Void> stop();

  void serve(FrontendState frontend);

  Listening describe();

  /**
   * Returns whether the socket is still open. It is false after any close, not only after {@link
   * #stop}.
   */
  boolean isOpen();

  /** Returns the frontend that the socket currently serves. */
  FrontendState frontend();
}
