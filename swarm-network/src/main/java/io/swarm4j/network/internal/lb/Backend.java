package io.swarm4j.network.internal.lb;

import io.swarm4j.model.Check;
import java.net.InetSocketAddress;

/**
 * A server to which the balancer can forward connections, typically one address and port of a task.
 *
 * @param id identifies the backend in statistics and in {@link Balancer#drained}. Several frontends
 *     may use the same id with different addresses, as for a task with two ports
 * @param address the resolved address and port to connect to
 * @param sameNode whether the backend runs on the balancer's own node. Connections to other nodes
 *     use TCP keep-alive, because such a node can disappear without closing them
 * @param weight the backend's relative share of the connections, from 1 to 1000
 */
public record Backend(String id, InetSocketAddress address, boolean sameNode, int weight) {
  private static final int HIGHEST_WEIGHT = 1000;

  /** Creates a backend with the weight 1. */
  public Backend(String id, InetSocketAddress address, boolean sameNode) {
    this(id, address, sameNode, 1);
  }

  /**
   * Validates the components.
   *
   * @throws io.swarm4j.model.InvalidSpecException if the id is blank, the address is unresolved or
   *     has port 0, or the weight is out of range
   */
  public Backend {
    Check.of("Backend '" + id + "'")
        .that(!id.isBlank(), "id", id, "a non-blank id, such as the id of the backend's task")
        .that(
            !address.isUnresolved() && address.getPort() != 0,
            "address",
            address,
            "a resolved address and a port from 1 to 65535")
        .that(weight >= 1 && weight <= HIGHEST_WEIGHT, "weight", weight, "1 to " + HIGHEST_WEIGHT)
        .orThrow();
  }
}
