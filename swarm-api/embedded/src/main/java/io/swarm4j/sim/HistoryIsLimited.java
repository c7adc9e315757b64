package io.swarm4j.sim;

import io.swarm4j.model.Service;
import io.swarm4j.model.ServiceId;
import io.swarm4j.model.SlotKey;
import io.swarm4j.model.Task;
import io.swarm4j.model.TaskState;
import io.swarm4j.model.internal.TaskEnds;
import io.swarm4j.store.Change;
import io.swarm4j.store.Commit;
import io.swarm4j.store.State;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.function.Consumer;

/**
 * Checks that the task reaper deletes old tasks within 30 seconds. No slot may keep more tasks than
 * the task history limit allows for longer than that. For a job, the tasks of each run are counted
 * separately. Terminated tasks whose desired state is REMOVE must also be deleted within 30
 * seconds.
 */
final class HistoryIsLimited implements Invariant {
  private static final Duration TIME_TO_REAP = Duration.ofSeconds(30);

  private final Map<Slot, Instant> over = new LinkedHashMap<>();

  private record Slot(ServiceId service, SlotKey key) {}

  @Override
  public String name() {
    return "the reaper keeps its limits";
  }

  @Override
  public void check(Commit commit, Consumer<String> breach) {
    for (Change change : commit.changes()) {
      if (change.latest() instanceof Task task) {
        Slot slot = new Slot(task.serviceId(), task.slot());
        if (isOver(commit.after(), slot)) {
          over.putIfAbsent(slot, commit.at());
        } else {
          over.remove(slot);
        }
      }
    }
    Iterator<Map.Entry<Slot, Instant>> all = over.entrySet().iterator();
    while (all.hasNext()) {
      Map.Entry<Slot, Instant> oldest = all.next();
      if (!oldest.getValue().plus(TIME_TO_REAP).isBefore(commit.at())) {
        return;
      }
      all.remove();
      if (isOver(commit.after(), oldest.getKey())) {
        report(commit.after(), oldest.getKey(), breach);
      }
    }
  }

  @Override
  public void check(State state, Consumer<String> breach) {
    for (Service service : state.services()) {
      for (SlotKey key : state.slotsOf(service.id())) {
        Slot slot = new Slot(service.id(), key);
        if (isOver(state, slot)) {
          report(state, slot, breach);
        }
      }
    }
  }

  private static boolean isOver(State state, Slot slot) {
    Service service = state.service(slot.service());
    if (service == null) {
      return false;
    }
    int attempts = service.stable().spec().task().effectiveRestart().maxAttempts();
    int limit = attempts > 0 ? attempts + 1 : state.cluster().spec().taskHistoryLimit();
    Map<Integer, Run> runs = new HashMap<>();
    for (Task task : state.tasksIn(slot.service(), slot.key())) {
      boolean isOver = task.state().isTerminal() && !task.isDesiredAlive();
      if (isOver && task.desiredState() == TaskState.REMOVE) {
        return true;
      }
      if (!service.spec().mode().isJob() || task.state() != TaskState.COMPLETE) {
        Run run = runs.computeIfAbsent(task.iteration(), _ -> new Run());
        run.all++;
        run.ended += isOver ? 1 : 0;
        run.attempts += isOver && attempts > 0 && isAttempt(service, task) ? 1 : 0;
      }
    }
    return limit >= 0 && runs.values().stream().anyMatch(run -> run.exceeds(limit));
  }

  /**
   * Returns whether a terminated task counts as a restart attempt under the slot's current spec.
   * The reaper keeps such tasks because the restart policy counts them.
   */
  private static boolean isAttempt(Service service, Task task) {
    return task.specVersion() == service.forSlot(task.slot()).specVersion()
        && task.state() != TaskState.SHUTDOWN
        && !TaskEnds.endedWithNode(task);
  }

  /**
   * The task counts of one slot, which are compared with the task history limit. For a job, each
   * run has its own counts, and completed tasks are left out.
   */
  private static final class Run {
    private int all;
    private int ended;
    private int attempts;

    /**
     * Returns whether the slot keeps more than {@code limit} tasks although one of its terminated
     * tasks could be deleted. The slot's last task cannot be deleted, and neither can the tasks
     * that the restart policy counts as attempts.
     */
    boolean exceeds(int limit) {
      int needed = Math.max(Math.min(attempts, limit), ended == all ? 1 : 0);
      return all > limit && ended > needed;
    }
  }

  private static void report(State state, Slot slot, Consumer<String> breach) {
    breach.accept(
        "slot "
            + slot.key()
            + " of service "
            + slot.service()
            + " keeps more terminated tasks than it should: "
            + state.tasksIn(slot.service(), slot.key()).stream()
                .map(task -> task.id() + " " + task.state() + "/" + task.desiredState())
                .toList());
  }
}
