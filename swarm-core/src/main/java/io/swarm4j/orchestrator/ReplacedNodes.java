package io.swarm4j.orchestrator;

import io.swarm4j.formation.internal.Seats;
import io.swarm4j.model.DisconnectPolicy.Fence;
import io.swarm4j.model.Node;
import io.swarm4j.model.Node.NodeState;
import io.swarm4j.model.NodeId;
import io.swarm4j.model.Task;
import io.swarm4j.store.Transaction;
import java.time.Duration;
import java.time.Instant;

/**
 * Deletes a node whose place another one has taken. Deleting a node ends the wait for its fenced
 * tasks, and its process may only be cut off, so it stays until these must have ended.
 */
final class ReplacedNodes {
  private ReplacedNodes() {}

  /** Looks at a node that has changed. */
  static void consider(Control control, Transaction tx, NodeId id) {
    Node node = tx.node(id);
    if (node == null || !Seats.hasSuccessor(node) || node.status().state() == NodeState.READY) {
      return;
    }
    Instant end = tx.now();
    for (Task task : tx.tasksOn(id)) {
      if (!task.state().isTerminal() && tx.specOf(task).disconnect() instanceof Fence fence) {
        if (node.status().state() != NodeState.DOWN) {
          return;
        }
        Instant fenced = Fences.end(tx, task, fence, node);
        end = fenced.isAfter(end) ? fenced : end;
      }
    }
    if (end.isAfter(tx.now())) {
      control.after(Duration.between(tx.now(), end), later -> consider(control, later, id));
    } else {
      tx.delete(id);
    }
  }
}
