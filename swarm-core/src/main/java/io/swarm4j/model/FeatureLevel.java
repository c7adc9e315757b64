package io.swarm4j.model;

import io.swarm4j.model.Node.NodeRole;
import io.swarm4j.model.Node.NodeState;
import java.util.Collection;
import java.util.List;

/**
 * What the nodes of a swarm understand of each other, as one number. It is the version of the node
 * protocol, too.
 *
 * <p>A new version knows a higher level than the former one, and reads all lower ones. Nodes of
 * both may make up a swarm; what only the new one understands is marked with {@link SinceLevel} and
 * is not written before all nodes know it. The swarm's own level is part of its state: {@link
 * Cluster#featureLevel}.
 */
public final class FeatureLevel {
  /** That of version 0.1.0, which did not know of levels. */
  public static final int FIRST = 1;

  /** The newest one that this version knows. */
  public static final int LATEST = 5;

  private FeatureLevel() {}

  private static boolean keepsFrom(Node node, int level) {
    return isDown(node)
        ? node.role() == NodeRole.MANAGER
        : node.description().featureLevel() < level;
  }

  private static boolean isDown(Node node) {
    return node.status().state() == NodeState.DOWN;
  }

  /**
   * Names of the nodes that keep a swarm from a level: those that do not know it, and managers that
   * are down. Such a manager may return to an earlier version, which would read the log without
   * what it does not know; a worker would be refused.
   */
  public static List<String> lagging(Collection<Node> nodes, int level) {
    return nodes.stream()
        .filter(node -> keepsFrom(node, level))
        .map(node -> node.hostname() + (isDown(node) ? " (down)" : ""))
        .sorted()
        .toList();
  }
}
