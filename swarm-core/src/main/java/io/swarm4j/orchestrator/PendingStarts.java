package io.swarm4j.orchestrator;

import io.swarm4j.model.Node;
import io.swarm4j.model.Reason;
import io.swarm4j.model.ServiceId;
import io.swarm4j.model.SlotKey;
import io.swarm4j.model.Takeover;
import io.swarm4j.model.Task;
import io.swarm4j.model.TaskId;
import io.swarm4j.model.TaskState;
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
 * Tasks that are ready and run once a delay has passed and all whom they follow have ended.
 *
 * <p>An old task that does not end, on a node in reach, is waited for during its stop grace period
 * and a minute more; one of a fenced service until it has ended ({@link FenceGate}).
 */
final class PendingStarts {
  /** Time that a node has to end a task beyond the task's grace period. */
  private static final Duration TIME_TO_KILL = Duration.ofMinutes(1);

  private final Map<TaskId, Start> starts = new LinkedHashMap<>();
  private final Map<TaskId, Set<Start>> byPredecessor = new LinkedHashMap<>();

  /** Predecessors that were not told to end yet. */
  private final Set<TaskId> living = new HashSet<>();

  private final BiConsumer<Task, Transaction> overdue;

  @SuppressWarnings("NullAway.Init") // set by begin, before anything else is called
  private Control control;

  /** A task at desired state READY that waits to be let go. */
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
   * None yet.
   *
   * @param overdue hears of each task that has ended while it waited, once its delay has passed
   */
  PendingStarts(BiConsumer<Task, Transaction> overdue) {
    this.overdue = overdue;
  }

  void begin(Control newControl) {
    control = newControl;
  }

  void end() {
    starts.clear();
    byPredecessor.clear();
    living.clear();
  }

  /** Whether a task still has to let the delay of its slot pass. */
  boolean delays(TaskId task) {
    Start start = starts.get(task);
    return start != null && !start.delayPassed;
  }

  /** What a task waits for, which is none of its business any more; null if it does not wait. */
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
   * Whom the successor of {@code old} must wait for: what that waited for itself, and all that is
   * ending in its slot, itself included.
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
   * The tasks of a slot that were told to end, for whatever reason, and that the next has to wait
   * for.
   */
  static List<Task> endingIn(Transaction tx, ServiceId service, SlotKey slot) {
    List<Task> ending = new ArrayList<>(FenceGate.ofRemovedNamesakes(tx, service, slot));
    tx.tasksIn(service, slot).stream()
        .filter(task -> !task.isDesiredAlive())
        .filter(task -> mustBeAwaited(tx, task))
        .forEach(ending::add);
    return ending;
  }

  /** Whether a task may still run where that matters to the next of its slot. */
  static boolean mustBeAwaited(Transaction tx, Task old) {
    Node node = nodeOf(tx, old);
    return FenceGate.mayHold(tx, old)
        || (node != null
            && !old.state().isTerminal()
            && isInReach(node)
            && !old.status().isStopping());
  }

  /**
   * Whether a task is on the node of its successor. There they never run side by side, however long
   * the node is away: the room that one takes is meant for the other.
   */
  static boolean holdsRoomOf(Task old, @Nullable Task next) {
    return next != null && old.holdsNode() && Objects.equals(old.nodeId(), next.nodeId());
  }

  static @Nullable Node nodeOf(Transaction tx, Task task) {
    return task.nodeId() == null ? null : tx.node(task.nodeId());
  }

  private static boolean isInReach(Node node) {
    return node.status().state() != Node.NodeState.DOWN;
  }

  /**
   * Lets {@code next} run as soon as all that is ending in its slot has ended, and {@code earlier}
   * tasks, which need not be told to do so yet.
   */
  void await(Transaction tx, Task next, List<Task> earlier) {
    Set<TaskId> awaited = new LinkedHashSet<>();
    earlier.forEach(task -> awaited.add(task.id()));
    endingIn(tx, next.serviceId(), next.slot()).forEach(task -> awaited.add(task.id()));
    recall(tx, next, awaited, tx.now());
  }

  /** One that others may wait for was told to end; from now on they wait no longer than need be. */
  void toldToEnd(Transaction tx, TaskId predecessor) {
    if (living.remove(predecessor)) {
      giveUpLater(tx, predecessor);
    }
  }

  /** Lets a task that an earlier leader has made wait for tasks of its slot. */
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
   * Lets a task run at {@code due}, and not before all {@code awaited} have ended.
   *
   * @param delay why it waits until then
   */
  void arm(TaskId task, Set<TaskId> awaited, Instant due, Reason delay) {
    Start start = new Start(task, awaited, control.now(), due, delay);
    starts.put(task, start);
    awaited.forEach(
        predecessor ->
            byPredecessor.computeIfAbsent(predecessor, id -> new LinkedHashSet<>(2)).add(start));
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

  /** A fenced task is waited for until it has ended, any other for a while. */
  private void giveUpLater(Transaction tx, TaskId predecessor) {
    Task task = tx.task(predecessor);
    if (task == null) {
      return; // deleted in the turn in which it was told to end, as the next change will tell
    }
    if (!tx.specOf(task).isFenced()) {
      control.after(tx.stopGraceOf(task).plus(TIME_TO_KILL), later -> giveUp(later, predecessor));
    }
  }

  private void giveUp(Transaction tx, TaskId predecessor) {
    Task task = tx.task(predecessor);
    Node node = task == null ? null : nodeOf(tx, task);
    if (task != null && node != null && !isInReach(node) && isAwaitedThere(tx, task)) {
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
   * A node is down or gone: no task elsewhere waits any longer for those that were there, unless
   * they are fenced.
   */
  void lost(Node node, Transaction tx) {
    for (TaskId predecessor : List.copyOf(byPredecessor.keySet())) {
      Task task = tx.task(predecessor);
      if (task == null) {
        ended(predecessor, tx);
      } else if (node.id().equals(task.nodeId())
          && !FenceGate.mayHold(tx, task)
          && (tx.node(node.id()) == null || !isAwaitedThere(tx, task))) {
        ended(predecessor, tx);
      }
    }
  }

  private void delayPassed(Start start, Transaction tx) {
    start.delayPassed = true;
    Task task = starts.get(start.task) == start ? tx.task(start.task) : null;
    if (task != null && task.state().isTerminal()) {
      overdue.accept(task, tx); // its replacement inherits what it waits for
    } else if (start.mayGo()) {
      release(start, tx);
    } else if (task != null) {
      if (isHeld(task)) {
        tx.put(task.withStatus(task.status().because(start.reason(), task.status().err())));
      }
    }
  }

  /**
   * A task that found no node at first has one now, or its node is back: what it waits for is its
   * turn again.
   */
  void placed(Transaction tx, Task changed) {
    Task task = changed.desiredState() == TaskState.READY ? tx.task(changed.id()) : null;
    if (task == null
        || task.desiredState() != TaskState.READY
        || task.state().isBefore(TaskState.ASSIGNED)
        || task.state().isTerminal()
        || isHeld(task)
        || LostNodes.isCutOff(task)) {
      return;
    }
    Start start = starts.get(task.id());
    if (start != null) {
      tx.put(task.withStatus(task.status().because(start.reason(), "")));
    } else if (waitedForServices(tx, task)) {
      TaskWrites.release(tx, task);
    }
  }

  /** Of a task that has no start here; one that follows a living task waits for that instead. */
  private static boolean waitedForServices(Transaction tx, Task task) {
    Takeover takeover = task.takeover();
    return !tx.specOf(task).task().dependsOn().isEmpty()
        && (takeover == null
            || takeover.startsFirst()
            || Takeovers.predecessors(tx, task).isEmpty());
  }

  private static boolean isHeld(Task task) {
    Reason reason = task.status().reason();
    return reason != null && reason.isHold();
  }

  /** A task has ended, or counts as ended. */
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

  private void release(Start start, Transaction tx) {
    if (starts.remove(start.task, start)) {
      Task task = tx.task(start.task);
      if (task != null && task.desiredState() == TaskState.READY && !task.state().isTerminal()) {
        awaitGate(tx, TaskWrites.release(tx, task));
      }
    }
  }

  /** A task that the {@link FenceGate} has held back asks again when the holders have ended. */
  void awaitGate(Transaction tx, Task changed) {
    Task task = changed.desiredState() == TaskState.READY ? tx.task(changed.id()) : null;
    if (task != null
        && task.desiredState() == TaskState.READY
        && task.status().reason() instanceof Reason.AwaitingPredecessor
        && !starts.containsKey(task.id())
        && tx.specOf(task).isFenced()) {
      await(tx, task, FenceGate.holdersBefore(tx, task));
    }
  }

  /** A task is wanted no more. */
  void forget(TaskId task) {
    take(task);
  }
}
