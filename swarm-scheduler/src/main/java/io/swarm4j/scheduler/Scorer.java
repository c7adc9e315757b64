package io.swarm4j.scheduler;

import io.swarm4j.model.ServiceSpec;

/**
 * A custom function that ranks the nodes that pass all filters. Register it with {@link
 * PlacementOptions.Builder#scorer}. See {@code docs/extending.md} in the manual for an example.
 *
 * <p>The scheduler prefers the node with the highest weighted sum of scores, and the {@link
 * Strategy} breaks ties. Spread preferences, soft placement rules and repeated task failures on a
 * node take precedence over scores.
 *
 * <p>A score must depend only on the arguments. A scorer must be thread-safe and must not block,
 * because it is called on the leader's loop and concurrently by dry runs. If a scorer throws an
 * exception or returns NaN, the node is rejected.
 */
@FunctionalInterface
public interface Scorer {

  /**
   * Returns how well a node suits a task of the given spec. A higher score is better.
   *
   * @param usage the node and its current load; valid only during this call
   */
  double score(ServiceSpec spec, NodeUsage usage);

  /**
   * Returns a short name for logs and explanations. The default is the simple name of the scorer's
   * class.
   */
  default String name() {
    return getClass().getSimpleName();
  }
}
