package io.swarm4j.scheduler.internal;

import io.swarm4j.model.Node;
import io.swarm4j.model.NodeId;
import io.swarm4j.model.Reason;
import io.swarm4j.model.Task;
import io.swarm4j.scheduler.Explanation;
import io.swarm4j.scheduler.Verdict;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;

/**
 * Builds an {@link Explanation} by running all filters on all nodes, as if the task were being
 * placed now.
 */
final class Explainer {
  private final ClusterModel model;
  private final TaskGroup group;
  private final Findings findings;
  private final List<Verdict> verdicts = new ArrayList<>();

  /** The distinct combinations of reasons for which at least one node was rejected. */
  private final List<Objections> objections = new ArrayList<>();

  private boolean placeable;

  private Explainer(ClusterModel model, TaskGroup group) {
    this.model = model;
    this.group = group;
    this.findings = new Findings(model.checks, model.nodes, group);
  }

  static Explanation explain(ClusterModel model, Task task, TaskGroup group, Instant now) {
    model.expireFailures(group, now);
    model.rulesFor(group);
    NodeId bound = SchedulingState.boundTo(task);
    Explainer explainer = new Explainer(model, group);
    for (int slot : model.nodes.slotsById()) {
      if (bound == null || bound.equals(model.nodes.idIn(slot))) {
        explainer.ask(slot);
      }
    }
    Explanation explanation = explainer.explanation(task, bound == null);
    if (SchedulingState.of(task) == SchedulingState.NONE) {
      // The task has terminated, so remove its group from the scheduler's model unless other tasks
      // use the group. Otherwise the group's placement rules would affect other tasks.
      model.dropIfUnused(group);
    }
    return explanation;
  }

  private void ask(int slot) {
    Node node = Objects.requireNonNull(model.nodes.nodeIn(slot));
    Objections found = findings.of(slot);
    if (found.findings().isEmpty()) {
      placeable = true;
      verdicts.add(model.checks.suits(group, slot, node));
    } else {
      if (found.nodes() == 0) {
        objections.add(found);
      }
      verdicts.add(found.refuse(node, model.checks));
    }
  }

  private Explanation explanation(Task task, boolean anywhere) {
    if (placeable) {
      return new Explanation(task.id(), verdicts, "", new Reason.NoSuitableNode(List.of()));
    }
    Refusals refusals = new Refusals(model.checks);
    Remedies remedies = new Remedies();
    for (Objections each : objections) {
      refusals.count(each.findings().getFirst().check(), each.nodes());
      remedies.add(each);
    }
    Reason.NoSuitableNode reason = refusals.reason();
    String text = anywhere ? Refusals.text(reason) : Refusals.bareText(reason);
    return new Explanation(task.id(), verdicts, text, reason, remedies.smallest(), null);
  }
}
