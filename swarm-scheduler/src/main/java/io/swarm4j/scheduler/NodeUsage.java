package io.swarm4j.scheduler;

import io.swarm4j.model.Node;
import io.swarm4j.model.ServiceId;

/**
 * A node and its current load, as seen by a {@link Filter} or {@link Scorer} during a placement
 * decision. An instance is valid only during the call to which it is passed.
 */
public interface NodeUsage {

  /** Returns the node that is being evaluated. */
  Node node();

  /**
   * Returns the CPU that no task has reserved, in billionths of a CPU. The result can be negative
   * if the node's capacity has been reduced.
   */
  long freeNanoCpus();

  /**
   * Returns the memory that no task has reserved, in bytes. The result can be negative if the
   * node's capacity has been reduced.
   */
  long freeMemoryBytes();

  /**
   * Returns the number of tasks of all services on the node, excluding tasks that have been ordered
   * to stop.
   */
  int tasks();

  /**
   * Returns the number of tasks on the node that belong to the service being placed, excluding
   * tasks that have been ordered to stop.
   */
  int tasksOfService();

  /**
   * Returns the number of tasks of the given service on the node, excluding tasks that have been
   * ordered to stop.
   */
  int tasksOf(ServiceId service);
}
