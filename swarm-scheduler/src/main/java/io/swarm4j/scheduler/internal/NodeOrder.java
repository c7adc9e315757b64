package io.swarm4j.scheduler.internal;

import io.swarm4j.model.internal.FenceLabels;
import io.swarm4j.scheduler.Strategy;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Ranks nodes for the next task of a group, and determines whether a node can take another task at
 * all.
 */
final class NodeOrder {
  private final ClusterModel model;
  private final NodeTable nodes;
  private final TaskGroup group;
  private final Strategy strategy;
  private final @Nullable Rules rules;
  private final int[] wishes;
  private final double[] scores;
  private final double[] fullness;
  private final long[] ranks;

  /**
   * Creates the ranking for a group.
   *
   * @param rules the group's affinity, topology and preference rules, or null if there are none
   */
  NodeOrder(ClusterModel model, TaskGroup group, Strategy strategy, @Nullable Rules rules) {
    this.model = model;
    this.nodes = model.nodes;
    this.group = group;
    this.strategy = strategy;
    this.rules = rules;
    nodes.arrange();
    this.wishes = new int[rules == null ? 0 : nodes.slotCount()];
    this.scores = new double[nodes.slotCount()];
    this.fullness = new double[nodes.slotCount()];
    this.ranks = new long[nodes.slotCount()];
  }

  /**
   * Recomputes the values by which a node is ranked against other nodes for the next task. Returns
   * whether the node can take another task.
   */
  boolean weigh(int slot) {
    if (!model.checks.hasRoom(group, slot)
        || (group.avoidsFencedNodes
            && FenceLabels.isFenced(Objects.requireNonNull(nodes.nodeIn(slot))))) {
      return false;
    }
    if (rules != null) {
      if (!rules.allowNode(slot)) {
        return false;
      }
      wishes[slot] = rules.wishesForNode(slot);
    }
    scores[slot] = model.checks.score(group, slot);
    int failures = group.weighingFailures(slot);
    int position = nodes.positions[slot];
    if (strategy == Strategy.BIN_PACK) {
      fullness[slot] = nodes.fullness(slot);
      ranks[slot] = Rank.of(failures, 0, Math.max(0, Rank.MAX_COUNT - nodes.tasks[slot]), position);
    } else {
      int ofService = group.service.counts.get(slot);
      ranks[slot] = Rank.of(failures, ofService, nodes.tasks[slot], position);
    }
    return !Double.isNaN(scores[slot]);
  }

  /**
   * Compares two nodes that {@link #weigh} has ranked. The result is negative if the first node is
   * better.
   */
  int compare(int slot, int other) {
    return rules == null
        ? compare(slot, other, 0)
        : compare(slot, other, wishes[slot] - wishes[other]);
  }

  /**
   * Compares two candidate nodes for a task, and returns a negative value if the first node is
   * better. {@link RuledFill} groups equivalent nodes into cells, and this overload is for nodes of
   * different cells.
   *
   * @param wish the total weight of the soft rules that the first node's cell satisfies
   * @param otherWish the total weight of the soft rules that the second node's cell satisfies
   */
  int compare(int slot, int wish, int other, int otherWish) {
    return compare(slot, other, wishes[slot] + wish - wishes[other] - otherWish);
  }

  private int compare(int slot, int other, int lead) {
    int failures = Integer.compare(Rank.failures(ranks[slot]), Rank.failures(ranks[other]));
    if (failures != 0) {
      return failures;
    } else if (lead != 0) {
      return lead > 0 ? -1 : 1;
    }
    int better = Double.compare(scores[other], scores[slot]);
    if (better != 0) {
      return better;
    }
    int fuller = Double.compare(fullness[other], fullness[slot]);
    return fuller != 0 ? fuller : Long.compare(ranks[slot], ranks[other]);
  }
}
