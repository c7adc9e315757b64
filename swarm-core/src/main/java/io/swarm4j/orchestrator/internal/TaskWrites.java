package io.swarm4j.orchestrator.internal;

import io.swarm4j.model.Dependency;
import io.swarm4j.model.Reason;
import io.swarm4j.model.ServiceSpec;
import io.swarm4j.model.Task;
import io.swarm4j.model.TaskState;
import io.swarm4j.model.TaskStatus;
import io.swarm4j.model.internal.FormerTexts;
import io.swarm4j.model.internal.TaskWaits;
import io.swarm4j.store.Transaction;
import io.swarm4j.volume.internal.SharedStorage;
import io.swarm4j.volume.internal.TaskGrants;
import java.util.List;
import java.util.Set;

/** Provides the state changes by which the leader sets a task's desired state. */
final class TaskWrites {
  private TaskWrites() {}

  /**
   * Sets a task's desired state to SHUTDOWN, unless the task has already been ordered to stop. If
   * the task has not terminated yet, its status records {@code cause} as the reason for stopping.
   */
  static Task shutDown(Transaction tx, Task task, Reason cause, String err) {
    return end(tx, task, TaskState.SHUTDOWN, cause, err);
  }

  /**
   * Orders a task to stop, and to be deleted afterwards instead of being kept in the task history.
   */
  static Task remove(Transaction tx, Task task, String cause) {
    return end(tx, task, TaskState.REMOVE, new Reason.Stopped(cause), "");
  }

  private static Task end(Transaction tx, Task task, TaskState desired, Reason cause, String err) {
    if (!task.desiredState().isBefore(desired)) {
      return task;
    }
    Task ended = task.withDesiredState(desired);
    if (task.state().isBefore(TaskState.ASSIGNED)) {
      // Marks the task as shut down right away. It was never sent to a node, so no agent would
      // report its termination.
      ended =
          ended.withStatus(
              new TaskStatus(TaskState.SHUTDOWN, tx.now(), "shutdown", err, cause, null));
    } else if (!task.state().isTerminal()) {
      String text = err.isEmpty() ? task.status().err() : err;
      ended = ended.withStatus(task.status().because(cause, text));
      if (TaskGrants.wasNeverReleased(tx, task)
          && !SharedStorage.of(tx, task).written().isEmpty()) {
        // Without this mark, the task would hold its storage for as long as its node is down.
        TaskGrants.withhold(tx, task);
        if (TaskWaits.isWaitingForStorage(task) || StorageGate.isContested(tx, task)) {
          ended =
              ended.withStatus(
                  task.status()
                      .because(cause, err)
                      .withMessage(FormerTexts.NEVER_STARTED)
                      .withMarks(Set.of()));
        }
      }
    }
    return tx.put(ended);
  }

  /**
   * Orders a waiting task to start, unless it must keep waiting. A task must wait while its
   * dependencies are not satisfied. If its service forbids overlapping tasks, it must also wait
   * while an earlier task of the same slot may still be running. It also waits for the {@link
   * StorageGate}. The reason for waiting is recorded in the task's status.
   */
  static Task release(Transaction tx, Task task) {
    List<Task> holders = FenceGate.holdersBefore(tx, task);
    if (!holders.isEmpty()) {
      Reason held = new Reason.AwaitingPredecessor(holders.getFirst().id());
      return tx.put(task.withStatus(task.status().because(held, "")));
    }
    ServiceSpec spec = tx.specOf(task);
    Dependency unmet = Dependencies.unmet(tx, task.scope(), spec);
    if (unmet != null && TaskWaits.isUnschedulable(task)) {
      // The scheduler has not found a node for the task, so the task stays unchanged. Starting it
      // is tried again once it has a node.
      return task;
    } else if (unmet != null) {
      return tx.put(
          task.withStatus(
              task.status().because(Dependencies.reason(unmet), Dependencies.text(unmet))));
    }
    StorageGate.Holder writer = StorageGate.holder(tx, task);
    if (writer != null) {
      return tx.put(waitingFor(tx, task, writer));
    }
    TaskStatus status = task.status();
    Reason held = status.reason();
    return tx.put(
        task.withDesiredState(spec.mode().isJob() ? TaskState.COMPLETE : TaskState.RUNNING)
            .withStatus(
                held != null && held.isHold()
                    ? status.because(Reason.InProgress.of(status.state()), "")
                    : status));
  }

  /** Returns a new or waiting task as one that waits for another writer of its storage. */
  static Task waitingFor(Transaction tx, Task task, StorageGate.Holder writer) {
    return task.withDesiredState(TaskState.READY).withStatus(StorageGate.waiting(task, writer));
  }
}
