package io.swarm4j.internal.faults;

/**
 * One end of some traffic: a task, or a node itself.
 *
 * @param node host name; empty if there is none
 * @param service empty for a node itself
 * @param slot such as {@code web.2}; empty for a node itself
 */
record Peer(String node, String service, String slot) {

  /** A node's agent, manager and published ports. */
  static Peer ofNode(String node) {
    return new Peer(node, "", "");
  }

  boolean isTask() {
    return !service.isEmpty();
  }
}
