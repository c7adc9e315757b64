package io.swarm4j.scheduler.internal;

import io.swarm4j.model.Node;
import io.swarm4j.model.SoftConstraint;
import io.swarm4j.model.TopologyLimit;
import io.swarm4j.scheduler.Remedy.Subject;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * One affinity, topology or preference rule for the tasks of a group. A rule is either required or
 * soft. A soft rule has a weight, and only influences the ranking of nodes.
 *
 * <p>Rules read cached task counts instead of the state. This makes them fast, but callers must
 * call {@link #refresh} after nodes have changed. A rule belongs to one {@link ClusterModel} and is
 * not thread-safe.
 */
abstract class Rule {
  /**
   * The weight of the preference that repairs a violated affinity. Suppose that service A must run
   * near service B, but a task of A has no task of B nearby. The scheduler then prefers to place
   * the next task of B near that task of A. This weight is higher than any weight that users can
   * set.
   */
  static final int URGENT = 1000;

  /**
   * The number of the scheduler filter in {@link Checks} to which this rule belongs. If this rule
   * is required and rejects a node, that filter is reported as the cause.
   */
  final int check;

  /** The weight of a soft rule, or 0 if the rule is required. */
  final int weight;

  private Rule(int check, int weight) {
    this.check = check;
    this.weight = weight;
  }

  /**
   * Checks whether this placement rule would hold if one more task were placed on the node in the
   * given {@link NodeTable} slot.
   */
  abstract boolean holds(int slot);

  /** Updates cached data after nodes have changed. Must be called before a series of queries. */
  void refresh() {}

  /**
   * Checks whether placing a task on one node can change this rule's result for other nodes. Call
   * {@link #refresh} first.
   */
  boolean isShared() {
    return false;
  }

  /**
   * Returns the node attribute, such as the zone, by which this rule groups nodes. Supported only
   * if {@link #isShared} is true.
   */
  Topology topology() {
    throw new IllegalStateException("not shared");
  }

  /** Returns why this rule rejects a node, and a remedy. Supported only for required rules. */
  Finding finding(int slot) {
    throw new IllegalStateException("never refuses");
  }

  /**
   * Returns the key under which the result of {@link #finding} can be cached for a node. Nodes with
   * the same key are rejected with the same explanation.
   *
   * @param slot the node's index in the {@link NodeTable}
   */
  int place(int slot) {
    throw new IllegalStateException("never refuses");
  }

  /** An affinity rule, which places tasks near the tasks of a service. */
  static final class Near extends Rule {
    private final String service;
    private final Presence there;
    private final boolean isOwn;
    private final @Nullable AffinityGroup affinityGroup;

    /**
     * Creates a rule that places tasks near the tasks of the target {@code service}.
     *
     * @param affinityGroup the services whose affinities form a cycle that includes this rule, so
     *     that they must all run near each other. Null if there is no such cycle, in which case the
     *     tasks wait until the target service has a task
     */
    Near(
        int weight,
        String service,
        Presence there,
        boolean isOwn,
        @Nullable AffinityGroup affinityGroup) {
      super(Checks.NEAR, weight);
      this.service = service;
      this.there = there;
      this.isOwn = isOwn;
      this.affinityGroup = affinityGroup;
    }

    @Override
    void refresh() {
      there.refresh();
      if (affinityGroup != null) {
        affinityGroup.refresh();
      }
    }

    @Override
    boolean holds(int slot) {
      return there.isNowhere()
          ? affinityGroup != null && affinityGroup.isOpen(slot)
          : there.around(slot) > 0;
    }

    @Override
    boolean isShared() {
      return isOwn
          ? weight == 0 || !there.topology().isNode()
          : affinityGroup != null && there.isNowhere();
    }

    @Override
    Topology topology() {
      return there.topology();
    }

    @Override
    Finding finding(int slot) {
      return there.isNowhere()
          ? new Finding(
              check,
              "must be near " + service + ", which has no task yet",
              10,
              Subject.SWARM,
              "run a task of " + service)
          : new Finding(
              check,
              "no task of " + service + " on " + there.place(slot),
              20,
              Subject.SPEC,
              "add a weight to the rule 'near " + service + "' to make it a preference");
    }

    @Override
    int place(int slot) {
      return there.isNowhere() ? 0 : there.valueOf(slot);
    }
  }

  /** An anti-affinity rule, which keeps tasks away from the tasks of a service. */
  static final class Apart extends Rule {
    private final String service;
    private final Presence there;
    private final boolean isOwn;

    Apart(int weight, String service, Presence there, boolean isOwn) {
      super(Checks.APART, weight);
      this.service = service;
      this.there = there;
      this.isOwn = isOwn;
    }

    @Override
    void refresh() {
      there.refresh();
    }

    @Override
    boolean holds(int slot) {
      return there.around(slot) == 0;
    }

    @Override
    boolean isShared() {
      return isOwn && !there.topology().isNode();
    }

    @Override
    Topology topology() {
      return there.topology();
    }

    @Override
    Finding finding(int slot) {
      return new Finding(
          check,
          "a task of " + service + " is on " + there.place(slot),
          20,
          Subject.SPEC,
          "add a weight to the rule 'apart " + service + "' to make it a preference");
    }

    @Override
    int place(int slot) {
      return there.valueOf(slot);
    }
  }

  /**
   * A soft placement rule that applies the affinity of another service in reverse. If service A
   * wants to run near service B, this rule applies to B. It makes B prefer the nodes or zones that
   * have a task of A but no task of B.
   */
  static final class Missed extends Rule {
    private final Presence waiting;
    private final Presence own;

    Missed(int weight, Presence waiting, Presence own) {
      super(Checks.NEAR, weight);
      this.waiting = waiting;
      this.own = own;
    }

    @Override
    void refresh() {
      waiting.refresh();
      own.refresh();
    }

    @Override
    boolean holds(int slot) {
      return waiting.around(slot) > 0 && own.around(slot) == 0;
    }

    @Override
    boolean isShared() {
      return !own.topology().isNode();
    }

    @Override
    Topology topology() {
      return own.topology();
    }
  }

  /**
   * A placement rule that spreads a service's tasks over groups of nodes, such as zones. Each group
   * consists of the nodes with the same value of an attribute. The rule limits the number of tasks
   * in a group, or the difference between the task counts of the groups.
   */
  static final class Limit extends Rule {
    private final TopologyLimit limit;
    private final TaskGroup group;
    private final NodeTable nodes;
    private final Presence own;
    private long[] eligible = new long[0];
    private long seen = -1;
    private long version = -1;
    private int least;

    Limit(TopologyLimit limit, TaskGroup group, NodeTable nodes, Presence own) {
      super(Checks.TOPOLOGY, limit.weight());
      this.limit = limit;
      this.group = group;
      this.nodes = nodes;
      this.own = own;
    }

    @Override
    void refresh() {
      own.refresh();
      if (limit.maxSkew() > 0 && seen != nodes.propertyChanges.end()) {
        long[] able = group.nature.set.bits().clone();
        for (int word = 0; word < able.length; word++) {
          able[word] &= nodes.ready[word];
        }
        eligible = own.valuesOf(able);
        seen = nodes.propertyChanges.end();
      }
    }

    @Override
    boolean holds(int slot) {
      int next = own.around(slot) + 1;
      return (limit.maxReplicas() == 0 || next <= limit.maxReplicas())
          && (limit.maxSkew() == 0 || next - least() <= limit.maxSkew());
    }

    private int least() {
      if (version != own.version()) {
        version = own.version();
        least = own.least(eligible);
      }
      return least;
    }

    @Override
    boolean isShared() {
      return limit.maxSkew() > 0 || !own.topology().isNode();
    }

    @Override
    Topology topology() {
      return own.topology();
    }

    @Override
    Finding finding(int slot) {
      int there = own.around(slot);
      String place = own.place(slot);
      return limit.maxReplicas() > 0 && there >= limit.maxReplicas()
          ? new Finding(
              check,
              place + " has " + there + " of at most " + Texts.tasks(limit.maxReplicas()),
              12,
              Subject.SPEC,
              "allow replicas=" + (there + 1) + " by " + limit.attribute())
          : new Finding(
              check,
              place
                  + " has "
                  + Texts.tasks(there)
                  + ", the value with the fewest tasks has "
                  + least()
                  + ", and the maximum skew is "
                  + limit.maxSkew(),
              14,
              Subject.SPEC,
              "allow skew=" + (there + 1 - least()) + " by " + limit.attribute());
    }

    @Override
    int place(int slot) {
      return own.valueOf(slot);
    }
  }

  /** A soft constraint, which prefers nodes that match a condition. */
  static final class Wish extends Rule {
    private final SoftConstraint wish;
    private final NodeTable nodes;

    Wish(SoftConstraint wish, NodeTable nodes) {
      super(Checks.CONSTRAINT, wish.weight());
      this.wish = wish;
      this.nodes = nodes;
    }

    @Override
    boolean holds(int slot) {
      Node node = Objects.requireNonNull(nodes.nodeIn(slot));
      return wish.constraint().matches(node);
    }
  }
}
