package io.swarm4j.sim;

import io.swarm4j.model.Reason;
import io.swarm4j.model.Task;
import io.swarm4j.model.TaskId;
import io.swarm4j.model.TaskState;
import io.swarm4j.orchestrator.internal.Control;
import io.swarm4j.orchestrator.internal.Reconciler;
import io.swarm4j.store.Change;
import io.swarm4j.store.Transaction;
import java.time.Duration;
import java.util.List;

/** A faulty reconciler that starts a task once it has waited a minute for its predecessor. */
final class Impatience implements Reconciler {
  private static final Duration TIMEOUT = Duration.ofSeconds(61);

  private Control control;

  @Override
  public void begin(Control newControl, Transaction tx) {
    control = newControl;
  }

  @Override
  public void reconcile(List<Change> changes, Transaction tx) {
    for (Change change : changes) {
      if (change.before() == null && change.after() instanceof Task task && waits(task)) {
        control.after(TIMEOUT, later -> letGo(later, task.id()));
      }
    }
  }

  private static boolean waits(Task task) {
    return task.desiredState() == TaskState.READY
        && task.status().reason() instanceof Reason.AwaitingPredecessor;
  }

  private static void letGo(Transaction tx, TaskId id) {
    Task task = tx.task(id);
    if (task != null && waits(task)) {
      tx.put(task.withDesiredState(TaskState.RUNNING));
    }
  }

  @Override
  public void end() {}
}
