package io.swarm4j.sim;

import io.swarm4j.model.Node;
import io.swarm4j.model.Node.NodeState;
import io.swarm4j.model.NodeId;
import io.swarm4j.model.Reason;
import io.swarm4j.model.Service;
import io.swarm4j.model.ServiceId;
import io.swarm4j.model.SlotKey;
import io.swarm4j.model.Takeover;
import io.swarm4j.model.Task;
import io.swarm4j.model.TaskId;
import io.swarm4j.model.TaskState;
import io.swarm4j.model.UpdatePolicy;
import io.swarm4j.model.UpdatePolicy.UpdateOrder;
import io.swarm4j.orchestrator.internal.ServiceWrites;
import io.swarm4j.orchestrator.internal.Takeovers;
import io.swarm4j.store.Change;
import io.swarm4j.store.Commit;
import io.swarm4j.store.State;
import io.swarm4j.store.View;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Checks that no replica of a service has more live tasks than its update order allows. A slot is
 * the position of one replica, such as {@code web.2}. It may have one live task, or one for each
 * spec version with start-first updates. It may also have a replacement task that is waiting to
 * take over. The replacement may run next to the old task only if the update order is start-first.
 *
 * <p>This class also checks that no task is told to start too early. Each earlier task in the slot
 * must have terminated or become unreachable, or must have had its stop grace period plus one
 * minute to stop.
 */
final class SlotsAreNotShared implements Invariant {
  private static final Duration TIME_TO_END = Duration.ofMinutes(1);

  /** The tolerance for rounding and for differences between the clocks of managers. */
  private static final Duration TOLERANCE = Duration.ofSeconds(1);

  private final Map<TaskId, Instant> stopRequestedAt = new HashMap<>();
  private final Set<TaskId> unreachableTasks = new HashSet<>();

  @Override
  public String name() {
    return "never two live tasks in a slot beyond what the update order allows";
  }

  @Override
  public void check(Commit commit, Consumer<String> breach) {
    for (Change change : commit.changes()) {
      if (change.latest() instanceof Node node) {
        nodeChanged(commit.before(), node, change.after() == null);
      }
    }
    for (Change change : commit.changes()) {
      if (change.latest() instanceof Task task) {
        taskChanged(commit, (Task) change.before(), (Task) change.after(), breach);
        if (change.after() == null) {
          stopRequestedAt.remove(task.id());
          unreachableTasks.remove(task.id());
        }
      }
    }
  }

  private void nodeChanged(View before, Node node, boolean deleted) {
    if (deleted || node.status().state() == NodeState.DOWN) {
      before.tasksOn(node.id()).stream()
          .filter(task -> !task.state().isTerminal())
          .forEach(task -> unreachableTasks.add(task.id()));
    }
  }

  private void taskChanged(
      Commit commit, @Nullable Task before, @Nullable Task after, Consumer<String> breach) {
    if (after == null) {
      return;
    }
    if (!after.isDesiredAlive()) {
      if (before == null || before.isDesiredAlive()) {
        stopRequestedAt.put(after.id(), commit.at());
      }
      return;
    }
    if (before == null) {
      checkBeside(commit, after, breach);
    }
    boolean wasLetGo = before != null && before.desiredState().isAfter(TaskState.READY);
    if (before == null || before.state() != after.state() || !wasLetGo) {
      checkSlot(commit.after(), after.serviceId(), after.slot(), breach);
    }
    if (!wasLetGo && after.desiredState().isAfter(TaskState.READY)) {
      checkStartAllowed(commit, after, breach);
    }
  }

  /**
   * Checks a task that was created in a slot which may already have a live task. In that case the
   * new task must be marked as the replacement of the old task. It may start before the old task
   * stops only if the update order is start-first.
   */
  private static void checkBeside(Commit commit, Task fresh, Consumer<String> breach) {
    Service service = commit.after().service(fresh.serviceId());
    if (service == null) {
      return;
    }
    Takeover takeover = fresh.takeover();
    if (takeover != null
        && takeover.startsFirst()
        && policy(service, takeover).order() != UpdateOrder.START_FIRST) {
      breach.accept(
          named(fresh, service)
              + " starts before its predecessor stops, but the update order is not start-first");
    }
    long now = living(commit.after(), fresh);
    if (now > 1 && now > living(commit.before(), fresh)) {
      breach.accept(
          named(fresh, service) + " was created beside another live task that it does not replace");
    }
  }

  private static UpdatePolicy policy(Service service, Takeover takeover) {
    return takeover.isMove()
        ? service.spec().effectiveUpdate()
        : ServiceWrites.rolloutPolicy(service);
  }

  private static String named(Task task, Service service) {
    return "task " + task.id() + " in slot " + task.slot() + " of service " + service.name();
  }

  private static long living(State state, Task inSlot) {
    List<Task> slot = state.tasksIn(inSlot.serviceId(), inSlot.slot());
    return slot.stream().filter(task -> occupiesSlot(slot, task)).count();
  }

  /**
   * Returns whether a task counts as occupying its slot, which is the position of one replica in a
   * service. These tasks do not count:
   *
   * <ul>
   *   <li>a new task that is still waiting to take over from the task that it replaces,
   *   <li>a task on a lost node, because another task may temporarily run in its place,
   *   <li>a terminated task of a job, because the job's next run may use the slot.
   * </ul>
   */
  private static boolean occupiesSlot(List<Task> slot, Task task) {
    return task.isDesiredAlive()
        && Takeovers.predecessors(slot, task).isEmpty()
        && !(task.status().reason() instanceof Reason.NodeLost)
        && !(isOfJob(task) && task.state().isTerminal());
  }

  private static boolean isOfJob(Task task) {
    return task.iteration() > 0;
  }

  private void checkStartAllowed(Commit commit, Task free, Consumer<String> breach) {
    View state = commit.after();
    List<Task> slot = state.tasksIn(free.serviceId(), free.slot());
    Takeover takeover = free.takeover();
    boolean stopsFirst = takeover != null && !takeover.startsFirst();
    if (!stopsFirst && slot.stream().filter(Task::isDesiredAlive).count() > 1) {
      // Skips this check if the new task may start before the old task stops. The method checkSlot
      // covers that case.
      return;
    }
    for (Task other : Takeovers.predecessors(slot, free)) {
      if (stopsFirst && !other.state().isTerminal() && !unreachableTasks.contains(other.id())) {
        breach.accept(
            "task "
                + state.nameOf(free)
                + " was allowed to start before its predecessor "
                + other.id()
                + " was told to stop");
      }
    }
    for (Task other : slot) {
      boolean over =
          other.id().equals(free.id())
              || other.state().isTerminal()
              || unreachableTasks.contains(other.id())
              || isLost(state, other.nodeId());
      Instant told = stopRequestedAt.getOrDefault(other.id(), Instant.MIN);
      Duration grace = state.specOf(other).task().container().effectiveStopGrace();
      if (!over && commit.at().isBefore(told.plus(grace).plus(TIME_TO_END).minus(TOLERANCE))) {
        breach.accept(
            "task "
                + state.nameOf(free)
                + " "
                + free.id()
                + " was allowed to start while "
                + other.id()
                + " is "
                + other.state()
                + " in the same slot and was told to stop at "
                + told);
      }
    }
  }

  private static boolean isLost(State state, @Nullable NodeId id) {
    Node node = id == null ? null : state.node(id);
    return node == null || node.status().state() == NodeState.DOWN;
  }

  @Override
  public void check(State state, Consumer<String> breach) {
    for (Service service : state.services()) {
      for (SlotKey slot : state.slotsOf(service.id())) {
        checkSlot(state, service.id(), slot, breach);
      }
    }
  }

  private static void checkSlot(State state, ServiceId id, SlotKey slot, Consumer<String> breach) {
    Service service = state.service(id);
    List<Task> tasks = state.tasksIn(id, slot);
    if (service == null || tasks.size() < 2) {
      return;
    }
    long alive = 0;
    Set<Long> versions = new HashSet<>();
    for (Task task : tasks) {
      if (occupiesSlot(tasks, task)) {
        alive++;
        versions.add(task.specVersion());
      }
    }
    long allowed = ServiceWrites.mayStartFirst(service) ? Math.max(1, versions.size()) : 1;
    if (alive > allowed) {
      breach.accept(
          alive
              + " tasks are meant to run at once in slot "
              + slot
              + " of service "
              + service.name()
              + ": "
              + tasks.stream().filter(Task::isDesiredAlive).map(Task::id).toList());
    }
  }
}
