package io.swarm4j.scheduler;

/** Determines which node the scheduler prefers among the nodes that pass all filters. */
public enum Strategy {
  /**
   * Prefers the node with the fewest tasks of the service, and then the node with the fewest tasks
   * in total. This is the default, and Docker's only strategy.
   */
  SPREAD,
  /**
   * Prefers the node with the largest reserved share of CPU or memory, so that other nodes stay
   * empty.
   */
  BIN_PACK
}
