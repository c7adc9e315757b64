package io.swarm4j.scheduler.internal;

import java.util.Objects;

/** Counts the active tasks of one service by the value of a node attribute, for example by zone. */
final class Presence {
  private final NodeTable nodes;
  private final IntCounts tasks;
  private final Topology topology;
  private int[] values = new int[0];
  private int[] counts = new int[0];
  private int total;
  private long seen = -1;

  /** A counter that increases whenever a task count changes. */
  private long version;

  /**
   * Creates an instance without counts. The first call of {@link #refresh} computes the counts.
   *
   * @param tasks the number of the service's active tasks on each node, keyed by the node's index
   *     in the {@link NodeTable}
   */
  Presence(NodeTable nodes, IntCounts tasks, Topology topology) {
    this.nodes = nodes;
    this.tasks = tasks;
    this.topology = topology;
  }

  Topology topology() {
    return topology;
  }

  /**
   * Recounts the service's tasks for each value of the node attribute, such as each zone, if any
   * node has changed. Call this method before reading the counts.
   */
  void refresh() {
    if (seen == nodes.propertyChanges.end()) {
      return;
    }
    seen = nodes.propertyChanges.end();
    version++;
    values = topology.values();
    counts = new int[topology.valueCount()];
    total = 0;
    for (int place = 0; place < tasks.places(); place++) {
      int slot = tasks.keyAt(place);
      if (slot >= 0 && nodes.nodeIn(slot) != null) {
        counts[values[slot]] += tasks.countAt(place);
        total += tasks.countAt(place);
      }
    }
  }

  /**
   * Updates the number of the service's tasks on nodes that share an attribute value, such as a
   * zone, with the given node.
   *
   * @param slot the node's index in the {@link NodeTable}
   * @param by 1 if a task was added to the node, or -1 if a task was removed
   */
  void count(int slot, int by) {
    if (seen == nodes.propertyChanges.end() && nodes.nodeIn(slot) != null) {
      counts[values[slot]] += by;
      total += by;
      version++;
    }
  }

  /**
   * Returns the number of the service's tasks in a node's topology domain. The domain consists of
   * all nodes with the same attribute value, such as the same zone.
   *
   * @param slot the node's index in the {@link NodeTable}
   */
  int around(int slot) {
    return counts[values[slot]];
  }

  /**
   * Returns the numeric id of a node's value for the attribute that this object tracks, such as the
   * id of the node's zone. {@code slot} is the node's index in the {@link NodeTable}.
   */
  int valueOf(int slot) {
    return values[slot];
  }

  /** Describes the attribute value of a node for messages, such as {@code node.labels.zone=a}. */
  String place(int slot) {
    return topology.describe(Objects.requireNonNull(nodes.nodeIn(slot)));
  }

  boolean isNowhere() {
    return total == 0;
  }

  long version() {
    return version;
  }

  /**
   * Returns the lowest number of tasks that the service has in any of the given zones, or other
   * values of the node attribute. Returns 0 if no value is given.
   *
   * @param among a bit set in which each bit stands for one value of the attribute
   */
  int least(long[] among) {
    int least = Integer.MAX_VALUE;
    for (int value = 0; value < counts.length; value++) {
      if (Bits.has(among, value)) {
        least = Math.min(least, counts[value]);
      }
    }
    return least == Integer.MAX_VALUE ? 0 : least;
  }

  /**
   * Returns the values that the node attribute has on the given nodes, for example the zones that
   * contain these nodes. Each distinct value has a number, and the result is a bit set of these
   * numbers.
   *
   * @param positions the nodes, as a bit set of their positions in the {@link NodeTable}
   */
  long[] valuesOf(long[] positions) {
    long[] found = new long[Bits.words(Math.max(1, counts.length))];
    for (int word = 0; word < positions.length; word++) {
      for (long left = positions[word]; left != 0; left &= left - 1) {
        int position = word << 6 | Long.numberOfTrailingZeros(left);
        Bits.set(found, values[nodes.slotAt[position]], true);
      }
    }
    return found;
  }
}
