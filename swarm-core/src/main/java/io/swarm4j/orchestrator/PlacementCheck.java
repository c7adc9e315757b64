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
 * Finds out whether a slot's next task has a place, so that no task that runs ends for one that can
 * not.
 *
 * <p>It looks at what runs out or changes in the course of a roll-out: nodes, labels, reserved CPUs
 * and memory, host ports, the limit for each node and rules towards other tasks. The rest is up to
 * the scheduler.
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

  /** Whether a new task can start beside those that the slot has. */
  boolean canStartBeside(SlotKey slot, List<Task> old) {
    if (LocalData.isKept(spec)) {
      NodeId home = LocalData.home(state, service.id(), slot);
      Node node = home == null ? null : state.node(home);
      if (node != null && !takes(node, Set.of()) && node.id().equals(oneAfter(old))) {
        return false; // it takes the old task's room rather than leave its data
      }
    }
    for (Task task : old) { // most often it is there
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

  /** The node of one of the slot's tasks that has room for a new one once they are gone. */
  @Nullable NodeId oneAfter(List<Task> old) {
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
