package io.swarm4j.scheduler.internal;

/** Selects nodes for the tasks of one group, one task at a time and best node first. */
interface NodeSelector {

  /**
   * Selects the best node for the next task, and reserves the task's resources on that node in the
   * scheduler's model of the cluster.
   *
   * @return the node's index in the {@link NodeTable}, or -1 if no node can take another of the
   *     tasks being placed
   */
  int next();
}
