package io.swarm4j.model;

import io.swarm4j.model.Node.NodeRole;
import io.swarm4j.model.Node.NodeState;
import java.util.Collection;
import java.util.List;

/**
 * Defines feature levels, which version the stored data and the protocol between nodes with a
 * single number.
 *
 * <p>Each release supports its own level and that of its predecessor, so nodes of these two
 * releases can form one swarm. Data that only the newer release understands is not written until
 * all nodes support its level. A leader migrates a state with a lower level to {@link #OLDEST}
 * before it does anything else. The current level of a swarm is stored in {@link
 * Cluster#featureLevel()}. See {@code docs/upgrades.md} in the manual.
 *
 * @since 0.2.0
 */
public final class FeatureLevel {
  /** The feature level of version 0.1.0, which was released before levels were introduced. */
  public static final int FIRST = 1;

  /**
   * The lowest feature level at which this version runs a swarm, which is the level of the previous
   * release.
   *
   * @since 0.13.0
   */
  public static final int OLDEST = 12;

  /** The highest feature level that this version supports. */
  public static final int LATEST = 13;

  private FeatureLevel() {}

  private static boolean blocksLevel(Node node, int level) {
    return isDown(node)
        ? node.role() == NodeRole.MANAGER
        : node.description().featureLevel() < level;
  }

  private static boolean isDown(Node node) {
    return node.status().state() == NodeState.DOWN;
  }

  /**
   * Returns the nodes that prevent the swarm from moving to a feature level. These are the nodes
   * that are up but do not support the level, and all managers that are down.
   *
   * <p>A manager that is down might return with an older version, which would silently skip the
   * parts of the log that it does not understand. A worker that is down does not block the level,
   * because it would be rejected if it returned with an older version.
   *
   * @param nodes all nodes of the swarm
   * @param level the intended feature level
   * @return the sorted host names, with {@code (down)} appended for nodes that are down
   */
  public static List<String> lagging(Collection<Node> nodes, int level) {
    return nodes.stream()
        .filter(node -> blocksLevel(node, level))
        .map(node -> node.hostname() + (isDown(node) ? " (down)" : ""))
        .sorted()
        .toList();
  }
}
