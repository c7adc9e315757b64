package io.swarm4j.spring;

import java.util.List;
import java.util.Optional;

/**
 * Supplies the problems and the readiness of the application's cluster member to the health
 * indicators. They cannot refer to {@code SwarmNode} directly, because its artifact is optional.
 */
@FunctionalInterface
interface ClusterTroubles {
  /**
   * A supplier that never reports a problem. It is used when the application runs an embedded
   * swarm, and therefore has no cluster member that could have problems.
   */
  ClusterTroubles NONE = List::of;

  List<String> now();

  default List<String> warnings() {
    return List.of();
  }

  /** Returns the reason why the member needs a restart. */
  default Optional<String> failure() {
    return Optional.empty();
  }

  default boolean isReady() {
    return true;
  }
}
