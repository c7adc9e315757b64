package io.swarm4j.orchestrator;

import io.swarm4j.model.Node;
import io.swarm4j.model.NodeId;
import io.swarm4j.model.Resources;
import io.swarm4j.model.Service;
import io.swarm4j.model.ServiceSpec;
import io.swarm4j.model.SlotKey;
import io.swarm4j.model.Task;
import io.swarm4j.model.TaskId;
import io.swarm4j.model.internal.ImageNodes;
import io.swarm4j.store.State;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Predicts whether the replacement of a task can be scheduled, so that a roll-out does not stop a
 * running task for a replacement that no node accepts.
 *
 * <p>The check covers the conditions that can change during a roll-out: available nodes, labels,
 * reserved CPU and memory, host ports, the limit of replicas per node, and affinity and topology
 * rules. All other conditions are left to the scheduler.
 */
final class PlacementCheck {
  private final State state;
  private final Service service;
  private final ServiceSpec spec;
  private final boolean anyWillDo;
  private final Neighbors neighbors;
  private final ImageNodes images;

  PlacementCheck(State state, Service service) {
    this.state = state;
    this.service = service;
    this.spec = service.spec();
    this.anyWillDo =
        spec.task().resources().reserved().isNone()
            && spec.task().placement().maxReplicasPerNode() == 0
            && NodeLoad.hostPorts(spec).isEmpty();
    this.neighbors = new Neighbors(state, service);
    this.images = new ImageNodes(state.nodes(), spec.task());
  }

  /**
   * Checks whether a new task can be scheduled while the slot's {@code old} tasks are still
   * running.
   */
  boolean canStartBeside(SlotKey slot, List<Task> old) {
    if (LocalData.isKept(spec)) {
      NodeId home = LocalData.home(state, service.id(), slot);
      Node node = home == null ? null : state.node(home);
      if (node != null && !takes(node, Set.of()) && node.id().equals(nodeWithRoomAfter(old))) {
        // The node with the slot's volume data can take the new task only after the old task has
        // stopped. Returning false makes the old task stop first, so that the new task can run on
        // that node.
        return false;
      }
    }
    // Try the nodes of the old tasks first, because they can usually run the new task too.
    for (Task task : old) {
      Node own = task.nodeId() == null ? null : state.node(task.nodeId());
      if (own != null && takes(own, Set.of())) {
        return true;
      }
    }
    if (slot instanceof SlotKey.OnNode on) {
      Node own = state.node(on.node());
      return own != null && takes(own, Set.of());
    }
    return state.nodes().stream().anyMatch(node -> takes(node, Set.of()));
  }

  /**
   * Finds a node on which a new task could run once the {@code old} tasks have stopped. Only the
   * nodes of the {@code old} tasks are considered. Returns null if none of them is suitable.
   */
  @Nullable NodeId nodeWithRoomAfter(List<Task> old) {
    Set<TaskId> gone = old.stream().map(Task::id).collect(Collectors.toSet());
    for (Task task : old) {
      Node own = task.nodeId() == null ? null : state.node(task.nodeId());
      if (own != null && takes(own, gone)) {
        return own.id();
      }
    }
    return null;
  }

  private boolean takes(Node node, Set<TaskId> gone) {
    return node.isSchedulable()
        && spec.task().placement().allows(node)
        && images.test(node)
        && (anyWillDo || hasRoom(node, gone))
        && neighbors.allow(node, gone);
  }

  private boolean hasRoom(Node node, Set<TaskId> gone) {
    Resources reserved = spec.task().resources().reserved();
    return node.capacity().holds(reserved)
        && NodeLoad.without(state, node.id(), gone).hasRoomFor(service.id(), spec, node);
  }
}
