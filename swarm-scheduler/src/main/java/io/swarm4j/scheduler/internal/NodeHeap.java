package io.swarm4j.scheduler.internal;

import java.util.Arrays;

/** A binary heap of nodes, with the best node according to a {@link NodeOrder} at the top. */
final class NodeHeap {
  private final NodeOrder order;
  private int[] slots = new int[4];
  private int size;

  NodeHeap(NodeOrder order) {
    this.order = order;
  }

  boolean isEmpty() {
    return size == 0;
  }

  int top() {
    return slots[0];
  }

  /**
   * Appends a node without restoring the heap order. Call {@link #order} after the last node.
   *
   * @param slot the {@link NodeTable} index of a node that {@link NodeOrder#weigh} has already
   *     ranked
   */
  void add(int slot) {
    if (size == slots.length) {
      slots = Arrays.copyOf(slots, size * 2);
    }
    slots[size++] = slot;
  }

  void order() {
    for (int i = (size >>> 1) - 1; i >= 0; i--) {
      sink(i, slots[i]);
    }
  }

  /**
   * Ranks the top node again after it has received a task, and restores the heap order. Removes the
   * node if it cannot take another task.
   */
  void reorderTop() {
    if (order.weigh(slots[0])) {
      sink(0, slots[0]);
    } else if (--size > 0) {
      sink(0, slots[size]);
    }
  }

  private void sink(int hole, int slot) {
    int half = size >>> 1;
    while (hole < half) {
      int child = 2 * hole + 1;
      if (child + 1 < size && order.compare(slots[child + 1], slots[child]) < 0) {
        child++;
      }
      if (order.compare(slot, slots[child]) <= 0) {
        break;
      }
      slots[hole] = slots[child];
      hole = child;
    }
    slots[hole] = slot;
  }
}
