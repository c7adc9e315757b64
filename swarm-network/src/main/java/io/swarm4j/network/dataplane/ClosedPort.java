package io.swarm4j.network.dataplane;

import java.net.InetSocketAddress;

/**
 * A published port that is not open where it shall be.
 *
 * @param service name of the service
 * @param node host name of the node whose address it is; empty if it is none's
 * @param address where it shall be open
 * @param cause what the operating system said
 * @param scope the scope of the service; empty for the default scope
 */
public record ClosedPort(
    String service, String node, InetSocketAddress address, String cause, String scope) {

  /** Of a service of the default scope. */
  public ClosedPort(String service, String node, InetSocketAddress address, String cause) {
    this(service, node, address, cause, "");
  }
}
