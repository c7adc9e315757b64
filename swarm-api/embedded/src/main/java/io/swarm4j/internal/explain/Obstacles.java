package io.swarm4j.internal.explain;

import io.swarm4j.model.Constraint;
import io.swarm4j.model.Node;
import io.swarm4j.model.Node.Availability;
import io.swarm4j.model.Node.NodeState;
import io.swarm4j.model.Placement;
import io.swarm4j.model.Reason.FilterVerdict;
import io.swarm4j.model.Resources;
import io.swarm4j.model.Task;
import io.swarm4j.model.TaskSpec;
import io.swarm4j.model.internal.Amounts;
import io.swarm4j.model.internal.RestartNotice;
import io.swarm4j.model.internal.TaskWaits;
import io.swarm4j.scheduler.Explanation;
import io.swarm4j.scheduler.Verdict;
import io.swarm4j.store.View;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.function.ToLongFunction;
import java.util.stream.Collectors;

/** Explains why no node can run a task, and what would have to change. */
public final class Obstacles {
  private static final int MAX_NAMES = 3;

  private final View view;
  private final PlacementModels placement;
  private final Instant now;

  Obstacles(View view, PlacementModels placement, Instant now) {
    this.view = view;
    this.placement = placement;
    this.now = now;
  }

  /**
   * Returns the reason why no node can run the task, with a remedy if one is known. Returns an
   * empty string if the task could be scheduled now.
   */
  String of(Task task) {
    if (TaskWaits.isWaitingForHome(task)) {
      return task.status().err();
    }
    Explanation why = placement.explain(task, view, now);
    if (why.isPlaceable()) {
      return "";
    }
    String remedy =
        why.remedies().isEmpty() ? "" : " (would help: " + why.remedies().getFirst().text() + ")";
    return text(task, why) + remedy;
  }

  private String text(Task task, Explanation why) {
    List<Node> unavailable = new ArrayList<>();
    List<Node> full = new ArrayList<>();
    List<Node> unfit = new ArrayList<>();
    for (Verdict verdict : why.verdicts()) {
      if (verdict instanceof Verdict.Refused refused) {
        switch (refused.refusals().getFirst().filter()) {
          case "ready" -> unavailable.add(refused.node());
          case "resource" -> full.add(refused.node());
          case "constraint" -> unfit.add(refused.node());
          default -> {}
        }
      }
    }
    TaskSpec spec = view.specOf(task).task();
    int nodes = why.verdicts().size();
    if (nodes > 0 && full.size() == nodes) {
      return "no node has " + shortage(spec, full);
    } else if (nodes > 0 && unfit.size() == nodes) {
      return unsatisfied(spec.placement());
    }
    List<String> reasons = new ArrayList<>();
    if (!full.isEmpty()) {
      reasons.add(
          names(full)
              + (full.size() == 1 ? " does not have " : " do not have ")
              + shortage(spec, full));
    }
    if (!unfit.isEmpty()) {
      reasons.add(
          names(unfit)
              + (unfit.size() == 1 ? " does not satisfy " : " do not satisfy ")
              + constraints(spec.placement()));
    }
    unavailable.forEach(node -> reasons.add(node.hostname() + " is " + standing(node)));
    for (FilterVerdict verdict : why.reason().verdicts()) {
      if (!List.of("ready", "resource", "constraint").contains(verdict.filter())) {
        reasons.add(verdict.text());
      }
    }
    return reasons.isEmpty()
        ? "there is no node"
        : "no node can run it: " + String.join(", ", reasons);
  }

  /**
   * Returns the message that no node satisfies the placement constraints, listing the constraints.
   */
  static String unsatisfied(Placement placement) {
    return "no node satisfies " + constraints(placement);
  }

  private static String constraints(Placement placement) {
    return "the scheduling constraints "
        + placement.constraints().stream().map(Obstacles::text).collect(Collectors.joining(", "));
  }

  private static String text(Constraint constraint) {
    String misnomer = constraint.misnomer();
    return misnomer.isEmpty() ? constraint.toString() : constraint + " (" + misnomer + ")";
  }

  /**
   * Returns a word that describes why a node accepts no new tasks, such as "paused", "drained" or
   * "down".
   */
  static String standing(Node node) {
    if (node.spec().availability() == Availability.PAUSE) {
      return "paused";
    } else if (node.spec().availability() == Availability.DRAIN) {
      return "drained";
    } else if (RestartNotice.isAway(node)) {
      return "restarting";
    }
    return node.status().state() == NodeState.DOWN
        ? "down"
        : node.status().state().name().toLowerCase(Locale.ROOT);
  }

  static String names(List<Node> nodes) {
    String first =
        nodes.stream().limit(MAX_NAMES).map(Node::hostname).collect(Collectors.joining(", "));
    return nodes.size() <= MAX_NAMES
        ? first
        : first + " and " + (nodes.size() - MAX_NAMES) + " more";
  }

  /**
   * Describes the resource that the nodes lack for a task, for example {@code 4 GiB free (most: 2.1
   * GiB on w1)}.
   */
  private String shortage(TaskSpec spec, List<Node> nodes) {
    Resources wanted = spec.resources().reserved();
    if (wanted.memoryBytes() > 0
        && nodes.stream()
            .allMatch(node -> free(node, Resources::memoryBytes) < wanted.memoryBytes())) {
      Node most = most(nodes, Resources::memoryBytes);
      return Amounts.bytes(wanted.memoryBytes())
          + " free (most: "
          + Amounts.bytes(free(most, Resources::memoryBytes))
          + " on "
          + most.hostname()
          + ")";
    } else if (wanted.nanoCpus() > 0
        && nodes.stream().allMatch(node -> free(node, Resources::nanoCpus) < wanted.nanoCpus())) {
      Node most = most(nodes, Resources::nanoCpus);
      return Amounts.cpus(wanted.nanoCpus())
          + " free (most: "
          + Amounts.cpus(free(most, Resources::nanoCpus))
          + " on "
          + most.hostname()
          + ")";
    }
    return "enough free resources for the task's reservations";
  }

  private Node most(List<Node> nodes, ToLongFunction<Resources> kind) {
    return nodes.stream().max(Comparator.comparingLong(node -> free(node, kind))).orElseThrow();
  }

  private long free(Node node, ToLongFunction<Resources> kind) {
    long reserved = kind.applyAsLong(placement.reserved(node.id(), view));
    return Math.max(0, kind.applyAsLong(node.capacity()) - reserved);
  }
}
