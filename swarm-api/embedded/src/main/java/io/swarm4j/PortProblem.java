package io.swarm4j;

import io.swarm4j.model.internal.AddressTexts;
import java.net.InetSocketAddress;

/**
 * A published port that should be open but is not, for example because another program uses it. The
 * swarm retries opening the port every second.
 *
 * @param service the name of the service
 * @param node the host name of the node that has the address, or an empty string if no node has it
 * @param address the address at which the port should be open
 * @param cause a message for people that says why the port is not open, and usually the remedy
 * @param scope the name of the service's scope, or an empty string for the default scope
 */
public record PortProblem(
    String service, String node, InetSocketAddress address, String cause, String scope) {

  /** Returns a one-line description for users that names the service, the address and the cause. */
  @Override
  public String toString() {
    return "service "
        + service
        + (scope.isEmpty() ? "" : " of scope " + scope)
        + " is not reachable at "
        + AddressTexts.of(address)
        + (node.isEmpty() ? "" : " of node " + node)
        + ": "
        + cause;
  }
}
