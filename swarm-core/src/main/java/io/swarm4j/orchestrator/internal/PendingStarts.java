package io.swarm4j.orchestrator.internal;

import io.swarm4j.model.Node;
import io.swarm4j.model.Reason;
import io.swarm4j.model.ServiceId;
import io.swarm4j.model.SlotKey;
import io.swarm4j.model.Takeover;
import io.swarm4j.model.Task;
import io.swarm4j.model.TaskId;
import io.swarm4j.model.TaskSpec;
import io.swarm4j.model.TaskState;
import io.swarm4j.model.TaskStatus;
import io.swarm4j.model.internal.CrashNotice;
import io.swarm4j.model.internal.TaskWaits;
import io.swarm4j.store.Transaction;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/**
 * Starts a replacement task once its restart delay has passed and the earlier tasks in its slot
 * have terminated. The task's node has already prepared the task by then.
 *
 * <p>If an earlier task on a reachable node does not terminate, the new task waits for that task's
 * stop grace period plus one minute, and then starts anyway. One stuck task thus cannot block its
 * slot, but two tasks may briefly overlap. The timeout starts again if the node has restarted in
 * place meanwhile, because the node may not have received the order. The tasks of a fenced service
 * must never overlap, so their wait has no timeout. See {@link FenceGate}.
 *
 * <p>This class owns the waiting tasks and their timers, which {@link RestartSupervisor} rebuilds
 * from the state on a new leader. It is confined to the leader's loop.
 */
final class PendingStarts {
  /** The time that a node has to kill a task after the task's stop grace period. */
  private static final Duration TIME_TO_KILL = Duration.ofMinutes(1);

  private final Map<TaskId, Start> starts = new LinkedHashMap<>();
  private final Map<TaskId, Set<Start>> byPredecessor = new LinkedHashMap<>();

  /**
   * The ids of the old tasks that have not been ordered to stop yet. A replacement task is waiting
   * for each of these tasks to terminate.
   */
  private final Set<TaskId> living = new HashSet<>();

  /** The starts that wait only for the {@link StorageGate}. */
  private final Set<Start> awaitingStorage = new LinkedHashSet<>();

  private final BiConsumer<Task, Transaction> overdue;
  private final RestartingNodes restarting;

  @SuppressWarnings("NullAway.Init") // Set by begin(), which is called first.
  private Control control;

  /**
   * The conditions for starting one task that its node has already prepared. The restart delay must
   * have passed, and the earlier tasks in the same slot must have terminated.
   */
  static final class Start {
    private final TaskId task;
    private final Instant since;
    private final Duration wait;
    private final Set<TaskId> predecessors;
    private final Reason delay;
    private boolean delayPassed;

    private Start(TaskId task, Set<TaskId> predecessors, Instant since, Instant due, Reason delay) {
      this.task = task;
      this.predecessors = predecessors;
      this.since = since;
      this.wait = Duration.between(since, due);
      this.delay = delay;
    }

    Instant due(Control control) {
      return ClockSteps.adjust(control, since).plus(wait);
    }

    private boolean mayGo() {
      return delayPassed && predecessors.isEmpty();
    }

    private Reason reason() {
      return delayPassed && !predecessors.isEmpty()
          ? new Reason.AwaitingPredecessor(predecessors.iterator().next())
          : delay;
    }
  }

  /**
   * Creates a tracker for tasks that are waiting to start.
   *
   * @param overdue called when a task's restart delay ends, if the task has already terminated
   *     without having started
   */
  PendingStarts(BiConsumer<Task, Transaction> overdue, RestartingNodes restarting) {
    this.restarting = restarting;
    this.overdue = overdue;
  }

  void begin(Control newControl) {
    control = newControl;
  }

  void end() {
    starts.clear();
    byPredecessor.clear();
    living.clear();
    awaitingStorage.clear();
  }

  /** Checks whether a task is still waiting for its restart delay to pass. */
  boolean delays(TaskId task) {
    Start start = starts.get(task);
    return start != null && !start.delayPassed;
  }

  /**
   * Stops tracking a task, and returns what the task was waiting for, or null if it was not
   * waiting.
   */
  @Nullable Start take(TaskId task) {
    Start start = starts.remove(task);
    if (start != null) {
      for (TaskId predecessor : start.predecessors) {
        Set<Start> waiting = byPredecessor.get(predecessor);
        if (waiting != null && waiting.remove(start) && waiting.isEmpty()) {
          byPredecessor.remove(predecessor);
        }
      }
    }
    return start;
  }

  /**
   * Returns the tasks that must terminate before the replacement of {@code old} may start. The
   * result contains every task of the same replica that is still stopping, which can include {@code
   * old}. If {@code old} was itself still waiting to start, the result also contains the tasks that
   * it was waiting for.
   */
  Set<TaskId> awaited(Transaction tx, Task old, @Nullable Start earlier) {
    Set<TaskId> awaited = new LinkedHashSet<>();
    if (earlier != null) {
      for (TaskId id : earlier.predecessors) {
        Task other = tx.task(id);
        if (other != null && mustBeAwaited(tx, other)) {
          awaited.add(id);
        }
      }
    }
    for (Task other : endingIn(tx, old.serviceId(), old.slot())) {
      if (awaited.add(other.id())) {
        giveUpLater(tx, other.id());
      }
    }
    return awaited;
  }

  /**
   * Returns the tasks of a slot that have been ordered to stop, but that the slot's next task still
   * has to wait for.
   */
  static List<Task> endingIn(Transaction tx, ServiceId service, SlotKey slot) {
    List<Task> ending =
        new ArrayList<>(FenceGate.tasksOfRemovedSameNameServices(tx, service, slot));
    tx.tasksIn(service, slot).stream()
        .filter(task -> !task.isDesiredAlive())
        .filter(task -> mustBeAwaited(tx, task))
        .forEach(ending::add);
    return ending;
  }

  /**
   * Checks whether the next task of a slot must wait for {@code old} to terminate.
   *
   * <p>If the two tasks must never overlap because the service is fenced, the next task always
   * waits. Otherwise it stops waiting when the node of {@code old} is down, or when the program of
   * {@code old} has exited or been killed.
   */
  static boolean mustBeAwaited(Transaction tx, Task old) {
    Node node = nodeOf(tx, old);
    return FenceGate.mayHold(tx, old)
        || (node != null
            && !old.state().isTerminal()
            && !LostTasks.includes(tx, old, node)
            && !old.status().isStopping());
  }

  /**
   * Returns whether the task {@code old} still occupies resources on the node of its replacement
   * {@code next}. The replacement needs those resources, so it must wait for {@code old} to
   * terminate even while the node is unreachable.
   */
  static boolean holdsRoomOf(Task old, @Nullable Task next) {
    return next != null && old.holdsNode() && Objects.equals(old.nodeId(), next.nodeId());
  }

  static @Nullable Node nodeOf(Transaction tx, Task task) {
    return task.nodeId() == null ? null : tx.node(task.nodeId());
  }

  /**
   * Delays the start of {@code next} until other tasks have terminated. It waits for the {@code
   * earlier} tasks, even if they have not been ordered to stop yet. It also waits for every task
   * that is stopping in the slot of {@code next}.
   */
  void await(Transaction tx, Task next, List<Task> earlier) {
    Set<TaskId> awaited = new LinkedHashSet<>();
    earlier.forEach(task -> awaited.add(task.id()));
    endingIn(tx, next.serviceId(), next.slot()).forEach(task -> awaited.add(task.id()));
    recall(tx, next, awaited, tx.now());
  }

  /**
   * Notes that an old task has just been ordered to stop. If a replacement task is waiting for the
   * old task to terminate, this starts the timeout after which the replacement stops waiting.
   */
  void onStopRequested(Transaction tx, TaskId predecessor) {
    if (living.remove(predecessor)) {
      giveUpLater(tx, predecessor);
      Task task = tx.task(predecessor);
      Node node = task == null ? null : nodeOf(tx, task);
      if (task != null && node != null && LostTasks.includes(tx, task, node)) {
        lost(node, tx); // The node was already down when the replacement began to wait.
      }
    }
  }

  /**
   * Schedules the start of a task again after a change of leader, because the previous leader's
   * timers are lost. The task starts when {@code due} has passed and the {@code awaited} tasks have
   * terminated. For each awaited task that is already stopping, this method starts a timeout that
   * limits the wait.
   */
  void recall(Transaction tx, Task next, Set<TaskId> awaited, Instant due) {
    for (TaskId predecessor : awaited) {
      Task task = tx.task(predecessor);
      if (task != null && task.isDesiredAlive()) {
        living.add(predecessor);
      } else {
        giveUpLater(tx, predecessor);
      }
    }
    arm(next.id(), awaited, due, new Reason.RestartDelay(due));
  }

  /**
   * Schedules a task to start at {@code due}, or later when all {@code awaited} tasks have
   * terminated.
   *
   * @param delay the reason that the task's status shows until {@code due}
   */
  void arm(TaskId task, Set<TaskId> awaited, Instant due, Reason delay) {
    Start start = new Start(task, awaited, control.now(), due, delay);
    starts.put(task, start);
    awaited.forEach(predecessor ->
        byPredecessor.computeIfAbsent(predecessor, _ -> new LinkedHashSet<>(2)).add(start));
    Duration remaining = Duration.between(control.now(), due);
    if (remaining.isNegative() || remaining.isZero()) {
      start.delayPassed = true;
      if (start.mayGo()) {
        control.after(Duration.ZERO, tx -> release(start, tx));
      }
    } else {
      control.after(remaining, tx -> delayPassed(start, tx));
    }
  }

  /**
   * Schedules the timeout after which new tasks start even though the task that they replace has
   * not terminated. No timeout is scheduled if the service forbids the old and the new task from
   * ever running at the same time.
   */
  private void giveUpLater(Transaction tx, TaskId predecessor) {
    Task task = tx.task(predecessor);
    if (task == null) {
      // Schedules no timeout, because the predecessor was deleted in this transaction. The deletion
      // is handled later, when it arrives as a change.
      return;
    }
    if (!tx.specOf(task).isFenced()) {
      long since = tx.revision();
      control.after(
          tx.stopGraceOf(task).plus(TIME_TO_KILL), later -> giveUp(later, predecessor, since));
    }
  }

  private void giveUp(Transaction tx, TaskId predecessor, long since) {
    Task task = tx.task(predecessor);
    Node node = task == null ? null : nodeOf(tx, task);
    if (task != null
        && node != null
        && (LostTasks.includes(tx, task, node)
            ? isAwaitedThere(tx, task)
            : CrashNotice.isAwaited(node) || restarting.wasAwayAfter(node, since))) {
      giveUpLater(tx, predecessor);
    } else {
      ended(predecessor, tx);
    }
  }

  private boolean isAwaitedThere(Transaction tx, Task old) {
    return byPredecessor.getOrDefault(old.id(), Set.of()).stream()
        .anyMatch(start -> holdsRoomOf(old, tx.task(start.task)));
  }

  /**
   * Lets replacement tasks stop waiting for old tasks on a node that is down or removed. A
   * replacement keeps waiting if its service forbids overlapping tasks. It also keeps waiting if it
   * is assigned to the same node as the old task, and that node is down but not removed.
   */
  void lost(Node node, Transaction tx) {
    for (TaskId predecessor : List.copyOf(byPredecessor.keySet())) {
      Task task = tx.task(predecessor);
      if (task == null) {
        ended(predecessor, tx);
      } else if (node.id().equals(task.nodeId())
          && !FenceGate.mayHold(tx, task)
          && (tx.node(node.id()) == null
              || (LostTasks.includes(tx, task, node) && !isAwaitedThere(tx, task)))) {
        ended(predecessor, tx);
      }
    }
  }

  private void delayPassed(Start start, Transaction tx) {
    start.delayPassed = true;
    Task task = starts.get(start.task) == start ? tx.task(start.task) : null;
    if (task != null && task.state().isTerminal()) {
      // The task terminated during its restart delay, so notify the listener that replaces it. The
      // replacement will wait for the same old tasks to stop as this task did.
      overdue.accept(task, tx);
    } else if (start.mayGo()) {
      release(start, tx);
    } else if (task != null) {
      if (isHeld(task)) {
        tx.put(task.withStatus(task.status().because(start.reason(), task.status().err())));
      }
    }
  }

  /**
   * Updates the status of a task whose start is being delayed, after the task has been assigned to
   * a node or its node has reconnected. Until then, the status reported the missing node. It now
   * shows the reason for the delay again.
   */
  void placed(Transaction tx, Task changed) {
    Task task = changed.desiredState() == TaskState.READY ? tx.task(changed.id()) : null;
    if (task == null
        || task.desiredState() != TaskState.READY
        || task.state().isBefore(TaskState.ASSIGNED)
        || task.state().isTerminal()
        || isHeld(task)
        || TaskWaits.isWaitingForVolume(task)
        || LostNodes.isCutOff(task)) {
      return;
    }
    Start start = starts.get(task.id());
    if (start != null) {
      tx.put(task.withStatus(task.status().because(start.reason(), "")));
    } else if (waitedAtGate(tx, task)) {
      TaskWrites.release(tx, task);
    }
  }

  /**
   * Checks whether a task that has not been started is waiting for the services that it depends on,
   * or for its storage. Returns false if it is waiting for the task that it replaces to stop. Use
   * this method only for a task that has no entry in {@code starts}.
   */
  private static boolean waitedAtGate(Transaction tx, Task task) {
    Takeover takeover = task.takeover();
    TaskSpec spec = tx.specOf(task).task();
    return !(spec.dependsOn().isEmpty() && spec.container().mounts().isEmpty())
        && (takeover == null
            || takeover.startsFirst()
            || Takeovers.predecessors(tx, task).isEmpty());
  }

  private static boolean isHeld(Task task) {
    Reason reason = task.status().reason();
    return reason != null && reason.isHold();
  }

  /**
   * Records that the task {@code predecessor} has terminated. New tasks that were waiting for it
   * are allowed to start, unless they are still waiting for something else.
   */
  void ended(TaskId predecessor, Transaction tx) {
    living.remove(predecessor);
    for (Start start :
        Objects.requireNonNullElse(byPredecessor.remove(predecessor), Set.<Start>of())) {
      start.predecessors.remove(predecessor);
      if (start.mayGo()) {
        release(start, tx);
      }
    }
  }

  /** Starts the tasks whose storage has become free. */
  void retryStorage(Transaction tx) {
    for (Start start : List.copyOf(awaitingStorage)) {
      if (tx.isFull()) {
        control.again();
        return;
      }
      awaitingStorage.remove(start);
      release(start, tx);
    }
  }

  /** Checks whether a start must wait for another writer, and shows that in the task's status. */
  private boolean awaitsStorage(Start start, Transaction tx) {
    Task task = starts.get(start.task) == start ? tx.task(start.task) : null;
    if (task == null || task.desiredState() != TaskState.READY || task.state().isTerminal()) {
      return false;
    }
    StorageGate.Holder holder = StorageGate.holder(tx, task);
    if (holder != null && isHeld(task) && Takeovers.predecessors(tx, task).isEmpty()) {
      TaskStatus waiting = StorageGate.waiting(task, holder);
      if (!waiting.equals(task.status())) {
        tx.put(task.withStatus(waiting));
      }
    }
    return holder != null;
  }

  private void release(Start start, Transaction tx) {
    if (awaitsStorage(start, tx)) {
      awaitingStorage.add(start);
    } else if (starts.remove(start.task, start)) {
      Task task = tx.task(start.task);
      if (task != null && task.desiredState() == TaskState.READY && !task.state().isTerminal()) {
        awaitGate(tx, TaskWrites.release(tx, task));
      }
    }
  }

  /**
   * Makes a task wait for the earlier tasks of its slot, if {@link FenceGate} has refused to start
   * it. The gate refuses because the tasks of a fenced slot must never run at the same time. The
   * start is retried when the earlier tasks have terminated. A task that {@link StorageGate} has
   * refused is registered here too.
   */
  void awaitGate(Transaction tx, Task changed) {
    Task task = changed.desiredState() == TaskState.READY ? tx.task(changed.id()) : null;
    if (task != null
        && task.desiredState() == TaskState.READY
        && !starts.containsKey(task.id())
        && (TaskWaits.isWaitingForStorage(task)
            || (task.status().reason() instanceof Reason.AwaitingPredecessor
                && tx.specOf(task).isFenced()))) {
      await(tx, task, FenceGate.holdersBefore(tx, task));
    }
  }

  /** Stops tracking a task that was deleted or ordered to stop. */
  void forget(TaskId task) {
    take(task);
  }
}
