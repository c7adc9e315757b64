package io.swarm4j.network.internal;

import java.io.IOException;
import java.net.InetSocketAddress;

/** The relays at which injected faults act between a balancer and its backends. Thread-safe. */
public interface BackendRelays {

  /**
   * A client that a balancer has given to a backend.
   *
   * @param frontend the address that the client has called
   * @param backend the id of the backend
   * @param address where the backend listens
   */
  record Choice(
      InetSocketAddress client,
      InetSocketAddress frontend,
      String backend,
      InetSocketAddress address) {}

  /**
   * Where the balancer has to connect. Blocks for a moment.
   *
   * @throws IOException if the backend refuses the connection
   */
  InetSocketAddress connect(Choice choice) throws IOException;

  /** Where the balancer has to send the client's datagrams. Blocks for a moment. */
  InetSocketAddress datagrams(Choice choice) throws IOException;
}
