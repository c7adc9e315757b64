package io.swarm4j.spring;

import java.util.List;

/**
 * Supplies the problems of the application's cluster member to the health indicators. They cannot
 * refer to {@code SwarmNode} directly, because its artifact is optional.
 */
@FunctionalInterface
interface ClusterTroubles {
  /**
   * Reports no problems. This is used when the application runs an embedded swarm instead of a
   * cluster member.
   */
  ClusterTroubles NONE = List::of;

  List<String> now();
}
