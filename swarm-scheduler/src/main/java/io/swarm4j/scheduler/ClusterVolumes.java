package io.swarm4j.scheduler;

import io.swarm4j.model.Mount;
import io.swarm4j.model.Node;

/**
 * Tells the scheduler which cluster volumes a node can mount. Register an implementation with
 * {@link PlacementOptions.Builder#volumes}.
 */
@FunctionalInterface
public interface ClusterVolumes {

  /** The default, with which no node can mount any cluster volume. */
  ClusterVolumes NONE = (_, _) -> false;

  /**
   * Checks whether {@code node} can mount the cluster volume that {@code mount} refers to. The
   * result must depend only on the arguments.
   */
  boolean isAvailable(Mount mount, Node node);
}
