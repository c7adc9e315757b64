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
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Where a service has too many slots, none ends that does its work while a broken one stays. */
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
          && !isOfHeldRelease(commit, after)) {
        ended.putIfAbsent(after.serviceId(), after);
      }
    }
    ended.forEach((service, task) -> poll(commit.after(), service, task, breach));
  }

  /** Canaries come and go with their release, and take the place of a limited number of tasks. */
  private static boolean isOfHeldRelease(Commit commit, Task task) {
    Service before = commit.before().service(task.serviceId());
    return before != null && !before.canarySlots().isEmpty();
  }

  private static void poll(State state, ServiceId id, Task ended, Consumer<String> breach) {
    Service service = state.service(id);
    if (service == null
        || service.isRemoved()
        || !(service.spec().mode() instanceof ServiceMode.Replicated)
        || hasWork(state, ended)) {
      return;
    }
    for (SlotKey slot : state.slotsOf(id)) {
      Task broken = broken(state, id, slot);
      if (broken != null) {
        breach.accept(
            "task " + state.nameOf(ended) + " had to end, and " + state.nameOf(broken) + " stays");
      }
    }
  }

  /** Whether the slot itself stays. */
  private static boolean hasWork(State state, Task ended) {
    return state.tasksIn(ended.serviceId(), ended.slot()).stream().anyMatch(Task::isDesiredAlive);
  }

  /** A task that waits for its turn after one that has failed, alone in its slot. */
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
      crashed |= task.state() == TaskState.FAILED && !TaskEnds.isWithItsNode(task);
    }
    return crashed ? waiting : null;
  }

  /** Which tasks have ended can not be told from one state. */
  @Override
  public void check(State state, Consumer<String> breach) {}
}
