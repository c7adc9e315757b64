package io.swarm4j.scheduler.internal;

/**
 * A cached set of the nodes that match a predicate. It is stored as a bit set, indexed by each
 * node's position in the {@link NodeTable}. The set is updated when it is read, normally by testing
 * only the nodes that have changed.
 */
final class NodeSet {
  private final NodeTable table;
  private final Journal changes;
  private final Membership membership;
  private long[] bits = new long[0];
  private long positionEpoch = -1;
  private long seen;

  /** Decides whether a node belongs to the set. */
  interface Membership {
    boolean includes(int slot);
  }

  /**
   * Creates a set of nodes whose content is computed when the set is first read.
   *
   * @param changes lists the recently changed nodes, which must be tested against {@code
   *     membership} again
   */
  NodeSet(NodeTable table, Journal changes, Membership membership) {
    this.table = table;
    this.changes = changes;
    this.membership = membership;
  }

  /**
   * Returns the current members as a bit set by node position. The array must not be modified, and
   * is valid only until the next change of a node.
   */
  long[] bits() {
    table.arrange();
    int nodes = table.slotAt.length;
    if (positionEpoch != table.positionEpoch
        || !changes.keeps(seen)
        || changes.end() - seen > nodes) {
      long[] fresh = new long[Bits.words(nodes)];
      for (int position = 0; position < nodes; position++) {
        if (membership.includes(table.slotAt[position])) {
          fresh[position >>> 6] |= 1L << position;
        }
      }
      bits = fresh;
      positionEpoch = table.positionEpoch;
    } else {
      for (; seen < changes.end(); seen++) {
        int slot = changes.at(seen);
        if (table.positions[slot] >= 0) {
          Bits.set(bits, table.positions[slot], membership.includes(slot));
        }
      }
    }
    seen = changes.end();
    return bits;
  }

  boolean has(int slot) {
    int position = table.positions[slot];
    return position >= 0 && Bits.has(bits(), position);
  }

  /**
   * A node set with a count of the task groups that use it, so that it can be discarded when it is
   * unused.
   */
  static final class Shared {
    final NodeSet set;
    int users;

    /**
     * Whether this set contained fewer than half of all nodes when it was last used. If so, the
     * scheduler discards the nodes outside this set before it evaluates the others, which saves
     * time.
     */
    boolean isScarce;

    Shared(NodeSet set) {
      this.set = set;
    }
  }
}
