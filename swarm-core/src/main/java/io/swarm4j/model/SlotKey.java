package io.swarm4j.model;

import org.jspecify.annotations.Nullable;

/**
 * Identifies a slot of a service. A slot is the position of one replica, which a succession of
 * tasks occupies. It is identified by a number in a replicated service, and by a node in a global
 * service.
 */
public sealed interface SlotKey extends Comparable<SlotKey> {

  /**
   * A numbered slot of a replicated service or job.
   *
   * @param number the number of the slot, starting at 1 for a service and at 0 for a job
   */
  record Numbered(int number) implements SlotKey {
    @Override
    public boolean equals(@Nullable Object other) {
      return other instanceof Numbered that && number == that.number;
    }

    @Override
    public int hashCode() {
      return number;
    }

    @Override
    public String toString() {
      return Integer.toString(number);
    }
  }

  /**
   * The slot of a global service on one node.
   *
   * @param node the id of the node
   */
  record OnNode(NodeId node) implements SlotKey {
    @Override
    public int hashCode() {
      return node.hashCode();
    }

    @Override
    public String toString() {
      return node.toString();
    }
  }

  @Override
  default int compareTo(SlotKey other) {
    if (this instanceof Numbered a && other instanceof Numbered b) {
      return Integer.compare(a.number, b.number);
    }
    if (this instanceof OnNode a && other instanceof OnNode b) {
      return a.node.compareTo(b.node);
    }
    return this instanceof Numbered ? -1 : 1;
  }
}
