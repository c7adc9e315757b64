package io.swarm4j;

import java.net.InetSocketAddress;

/**
 * A published port that should be open but is not, for example because another program uses it. The
 * swarm tries again every second.
 *
 * @param service name of the service
 * @param node host name of the node with this address; empty if no node has it
 * @param address where the port should be open
 * @param cause the message of the operating system
 * @param scope the scope of the service; empty for the default scope
 */
public record PortProblem(
    String service, String node, InetSocketAddress address, String cause, String scope) {

  /** Of a service of the default scope. */
  public PortProblem(String service, String node, InetSocketAddress address, String cause) {
    this(service, node, address, cause, "");
  }

  /** One line for people. */
  @Override
  public String toString() {
    return "service "
        + service
        + (scope.isEmpty() ? "" : " of scope " + scope)
        + " is not reached at "
        + (address.isUnresolved() ? address.getHostString() : address.getAddress().getHostAddress())
        + ":"
        + address.getPort()
        + (node.isEmpty() ? "" : " of node " + node)
        + ": "
        + cause;
  }
}
