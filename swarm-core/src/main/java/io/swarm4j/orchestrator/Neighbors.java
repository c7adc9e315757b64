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
 * Checks whether a node satisfies the required affinity and topology rules of a service for one
 * more task.
 *
 * <p>Task counts are cached across calls, so the state must not change while an instance is in use.
 */
final class Neighbors {
  private final State state;
  private final Service service;
  private final Placement placement;
  private final Map<Census, Map<String, Integer>> counted = new HashMap<>();
  private final Map<Floor, Integer> least = new HashMap<>();

  /**
   * The cache key for the number of a service's tasks per value of a node attribute, such as per
   * zone.
   *
   * @param gone the tasks that are assumed to have stopped, and are not counted
   */
  private record Census(ServiceId service, String attribute, Set<TaskId> gone) {}

  /**
   * The key under which the lowest task count of a topology limit is cached. The limit divides the
   * eligible nodes into groups, such as zones. The cached value is the task count of the group with
   * the fewest tasks. The tasks in {@code gone} are not counted.
   */
  private record Floor(TopologyLimit limit, Set<TaskId> gone) {}

  Neighbors(State state, Service service) {
    this.state = state;
    this.service = service;
    this.placement = service.spec().task().placement();
  }

  /**
   * Checks whether all required affinity and topology rules allow another task of the service on
   * the node, assuming that the tasks in {@code gone} have stopped.
   */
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

  /**
   * Returns the number of tasks of {@code other} on all nodes that have the same attribute value as
   * {@code node}.
   */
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
