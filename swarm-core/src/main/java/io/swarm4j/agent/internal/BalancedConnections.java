package io.swarm4j.agent.internal;

import java.util.List;

/** The connections that a balancer in an agent's process has handed to tasks. Thread-safe. */
@FunctionalInterface
public interface BalancedConnections {
  /** Of a process without a balancer. */
  BalancedConnections NONE = all -> List.of();

  /**
   * Takes the counts; no later call has the same connections as new ones.
   *
   * @param all false for only those tasks that the balancer no longer uses
   */
  List<Sample> take(boolean all);
}
