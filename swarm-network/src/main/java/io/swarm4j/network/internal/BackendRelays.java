package io.swarm4j.network.internal;

import io.swarm4j.model.ServiceId;
import io.swarm4j.store.View;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;

/**
 * Supplies the relays through which a balancer connects to its backends when network faults are
 * injected. Implementations must be thread-safe.
 */
public interface BackendRelays {

  /**
   * A balancer's assignment of a client to a backend.
   *
   * @param frontend the address to which the client connected
   * @param backend the id of the backend
   * @param address the address on which the backend listens
   */
  record Choice(
      InetSocketAddress client,
      InetSocketAddress frontend,
      String backend,
      InetSocketAddress address) {}

  /**
   * Returns the address to which the balancer must connect to reach the chosen backend. This method
   * may block briefly.
   *
   * @throws IOException if the backend refuses the connection
   */
  InetSocketAddress connect(Choice choice) throws IOException;

  /**
   * Returns the address to which the load balancer must send a client's UDP datagrams, so that they
   * reach the backend that it has chosen for the client. This method may block briefly.
   */
  InetSocketAddress datagrams(Choice choice) throws IOException;

  /** Registers the data plane, so that an injected outage can close the ports of its service. */
  void closePortsWith(PortCloser closer);

  /** Closes and reopens the published ports of services. */
  interface PortCloser {
    /**
     * Closes the published ports of the given services, and reopens those of all other services.
     *
     * @param services selects the services, and is called again for each later state
     * @return a stage that completes once the change has been applied
     */
    CompletionStage<?> closeOnly(Function<View, Set<ServiceId>> services);
  }
}
