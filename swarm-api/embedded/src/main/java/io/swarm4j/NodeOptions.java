package io.swarm4j;

import io.swarm4j.model.Check;
import io.swarm4j.model.Fault;
import io.swarm4j.model.Node.NodeRole;
import java.util.Map;

/**
 * The name, role and labels of a node of an embedded swarm. Pass an instance to {@link
 * Swarm.Builder#node} or {@link Nodes#join}.
 *
 * @param name the host name of the node, which must be unique in the swarm
 * @param role whether the node is a manager or a worker
 * @param labels the labels of the node, which placement constraints refer to as {@code
 *     node.labels.*}
 */
public record NodeOptions(String name, NodeRole role, Map<String, String> labels) {

  /**
   * Creates the options and validates the name.
   *
   * @param name the host name of the node, which must be unique in the swarm
   * @param role whether the node is a manager or a worker
   * @param labels the labels of the node, which placement constraints refer to as {@code
   *     node.labels.*}
   * @throws io.swarm4j.model.InvalidSpecException unless the name consists of 1 to 63 letters,
   *     digits, dots and hyphens, and begins with a letter or digit
   */
  public NodeOptions {
    labels = Map.copyOf(labels);
    Check.of("NodeOptions")
        .that(
            name.matches("[A-Za-z0-9][A-Za-z0-9.-]{0,62}"),
            Fault.Code.INVALID,
            "name",
            name,
            "a host name")
        .orThrow();
  }

  /**
   * Returns the options for a manager node without labels. A manager also runs tasks.
   *
   * @param name the host name of the node
   * @return the options
   * @throws io.swarm4j.model.InvalidSpecException if the name is not a valid host name
   */
  public static NodeOptions manager(String name) {
    return new NodeOptions(name, NodeRole.MANAGER, Map.of());
  }

  /**
   * Returns the options for a worker node without labels.
   *
   * @param name the host name of the node
   * @return the options
   * @throws io.swarm4j.model.InvalidSpecException if the name is not a valid host name
   */
  public static NodeOptions worker(String name) {
    return new NodeOptions(name, NodeRole.WORKER, Map.of());
  }
}
