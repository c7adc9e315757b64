package io.swarm4j.sim;

import io.swarm4j.model.RestartPolicy;
import io.swarm4j.model.RestartPolicy.RestartCondition;
import io.swarm4j.model.Service;
import io.swarm4j.model.ServiceId;
import io.swarm4j.model.SlotKey;
import io.swarm4j.model.Task;
import io.swarm4j.model.TaskState;
import io.swarm4j.model.internal.TaskEnds;
import io.swarm4j.store.Change;
import io.swarm4j.store.Commit;
import io.swarm4j.store.State;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;

/**
 * Checks that the orchestrator stops restarting a slot only when the restart policy says so. Only
 * crashes under the current spec may count as restart attempts. Drains, lost nodes, updates and
 * moves must not count.
 */
final class AttemptsAreCrashes implements Invariant {
  private final Map<Slot, Count> counts = new HashMap<>();

  private record Slot(ServiceId service, SlotKey key) {}

  /** Counts the tasks of a slot that exited on their own under one spec version. */
  private static final class Count {
    private final long version;
    private int crashes;

    Count(long version) {
      this.version = version;
    }
  }

  @Override
  public String name() {
    return "restart attempts are crashes";
  }

  @Override
  public void check(Commit commit, Consumer<String> breach) {
    Set<Slot> touched = new LinkedHashSet<>();
    for (Change change : commit.changes()) {
      if (change.after() instanceof Task task && task.slot() instanceof SlotKey.Numbered) {
        Slot slot = new Slot(task.serviceId(), task.slot());
        touched.add(slot);
        if (endedByItself(task)
            && !(change.before() instanceof Task before && before.state().isTerminal())) {
          count(slot, task.specVersion()).crashes++;
        }
      } else if (change.latest() instanceof Service service && change.after() == null) {
        counts.keySet().removeIf(slot -> slot.service().equals(service.id()));
      }
    }
    touched.forEach(slot -> checkSlot(commit.after(), slot, breach));
  }

  private Count count(Slot slot, long version) {
    Count count = counts.get(slot);
    if (count == null || count.version < version) {
      count = new Count(version);
      counts.put(slot, count);
    }
    // Returns a temporary counter for an earlier spec version, so that crashes under that version
    // are not counted.
    return count.version == version ? count : new Count(version);
  }

  private static boolean endedByItself(Task task) {
    return task.state().isTerminal()
        && task.state() != TaskState.SHUTDOWN
        && task.state() != TaskState.ORPHANED
        && !TaskEnds.endedWithNode(task);
  }

  private void checkSlot(State state, Slot slot, Consumer<String> breach) {
    Service service = state.service(slot.service());
    List<Task> tasks = state.tasksIn(slot.service(), slot.key());
    if (service == null
        || service.isRemoved()
        || service.spec().mode().isJob()
        || tasks.stream().anyMatch(Task::isDesiredAlive)) {
      return;
    }
    Task last = tasks.stream().max(Comparator.comparingLong(Task::generation)).orElse(null);
    if (last == null
        || last.desiredState() == TaskState.REMOVE
        || last.specVersion() != service.specVersion()) {
      // The slot needs no check. It was removed by scaling down, or will get a task with a newer
      // spec.
      return;
    }
    RestartPolicy policy = service.spec().task().effectiveRestart();
    boolean unwanted =
        policy.condition() == RestartCondition.NONE
            || (policy.condition() == RestartCondition.ON_FAILURE
                && last.state() == TaskState.COMPLETE);
    int crashes = count(slot, service.specVersion()).crashes;
    if (!endedByItself(last)
        || !(unwanted || (policy.maxAttempts() > 0 && crashes > policy.maxAttempts()))) {
      breach.accept(
          "slot "
              + state.nameOf(last)
              + " was no longer restarted after "
              + crashes
              + " crashes, the last task is "
              + last.state()
              + ", and the restart policy is "
              + policy);
    }
  }

  /**
   * Does nothing. This invariant counts the crashes of each slot over a series of commits, and
   * cannot be checked on a single state.
   */
  @Override
  public void check(State state, Consumer<String> breach) {}
}
