package io.swarm4j.scheduler.internal;

import io.swarm4j.model.Node;
import io.swarm4j.model.internal.NodeAttribute;
import java.util.Arrays;
import java.util.HashMap;
import java.util.Map;

/**
 * Maps each node to a number that identifies its value for one attribute, such as its zone. A node
 * without the label is treated as having an empty value.
 */
final class Topology {
  private final NodeTable table;
  private final NodeAttribute attribute;
  private final Map<String, Integer> numbers = new HashMap<>();
  private int[] values = new int[0];
  private long seen;

  /**
   * Creates a topology that groups the nodes by the value of an attribute, such as {@code
   * node.labels.zone}. The attribute's prefix, such as {@code node.labels}, is case-insensitive.
   */
  Topology(NodeTable table, String attribute) {
    this.table = table;
    this.attribute = NodeAttribute.of(attribute);
    this.seen = -1;
  }

  /**
   * Checks whether the attribute identifies the node itself, so that every node has a different
   * value.
   */
  boolean isNode() {
    return attribute.isNode();
  }

  /**
   * Returns an array with the number that identifies each node's attribute value, such as its zone.
   * The array is indexed by {@link NodeTable} slot.
   */
  int[] values() {
    Journal changes = table.propertyChanges;
    if (seen < 0 || !changes.keeps(seen)) {
      for (int slot = 0; slot < table.slotCount(); slot++) {
        read(slot);
      }
    } else {
      for (long at = seen; at < changes.end(); at++) {
        read(changes.at(at));
      }
    }
    seen = changes.end();
    return values;
  }

  /**
   * Returns the size that an array needs to hold one element for each distinct value of this node
   * attribute. The values are numbered from 0, and every number is below the result.
   */
  int valueCount() {
    return attribute.isNode() ? table.slotCount() : numbers.size();
  }

  private void read(int slot) {
    if (slot >= values.length) {
      values = Arrays.copyOf(values, Math.max(slot + 1, table.slotCount()));
    }
    Node node = table.nodeIn(slot);
    if (attribute.isNode()) {
      values[slot] = slot;
    } else if (node != null) {
      values[slot] = numbers.computeIfAbsent(attribute.on(node), _ -> numbers.size());
    }
  }

  /** Describes the attribute value of a node for messages, such as {@code node.labels.zone=a}. */
  String describe(Node node) {
    return attribute.isNode() ? node.hostname() : attribute + "=" + attribute.on(node);
  }
}
