package io.swarm4j.scheduler.internal;

import io.swarm4j.model.Node;
import io.swarm4j.model.Node.Availability;
import io.swarm4j.model.NodeId;
import io.swarm4j.model.Task;
import io.swarm4j.model.TaskId;
import io.swarm4j.orchestrator.internal.Preemption;
import io.swarm4j.store.Change;
import io.swarm4j.store.State;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;

/**
 * Reserves a node for a high-priority task while the tasks that it preempts are stopping. The
 * scheduler sees the node as paused until all these tasks have terminated.
 *
 * <p>Without the reservation, lower-priority tasks would take the capacity as each part of it
 * becomes free. These include the replacements of the preempted tasks. They would then be preempted
 * again, in an endless cycle.
 */
final class PreemptionReservation {
  private final ClusterModel model;
  private final Map<NodeId, Set<TaskId>> ending = new HashMap<>();

  PreemptionReservation(ClusterModel model) {
    this.model = model;
  }

  /**
   * Applies a change to the scheduler's model of the cluster. The model shows a node as paused
   * while preempted tasks are still stopping on it, and shows the node's real availability again
   * once they have terminated.
   */
  void apply(Change change, State state) {
    if (change.after() instanceof Node node && ending.containsKey(node.id())) {
      model.apply(new Change(change.before(), paused(node)), state);
      return;
    }
    model.apply(change, state);
    if (change.latest() instanceof Task task) {
      follow(task, change.after() != null && task.holdsNode(), state);
    } else if (change.latest() instanceof Node removed) {
      ending.remove(removed.id());
    }
  }

  private void follow(Task task, boolean holdsNode, State state) {
    NodeId id = task.nodeId();
    if (id == null || task.isDesiredAlive()) {
      return;
    }
    Set<TaskId> there = ending.get(id);
    if (holdsNode && Preemption.hasMadeRoom(task)) {
      ending.computeIfAbsent(id, _ -> new HashSet<>()).add(task.id());
      show(id, state);
    } else if (!holdsNode && there != null && there.remove(task.id()) && there.isEmpty()) {
      ending.remove(id);
      show(id, state);
    }
  }

  private void show(NodeId id, State state) {
    Node node = state.node(id);
    if (node != null) {
      model.apply(new Change(node, ending.containsKey(id) ? paused(node) : node), state);
    }
  }

  private static Node paused(Node node) {
    return node.spec().availability() == Availability.ACTIVE
        ? node.withSpec(node.spec().withAvailability(Availability.PAUSE))
        : node;
  }
}
