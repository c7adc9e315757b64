package io.swarm4j.agent.internal;

import java.util.List;

/**
 * Provides the counts of the connections that a load balancer in the agent's process has forwarded
 * to tasks. Implementations must be thread-safe.
 */
@FunctionalInterface
public interface BalancedConnections {
  /** An instance without any counts, for a process that has no load balancer. */
  BalancedConnections NONE = _ -> List.of();

  /**
   * Returns the load balancer's connection counts for each task. The count of new connections
   * includes only connections that no earlier call has reported.
   *
   * @param all true to include all tasks, or false to include only the tasks to which the balancer
   *     no longer routes
   */
  List<Sample> take(boolean all);
}
