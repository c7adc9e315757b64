package io.swarm4j.orchestrator.internal;

import io.swarm4j.model.Dependency;
import io.swarm4j.model.MovePolicy;
import io.swarm4j.model.Reason;
import io.swarm4j.model.Service;
import io.swarm4j.model.ServiceId;
import io.swarm4j.model.ServiceMode;
import io.swarm4j.model.SlotKey;
import io.swarm4j.model.Takeover;
import io.swarm4j.model.Task;
import io.swarm4j.model.TaskId;
import io.swarm4j.model.TaskState;
import io.swarm4j.model.internal.TaskEnds;
import io.swarm4j.store.State;
import io.swarm4j.store.Transaction;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * Stops a running task once its replacement is ready to take over. With the order stop-first, the
 * replacement must be prepared on its node, so that it only has to be started. With start-first,
 * the replacement must already serve traffic. Updates, drains and all other moves of tasks share
 * this mechanism.
 *
 * <p>A stop-first move also waits until the service's {@link MovePolicy} allows one more task to be
 * unavailable. A task is never stopped while its replacement would still have to wait for a service
 * that it depends on.
 */
public final class Takeovers {
  /**
   * Orders tasks by the revision that created them. Timestamps only break ties, because the clocks
   * of two leaders may differ.
   */
  static final Comparator<Task> OLDEST_FIRST =
      Comparator.comparingLong(Task::generation).thenComparing(task -> task.meta().createdAt());

  private final PendingStarts starts;

  /**
   * The replacement tasks that are ready to start, but whose predecessors have not been ordered to
   * stop yet, grouped by service. Each task waits for its dependencies, or until its service allows
   * one more task to be unavailable.
   */
  private final Map<ServiceId, Set<TaskId>> prepared = new LinkedHashMap<>();

  private final AddressHandover addresses = new AddressHandover();

  private final RestartingNodes restarting;

  /** The replacement tasks that are ready but wait for a restarting node, grouped by service. */
  private final Map<ServiceId, Set<TaskId>> delayed = new LinkedHashMap<>();

  Takeovers(PendingStarts starts, RestartingNodes restarting) {
    this.restarting = restarting;
    this.starts = starts;
  }

  void end() {
    prepared.clear();
    delayed.clear();
    addresses.clear();
  }

  /**
   * Returns the tasks that {@code next} replaces and that have not been ordered to stop yet. If
   * {@code next} belongs to an update, these are all older tasks of its slot. If {@code next} moves
   * a task to another node, the result contains only that task, even if the slot also has an
   * unreachable task on a third node.
   */
  public static List<Task> predecessors(State state, Task next) {
    return next.takeover() == null
        ? List.of()
        : predecessors(state.tasksIn(next.serviceId(), next.slot()), next);
  }

  /**
   * Returns the tasks in {@code slot} that {@code next} takes over from and that have not been
   * ordered to stop yet.
   */
  public static List<Task> predecessors(List<Task> slot, Task next) {
    Takeover takeover = next.takeover();
    return takeover == null
        ? List.of()
        : slot.stream()
            .filter(task -> task.isDesiredAlive() && task.generation() < next.generation())
            .filter(task -> !takeover.isMove() || takeover.from().equals(task.nodeId()))
            .toList();
  }

  /**
   * Returns the task that occupied a slot last, which is normally the newest task. The exception is
   * a replacement that ended before it took over from an older task. If the older task kept running
   * and later terminated on its own, the older task is returned.
   *
   * @param slot all tasks of the slot; must not be empty
   */
  public static Task last(List<Task> slot) {
    Task last = slot.getFirst();
    for (Task task : slot) {
      if (OLDEST_FIRST.compare(task, last) >= 0) {
        last = task; // If two tasks are equally old, chooses the task that comes later in the list.
      }
    }
    for (Task task : slot) {
      if (TaskEnds.keepsResult(task) && task.meta().version() > last.meta().version()) {
        last = task;
      }
    }
    return last;
  }

  /** Checks whether an active task of the same slot is taking over from the given task. */
  public static boolean hasSuccessor(State state, Task task) {
    return !successors(state, task).isEmpty();
  }

  /** Returns the active tasks of the same slot that are taking over from the given task. */
  static List<Task> successors(State state, Task task) {
    return state.tasksIn(task.serviceId(), task.slot()).stream()
        .filter(other -> other.takeover() != null && other.generation() > task.generation())
        .filter(other -> other.isDesiredAlive() && !other.state().isTerminal())
        .toList();
  }

  /**
   * Returns the tasks that were created to move the given task to another node. Tasks that replace
   * it because of a service update are not included.
   */
  static List<Task> movesOf(State state, Task task) {
    return successors(state, task).stream().filter(Takeovers::isMove).toList();
  }

  static boolean isMove(Task next) {
    return next.takeover() != null && next.takeover().isMove();
  }

  /**
   * Checks whether {@code next} was created to replace a running task, and shares its slot with
   * another task that has not been ordered to stop.
   */
  static boolean isOneOfSeveral(State state, Task next) {
    return next.takeover() != null
        && state.tasksIn(next.serviceId(), next.slot()).stream()
            .anyMatch(task -> task.isDesiredAlive() && !task.id().equals(next.id()));
  }

  /**
   * Checks whether a task that has just changed is a replacement that is ready to take over, and if
   * so stops the tasks that it replaces. If the task must first wait for a dependency or for the
   * service's move policy, it is queued for {@link #work} instead.
   */
  void consider(Transaction tx, Task next) {
    addresses.consider(next);
    Takeover takeover = next.takeover();
    if (takeover == null || !next.isDesiredAlive() || !isReady(tx, next, takeover)) {
      return;
    }
    List<Task> earlier = predecessors(tx, next);
    if (earlier.isEmpty() || isHeldUp(tx, next, takeover) || delay(tx, next, takeover, earlier)) {
      return;
    }
    if (!runsBeside(tx, next, takeover)
        && (takeover.isMove() || Dependencies.unmet(tx, next) != null)) {
      prepared.computeIfAbsent(next.serviceId(), _ -> new LinkedHashSet<>()).add(next.id());
    } else {
      takeOver(tx, takeover, earlier);
    }
  }

  /**
   * Checks whether the replacement task {@code next} must wait because its service's stop-first
   * update is paused. The task that it replaces keeps running until the update resumes.
   */
  private static boolean isHeldUp(State state, Task next, Takeover takeover) {
    Service service = state.service(next.serviceId());
    return !takeover.isMove()
        && !(takeover.startsFirst() && !awaitsPredecessor(state, next))
        && service != null
        && ServiceWrites.isPaused(service);
  }

  /**
   * Checks whether a takeover must wait for a restarting node, and if so, remembers the takeover.
   */
  private boolean delay(Transaction tx, Task next, Takeover takeover, List<Task> earlier) {
    boolean waits = restarting.delays(tx, takeover, earlier);
    if (waits) {
      delayed.computeIfAbsent(next.serviceId(), _ -> new LinkedHashSet<>()).add(next.id());
    }
    return waits;
  }

  boolean isDelayed(ServiceId service) {
    return delayed.containsKey(service);
  }

  void retryDelayed(Transaction tx) {
    List<TaskId> all = delayed.values().stream().flatMap(Set::stream).toList();
    delayed.clear();
    for (TaskId id : all) {
      Task next = tx.task(id);
      if (next != null) {
        consider(tx, next);
      }
    }
  }

  private boolean isReady(State state, Task next, Takeover takeover) {
    return runsBeside(state, next, takeover)
        ? next.status().isServing()
        : next.state() == TaskState.READY && !starts.delays(next.id());
  }

  /**
   * Checks whether a replacement task starts before the task that it replaces has stopped. This
   * happens with the update order start-first. It also happens if the replacement was started early
   * because the old task's node was lost.
   */
  private static boolean runsBeside(State state, Task next, Takeover takeover) {
    return (takeover.startsFirst() || next.desiredState() != TaskState.READY)
        && !awaitsPredecessor(state, next);
  }

  /**
   * Checks whether the node of a task that is told to start reports that the task needs the data of
   * the task that it replaces. The takeover then stops first, whatever its order is.
   */
  private static boolean awaitsPredecessor(State state, Task next) {
    return next.state() == TaskState.READY
        && next.desiredState() != TaskState.READY
        && next.status().reason() instanceof Reason.AwaitingPredecessor(TaskId awaited)
        && predecessors(state, next).stream().anyMatch(task -> task.id().equals(awaited));
  }

  /**
   * Stops the {@code earlier} tasks, which a new task replaces. If the new task is not running yet,
   * it starts automatically when they have terminated.
   */
  private static void takeOver(Transaction tx, Takeover takeover, List<Task> earlier) {
    earlier.forEach(task -> end(tx, task, takeover));
  }

  /**
   * Orders a task to stop because another task replaces it. The task's status gets a reason that
   * says why it is replaced, such as an update or a drain.
   */
  static void end(Transaction tx, Task task, Takeover takeover) {
    TaskWrites.shutDown(tx, task, reason(takeover), error(takeover));
  }

  static Reason reason(Takeover takeover) {
    return switch (takeover.cause()) {
      case UPDATE -> Updater.REPLACED;
      case PLACEMENT -> new Reason.ConstraintViolated(takeover.detail());
      case DRAIN, REBALANCE -> new Reason.Stopped(takeover.detail());
    };
  }

  /**
   * Returns the error text that Docker shows for a task that is stopped for this cause, or an empty
   * string if Docker shows none.
   */
  static String error(Takeover takeover) {
    return takeover.cause() == Takeover.Cause.PLACEMENT ? ConstraintEnforcer.ERR : "";
  }

  /**
   * Lets replacement tasks that are prepared take over from the old tasks in their slots. A
   * replacement keeps waiting while one of its dependencies is not satisfied. A replacement for a
   * move also waits while the service's move policy allows no further task to be unavailable.
   */
  void work(Transaction tx) {
    addresses.work(tx);
    for (Iterator<Map.Entry<ServiceId, Set<TaskId>>> i = prepared.entrySet().iterator();
        i.hasNext() && !tx.isFull(); ) {
      Map.Entry<ServiceId, Set<TaskId>> entry = i.next();
      Service service = tx.service(entry.getKey());
      if (service != null && !service.isRemoved()) {
        work(tx, service, entry.getValue());
      } else {
        entry.getValue().clear();
      }
      if (entry.getValue().isEmpty()) {
        i.remove();
      }
    }
  }

  private void work(Transaction tx, Service service, Set<TaskId> waiting) {
    int spare = spare(tx, service);
    // Caches, for each version of the service's spec, the first dependency on another service that
    // is not yet satisfied.
    Map<Long, Optional<Dependency>> unmet = new HashMap<>();
    for (Iterator<TaskId> i = waiting.iterator(); i.hasNext() && !tx.isFull(); ) {
      Task next = tx.task(i.next());
      Takeover takeover = next == null ? null : next.takeover();
      if (next == null
          || takeover == null
          || !next.isDesiredAlive()
          || !isReady(tx, next, takeover)
          || isHeldUp(tx, next, takeover)
          || predecessors(tx, next).isEmpty()
          || delay(tx, next, takeover, predecessors(tx, next))) {
        i.remove();
        continue;
      }
      Optional<Dependency> awaited =
          unmet.computeIfAbsent(
              next.specVersion(), _ -> Optional.ofNullable(Dependencies.unmet(tx, next)));
      recordWaitReason(tx, next, awaited.map(Dependencies::text).orElse(""));
      if (awaited.isEmpty() && (spare > 0 || !takeover.isMove())) {
        takeOver(tx, takeover, predecessors(tx, next));
        i.remove();
        spare--;
      }
    }
  }

  /**
   * Sets the status message of a replacement task that is prepared but waiting for a dependency.
   * {@code awaited} describes that dependency. An empty string clears the message.
   */
  private static void recordWaitReason(Transaction tx, Task next, String awaited) {
    if (next.desiredState() == TaskState.READY
        && next.status().reason() instanceof Reason.AwaitingPredecessor why
        && !next.status().err().equals(awaited)) {
      tx.put(next.withStatus(next.status().because(why, awaited)));
    }
  }

  /**
   * Returns how many more tasks of a service may be taken out of service to move them to other
   * nodes. This is the limit in the service's {@link MovePolicy}, minus the replicas that are
   * already unavailable for any reason. The result can be negative.
   */
  public static int spare(State state, Service service) {
    int wanted = wanted(state, service);
    Set<SlotKey> served = new HashSet<>();
    for (Task task : state.tasksOf(service.id())) {
      if (task.isDesiredAlive() && task.status().isServing() && !service.withholdsTraffic(task)) {
        served.add(task.slot());
      }
    }
    int missing = Math.max(0, wanted - served.size());
    return MovePolicy.orDefault(service.spec().labels()).maxMissing().of(wanted) - missing;
  }

  static int wanted(State state, Service service) {
    return service.spec().mode() instanceof ServiceMode.Replicated replicated
        ? replicated.replicas()
        : (int)
            state.slotsOf(service.id()).stream().filter(slot -> !service.isCanary(slot)).count();
  }
}
