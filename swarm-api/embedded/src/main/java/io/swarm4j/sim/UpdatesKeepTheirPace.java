package io.swarm4j.sim;

import io.swarm4j.model.Reason;
import io.swarm4j.model.Service;
import io.swarm4j.model.ServiceId;
import io.swarm4j.model.SlotKey;
import io.swarm4j.model.Task;
import io.swarm4j.model.TaskId;
import io.swarm4j.model.TaskState;
import io.swarm4j.model.internal.TaskWaits;
import io.swarm4j.orchestrator.internal.OutdatedTasks;
import io.swarm4j.orchestrator.internal.ServiceWrites;
import io.swarm4j.orchestrator.internal.Updater;
import io.swarm4j.store.Change;
import io.swarm4j.store.Commit;
import io.swarm4j.store.State;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Checks that a roll-out replaces no more slots at a time than its parallelism allows, and starts
 * no replacement while it is paused.
 *
 * <p>A replacement begins when the slot's running old task is told to stop, or when the new task is
 * created next to it. It ends when the new task runs, terminates, is no longer wanted or cannot be
 * scheduled. New tasks of an earlier spec version may complete their replacements and do not count.
 */
final class UpdatesKeepTheirPace implements Invariant {
  private final Map<ServiceId, Pace> paces = new HashMap<>();

  /**
   * Tracks the slots of one service whose tasks are currently being replaced by the update to one
   * spec version.
   */
  private record Pace(long version, Map<SlotKey, TaskId> busy) {}

  @Override
  public String name() {
    return "an update keeps its pace: parallelism, and no step while it is paused";
  }

  @Override
  public void check(Commit commit, Consumer<String> breach) {
    Set<ServiceId> stepped = new HashSet<>();
    for (Change change : commit.changes()) {
      if (change.after() instanceof Task task) {
        Service service = commit.after().service(task.serviceId());
        Task fresh = service == null ? null : begins(commit, service, change, task);
        if (service != null && fresh != null) {
          if (fresh.specVersion() == service.specVersion()) {
            pace(service).busy.put(task.slot(), fresh.id());
          }
          stepped.add(service.id());
        }
      } else if (change.latest() instanceof Service service && change.after() == null) {
        paces.remove(service.id());
      }
    }
    for (ServiceId id : stepped) {
      Service service = commit.after().service(id);
      if (service != null) {
        checkPace(commit, service, breach);
      }
    }
  }

  private Pace pace(Service service) {
    Pace pace = paces.get(service.id());
    if (pace == null || pace.version != service.specVersion()) {
      pace = new Pace(service.specVersion(), new HashMap<>());
      paces.put(service.id(), pace);
    }
    return pace;
  }

  /**
   * Checks whether a change of a task starts a step of a rolling update, in which one outdated task
   * is replaced. Returns the replacement task if it does, and null otherwise.
   */
  private static @Nullable Task begins(Commit commit, Service service, Change change, Task task) {
    if (service.spec().mode().isJob() || service.isRemoved()) {
      return null;
    }
    State state = commit.after();
    Task before = (Task) change.before();
    if (task.takeover() != null && task.takeover().isMove()) {
      return null;
    }
    // Counts a new task as the start of a replacement only if it joins an outdated task in its
    // slot. A task that takes the place of a failed task does not count.
    if (before == null) {
      boolean joins = living(state, task) > living(commit.before(), task);
      return joins && hasOld(state, service, task) ? task : null;
    }
    // Ignores a task that its node reports as terminated. After a restore, a node reports the tasks
    // that the update had stopped since the backup, and their slots are refilled at once.
    boolean retired =
        before.isDesiredAlive()
            && before.state() == TaskState.RUNNING
            && !task.isDesiredAlive()
            && !task.state().isTerminal()
            && Updater.REPLACED.equals(task.status().reason())
            && OutdatedTasks.isOutdated(state, service, task);
    return retired ? underWay(state, service, task.slot()) : null;
  }

  /**
   * Returns whether the slot of the new task {@code fresh} still has a running task with an
   * outdated spec. Outdated tasks on lost nodes do not count. A new task only stands in for such a
   * task temporarily, which is not a step of the rolling update.
   */
  private static boolean hasOld(State state, Service service, Task fresh) {
    return state.tasksIn(service.id(), fresh.slot()).stream()
        .filter(other -> !(other.status().reason() instanceof Reason.NodeLost))
        .filter(other -> other.state() == TaskState.RUNNING)
        .anyMatch(
            other -> other.isDesiredAlive() && OutdatedTasks.isOutdated(state, service, other));
  }

  private static long living(State state, Task inSlot) {
    return state.tasksIn(inSlot.serviceId(), inSlot.slot()).stream()
        .filter(Task::isDesiredAlive)
        .count();
  }

  private static @Nullable Task underWay(State state, Service service, SlotKey slot) {
    return state.tasksIn(service.id(), slot).stream()
        .filter(task -> !OutdatedTasks.isOutdated(state, service, task) && isUnderWay(task))
        .findFirst()
        .orElse(null);
  }

  private static boolean isUnderWay(@Nullable Task task) {
    return task != null
        && task.isDesiredAlive()
        && task.state().isBefore(TaskState.RUNNING)
        && !TaskWaits.isUnschedulable(task);
  }

  private void checkPace(Commit commit, Service service, Consumer<String> breach) {
    Map<SlotKey, TaskId> busy = pace(service).busy;
    busy.values().removeIf(task -> !isUnderWay(commit.after().task(task)));
    Service before = commit.before().service(service.id());
    if (before != null
        && before.specVersion() == service.specVersion()
        && ServiceWrites.isPaused(before)
        && ServiceWrites.isPaused(service)) {
      breach.accept(
          "service "
              + service.name()
              + " replaces tasks while its roll-out is paused, in slots "
              + busy.keySet());
    }
    int most = ServiceWrites.rolloutPolicy(service).parallelism();
    if (most > 0 && busy.size() > most) {
      breach.accept(
          "service "
              + service.name()
              + " replaces slots "
              + busy.keySet()
              + " at the same time, but its parallelism is "
              + most);
    }
  }

  /** Does nothing, because a single state does not show the pace of a roll-out. */
  @Override
  public void check(State state, Consumer<String> breach) {}
}
