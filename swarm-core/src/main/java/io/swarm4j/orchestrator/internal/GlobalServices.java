package io.swarm4j.orchestrator.internal;

import io.swarm4j.model.Node;
import io.swarm4j.model.Node.Availability;
import io.swarm4j.model.Reason;
import io.swarm4j.model.Service;
import io.swarm4j.model.SlotKey;
import io.swarm4j.model.Task;
import io.swarm4j.model.TaskState;
import io.swarm4j.model.internal.ImageNodes;
import io.swarm4j.store.Transaction;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

/**
 * Keeps one task of a global service on every node that satisfies the constraints and filters, and
 * is neither drained nor down. A paused node keeps its task, but gets no new task. So does a node
 * that a filter rejects without evicting its tasks. A node also gets no new task if it lacks the
 * service's image and another node has that image.
 *
 * <p>This class derives its decisions from the swarm's state alone. It runs on the leader's loop as
 * part of {@link ServiceOrchestrator}.
 */
final class GlobalServices {
  private final RestartSupervisor restarts;
  private final LostNodes lost;
  private final GlobalMoves moves;

  GlobalServices(RestartSupervisor restarts, LostNodes lost, GlobalMoves moves) {
    this.moves = moves;
    this.restarts = restarts;
    this.lost = lost;
  }

  /**
   * Reconciles the service's slot on every node. Returns false if the transaction became full
   * before all nodes were processed.
   */
  boolean reconcile(Transaction tx, Service service) {
    Set<SlotKey> slots = new LinkedHashSet<>(tx.slotsOf(service.id()));
    tx.nodes().forEach(node -> slots.add(new SlotKey.OnNode(node.id())));
    ImageNodes images = new ImageNodes(tx.nodes(), service.spec(), restarts.placements()::allows);
    for (SlotKey slot : slots) {
      if (tx.isFull()) {
        return false;
      }
      if (slot instanceof SlotKey.OnNode onNode) {
        repair(tx, service, onNode, images);
      }
    }
    return true;
  }

  /** Creates, replaces or stops the service's task on one node, as needed. */
  void repair(Transaction tx, Service service, SlotKey.OnNode slot) {
    repair(
        tx,
        service,
        slot,
        new ImageNodes(tx.nodes(), service.spec(), restarts.placements()::allows));
  }

  private void repair(Transaction tx, Service service, SlotKey.OnNode slot, ImageNodes images) {
    Node node = tx.node(slot.node());
    List<Task> tasks = tx.tasksIn(service.id(), slot);
    if (node == null) {
      tasks.forEach(task -> tx.delete(task.id()));
      return;
    }
    boolean wanted = !node.mustBeEmpty() && restarts.placements().allows(service.spec(), node);
    boolean paused = node.spec().availability() == Availability.PAUSE;
    boolean filled = false;
    for (Task task : tasks) {
      if (task.isDesiredAlive()) {
        filled = true;
        boolean idle = task.state().isTerminal() || task.state().compareTo(TaskState.PENDING) <= 0;
        if (wanted && idle && !images.test(node)) {
          TaskWrites.shutDown(tx, task, new Reason.Stopped("node does not have the image"), "");
        } else if (wanted && moves.lacksNewImage(tx, service, node, task)) {
          moves.leave(tx, service, task);
        } else {
          keepOrReplace(tx, service, node, task, wanted, paused);
        }
      }
    }
    if (!filled && wanted && !paused && images.test(node) && !isFinal(tx, service, tasks)) {
      restarts.fill(tx, service, slot);
    }
  }

  private void keepOrReplace(
      Transaction tx, Service service, Node node, Task task, boolean wanted, boolean paused) {
    if (!wanted) {
      if (!node.mustBeEmpty()) {
        moves.leave(tx, service, task);
      } else if (lost.mustGo(tx, service, task, node.id())) {
        TaskWrites.shutDown(tx, task, LostNodes.reason(node, node.id()), "");
      }
    } else if (task.state().isTerminal() && !ServiceWrites.holds(tx, service, task)) {
      if (paused) {
        TaskWrites.shutDown(tx, task, new Reason.Stopped("node is paused"), "");
      } else if (!restarts.waits(task)) {
        restarts.restart(tx, service, task, new Reason.Stopped("ended"), "");
      }
    }
  }

  /**
   * Checks whether the last task of a slot has exited and the restart policy allows no replacement.
   */
  private boolean isFinal(Transaction tx, Service service, List<Task> tasks) {
    return !tasks.isEmpty() && restarts.isFinal(tx, service, Takeovers.last(tasks));
  }
}
