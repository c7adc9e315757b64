package io.swarm4j.scheduler;

/** Selects nodes for the tasks of one group, one task at a time and best node first. */
interface NodeSelector {

  /**
   * Selects the best node for one more task, and reserves room for the task in the model.
   *
   * @return the node's slot in the {@link NodeTable}, or -1 if no node can take another task of the
   *     group
   */
  int next();
}
