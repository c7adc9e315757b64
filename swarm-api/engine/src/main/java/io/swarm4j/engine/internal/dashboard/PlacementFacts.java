package io.swarm4j.engine.internal.dashboard;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.swarm4j.engine.internal.json.Json;
import io.swarm4j.model.Constraint;
import io.swarm4j.model.Placement;
import io.swarm4j.model.Reason;
import io.swarm4j.model.Task;
import io.swarm4j.model.internal.PlacementLabels;
import io.swarm4j.scheduler.Explanation;
import io.swarm4j.scheduler.Remedy;
import io.swarm4j.scheduler.Verdict;
import io.swarm4j.store.View;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/**
 * Describes the placement of a task for the dashboard: its placement rules and, if no node is
 * suitable, why nodes were rejected and what would help.
 */
final class PlacementFacts {
  private static final int MAX_NODES = 5;
  private static final String PREFIX = "swarm4j.placement.";

  private PlacementFacts() {}

  /**
   * Describes the task's placement for the dashboard. The result is a JSON object that maps
   * headings, such as {@code constraints}, to texts. The object is empty if the task has no
   * placement rules and is not waiting for a node.
   */
  static ObjectNode of(Explanation why, Task task, View view) {
    Map<String, String> facts = new LinkedHashMap<>();
    Placement placement = view.specOf(task).task().placement();
    facts.put(
        "constraints",
        placement.constraints().stream()
            .map(Constraint::toString)
            .collect(Collectors.joining(", ")));
    PlacementLabels.write(placement)
        .forEach((label, rules) -> facts.put(label.substring(PREFIX.length()), rules));
    if (task.isDesiredAlive() && task.status().reason() instanceof Reason.NoSuitableNode) {
      explain(why, facts);
    }
    facts.values().removeIf(String::isEmpty);
    return Json.map(facts);
  }

  private static void explain(Explanation why, Map<String, String> facts) {

    List<Verdict.Refused> refusals =
        why.verdicts().stream()
            .filter(Verdict.Refused.class::isInstance)
            .map(Verdict.Refused.class::cast)
            .toList();
    for (Verdict.Refused refused : refusals.subList(0, Math.min(MAX_NODES, refusals.size()))) {
      facts.put(
          "not on " + refused.node().hostname(),
          refused.refusals().stream().map(Verdict.Refusal::text).collect(Collectors.joining("; ")));
    }
    if (refusals.size() > MAX_NODES) {
      facts.put("other unsuitable nodes", String.valueOf(refusals.size() - MAX_NODES));
    }
    // The task's account may already quote the first remedy.
    String told = why.toString();
    List<String> untold =
        why.remedies().stream().map(Remedy::text).filter(text -> !told.contains(text)).toList();
    facts.put(
        untold.size() < why.remedies().size() ? "would also help" : "would help",
        String.join("; ", untold));
  }
}
