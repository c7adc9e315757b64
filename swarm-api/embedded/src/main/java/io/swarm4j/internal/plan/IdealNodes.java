package io.swarm4j.internal.plan;

import io.swarm4j.model.Node;
import io.swarm4j.model.Node.NodeState;
import io.swarm4j.model.Task;
import io.swarm4j.model.TaskId;
import io.swarm4j.model.TaskState;
import io.swarm4j.model.TaskStatus;
import io.swarm4j.orchestrator.internal.Control;
import io.swarm4j.orchestrator.internal.Reconciler;
import io.swarm4j.store.Change;
import io.swarm4j.store.Transaction;
import java.time.Duration;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

/**
 * Simulates the agents of a dry run. Every reachable node brings its tasks to their desired state
 * after a minimal delay, and no task ever fails.
 */
final class IdealNodes implements Reconciler {
  /**
   * The simulated reaction time of a node. It is long enough to order the steps of a plan, and
   * negligible compared with any configured delay.
   */
  private static final Duration MOMENT = Duration.ofMillis(1);

  private final Set<TaskId> pendingTasks = new LinkedHashSet<>();

  @SuppressWarnings("NullAway.Init") // Initialized by begin, which is called first.
  private Control control;

  @Override
  public void begin(Control newControl, Transaction tx) {
    control = newControl;
    tx.nodes().forEach(node -> tx.tasksOn(node.id()).forEach(this::handle));
  }

  @Override
  public void reconcile(List<Change> changes, Transaction tx) {
    for (Change change : changes) {
      if (change.after() instanceof Task task) {
        handle(task);
      }
    }
  }

  private void handle(Task task) {
    if (!task.state().isBefore(TaskState.ASSIGNED) && task.state().isBefore(goal(task))) {
      if (pendingTasks.isEmpty()) {
        control.after(MOMENT, this::advanceTasks);
      }
      pendingTasks.add(task.id());
    }
  }

  private void advanceTasks(Transaction tx) {
    for (TaskId id : pendingTasks) {
      Task task = tx.task(id);
      Node node = task == null || task.nodeId() == null ? null : tx.node(task.nodeId());
      if (task != null && node != null && node.status().state() == NodeState.READY) {
        TaskState goal = goal(task);
        if (task.state().isBefore(goal)) {
          tx.put(task.withStatus(TaskStatus.of(goal, tx.now(), "as planned")));
        }
      }
    }
    pendingTasks.clear();
  }

  private static TaskState goal(Task task) {
    return task.desiredState() == TaskState.REMOVE ? TaskState.SHUTDOWN : task.desiredState();
  }

  @Override
  public void end() {
    pendingTasks.clear();
  }
}
