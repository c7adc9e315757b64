package io.swarm4j.network.internal.lb;

/**
 * Receives the events of a {@link Watch} on the thread of its event loop. The methods must not
 * throw.
 */
interface Watcher {

  /**
   * Handles a socket that has become ready or has failed.
   *
   * @param ops the requested operations that are ready, such as {@link Watch#READ}
   */
  void ready(int ops);

  /** Handles the shutdown of the event loop, which no longer watches the socket. */
  void loopEnds();
}
