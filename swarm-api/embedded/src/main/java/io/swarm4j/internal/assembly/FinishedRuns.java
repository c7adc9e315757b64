package io.swarm4j.internal.assembly;

import io.swarm4j.agent.internal.AgentListener;
import io.swarm4j.agent.internal.protocol.Managers;
import io.swarm4j.dispatcher.internal.Manager;
import io.swarm4j.model.Task;
import io.swarm4j.model.TaskId;
import io.swarm4j.model.TaskState;
import io.swarm4j.model.TaskStatus;
import io.swarm4j.model.internal.Redactor;
import io.swarm4j.store.internal.StoreTransaction;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Stores the outcomes of the jobs' tasks that finish while an embedded swarm closes, so that the
 * next start does not repeat their work.
 *
 * <p>The reconcilers have stopped by then, because they would start further runs and replace the
 * stopping tasks of services. This class therefore writes directly to the leader's store, and the
 * next start ends the runs and their requests. Only completions are stored, because the close
 * itself can make a task fail, for example by ending a call for which the task waits. Any other
 * task is replaced at the next start. This class is thread-safe.
 */
final class FinishedRuns implements AgentListener {
  private final Members members;
  private final Map<TaskId, TaskStatus> uncommitted = new ConcurrentHashMap<>();
  private volatile boolean withholding;
  private volatile boolean closing;

  FinishedRuns(Members members) {
    this.members = members;
  }

  /** Withholds all ends but completions from the leader. This is the first step of a close. */
  void withholdFailures() {
    withholding = true;
  }

  /** Returns a connector whose reports obey {@link #withholdFailures}. */
  Managers filter(Managers managers) {
    return RewrittenReports.of(
        managers,
        task ->
            withholding && task.status().state().isTerminal() && !isCompletion(task.status())
                ? null
                : task);
  }

  private static boolean isCompletion(TaskStatus status) {
    return status.state() == TaskState.COMPLETE;
  }

  /** Stops the reconcilers of all managers, and takes over the storing of outcomes. */
  void begin() {
    members.all().forEach(member -> member.manager().rest());
    closing = true;
  }

  @Override
  public void changed(TaskId task, TaskStatus status) {
    if (closing && isCompletion(status)) {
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
      tx.put(task.withStatus(Redactor.cut(status)));
    }
    var _ = leader.store().commit(tx).thenRun(() -> uncommitted.remove(id));
  }
}
