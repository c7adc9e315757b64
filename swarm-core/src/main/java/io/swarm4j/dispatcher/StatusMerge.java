package io.swarm4j.dispatcher;

import io.swarm4j.agent.protocol.ToManager;
import io.swarm4j.model.Node;
import io.swarm4j.model.NodeId;
import io.swarm4j.model.Reason;
import io.swarm4j.model.Task;
import io.swarm4j.model.TaskId;
import io.swarm4j.model.TaskState;
import io.swarm4j.model.TaskStatus;
import io.swarm4j.model.internal.Disclosure;
import io.swarm4j.model.internal.Redactor;
import io.swarm4j.store.Transaction;
import io.swarm4j.store.internal.TaskErrors;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/**
 * Takes a node's word on a task into the state: only of tasks that it was given, and only forward.
 */
final class StatusMerge {
  /** The feature level from which agents redact what they report. */
  private static final int REDACTING_AGENTS = 3;

  private StatusMerge() {}

  static void apply(Transaction tx, NodeId node, List<ToManager.TaskReport> reports) {
    reports.forEach(report -> apply(tx, node, report.task(), report.status()));
  }

  /**
   * Withdraws the tasks that are stored as running and that a node does not list when it registers.
   * Its first report tells how they have ended.
   */
  static void markMissing(Transaction tx, Node node, ToManager.Inventory inventory) {
    Set<TaskId> present = new HashSet<>(inventory.tasks());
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

  private static void apply(Transaction tx, NodeId node, TaskId id, TaskStatus reported) {
    Task task = tx.task(id);
    if (task == null
        || !node.equals(task.nodeId())
        || reported.state().isBefore(task.state())
        || task.state().isTerminal()) {
      return;
    }
    TaskStatus merged =
        keepingHold(
            task, Redactor.cut(redacted(tx, task, reported))); // agents up to 0.3.0 cut nothing
    if (!merged.equals(task.status())) {
      tx.put(task.withStatus(merged));
    }
  }

  /** Agents of version 0.2.0 report the text of their runtime as it is. */
  private static TaskStatus redacted(Transaction tx, Task task, TaskStatus reported) {
    if (!Disclosure.hasRuntimeText(reported)) {
      return reported;
    }
    Node node = task.nodeId() == null ? null : tx.node(task.nodeId());
    return node == null || node.description().featureLevel() < REDACTING_AGENTS
        ? TaskErrors.forInspection(tx, task.withStatus(reported))
        : reported;
  }

  /**
   * A task that waits for its turn in the slot is held up by that, whatever its node has done
   * meanwhile.
   */
  private static TaskStatus keepingHold(Task task, TaskStatus reported) {
    Reason held = task.status().reason();
    if (held == null
        || !held.isHold()
        || task.desiredState() != TaskState.READY
        || reported.state().isAfter(TaskState.READY)) {
      return reported;
    }
    return reported.because(held, reported.err().isEmpty() ? task.status().err() : reported.err());
  }
}
