package io.swarm4j.scheduler.internal;

import io.swarm4j.scheduler.Strategy;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Selects nodes for tasks that have affinity, topology or preference rules.
 *
 * <p>For speed, nodes are grouped into <em>cells</em>. The nodes of a cell agree in every attribute
 * that the rules and spread preferences use, such as the zone. The rules therefore give the same
 * result for all nodes of a cell. After placing a task, the selector evaluates the rules once per
 * cell instead of once per node. Only the node that received the task has to be ranked again.
 */
final class RuledFill implements NodeSelector {
  private final ClusterModel model;
  private final TaskGroup group;
  private final Rules rules;
  private final NodeOrder order;
  private final int depths;
  private final Cell[] cells;

  RuledFill(ClusterModel model, TaskGroup group, Strategy strategy, Rules rules) {
    this.model = model;
    this.group = group;
    this.rules = rules;
    this.order = new NodeOrder(model, group, strategy, rules);
    this.depths = group.preferences.size();
    List<int[]> attributes = new ArrayList<>();
    group.preferences.forEach(each -> attributes.add(model.topology(each).values()));
    rules.cells().forEach(topology -> attributes.add(topology.values()));
    this.cells = cells(attributes);
  }

  private Cell[] cells(List<int[]> attributes) {
    NodeTable nodes = model.nodes;
    Map<List<Integer>, Cell> found = new HashMap<>();
    Map<List<Integer>, Branch> branches = new HashMap<>();
    List<Cell> inOrder = new ArrayList<>();
    long[] nature = group.nature.set.bits();
    for (int position = 0; position < nodes.slotAt.length; position++) {
      int slot = nodes.slotAt[position];
      if (Bits.has(nature, position) && Bits.has(nodes.ready, position) && order.weigh(slot)) {
        List<Integer> key = values(attributes, attributes.size(), slot);
        Cell cell = found.get(key);
        if (cell == null) {
          cell = new Cell(new NodeHeap(order), new Branch[depths]);
          for (int depth = 0; depth < depths; depth++) {
            cell.branches[depth] =
                branches.computeIfAbsent(key.subList(0, depth + 1), _ -> new Branch());
          }
          found.put(key, cell);
          inOrder.add(cell);
        }
        cell.nodes.add(slot);
      }
    }
    countPresent(attributes, branches);
    inOrder.forEach(cell -> cell.nodes.order());
    return inOrder.toArray(Cell[]::new);
  }

  private static List<Integer> values(List<int[]> attributes, int count, int slot) {
    Integer[] values = new Integer[count];
    Arrays.setAll(values, i -> attributes.get(i)[slot]);
    return List.of(values);
  }

  /**
   * Counts the service's existing tasks in each branch of the spread tree. A branch is a group of
   * nodes, such as a zone or a rack, over which the tasks are spread. Tasks count even if their
   * node cannot take another task.
   */
  private void countPresent(List<int[]> attributes, Map<List<Integer>, Branch> branches) {
    IntCounts counts = group.service.counts;
    for (int place = 0; depths > 0 && place < counts.places(); place++) {
      int slot = counts.keyAt(place);
      if (slot >= 0 && model.nodes.nodeIn(slot) != null) {
        for (int depth = 1; depth <= depths; depth++) {
          Branch branch = branches.get(values(attributes, depth, slot));
          if (branch != null) {
            branch.tasks += counts.countAt(place);
          }
        }
      }
    }
  }

  @Override
  public int next() {
    Cell best = null;
    int bestWish = 0;
    for (Cell cell : cells) {
      if (!cell.nodes.isEmpty() && rules.allowCell(cell.nodes.top())) {
        int wish = rules.wishesForCell(cell.nodes.top());
        if (best == null || compare(cell, wish, best, bestWish) < 0) {
          best = cell;
          bestWish = wish;
        }
      }
    }
    return best == null ? -1 : take(best);
  }

  private int compare(Cell cell, int wish, Cell other, int otherWish) {
    for (int depth = 0; depth < depths; depth++) {
      int fewer = Integer.compare(cell.branches[depth].tasks, other.branches[depth].tasks);
      if (fewer != 0) {
        return fewer;
      }
    }
    return order.compare(cell.nodes.top(), wish, other.nodes.top(), otherWish);
  }

  private int take(Cell cell) {
    int slot = cell.nodes.top();
    model.take(group, slot);
    for (Branch branch : cell.branches) {
      branch.tasks++;
    }
    cell.nodes.reorderTop();
    return slot;
  }

  /**
   * A set of nodes that have equal values for all attributes, such as the zone, that the placement
   * rules and spread preferences refer to. A rule about such an attribute gives the same result for
   * all these nodes, so it is evaluated once for the whole set.
   */
  private static final class Cell {
    private final NodeHeap nodes;
    private final Branch[] branches;

    Cell(NodeHeap nodes, Branch[] branches) {
      this.nodes = nodes;
      this.branches = branches;
    }
  }

  /**
   * The number of the service's tasks in one branch of the tree of spread preferences, such as one
   * zone or one rack within a zone.
   */
  private static final class Branch {
    private int tasks;
  }
}
