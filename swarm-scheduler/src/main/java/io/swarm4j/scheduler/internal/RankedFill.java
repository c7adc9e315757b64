package io.swarm4j.scheduler.internal;

import io.swarm4j.scheduler.Strategy;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.PriorityQueue;

/**
 * Selects nodes in the order of a {@link NodeOrder}, while honoring the service's spread
 * preferences.
 *
 * <p>The preferences form a tree with one level for each preference. At each level, a task goes to
 * the branch with the fewest tasks of the service, and in the leaf it goes to the best node. Ties
 * between branches are broken by their best nodes, and a branch without an eligible node is
 * skipped. After a placement, only the chosen node and its branches are ranked again.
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

  /** Initializes this node selector with all nodes as candidates for placement. */
  RankedFill begin() {
    long[] nature = group.nature.set.bits();
    for (int position = 0; position < nodes.slotAt.length; position++) {
      if (Bits.has(nature, position)) {
        offer(nodes.slotAt[position]);
      }
    }
    return ready();
  }

  /**
   * Sets the candidate nodes from which this object selects, and returns this object.
   *
   * @param slots the indexes of the candidate nodes in the {@link NodeTable}
   * @param count the number of entries of {@code slots} to use
   */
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

  /**
   * Adds the service's existing tasks to the task counts of their spread branches, such as zones or
   * racks. This includes tasks on nodes that cannot take another task.
   */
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

  /**
   * A branch in the tree of spread preferences, such as one zone or one rack within a zone, with
   * its nodes. Branches are ordered so that the one that should receive the next task comes first.
   */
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
      return children.computeIfAbsent(value, _ -> new Branch(leaf));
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

    /**
     * Reserves resources for one task on the best node of this branch, and returns that node's
     * index in the {@link NodeTable}. A branch is a group of nodes in the tree that the service's
     * spread preferences define.
     */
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
