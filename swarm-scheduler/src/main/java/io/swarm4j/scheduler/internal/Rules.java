package io.swarm4j.scheduler.internal;

import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * All placement rules that apply to the tasks with one service and spec version. The rules come
 * from the spec of these tasks, and from other services whose rules refer to this service.
 *
 * <p>Placing a task can change the nodes that satisfy a rule. For a <em>node-local</em> rule, this
 * affects only the node that receives the task. For a <em>shared</em> rule, it can also affect all
 * nodes, or the nodes with the same value of an attribute such as the zone.
 */
final class Rules {
  /**
   * Whether this service belongs to a group of services whose affinity rules require them to run
   * near each other. If so, a task of this service can be placed only where there is also room for
   * the tasks of the other services.
   */
  final boolean inAffinityGroup;

  private final List<Rule> all;
  private final List<ServiceUsage> involved;
  private final List<Rule> musts = new ArrayList<>();
  private final List<Rule> wishes = new ArrayList<>();
  private final List<Rule> sharedMusts = new ArrayList<>();
  private final List<Rule> sharedWishes = new ArrayList<>();

  /**
   * Creates a set of placement rules.
   *
   * @param involved the services whose task locations determine whether a node satisfies these
   *     rules
   */
  Rules(List<Rule> all, List<ServiceUsage> involved, boolean inAffinityGroup) {
    this.inAffinityGroup = inAffinityGroup;
    this.all = all;
    this.involved = involved;
  }

  /**
   * Updates the placement rules after nodes have changed. It also sorts them into required and soft
   * rules, and into rules about a single node and rules about a group of nodes such as a zone. Must
   * be called before a series of queries.
   */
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

  /**
   * Returns a counter for detecting that these placement rules must be evaluated again. It changes
   * whenever a service that the rules depend on has a task placed or ordered to stop.
   */
  long moves() {
    long moves = 0;
    for (ServiceUsage service : involved) {
      moves += service.moves;
    }
    return moves;
  }

  /**
   * Returns the node attributes, such as the zone, by which the {@linkplain Rule#isShared shared}
   * placement rules group nodes. A rule is shared if placing a task on one node can change the
   * rule's result for other nodes.
   */
  Set<Topology> cells() {
    Set<Topology> cells = new LinkedHashSet<>();
    sharedMusts.forEach(rule -> cells.add(rule.topology()));
    sharedWishes.forEach(rule -> cells.add(rule.topology()));
    return cells;
  }

  /**
   * Checks whether a node satisfies all required node-local placement rules. A rule is node-local
   * if placing a task on another node cannot change its result for this node.
   *
   * @param slot the node's index in the {@link NodeTable}
   */
  boolean allowNode(int slot) {
    return allow(musts, slot);
  }

  /**
   * Checks whether a node satisfies all mandatory placement rules that are {@linkplain
   * Rule#isShared shared}. Such a rule applies to a whole group of nodes, such as a zone. The
   * result therefore also holds for all nodes with the same attribute values.
   *
   * @param slot the index of the node in the {@link NodeTable}
   */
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

  /**
   * Returns the total weight of the preferred placement rules that a node satisfies, counting only
   * the rules that concern this node alone. {@link #wishesForCell} counts the rules that concern a
   * group of nodes, such as a zone.
   */
  int wishesForNode(int slot) {
    return sum(wishes, slot);
  }

  /**
   * Returns the total weight of the preferred, non-mandatory placement rules that a node satisfies.
   * Only {@linkplain Rule#isShared shared} rules are counted. Such a rule applies to a whole group
   * of nodes, such as a zone.
   *
   * @param slot the index of the node in the {@link NodeTable}
   */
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

  /**
   * Returns the first required placement rule that the node in the given {@link NodeTable} slot
   * violates, or null if the node violates none.
   */
  @Nullable Rule firstBroken(int slot) {
    for (Rule rule : all) {
      if (rule.weight == 0 && !rule.holds(slot)) {
        return rule;
      }
    }
    return null;
  }

  /**
   * Passes to {@code receiver} each required placement rule that a node violates.
   *
   * @param slot the index of the node in the {@link NodeTable}
   */
  void forEachBroken(int slot, Consumer<Rule> receiver) {
    for (Rule rule : all) {
      if (rule.weight == 0 && !rule.holds(slot)) {
        receiver.accept(rule);
      }
    }
  }
}
