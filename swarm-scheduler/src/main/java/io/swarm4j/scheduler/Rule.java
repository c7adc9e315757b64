package io.swarm4j.scheduler;

import io.swarm4j.model.Node;
import io.swarm4j.model.SoftConstraint;
import io.swarm4j.model.TopologyLimit;
import io.swarm4j.scheduler.Remedy.Subject;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** One thing that the tasks of a group must or would like to have, towards other tasks mostly. */
abstract class Rule {
  /** Weight of a wish that restores what must hold for another service. */
  static final int URGENT = 1000;

  /** The number of the filter that it is part of, where it must hold. */
  final int check;

  /** How much it counts as a wish, 0 if it must hold. */
  final int weight;

  private Rule(int check, int weight) {
    this.check = check;
    this.weight = weight;
  }

  /** Whether it would hold for one more task of the group on a node. */
  abstract boolean holds(int slot);

  /** Follows changes of nodes; to be called before a series of questions. */
  void refresh() {}

  /**
   * Whether a task that is placed changes the answer for other nodes, too; after {@link #refresh}.
   */
  boolean isShared() {
    return false;
  }

  /** The attribute whose values make the difference; only for shared rules. */
  Topology topology() {
    throw new IllegalStateException("not shared");
  }

  /** Why a node is refused, and what would change that; only for what must hold. */
  Finding finding(int slot) {
    throw new IllegalStateException("never refuses");
  }

  /** Nodes with the same number have the same finding. */
  int place(int slot) {
    throw new IllegalStateException("never refuses");
  }

  /** Beside tasks of a service. */
  static final class Near extends Rule {
    private final String service;
    private final Presence there;
    private final boolean isOwn;
    private final @Nullable AffinityGroup affinityGroup;

    /**
     * @param affinityGroup services that have to be near each other, if the group and the service
     *     are; null if the group waits for the service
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
              "make near " + service + " a wish, with a weight");
    }

    @Override
    int place(int slot) {
      return there.isNowhere() ? 0 : there.valueOf(slot);
    }
  }

  /** Not beside tasks of a service. */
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
          "make apart " + service + " a wish, with a weight");
    }

    @Override
    int place(int slot) {
      return there.valueOf(slot);
    }
  }

  /** Beside tasks of a service that have to be near a task of the group's and are not. */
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

  /** A limit for the tasks on the nodes of one value. */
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
      if (limit.maxSkew() > 0 && seen != nodes.natureChanges.end()) {
        long[] able = group.nature.set.bits().clone();
        for (int word = 0; word < able.length; word++) {
          able[word] &= nodes.ready[word];
        }
        eligible = own.valuesOf(able);
        seen = nodes.natureChanges.end();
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
                  + ", the place with the fewest has "
                  + least()
                  + ", and the largest skew is "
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

  /** A condition on the node. */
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
