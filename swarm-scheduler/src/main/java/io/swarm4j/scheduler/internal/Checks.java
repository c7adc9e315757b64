package io.swarm4j.scheduler.internal;

import io.swarm4j.model.Mount;
import io.swarm4j.model.Node;
import io.swarm4j.model.Reason;
import io.swarm4j.scheduler.ClusterVolumes;
import io.swarm4j.scheduler.Filter;
import io.swarm4j.scheduler.Verdict;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.IntConsumer;
import org.jspecify.annotations.Nullable;

/**
 * Evaluates the built-in and custom placement filters. Each reason for rejecting a node is
 * identified by an integer, called its check number.
 *
 * <p>The built-in filters have the lowest numbers, in Docker's order. Next, each custom filter has
 * two numbers, one for rejecting the node and one for throwing an exception. The custom scorers,
 * which rank nodes, come last. Each has one number, which means that the scorer failed on the node.
 */
final class Checks {
  static final int PASS = -1;

  /**
   * The result of evaluating the placement filters for an unused index of the {@link NodeTable}.
   */
  static final int ABSENT = -2;

  static final int READY = 0;
  static final int RESOURCE = 1;
  static final int PLUGIN = 2;
  static final int CONSTRAINT = 3;
  static final int PLATFORM = 4;
  static final int HOST_PORT = 5;
  static final int MAX_REPLICAS = 6;
  static final int VOLUMES = 7;
  static final int NEAR = 8;
  static final int APART = 9;
  static final int TOPOLOGY = 10;
  static final int IMAGE = 11;
  static final int LAN = 12;
  private static final int EXTENSIONS = 13;

  private static final String[] NAMES = {
    "ready",
    "resource",
    "plugin",
    "constraint",
    "platform",
    "host-port",
    "max-replicas",
    "volumes",
    "near",
    "apart",
    "topology",
    "image",
    "macvlan"
  };

  private final NodeTable nodes;
  private final Extensions extensions;
  private final ClusterVolumes volumes;
  private final NodeView view;
  private final Eligibility eligibility;
  private final int firstScorer;

  Checks(ClusterModel model, NodeTable nodes, Extensions extensions, ClusterVolumes volumes) {
    this.nodes = nodes;
    this.extensions = extensions;
    this.volumes = volumes;
    this.eligibility = new Eligibility(extensions.filters);
    this.view = new NodeView(model);
    this.firstScorer = EXTENSIONS + 2 * extensions.filters.size();
  }

  /**
   * Returns the number of distinct reasons for which a filter or scorer can reject a node. The
   * reasons are numbered from 0.
   */
  int count() {
    return firstScorer + extensions.scorers.size();
  }

  /**
   * Checks whether a node meets the group's requirements that do not depend on other tasks, such as
   * constraints, platform, plugins and image.
   */
  boolean suits(TaskGroup group, int slot) {
    Needs needs = group.needs;
    Node node = Objects.requireNonNull(nodes.nodeIn(slot));
    return needs.allow(node) && hasImage(group, node) && extensions.accept(group, node);
  }

  boolean hasImage(TaskGroup group, Node node) {
    return nodes.images.accepts(
        group.needs,
        node,
        other -> group.needs.allow(other) && eligibility.allows(group.spec, other));
  }

  /** Checks whether a node has the capacity for one more task of the group. */
  boolean hasRoom(TaskGroup group, int slot) {
    return hasResources(group, slot) && (group.simple || hasSpecialRoom(group, slot));
  }

  private boolean hasResources(TaskGroup group, int slot) {
    return (group.cpu == 0 || nodes.freeCpu[slot] >= group.cpu)
        && (group.memory == 0 || nodes.freeMemory[slot] >= group.memory);
  }

  private boolean hasSpecialRoom(TaskGroup group, int slot) {
    return nodes.hasGeneric(slot, group.generic)
        && !portTaken(group, slot)
        && !isLimitReached(group, slot)
        && hasVolumes(group, slot)
        && (group.filters.isEmpty()
            || extensions.findRoom(group, view.of(group, slot).withLeavingTasks()));
  }

  boolean portTaken(TaskGroup group, int slot) {
    return group.ports.length > 0 && nodes.hasPortOpen(slot, group.ports);
  }

  boolean isLimitReached(TaskGroup group, int slot) {
    return group.maxPerNode > 0 && group.service.counts.get(slot) >= group.maxPerNode;
  }

  boolean hasVolumes(TaskGroup group, int slot) {
    for (Mount mount : group.clusterMounts) {
      if (!volumes.isAvailable(mount, Objects.requireNonNull(nodes.nodeIn(slot)))) {
        return false;
      }
    }
    return true;
  }

  /**
   * Returns the weighted sum of the scores that the custom scorers give to a node, or NaN if a
   * scorer failed.
   *
   * @param slot the node's index in the {@link NodeTable}
   */
  double score(TaskGroup group, int slot) {
    return extensions.scorers.isEmpty() ? 0 : extensions.score(group, view.of(group, slot));
  }

  /**
   * Runs the scheduling filters for a task group on one node. Returns the number of the first
   * filter that rejects the node, {@link #PASS} if all filters accept it, or {@link #ABSENT} if the
   * node does not exist. Call {@link ClusterModel#rulesFor} first, because this method relies on
   * the placement rules that it caches for the group.
   */
  int firstRefusal(TaskGroup group, int slot) {
    Node node = nodes.nodeIn(slot);
    if (node == null) {
      return ABSENT;
    }
    if (!node.isSchedulable()) {
      return READY;
    }
    if (!hasResources(group, slot) || !nodes.hasGeneric(slot, group.generic)) {
      return RESOURCE;
    }
    if (!group.nature.set.has(slot)) {
      if (!group.needs.pluginsPresent(node)) {
        return PLUGIN;
      } else if (!group.needs.constraintsHold(node)) {
        return CONSTRAINT;
      } else if (!group.needs.platformFits(node)) {
        return PLATFORM;
      } else if (group.needs.missingLanAccess(node) != null) {
        return LAN;
      } else if (!hasImage(group, node)) {
        return IMAGE;
      }
    }
    if (portTaken(group, slot)) {
      return HOST_PORT;
    } else if (isLimitReached(group, slot)) {
      return MAX_REPLICAS;
    } else if (!hasVolumes(group, slot)) {
      return VOLUMES;
    }
    Rule broken = brokenRule(group, slot);
    if (broken != null) {
      return broken.check;
    }
    if (!isExtended(group)) {
      return PASS;
    }
    List<Integer> refusals = new ArrayList<>();
    askExtensions(group, slot, node, refusals::add);
    return refusals.isEmpty() ? PASS : refusals.getFirst();
  }

  private static @Nullable Rule brokenRule(TaskGroup group, int slot) {
    return group.rules == null ? null : group.rules.firstBroken(slot);
  }

  /** Checks whether any custom filter or scorer applies to the tasks of the given group. */
  boolean isExtended(TaskGroup group) {
    return !group.filters.isEmpty() || !extensions.scorers.isEmpty();
  }

  /**
   * Runs the custom placement filters and scorers on a node.
   *
   * @param refusal receives the check number of each filter that rejects the node, and of each
   *     filter or scorer that fails. {@link #name} converts a check number to the name of the
   *     filter or scorer
   */
  void askExtensions(TaskGroup group, int slot, Node node, IntConsumer refusal) {
    for (int number : group.filters.numbers()) {
      Extensions.Answer answer = extensions.accepts(number, group, node);
      if (answer == Extensions.Answer.YES) {
        answer = extensions.hasRoom(number, group, view.of(group, slot).withLeavingTasks());
      }
      if (answer != Extensions.Answer.YES) {
        refusal.accept(EXTENSIONS + 2 * number + (answer == Extensions.Answer.FAILED ? 1 : 0));
      }
    }
    if (Double.isNaN(score(group, slot))) {
      int failing = extensions.failingScorer(group, view.of(group, slot));
      refusal.accept(firstScorer + Math.max(failing, 0));
    }
  }

  /**
   * Returns the short name of a placement filter or scorer.
   *
   * @param check the number that identifies the filter or scorer as the reason for rejecting a node
   */
  String name(int check) {
    if (check < EXTENSIONS) {
      return NAMES[check];
    }
    return check < firstScorer
        ? extensions.filters.get((check - EXTENSIONS) / 2).name()
        : extensions.scorers.get(check - firstScorer).scorer().name();
  }

  /**
   * Returns the message for a filter that has rejected {@code count} nodes. Filters that Docker
   * also has use Docker's exact text.
   */
  String explain(int check, int count) {
    return switch (check) {
      case READY -> Texts.nodes(count) + " not available for new tasks";
      case RESOURCE -> "insufficient resources on " + Texts.nodes(count);
      case PLUGIN -> "missing plugin on " + Texts.nodes(count);
      case CONSTRAINT -> "scheduling constraints not satisfied on " + Texts.nodes(count);
      case PLATFORM -> "unsupported platform on " + Texts.nodes(count);
      case HOST_PORT -> "host-mode port already in use on " + Texts.nodes(count);
      case MAX_REPLICAS -> "max replicas per node limit exceed";
      case VOLUMES -> "cannot fulfill requested CSI volume mounts on " + Texts.nodes(count);
      case NEAR -> "required neighbor missing on " + Texts.nodes(count);
      case APART -> "tasks to stay apart from on " + Texts.nodes(count);
      case TOPOLOGY -> "topology limit reached on " + Texts.nodes(count);
      case IMAGE -> "image not available on " + Texts.nodes(count);
      case LAN ->
          "parent interface or config-only network of a macvlan network missing on "
              + Texts.nodes(count);
      default -> explainExtension(check, count);
    };
  }

  private String explainExtension(int check, int count) {
    if (check >= firstScorer) {
      return "scorer " + name(check) + " failed on " + Texts.nodes(count);
    }
    Filter filter = extensions.filters.get((check - EXTENSIONS) / 2);
    if ((check - EXTENSIONS) % 2 != 0) {
      return "filter " + filter.name() + " failed on " + Texts.nodes(count);
    }
    return extensions.explain(filter, count);
  }

  /**
   * Returns the reason to report for a task that is tied to one node, after a placement filter has
   * rejected that node. A node that no longer exists is reported as not available.
   *
   * @param check the number of the filter that rejected the node
   */
  Reason.NoSuitableNode refusalOf(int check) {
    Refusals refusals = new Refusals(this);
    refusals.count(check == ABSENT ? READY : check, 1);
    return refusals.reason();
  }

  /**
   * Creates the result that reports a node as suitable for a task. The node must have passed all
   * placement filters. The result contains the node's recent failures, score and task counts, by
   * which the scheduler ranks it.
   */
  Verdict.Suits suits(TaskGroup group, int slot, Node node) {
    return new Verdict.Suits(
        node,
        group.failures == null ? 0 : group.failures.recent(slot),
        score(group, slot),
        group.service.counts.get(slot),
        nodes.tasks[slot]);
  }

  /**
   * Returns the message that explains why a user-supplied filter or scorer has ruled out a node. If
   * the filter or scorer threw an exception, the message quotes its most recent exception.
   */
  String extensionText(int check) {
    boolean failed = check >= firstScorer || (check - EXTENSIONS) % 2 != 0;
    return failed
        ? (check >= firstScorer ? "scorer " : "filter ")
            + name(check)
            + " failed: "
            + extensions.lastFault(name(check))
        : explain(check, 1);
  }
}
