package io.swarm4j.sim;

import io.swarm4j.model.Reason;
import io.swarm4j.model.Task;
import io.swarm4j.model.TaskId;
import io.swarm4j.model.TaskState;
import io.swarm4j.store.Change;
import io.swarm4j.store.Commit;
import io.swarm4j.store.State;
import java.time.Duration;
import java.time.Instant;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.function.Consumer;

/**
 * Checks that every task that is not running has a reason in its status. The generic reason "in
 * progress" is acceptable for a task without a node, but only for 30 seconds.
 */
final class EveryTaskHasAReason implements Invariant {
  private static final Duration MAX_TRANSIT_TIME = Duration.ofSeconds(30);

  private final Map<TaskId, Instant> inProgressSince = new LinkedHashMap<>();

  @Override
  public String name() {
    return "no task without a typed reason while not RUNNING";
  }

  @Override
  public void check(Commit commit, Consumer<String> breach) {
    for (Change change : commit.changes()) {
      if (change.latest() instanceof Task task) {
        if (change.after() != null && isInProgress(task)) {
          inProgressSince.putIfAbsent(task.id(), commit.at());
        } else {
          inProgressSince.remove(task.id());
        }
        if (change.after() != null) {
          checkTask(task, breach);
        }
      }
    }
    checkOldest(commit, breach);
  }

  private static boolean isInProgress(Task task) {
    return task.state().isBefore(TaskState.ASSIGNED)
        && task.isDesiredAlive()
        && task.status().reason() instanceof Reason.InProgress;
  }

  private void checkOldest(Commit commit, Consumer<String> breach) {
    Iterator<Map.Entry<TaskId, Instant>> all = inProgressSince.entrySet().iterator();
    while (all.hasNext()) {
      Map.Entry<TaskId, Instant> oldest = all.next();
      if (!oldest.getValue().plus(MAX_TRANSIT_TIME).isBefore(commit.at())) {
        return;
      }
      all.remove();
      Task task = commit.after().task(oldest.getKey());
      if (task != null) {
        breach.accept(
            "task "
                + task.id()
                + " has been "
                + task.state()
                + " since "
                + oldest.getValue()
                + " with no more specific reason than "
                + task.status().reason());
      }
    }
  }

  @Override
  public void check(State state, Consumer<String> breach) {
    state.tasks().forEach(task -> checkTask(task, breach));
  }

  private static void checkTask(Task task, Consumer<String> breach) {
    if (task.state() != TaskState.RUNNING && task.status().reason() == null) {
      breach.accept("task " + task.id() + " is not running and gives no reason: " + task.status());
    }
  }
}
