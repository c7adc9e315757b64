package io.swarm4j.internal.assembly;

import io.swarm4j.agent.AgentListener;
import io.swarm4j.dispatcher.Manager;
import io.swarm4j.model.Task;
import io.swarm4j.model.TaskId;
import io.swarm4j.model.TaskState;
import io.swarm4j.model.TaskStatus;
import io.swarm4j.model.internal.Redactor;
import io.swarm4j.model.internal.TaskEnds;
import io.swarm4j.store.StoreTransaction;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Stores the outcomes of the jobs' tasks that finish while an embedded swarm closes, so that the
 * next start does not repeat their work.
 *
 * <p>The reconcilers have stopped by then, because they would start further runs and replace the
 * stopping tasks of services. This class therefore writes directly to the leader's store, and the
 * next start ends the runs and their requests. A task that has ended because of the close is not
 * stored, and is replaced at the next start. This class is thread-safe.
 */
final class FinishedRuns implements AgentListener {
  private final Members members;
  private final Map<TaskId, TaskStatus> uncommitted = new ConcurrentHashMap<>();
  private volatile boolean closing;

  FinishedRuns(Members members) {
    this.members = members;
  }

  /** Stops the reconcilers of all managers, and takes over the storing of outcomes. */
  void begin() {
    members.all().forEach(member -> member.manager().rest());
    closing = true;
  }

  @Override
  public void changed(TaskId task, TaskStatus status) {
    if (closing && status.state().isTerminal()) {
      uncommitted.put(task, status);
      submit(task, status);
    }
  }

  /** Submits the outcomes again that are not committed yet, for example because of an election. */
  void flush() {
    uncommitted.forEach(this::submit);
  }

  private void submit(TaskId task, TaskStatus status) {
    if (!members.isBetweenLeaders()) {
      Manager leader = members.leader();
      leader.loop().execute(() -> store(leader, task, status));
    }
  }

  private void store(Manager leader, TaskId id, TaskStatus status) {
    if (!leader.isLeading()) {
      return;
    }
    StoreTransaction tx = leader.store().begin();
    Task task = tx.task(id);
    if (task != null && task.iteration() > 0 && !task.state().isTerminal()) {
      // The status has no marks, because the swarm's feature level may not allow them.
      Task ended = task.withStatus(Redactor.cut(status).withMarks(Set.of()));
      if (ended.state() == TaskState.COMPLETE || TaskEnds.isOwnFailure(ended)) {
        tx.put(ended);
      }
    }
    var unused = leader.store().commit(tx).thenRun(() -> uncommitted.remove(id));
  }
}
