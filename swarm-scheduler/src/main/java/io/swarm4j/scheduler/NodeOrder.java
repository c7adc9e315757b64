package io.swarm4j.scheduler;

import org.jspecify.annotations.Nullable;

/** The order of nodes for further tasks of one group, and whether a node takes one at all. */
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
   * @param rules of the group towards other tasks; null without any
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

  /** Ranks a node anew; whether it takes another task. */
  boolean weigh(int slot) {
    if (!model.checks.hasRoom(group, slot)) {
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

  /** Compares two nodes that were weighed; the better one is less. */
  int compare(int slot, int other) {
    return rules == null
        ? compare(slot, other, 0)
        : compare(slot, other, wishes[slot] - wishes[other]);
  }

  /**
   * Compares two nodes of different cells.
   *
   * @param wish what the wishes for the first one's cell add up to
   * @param otherWish the same for the second one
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
