package io.swarm4j.scheduler.internal;

import io.swarm4j.model.GenericResource;
import io.swarm4j.model.NodeId;
import io.swarm4j.model.Reason;
import io.swarm4j.model.SlotKey;
import io.swarm4j.model.Task;
import io.swarm4j.model.TaskId;
import io.swarm4j.model.TaskState;
import io.swarm4j.model.TaskStatus;
import io.swarm4j.orchestrator.internal.Control;
import io.swarm4j.orchestrator.internal.Preemption;
import io.swarm4j.scheduler.Explanation;
import io.swarm4j.scheduler.PlacementOptions;
import io.swarm4j.store.Change;
import io.swarm4j.store.State;
import io.swarm4j.store.Transaction;
import io.swarm4j.volume.internal.Home;
import io.swarm4j.volume.internal.VolumeClaims;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Objects;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Holds the scheduler's state for one term of leadership, and performs the scheduling work in each
 * transaction.
 */
final class SchedulingTurns {
  private static final String ASSIGNED = "scheduler assigned task to node";
  private static final String CONFIRMED = "scheduler confirmed task can run on preassigned node";
  private static final String PENDING = "pending task scheduling";

  /**
   * The number of tasks that are read in a batch before they are placed one by one. In a large
   * swarm each read causes a chain of cache misses, and batching lets the misses of several tasks
   * overlap.
   */
  private static final int READ_AHEAD = 16;

  private static final Duration POLL = Duration.ofMillis(500);

  private final Control control;
  private final Backlog backlog = new Backlog();
  private final PreemptionReservation reservations;
  private final ClusterModel model;
  private final QuotaGate quotas;
  private final HomeGate homes;
  private boolean polls;

  SchedulingTurns(PlacementOptions options, Control control, State state) {
    this.control = control;
    this.model = PlacementEngine.newModel(state, options, backlog);
    this.reservations = new PreemptionReservation(model);
    this.quotas = new QuotaGate(options, state);
    this.homes = new HomeGate(options, model, state);
    backlog.attach(model);
    model.load(state);
  }

  /**
   * Applies changes to the model, and returns the model. {@link #follow} must receive them later.
   */
  ClusterModel update(List<Change> changes, State state) {
    for (Change change : changes) {
      reservations.apply(change, state);
    }
    return model;
  }

  /** Queues the work that results from changes that the model already contains. */
  void follow(List<Change> changes, State state) {
    quotas.follow(changes, state);
    backlog.recheck();
  }

  /**
   * Does as much scheduling work as fits into one transaction, and requests another transaction if
   * work remains. It first checks the tasks that were created for a specific node. It then chooses
   * nodes for the waiting tasks, and finally updates the status of the tasks that no node accepts.
   */
  void work(Transaction tx) {

    backlog.sortBound(id -> priority(tx, id));
    while (!backlog.bound.isEmpty() && !tx.isFull()) {
      confirm(backlog.bound.remove(), tx);
    }
    do {
      while (backlog.hasQueued() && !tx.isFull()) {
        place(backlog.next(), tx);
      }
    } while (backlog.recheckByRules() && !tx.isFull());
    while (!backlog.statusUpdateQueue.isEmpty() && !tx.isFull()) {
      updateStatuses(backlog.statusUpdateQueue.element(), tx);
    }
    if (!homes.release(tx) || !quotas.release(tx) || !backlog.isEmpty()) {
      control.again();
    }
    if (homes.needsPolling() && !polls) {
      polls = true;
      control.after(
          POLL,
          _ -> {
            polls = false;
            homes.poll();
            control.again();
          });
    }
  }

  private static int priority(State state, TaskId id) {
    Task task = state.task(id);
    return task == null ? 0 : Preemption.priority(state, task);
  }

  private void confirm(TaskId id, Transaction tx) {
    Task task = tx.task(id);
    if (task == null || SchedulingState.of(task) != SchedulingState.BOUND) {
      return;
    }
    TaskGroup group = model.groupOf(task, tx);
    if (group == null) {
      return;
    }
    int priority = Preemption.priority(tx, task);
    // Postpones this task, and first places the waiting tasks that have a higher priority. Other
    // tasks may have been preempted for them, and this task must not take the freed capacity.
    if (backlog.hasMoreImportantThan(priority)) {
      backlog.bound.addFirst(id);
      place(backlog.next(), tx);
      return;
    }
    if (!quotas.admits(task, tx)) {
      return;
    }
    NodeId node = Objects.requireNonNull(task.nodeId());
    int slot = model.nodes.slotOf(node);
    model.rulesFor(group);
    List<Task> before = Leaving.room(task, tx);
    before.forEach(earlier -> model.setAside(earlier, tx));
    int check = slot < 0 ? Checks.ABSENT : model.checks.firstRefusal(group, slot);
    if (check == Checks.PASS) {
      model.take(group, slot);
    }
    before.forEach(earlier -> model.putBack(earlier, tx));
    if (check == Checks.PASS) {
      assign(group, task, node, model.settle(group, slot, id), CONFIRMED, tx);
    } else {
      Reason.NoSuitableNode reason = model.checks.refusalOf(check);
      explain(task, refusal(group, task, Refusals.bareText(reason), tx), reason, tx);
      backlog.refused(task, node, group);
    }
  }

  /**
   * Returns why a task's node refuses it, with the volume that ties the task there and the remedy.
   */
  private static String refusal(TaskGroup group, Task task, String why, Transaction tx) {
    Home home =
        group.keepsData && task.slot() instanceof SlotKey.Numbered
            ? Home.of(tx, task)
            : Home.ANYWHERE;
    return home.onlyNode() == null ? why : home.reason() + ": " + why + "; " + home.remedy();
  }

  private void place(WaitingTasks waiting, Transaction tx) {
    int[] leaving = Leaving.nodes(waiting, tx, model);
    for (int slot : leaving) {
      waiting.group.service.countDown(slot);
    }
    waiting.group.service.leaving = leaving;
    placeAll(waiting, tx);
    waiting.group.service.leaving = Leaving.NONE;
    for (int slot : leaving) {
      waiting.group.service.countUp(slot);
    }
  }

  private void placeAll(WaitingTasks waiting, Transaction tx) {
    TaskGroup group = waiting.group;
    NodeSelector selector = null;
    @Nullable Task[] tasks = new Task[READ_AHEAD];
    int at = tasks.length;
    while (!waiting.isEmpty()) {
      if (tx.isFull()) {
        backlog.postpone();
        return;
      }
      if (at == tasks.length) {
        waiting.read(tx, tasks);
        at = 0;
      }
      Task task = tasks[at];
      Home home = task != null && group.keepsData ? Home.of(tx, task) : Home.ANYWHERE;
      if (task == null
          || (group.keepsData && !homes.admits(task, home, tx))
          || !quotas.admits(task, tx)) {
        waiting.skip();
        at++;
        continue;
      }
      int slot = group.keepsData ? homes.choose(group, home) : -1;
      if (slot >= 0) {
        model.take(group, slot);
        // The task was placed on the node that has its data, without the selector. The selector's
        // ranking of the nodes is now stale, so discard the selector.
        selector = null;
      } else {
        selector = selector == null ? fill(waiting, tx.now()) : selector;
        slot = selector.next();
      }
      if (slot < 0) {
        break;
      }
      waiting.placed();
      at++;
      List<GenericResource> assigned = model.settle(group, slot, task.id());
      assign(group, task, model.nodes.idIn(slot), assigned, ASSIGNED, tx);
    }
    backlog.served();
  }

  private NodeSelector fill(WaitingTasks waiting, Instant now) {
    return waiting.isAssessed() && model.rulesFor(waiting.group) == null
        ? model.fill(waiting.group, waiting.open(), waiting.openCount(), now)
        : model.fill(waiting.group, now);
  }

  private void updateStatuses(WaitingTasks waiting, Transaction tx) {
    while (waiting.hasStaleStatus() && !tx.isFull()) {
      Task task = tx.task(waiting.nextWithStaleStatus());
      if (task != null && SchedulingState.of(task) == SchedulingState.WAITING) {
        explain(task, waiting.text(), waiting.reason(), tx);
      }
    }
    if (!waiting.hasStaleStatus()) {
      backlog.statusUpdated();
    }
  }

  private void assign(
      TaskGroup group,
      Task task,
      NodeId node,
      List<GenericResource> assigned,
      String message,
      Transaction tx) {
    Task placed =
        tx.put(
            new Task(
                task.id(),
                task.meta(),
                task.serviceId(),
                task.specVersion(),
                task.slot(),
                node,
                task.desiredState(),
                task.status().advance(TaskState.ASSIGNED, tx.now(), message),
                task.attachments(),
                assigned,
                task.iteration(),
                task.generation(),
                task.takeover()));
    quotas.placed(placed, tx);
    if (group.keepsData && Home.of(tx, placed).admits(node)) {
      VolumeClaims.bind(tx, placed); // The tasks that are placed next must find the records.
    }
  }

  /** Records in a task's status why it is pending, unless the status already has that text. */
  private static void explain(
      Task task, String text, Reason.@Nullable NoSuitableNode reason, Transaction tx) {
    TaskStatus status = task.status();
    if (!status.err().equals(text) || !status.message().equals(PENDING)) {
      tx.put(
          task.withStatus(
              new TaskStatus(TaskState.PENDING, status.at(), PENDING, text, reason, null)));
    }
  }

  List<Task> findVictims(
      Task task, State state, Predicate<List<Task>> mayEnd, Preemption.Priority priority) {
    TaskGroup group = model.groupOf(task, state);
    return group == null
        ? List.of()
        : new Victims(model, state, mayEnd, priority).forTask(task, group);
  }

  Explanation explain(Task task, State state, Instant now) {
    TaskGroup group = model.groupOf(task, state);
    if (group == null) {
      throw PlacementEngine.unknownSpec(task);
    }
    return Explainer.explain(model, task, group, now);
  }
}
