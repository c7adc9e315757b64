package io.swarm4j.scheduler;

import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * All rules for the tasks of one group: those of its spec, and what other services want of it.
 *
 * <p>Rules are told apart by how far a task that is placed reaches: most change at its own node
 * only, the shared ones for all nodes with the same value of an attribute, or for all nodes.
 */
final class Rules {
  /** Whether the group and other services must be near each other, and so need room together. */
  final boolean inAffinityGroup;

  private final List<Rule> all;
  private final List<ServiceUsage> involved;
  private final List<Rule> musts = new ArrayList<>();
  private final List<Rule> wishes = new ArrayList<>();
  private final List<Rule> sharedMusts = new ArrayList<>();
  private final List<Rule> sharedWishes = new ArrayList<>();

  /**
   * @param involved the services whose tasks matter
   */
  Rules(List<Rule> all, List<ServiceUsage> involved, boolean inAffinityGroup) {
    this.inAffinityGroup = inAffinityGroup;
    this.all = all;
    this.involved = involved;
  }

  /** Follows changes of nodes, and sorts the rules; to be called before a series of questions. */
  void refresh() {
    musts.clear();
    wishes.clear();
    sharedMusts.clear();
    sharedWishes.clear();
    for (Rule rule : all) {
      rule.refresh();
      if (rule.isShared()) {
        (rule.weight == 0 ? sharedMusts : sharedWishes).add(rule);
      } else {
        (rule.weight == 0 ? musts : wishes).add(rule);
      }
    }
  }

  /** A number that changes whenever a task that matters comes or goes. */
  long moves() {
    long moves = 0;
    for (ServiceUsage service : involved) {
      moves += service.moves;
    }
    return moves;
  }

  /** The attributes whose values share the answers of shared rules. */
  Set<Topology> cells() {
    Set<Topology> cells = new LinkedHashSet<>();
    sharedMusts.forEach(rule -> cells.add(rule.topology()));
    sharedWishes.forEach(rule -> cells.add(rule.topology()));
    return cells;
  }

  /** Whether the rules allow a node that are a matter of the node alone. */
  boolean allowNode(int slot) {
    return allow(musts, slot);
  }

  /** Whether the shared rules allow a node, and all others with the same values. */
  boolean allowCell(int slot) {
    return allow(sharedMusts, slot);
  }

  private static boolean allow(List<Rule> rules, int slot) {
    for (int i = 0; i < rules.size(); i++) {
      if (!rules.get(i).holds(slot)) {
        return false;
      }
    }
    return true;
  }

  /** The weights of all wishes that come true on a node and are a matter of the node alone. */
  int wishesForNode(int slot) {
    return sum(wishes, slot);
  }

  /** The weights of all shared wishes that come true on a node. */
  int wishesForCell(int slot) {
    return sum(sharedWishes, slot);
  }

  private static int sum(List<Rule> rules, int slot) {
    int sum = 0;
    for (int i = 0; i < rules.size(); i++) {
      Rule rule = rules.get(i);
      sum += rule.holds(slot) ? rule.weight : 0;
    }
    return sum;
  }

  /** The first rule that refuses a node; null if none does. */
  @Nullable Rule firstBroken(int slot) {
    for (Rule rule : all) {
      if (rule.weight == 0 && !rule.holds(slot)) {
        return rule;
      }
    }
    return null;
  }

  /** Names all rules that refuse a node. */
  void forEachBroken(int slot, Consumer<Rule> receiver) {
    for (Rule rule : all) {
      if (rule.weight == 0 && !rule.holds(slot)) {
        receiver.accept(rule);
      }
    }
  }
}
