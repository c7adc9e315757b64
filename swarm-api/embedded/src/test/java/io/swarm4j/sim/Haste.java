package io.swarm4j.sim;

import io.swarm4j.model.Reason;
import io.swarm4j.model.Takeover;
import io.swarm4j.model.Task;
import io.swarm4j.model.TaskState;
import io.swarm4j.orchestrator.internal.Control;
import io.swarm4j.orchestrator.internal.Reconciler;
import io.swarm4j.orchestrator.internal.Takeovers;
import io.swarm4j.store.Change;
import io.swarm4j.store.Transaction;
import java.util.List;

/**
 * A faulty reconciler that stops a moving task before its successor is ready.
 *
 * @param startsFirst whether the reconciler affects start-first moves or stop-first moves
 * @param state the successor's state at which the old task is stopped
 */
record Haste(boolean startsFirst, TaskState state) implements Reconciler {

  @Override
  public void begin(Control control, Transaction tx) {}

  @Override
  public void reconcile(List<Change> changes, Transaction tx) {
    for (Change change : changes) {
      Takeover takeover = change.after() instanceof Task task ? task.takeover() : null;
      if (takeover != null
          && takeover.isMove()
          && takeover.startsFirst() == startsFirst
          && change.after() instanceof Task next
          && next.isDesiredAlive()
          && next.state() == state) {
        for (Task task : Takeovers.predecessors(tx, next)) {
          tx.put(
              task.withDesiredState(TaskState.SHUTDOWN)
                  .withStatus(task.status().because(new Reason.Stopped("in haste"), "")));
        }
      }
    }
  }

  @Override
  public void end() {}
}
