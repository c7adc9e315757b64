package io.swarm4j.orchestrator;

import io.swarm4j.model.Affinity;
import io.swarm4j.model.Affinity.Kind;
import io.swarm4j.model.Node;
import io.swarm4j.model.NodeAttribute;
import io.swarm4j.model.Placement;
import io.swarm4j.model.Service;
import io.swarm4j.model.ServiceId;
import io.swarm4j.model.Task;
import io.swarm4j.model.TaskId;
import io.swarm4j.model.TopologyLimit;
import io.swarm4j.store.State;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;

/**
 * Tells whether the rules of a service towards other tasks allow a node for one more task.
 *
 * <p>Tasks are counted once for all nodes: the state must not change between two questions.
 */
final class Neighbors {
  private final State state;
  private final Service service;
  private final Placement placement;
  private final Map<Census, Map<String, Integer>> counted = new HashMap<>();
  private final Map<Floor, Integer> least = new HashMap<>();

  /** Tasks of a service on the nodes of each value of an attribute, if some were gone. */
  private record Census(ServiceId service, String attribute, Set<TaskId> gone) {}

  /** Fewest tasks of the service on the nodes of one value where it may run. */
  private record Floor(TopologyLimit limit, Set<TaskId> gone) {}

  Neighbors(State state, Service service) {
    this.state = state;
    this.service = service;
    this.placement = service.spec().task().placement();
  }

  /** Whether all that must hold does if some tasks are gone. */
  boolean allow(Node node, Set<TaskId> gone) {
    if (!placement.hasRules()) {
      return true;
    }
    for (Affinity rule : placement.affinities()) {
      if (rule.isRequired() && !holds(rule, node, gone)) {
        return false;
      }
    }
    for (TopologyLimit limit : placement.topology()) {
      if (limit.isRequired() && !holds(limit, node, gone)) {
        return false;
      }
    }
    return true;
  }

  private boolean holds(Affinity rule, Node node, Set<TaskId> gone) {
    Service other = state.in(service.scope()).serviceNamed(rule.service());
    int around = other == null ? 0 : around(other, rule.attribute(), node, gone);
    if (rule.kind() == Kind.APART || around > 0) {
      return (rule.kind() == Kind.APART) == (around == 0);
    }
    return other != null
        && other.id().equals(service.id())
        && byValue(other, rule.attribute(), gone).isEmpty();
  }

  private boolean holds(TopologyLimit limit, Node node, Set<TaskId> gone) {
    int next = around(service, limit.attribute(), node, gone) + 1;
    return (limit.maxReplicas() == 0 || next <= limit.maxReplicas())
        && (limit.maxSkew() == 0 || next - least(limit, gone) <= limit.maxSkew());
  }

  private int least(TopologyLimit limit, Set<TaskId> gone) {
    return least.computeIfAbsent(
        new Floor(limit, gone),
        any ->
            state.nodes().stream()
                .filter(node -> node.isSchedulable() && placement.allows(node))
                .mapToInt(node -> around(service, limit.attribute(), node, gone))
                .min()
                .orElse(0));
  }

  /** Tasks on the nodes that share an attribute's value. */
  private int around(Service other, String attribute, Node node, Set<TaskId> gone) {
    return byValue(other, attribute, gone).getOrDefault(NodeAttribute.of(attribute).on(node), 0);
  }

  private Map<String, Integer> byValue(Service other, String attribute, Set<TaskId> gone) {
    return counted.computeIfAbsent(new Census(other.id(), attribute, gone), this::count);
  }

  private Map<String, Integer> count(Census census) {
    NodeAttribute by = NodeAttribute.of(census.attribute());
    Map<String, Integer> counts = new HashMap<>();
    for (Task task : state.tasksOf(census.service())) {
      Node own = task.nodeId() == null ? null : state.node(task.nodeId());
      if (own != null
          && task.isDesiredAlive()
          && NodeLoad.takesRoom(task)
          && !census.gone().contains(task.id())) {
        counts.merge(by.on(own), 1, Integer::sum);
      }
    }
    return counts;
  }
}
