package io.swarm4j.internal.workers;

import io.swarm4j.Workers;
import io.swarm4j.model.NodeId;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Warns once if a deployment seems to rename a worker. The sign is that two workers have the same
 * kind, and that no node declares both of them.
 */
final class RenameWarnings {
  private static final Logger LOG = LoggerFactory.getLogger(Workers.class);

  private Set<Set<List<String>>> warned = Set.of();

  private record Group(String kind, Set<NodeId> nodes) {}

  void check(Map<String, Candidates> declared) {
    Map<Group, List<String>> groups = new LinkedHashMap<>();
    declared.forEach((name, worker) ->
        groups
            .computeIfAbsent(new Group(worker.kind(), worker.nodes()), _ -> new ArrayList<>())
            .add(name));
    Set<Set<List<String>>> found = new HashSet<>();
    for (var one : groups.entrySet()) {
      for (var other : groups.entrySet()) {
        if (one.getKey().kind().equals(other.getKey().kind())
            && Collections.disjoint(one.getKey().nodes(), other.getKey().nodes())) {
          Set<List<String>> pair = Set.of(one.getValue(), other.getValue());
          if (found.add(pair) && !warned.contains(pair)) {
            LOG.warn(
                "some members declare the {} workers {}, and others declare {} instead. If this is"
                    + " a rename, the work runs under both names until the deployment has ended;"
                    + " keep the former name in the declaration, or pause the former worker",
                one.getKey().kind(),
                one.getValue(),
                other.getValue());
          }
        }
      }
    }
    warned = found;
  }
}
