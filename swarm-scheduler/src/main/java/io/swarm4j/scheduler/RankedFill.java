package io.swarm4j.scheduler;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.PriorityQueue;

/**
 * Places tasks by any order of nodes, below a tree of spread preferences.
 *
 * <p>Each task goes to the branch with the fewest tasks of the service, level by level, and there
 * to the best node. Branches that are equal compare by the best node that each has to offer; a
 * branch without any is out. Only the branches and the node that took the last task are weighed
 * again.
 */
final class RankedFill implements NodeSelector {
  private final ClusterModel model;
  private final NodeTable nodes;
  private final TaskGroup group;
  private final NodeOrder order;
  private final List<int[]> topology = new ArrayList<>();
  private final Branch root;

  RankedFill(ClusterModel model, TaskGroup group, Strategy strategy) {
    this.model = model;
    this.nodes = model.nodes;
    this.group = group;
    this.order = new NodeOrder(model, group, strategy, null);
    group.preferences.forEach(preference -> topology.add(model.topology(preference).values()));
    this.root = new Branch(topology.isEmpty());
  }

  /** With all nodes. */
  RankedFill begin() {
    long[] nature = group.nature.set.bits();
    for (int position = 0; position < nodes.slotAt.length; position++) {
      if (Bits.has(nature, position)) {
        offer(nodes.slotAt[position]);
      }
    }
    return ready();
  }

  /** With these nodes only. */
  RankedFill begin(int[] slots, int count) {
    for (int i = 0; i < count; i++) {
      if (group.nature.set.has(slots[i])) {
        offer(slots[i]);
      }
    }
    return ready();
  }

  private RankedFill ready() {
    if (!topology.isEmpty()) {
      countPresent();
    }
    root.order();
    return this;
  }

  private void offer(int slot) {
    if (Bits.has(nodes.ready, nodes.positions[slot]) && order.weigh(slot)) {
      Branch branch = root;
      for (int depth = 0; depth < topology.size(); depth++) {
        branch = branch.child(topology.get(depth)[slot], depth + 1 == topology.size());
      }
      branch.nodes.add(slot);
    }
  }

  /** Tasks of the service count in their branch wherever they are, on nodes that are full too. */
  private void countPresent() {
    IntCounts counts = group.service.counts;
    for (int place = 0; place < counts.places(); place++) {
      int slot = counts.keyAt(place);
      if (slot >= 0 && nodes.nodeIn(slot) != null) {
        Branch branch = root;
        for (int depth = 0; branch != null && depth < topology.size(); depth++) {
          branch = branch.children.get(topology.get(depth)[slot]);
          if (branch != null) {
            branch.tasks += counts.countAt(place);
          }
        }
      }
    }
  }

  @Override
  public int next() {
    return root.isEmpty() ? -1 : root.take();
  }

  /** Nodes with the same values of the labels so far; compares by which shall get the next task. */
  private final class Branch implements Comparable<Branch> {
    private final boolean isLeaf;
    private final Map<Integer, Branch> children = new HashMap<>();
    private final PriorityQueue<Branch> next = new PriorityQueue<>();
    private final NodeHeap nodes = new NodeHeap(order);
    private int tasks;

    Branch(boolean isLeaf) {
      this.isLeaf = isLeaf;
    }

    Branch child(int value, boolean leaf) {
      return children.computeIfAbsent(value, any -> new Branch(leaf));
    }

    boolean isEmpty() {
      return isLeaf ? nodes.isEmpty() : next.isEmpty();
    }

    void order() {
      for (Branch child : children.values()) {
        child.order();
        next.add(child);
      }
      nodes.order();
    }

    /** Gives the best node one more task. */
    int take() {
      tasks++;
      if (!isLeaf) {
        Branch best = next.remove();
        int slot = best.take();
        if (!best.isEmpty()) {
          next.add(best);
        }
        return slot;
      }
      int slot = nodes.top();
      model.take(group, slot);
      nodes.reorderTop();
      return slot;
    }

    @Override
    public int compareTo(Branch other) {
      int fewer = Integer.compare(tasks, other.tasks);
      if (fewer != 0) {
        return fewer;
      }
      return isLeaf
          ? order.compare(nodes.top(), other.nodes.top())
          : next.element().compareTo(other.next.element());
    }
  }
}
