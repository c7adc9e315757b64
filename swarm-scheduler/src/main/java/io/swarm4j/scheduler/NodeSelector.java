package io.swarm4j.scheduler;

/** Selects nodes for the tasks of one group, one after the other, best first. */
interface NodeSelector {

  /**
   * Takes the best node for one more task and accounts for it.
   *
   * @return the node's slot, or -1 if no node takes another task of the group
   */
  int next();
}
