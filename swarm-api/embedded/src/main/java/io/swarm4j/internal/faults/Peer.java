package io.swarm4j.internal.faults;

import io.swarm4j.Faults;

/**
 * An endpoint of network traffic for the purpose of fault injection: either a task or a node
 * itself.
 *
 * @param node the host name of the node; empty if the peer has no particular node
 * @param service the name of the task's service; empty if the peer is a node
 * @param slot the name of the task, such as {@code web.2}; empty if the peer is a node
 */
record Peer(String node, String service, String slot) {

  /** Returns the peer that represents a node's agent, manager and published ports. */
  static Peer ofNode(String node) {
    return new Peer(node, "", "");
  }

  /**
   * Returns the peer that represents a client outside of the swarm, such as the test itself. The
   * client's connections enter through the given node, so faults injected into that node affect the
   * client as well.
   */
  static Peer ofApplication(String node) {
    return new Peer(node, "", Faults.APPLICATION);
  }

  boolean isApplication() {
    return slot.equals(Faults.APPLICATION);
  }

  boolean isTask() {
    return !service.isEmpty();
  }
}
