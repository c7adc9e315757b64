package io.swarm4j.orchestrator;

import io.swarm4j.model.Dependency;
import io.swarm4j.model.Internal;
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
 * Ends a task that runs when another one of its slot is ready to take over: when that is prepared
 * or, where it starts first, when it does its work. Updates, drains and all other moves share this.
 *
 * <p>A move that stops the earlier task first also waits until the service may miss one more task,
 * as its {@link MovePolicy} says. No task ends for one that would then wait for another service.
 */
@Internal
public final class Takeovers {
  /** Tasks by the revision that made them, because the clocks of two leaders may differ. */
  static final Comparator<Task> OLDEST_FIRST =
      Comparator.comparingLong(Task::generation).thenComparing(task -> task.meta().createdAt());

  private final PendingStarts starts;

  /** Prepared tasks that wait for other services, or until their own may miss one more task. */
  private final Map<ServiceId, Set<TaskId>> prepared = new LinkedHashMap<>();

  private final AddressHandover addresses = new AddressHandover();

  Takeovers(PendingStarts starts) {
    this.starts = starts;
  }

  void end() {
    prepared.clear();
    addresses.clear();
  }

  /**
   * The tasks that one takes over from, as long as they shall live: those before it in its slot; if
   * it moves, only the one that it moves, and none that is unreachable and may return.
   */
  public static List<Task> predecessors(State state, Task next) {
    return next.takeover() == null
        ? List.of()
        : predecessors(state.tasksIn(next.serviceId(), next.slot()), next);
  }

  /** The same among the tasks of a slot. */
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
   * The task that had a slot last: the newest, unless that was to take over from another one, which
   * has outlived it and then ended by itself.
   *
   * @param slot all tasks of the slot; there is one at least
   */
  public static Task last(List<Task> slot) {
    Task last = slot.get(0);
    for (Task task : slot) {
      if (OLDEST_FIRST.compare(task, last) >= 0) {
        last = task; // of those made in the same revision the last one
      }
    }
    for (Task task : slot) {
      if (RestartHistory.endedByItself(task) && task.meta().version() > last.meta().version()) {
        last = task;
      }
    }
    return last;
  }

  /** Whether a living task of the same slot takes over from this one. */
  public static boolean hasSuccessor(State state, Task task) {
    return !successors(state, task).isEmpty();
  }

  /** Living tasks of the same slot that take over from this one. */
  static List<Task> successors(State state, Task task) {
    return state.tasksIn(task.serviceId(), task.slot()).stream()
        .filter(other -> other.takeover() != null && other.generation() > task.generation())
        .filter(other -> other.isDesiredAlive() && !other.state().isTerminal())
        .toList();
  }

  /** Those of them that do the same on another node. */
  static List<Task> movesOf(State state, Task task) {
    return successors(state, task).stream().filter(Takeovers::isMove).toList();
  }

  static boolean isMove(Task next) {
    return next.takeover() != null && next.takeover().isMove();
  }

  /** Whether a task was to take over, and its slot has others that shall live. */
  static boolean isOneOfSeveral(State state, Task next) {
    return next.takeover() != null
        && state.tasksIn(next.serviceId(), next.slot()).stream()
            .anyMatch(task -> task.isDesiredAlive() && !task.id().equals(next.id()));
  }

  /** Looks whether a task that has changed is ready to take over. */
  void consider(Transaction tx, Task next) {
    addresses.consider(next);
    Takeover takeover = next.takeover();
    if (takeover == null || !next.isDesiredAlive() || !isReady(next, takeover)) {
      return;
    }
    List<Task> earlier = predecessors(tx, next);
    if (earlier.isEmpty() || isHeldUp(tx, next, takeover)) {
      return;
    }
    if (!runsBeside(next, takeover)
        && (takeover.isMove() || Dependencies.unmet(tx, next) != null)) {
      prepared.computeIfAbsent(next.serviceId(), any -> new LinkedHashSet<>()).add(next.id());
    } else {
      takeOver(tx, takeover, earlier);
    }
  }

  /**
   * Whether a task is part of an update that is paused: the earlier one keeps running meanwhile.
   */
  private static boolean isHeldUp(State state, Task next, Takeover takeover) {
    Service service = state.service(next.serviceId());
    return !takeover.isMove()
        && !takeover.startsFirst()
        && service != null
        && ServiceWrites.isPaused(service);
  }

  private boolean isReady(Task next, Takeover takeover) {
    return runsBeside(next, takeover)
        ? next.status().isServing()
        : next.state() == TaskState.READY && !starts.delays(next.id());
  }

  /**
   * Whether a task does its work before the earlier one ends: as its order says, or because the
   * node of the earlier one was lost meanwhile, and may return.
   */
  private static boolean runsBeside(Task next, Takeover takeover) {
    return takeover.startsFirst() || next.desiredState() != TaskState.READY;
  }

  /** The next task waits for the end of the earlier ones already, unless it runs beside them. */
  private static void takeOver(Transaction tx, Takeover takeover, List<Task> earlier) {
    earlier.forEach(task -> end(tx, task, takeover));
  }

  /** Tells a task to end for the reason of a takeover. */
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

  /** The text that Docker shows. */
  static String error(Takeover takeover) {
    return takeover.cause() == Takeover.Cause.PLACEMENT ? ConstraintEnforcer.ERR : "";
  }

  /** Lets prepared tasks take over, as many as their services may miss now. */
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
    Map<Long, Optional<Dependency>> unmet = new HashMap<>(); // by version of the spec
    for (Iterator<TaskId> i = waiting.iterator(); i.hasNext() && !tx.isFull(); ) {
      Task next = tx.task(i.next());
      Takeover takeover = next == null ? null : next.takeover();
      if (next == null
          || takeover == null
          || !next.isDesiredAlive()
          || !isReady(next, takeover)
          || isHeldUp(tx, next, takeover)
          || predecessors(tx, next).isEmpty()) {
        i.remove();
        continue;
      }
      Optional<Dependency> awaited =
          unmet.computeIfAbsent(
              next.specVersion(), any -> Optional.ofNullable(Dependencies.unmet(tx, next)));
      say(tx, next, awaited.map(Dependencies::text).orElse(""));
      if (awaited.isEmpty() && (spare > 0 || !takeover.isMove())) {
        takeOver(tx, takeover, predecessors(tx, next));
        i.remove();
        spare--;
      }
    }
  }

  /** Tells at a prepared task which service it waits for; empty for none. */
  private static void say(Transaction tx, Task next, String awaited) {
    if (next.status().reason() instanceof Reason.AwaitingPredecessor why
        && !next.status().err().equals(awaited)) {
      tx.put(next.withStatus(next.status().because(why, awaited)));
    }
  }

  /** How many more tasks a service may miss than it does now, for whatever reason. */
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
