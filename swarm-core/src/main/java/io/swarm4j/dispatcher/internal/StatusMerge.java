package io.swarm4j.dispatcher.internal;

import io.swarm4j.agent.internal.protocol.ToManager;
import io.swarm4j.model.Node;
import io.swarm4j.model.NodeId;
import io.swarm4j.model.Reason;
import io.swarm4j.model.Task;
import io.swarm4j.model.TaskId;
import io.swarm4j.model.TaskState;
import io.swarm4j.model.TaskStatus;
import io.swarm4j.model.TaskStatus.Mark;
import io.swarm4j.model.internal.Redactor;
import io.swarm4j.model.internal.TaskEnds;
import io.swarm4j.store.Transaction;
import io.swarm4j.store.internal.LanClaims;
import io.swarm4j.volume.internal.ServerClaims;
import io.swarm4j.volume.internal.StorageClaims;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.function.Predicate;

/**
 * Writes the task statuses that nodes report to the store.
 *
 * <p>A report is ignored if the task belongs to another node, has already terminated, or would move
 * back to an earlier state. Nodes can therefore repeat reports safely. Progress of a task that is
 * not assigned yet is ignored too. Such a report dates from before a restore, and its node is about
 * to stop the task. This class is stateless and runs on the leader's loop.
 */
final class StatusMerge {

  private StatusMerge() {}

  static void apply(Transaction tx, NodeId node, List<ToManager.TaskReport> reports) {
    for (ToManager.TaskReport report : reports) {
      apply(tx, node, report.task(), report.status());
      ServerClaims.report(tx, node, report);
    }
    Predicate<TaskId> hasEnded =
        task ->
            reports.stream()
                .anyMatch(
                    report -> report.task().equals(task) && report.status().state().isTerminal());
    StorageClaims.release(tx, node, hasEnded);
    LanClaims.release(tx, node, hasEnded);
  }

  /**
   * Marks tasks as lost if the store has them as running on a node, but the node does not list them
   * when it registers. This stops traffic to these tasks. Their final state arrives later, in the
   * node's first status report.
   */
  static void markMissing(Transaction tx, Node node, ToManager.Inventory inventory) {
    Set<TaskId> present = new HashSet<>(inventory.tasks());
    StorageClaims.release(tx, node.id(), task -> !present.contains(task));
    ServerClaims.release(tx, node.id(), task -> !present.contains(task));
    LanClaims.release(tx, node.id(), task -> !present.contains(task));
    for (Task task : tx.tasksOn(node.id())) {
      if (task.isDesiredAlive()
          && task.state() == TaskState.RUNNING
          && !present.contains(task.id())) {
        Reason gone =
            new Reason.NodeLost(node.id(), "node " + node.hostname() + " no longer runs it");
        tx.put(task.withStatus(task.status().because(gone, task.status().err())));
      }
    }
  }

  private static void apply(Transaction tx, NodeId node, TaskId id, TaskStatus sent) {
    Task task = tx.task(id);
    TaskStatus reported = task == null ? sent : keepingReady(task, sent);
    if (task == null
        || !node.equals(task.nodeId())
        || reported.state().isBefore(task.state())
        || (task.state().isBefore(TaskState.ASSIGNED) && !reported.state().isTerminal())
        || (task.state().isTerminal() && !reopensSlot(tx, task, reported))) {
      return;
    }
    TaskStatus merged = keepingHold(task, Redactor.cut(reported));
    if (task.status().marks().contains(Mark.PREEMPTED)
        && Objects.equals(merged.reason(), task.status().reason())) {
      merged = TaskEnds.marked(merged, Mark.PREEMPTED); // The node repeats only the reason.
    }

    if (!merged.equals(task.status())) {
      tx.put(task.withStatus(merged));
    }
  }

  /**
   * Checks whether an operator has started the container of an ended task that has no successor.
   * This is the only report that amends an end.
   */
  private static boolean reopensSlot(Transaction tx, Task task, TaskStatus reported) {
    return TaskEnds.isStartedAgain(reported)
        && tx.tasksIn(task.serviceId(), task.slot()).stream()
            .noneMatch(other -> other.generation() > task.generation());
  }

  /**
   * Returns the status that a node has reported, but keeps the stored reason if the leader is
   * delaying the task's start. A restart delay is an example of such a reason. The node may prepare
   * the task in the meantime, but its progress does not end the delay. A wait for a volume is shown
   * instead, because it may need a user's action.
   */
  private static TaskStatus keepingHold(Task task, TaskStatus reported) {
    Reason held = task.status().reason();
    if (held == null
        || !held.isHold()
        || reported.reason() instanceof Reason.AwaitingVolume
        || task.desiredState() != TaskState.READY
        || reported.state().isAfter(TaskState.READY)) {
      return reported;
    }
    return reported.because(held, reported.err().isEmpty() ? task.status().err() : reported.err());
  }

  /**
   * Returns the status of a ready task that its restarted node is preparing again. The state cannot
   * go back, but users and the orchestrator must learn when a wait for a volume begins and ends.
   */
  private static TaskStatus keepingReady(Task task, TaskStatus reported) {
    boolean concernsVolume =
        reported.reason() instanceof Reason.AwaitingVolume
            || task.status().reason() instanceof Reason.AwaitingVolume;
    return concernsVolume
            && task.state() == TaskState.READY
            && reported.state() == TaskState.PREPARING
        ? task.status().because(reported.reason(), reported.err())
        : reported;
  }
}
