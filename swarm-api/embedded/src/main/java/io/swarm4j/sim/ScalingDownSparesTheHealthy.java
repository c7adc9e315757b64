package io.swarm4j.sim;

import io.swarm4j.model.Reason;
import io.swarm4j.model.Service;
import io.swarm4j.model.ServiceId;
import io.swarm4j.model.ServiceMode;
import io.swarm4j.model.SlotKey;
import io.swarm4j.model.Task;
import io.swarm4j.model.TaskState;
import io.swarm4j.model.internal.TaskEnds;
import io.swarm4j.store.Change;
import io.swarm4j.store.Commit;
import io.swarm4j.store.State;
import io.swarm4j.volume.internal.DataPolicies;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Checks that scaling a service down never removes a ready task while a slot with a crashing task
 * is kept. The age of their data decides for slots with local volumes.
 */
final class ScalingDownSparesTheHealthy implements Invariant {

  @Override
  public String name() {
    return "scaling down ends what is broken first";
  }

  @Override
  public void check(Commit commit, Consumer<String> breach) {
    Map<ServiceId, Task> ended = new LinkedHashMap<>();
    for (Change change : commit.changes()) {
      if (change.before() instanceof Task before
          && change.after() instanceof Task after
          && before.isDesiredAlive()
          && before.status().isReady()
          && after.desiredState() == TaskState.REMOVE
          && !isOfHeldRelease(commit, after)
          && !DataPolicies.hasLocalData(commit.before().specOf(before))) {
        ended.putIfAbsent(after.serviceId(), after);
      }
    }
    ended.forEach((service, task) -> checkService(commit.after(), service, task, breach));
  }

  /**
   * Returns whether the task's service had slots for canary tasks before the commit. If so, the
   * removal of the task is not checked as a scale-down. Canary tasks are added and removed as part
   * of an update, and replace a limited number of tasks.
   */
  private static boolean isOfHeldRelease(Commit commit, Task task) {
    Service before = commit.before().service(task.serviceId());
    return before != null && !before.canarySlots().isEmpty();
  }

  private static void checkService(State state, ServiceId id, Task ended, Consumer<String> breach) {
    Service service = state.service(id);
    if (service == null
        || service.isRemoved()
        || !(service.spec().mode() instanceof ServiceMode.Replicated)
        || isSlotKept(state, ended)) {
      return;
    }
    for (SlotKey slot : state.slotsOf(id)) {
      Task broken = broken(state, id, slot);
      if (broken != null) {
        breach.accept(
            "the ready task "
                + state.nameOf(ended)
                + " was removed, but the crashing task "
                + state.nameOf(broken)
                + " was kept");
      }
    }
  }

  /**
   * Returns whether the slot of a removed task still has a task that is meant to run. In that case,
   * scaling down has not removed the slot.
   */
  private static boolean isSlotKept(State state, Task ended) {
    return state.tasksIn(ended.serviceId(), ended.slot()).stream().anyMatch(Task::isDesiredAlive);
  }

  /**
   * Returns the task that is waiting out a restart delay in a slot whose earlier task has crashed.
   * Returns null if no task of the slot has crashed, or if no task is waiting. Also returns null if
   * the slot has a task that is meant to run and is not in a restart delay.
   */
  private static @Nullable Task broken(State state, ServiceId id, SlotKey slot) {
    Task waiting = null;
    boolean crashed = false;
    for (Task task : state.tasksIn(id, slot)) {
      if (task.isDesiredAlive()) {
        Reason reason = task.status().reason();
        if (!(reason instanceof Reason.RestartDelay || reason instanceof Reason.CrashLoop)) {
          return null;
        }
        waiting = task;
      }
      crashed |= task.state() == TaskState.FAILED && !TaskEnds.endedWithNode(task);
    }
    return crashed ? waiting : null;
  }

  /** Does nothing, because a single state does not show which tasks were removed. */
  @Override
  public void check(State state, Consumer<String> breach) {}
}
