package io.swarm4j.orchestrator.internal;

import io.swarm4j.model.Node;
import io.swarm4j.model.NodeId;
import io.swarm4j.model.Reason;
import io.swarm4j.model.RestartPolicy;
import io.swarm4j.model.Service;
import io.swarm4j.model.ServiceId;
import io.swarm4j.model.SlotKey;
import io.swarm4j.model.Takeover;
import io.swarm4j.model.Takeover.Cause;
import io.swarm4j.model.Task;
import io.swarm4j.model.TaskId;
import io.swarm4j.model.TaskState;
import io.swarm4j.model.internal.ComposeProject;
import io.swarm4j.model.internal.CrashNotice;
import io.swarm4j.model.internal.FenceLabels;
import io.swarm4j.model.internal.JobVariables;
import io.swarm4j.model.internal.TaskEnds;
import io.swarm4j.model.internal.TaskWaits;
import io.swarm4j.store.Change;
import io.swarm4j.store.State;
import io.swarm4j.store.Transaction;
import io.swarm4j.volume.internal.SingleWriters;
import java.time.Duration;
import java.time.Instant;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/**
 * Replaces tasks according to their service's restart policy. The new task is created immediately,
 * so that its node can prepare it. It starts when the restart delay has passed and the old task has
 * terminated.
 *
 * <p>This reconciler tracks the past restarts of each replica, and the new tasks that are waiting
 * to start. It also tracks the running tasks that are being replaced by an update or moved to
 * another node. All of this is kept only in memory. A new leader rebuilds it from the stored tasks,
 * so it does not know about restarts whose tasks have been deleted.
 *
 * <p>All methods run on the leader's loop.
 */
public final class RestartSupervisor implements Reconciler {
  private final RestartHistories histories = new RestartHistories();
  private final RestartingNodes restarting = new RestartingNodes();
  private final PendingStarts starts = new PendingStarts(this::overdue, restarting);
  private final Takeovers takeovers = new Takeovers(starts, restarting);
  private final Moves moves = new Moves(this);
  private BiConsumer<Task, Transaction> overdueListener = (_, _) -> {};

  @SuppressWarnings("NullAway.Init") // Set by begin(), which is called first.
  private Control control;

  /**
   * Sets the listener that handles tasks which terminate while they are still waiting for their
   * {@linkplain #waits restart delay}. The listener is called when the delay has passed, and must
   * then replace the task.
   */
  void onOverdue(BiConsumer<Task, Transaction> listener) {
    overdueListener = listener;
  }

  private void overdue(Task task, Transaction tx) {
    overdueListener.accept(task, tx);
  }

  @Override
  public void begin(Control newControl, Transaction tx) {
    control = newControl;
    restarting.begin(tx);
    starts.begin(newControl);
    moves.begin(newControl);
    for (Service service : tx.services()) {
      for (SlotKey slot : tx.slotsOf(service.id())) {
        List<Task> tasks = tx.tasksIn(service.id(), slot);
        if (tasks.size() > 1 || tasks.getFirst().desiredState() == TaskState.READY) {
          recall(tx, service, slot, tasks);
          for (Task task : tasks) {
            if (TaskWaits.isWaitingForStorage(task)) {
              starts.awaitGate(tx, task);
            }
            moves.recall(tx, task);
            takeovers.consider(tx, task);
          }
        } else if (tasks.getFirst().state() == TaskState.NEW) {
          // Register a task in state NEW as well. It may be waiting for an IP address, and then
          // competes with replacement tasks for the next address that is released.
          takeovers.consider(tx, tasks.getFirst());
        }
      }
    }
  }

  @SuppressWarnings("ReferenceEquality") // The task is an element of the same list.
  private void recall(Transaction tx, Service service, SlotKey slot, List<Task> tasks) {
    tasks.sort(Takeovers.OLDEST_FIRST);
    Task newest = tasks.getLast();
    RestartPolicy policy = tx.specOf(newest).task().effectiveRestart();
    RestartHistory history =
        histories.of(service.id(), slot, newest.specVersion(), newest.iteration());
    if (policy.maxAttempts() > 0) {
      history.recall(DeletedAttempts.of(tx, newest));
    }
    for (int i = 1; i < tasks.size(); i++) {
      Task old = tasks.get(i - 1);
      Task next = tasks.get(i);
      if (isOfSameLine(old, newest) && isOfSameLine(next, newest)) {
        history.restarted(policy, old, next.meta().createdAt());
      }
    }
    if (newest.desiredState() == TaskState.READY) {
      Set<TaskId> awaited = new LinkedHashSet<>();
      tasks.stream()
          .filter(task -> task != newest)
          .filter(task ->
              PendingStarts.mustBeAwaited(tx, task) || PendingStarts.holdsRoomOf(task, newest))
          .forEach(task -> awaited.add(task.id()));
      FenceGate.tasksOfRemovedSameNameServices(tx, service.id(), slot)
          .forEach(task -> awaited.add(task.id()));
      Task last = tasks.size() == 1 ? null : tasks.get(tasks.size() - 2);
      Duration delay = delay(tx, policy, history, last);
      Instant due = tx.now().plus(ClockSteps.remaining(control, newest.meta().createdAt(), delay));
      starts.recall(tx, newest, awaited, due);
    }
  }

  private static boolean isOfSameLine(Task task, Task newest) {
    return task.specVersion() == newest.specVersion() && task.iteration() == newest.iteration();
  }

  @Override
  public void reconcile(List<Change> changes, Transaction tx) {
    if (restarting.follow(changes, tx)) {
      takeovers.retryDelayed(tx);
    }
    boolean hasSingleWriters = !SingleWriters.services(tx).isEmpty();
    for (Change change : changes) {
      if (change.latest() instanceof Task task) {
        if (hasSingleWriters && task.state().isAfter(TaskState.READY)) {
          checkStartedWriter(tx, task.id());
        }
        taskChanged(task, change.after() == null, tx);
      } else if (change.latest() instanceof Node node) {
        if (change.after() == null
            || node.status().state() == Node.NodeState.DOWN
            || CrashNotice.isAwaited(node)) {
          starts.lost(node, tx);
        }
      } else if (change.before() instanceof Service service && change.after() == null) {
        histories.forget(service.id());
        SingleWriters.forget(tx, service.id());
      }
    }
    moves.reconcile(changes, tx);
    takeovers.work(tx);
    starts.retryStorage(tx);
  }

  /**
   * Records the storage of a single writer that has started. Also replaces a task that writes to
   * such storage without an order to run, because a restore has lost that order.
   */
  private void checkStartedWriter(Transaction tx, TaskId id) {
    Task task = tx.task(id);
    Service service = task == null ? null : tx.service(task.serviceId());
    if (task == null || service == null || service.isRemoved()) {
      return;
    }
    if (FenceLabels.isSingleWriter(tx.specOf(task))) {
      SingleWriters.note(tx, task);
    }
    if (task.desiredState() == TaskState.READY
        && task.holdsNode()
        && StorageGate.isContested(tx, task)) {
      restart(
          tx,
          service,
          task,
          new Reason.Stopped("the restored state has not granted it its storage"),
          "");
    }
  }

  private void taskChanged(Task task, boolean removed, Transaction tx) {
    if (removed || task.state().isTerminal()) {
      starts.ended(task.id(), tx);
    } else if (task.status().isStopping()) {
      handleStuckTask(tx, task.id());
    }
    if (removed || !task.isDesiredAlive()) {
      starts.forget(task.id());
      if (!removed && !task.state().isTerminal()) {
        starts.onStopRequested(tx, task.id());
      }
    } else {
      starts.awaitGate(tx, task);
      starts.placed(tx, task);
      takeovers.consider(tx, task);
    }
    if (removed ? tx.tasksIn(task.serviceId(), task.slot()).isEmpty() : startsAfresh(tx, task)) {
      histories.forgetSlot(task);
    }
  }

  /**
   * Checks whether a slot with Compose's meaning gets all attempts again, as its container would.
   */
  private static boolean startsAfresh(State state, Task task) {
    return TaskEnds.isStartedAgain(task.status()) && ComposeProject.includes(state.specOf(task));
  }

  /**
   * Handles a task whose program has exited or was killed but cannot terminate completely, for
   * example because a thread ignores interrupts.
   *
   * <p>The task's replacement normally starts without waiting for it. The replacement waits only in
   * two cases. Either the service forbids the two tasks from running at the same time, or the
   * restart policy depends on how the old task terminates.
   */
  private void handleStuckTask(Transaction tx, TaskId id) {
    Task task = tx.task(id);
    Service service = task == null ? null : tx.service(task.serviceId());
    if (task == null || service == null || tx.specOf(task).isFenced()) {
      return;
    }
    RestartPolicy policy = service.forSlot(task.slot()).spec().task().effectiveRestart();
    if (!task.isDesiredAlive()) {
      starts.ended(id, tx);
    } else if (!service.isRemoved()
        && !service.spec().mode().isJob()
        && policy.condition() == RestartPolicy.RestartCondition.ANY
        && policy.maxAttempts() == 0) {
      restart(tx, service, task, new Reason.Stopped(task.status().err()), "");
    }
  }

  @Override
  public void end() {
    histories.clear();
    starts.end();
    takeovers.end();
    moves.end();
  }

  /**
   * Checks whether the restart delay that precedes a task's start has yet to expire.
   *
   * <p>A task can terminate during that delay, for example if it fails during preparation. This
   * method still returns true for such a task, which must not be replaced until the delay has
   * expired. Otherwise the task would be retried in a tight loop.
   */
  boolean waits(Task task) {
    return starts.delays(task.id());
  }

  /**
   * Stops {@code old} if it is still running, and creates a replacement in its slot if the restart
   * policy allows that.
   *
   * <p>While an update or rollback is paused, the replacement keeps the spec of {@code old}, unless
   * {@code old} terminated on its own. Moving a task to another node must not advance the paused
   * update.
   *
   * @param cause the reason for stopping the task; ignored if the task has already terminated
   * @return the new task, or null if no replacement was created
   */
  @Nullable Task restart(Transaction tx, Service present, Task old, Reason cause, String err) {
    TaskWrites.shutDown(tx, old, cause, err);
    if (StandIns.hasOne(tx, present, old)) {
      endedBeforeItsMove(tx, present.forSlot(old.slot()), old);
      return null;
    }
    if (Takeovers.isOneOfSeveral(tx, old)) {
      // Creates no replacement. The stopped task was meant to take over from an older task, which
      // still runs in the slot. That takeover is retried later.
      return null;
    }
    if (present.job() != null
        && TaskEnds.keepsResult(old)
        && JobVariables.isEnqueued(present.job().run(old.iteration()))) {
      // The queue retries the request with a new run, so the delay does not occupy this run.
      return null;
    }
    Service service = ServiceWrites.forSuccessorOf(tx, present, old);
    RestartPolicy policy = service.spec().task().effectiveRestart();
    RestartHistory history =
        histories.of(service.id(), old.slot(), service.specVersion(), old.iteration());
    boolean replaced =
        // The restart policy does not apply to an outdated task, because its replacement runs a
        // different spec.
        OutdatedTasks.isOutdated(tx, service, old);
    if (!replaced
        && !ComposeProject.replaces(service.spec(), old)
        && !history.allows(policy, old, service.spec().mode().isJob())) {
      return null;
    }
    if (policy.condition() == RestartPolicy.RestartCondition.NONE
        && ReleaseJobs.mayHaveWorked(tx, service, old)) {
      return null;
    }
    PendingStarts.Start earlier = starts.take(old.id());
    Instant now = tx.now();
    if (old.specVersion() == service.specVersion()) {
      history.restarted(policy, old, now);
    }
    Instant due = TaskEnds.endedWithNode(old) ? now : now.plus(delay(tx, policy, history, old));
    if (earlier != null && earlier.due(control).isAfter(due)) {
      due = earlier.due(control);
    }
    Set<TaskId> awaited = starts.awaited(tx, old, earlier);
    if (awaited.isEmpty() && !due.isAfter(now)) {
      return NewTasks.create(control, tx, service, old.slot(), old.iteration());
    }
    Reason held = holdReason(policy, history, awaited, due, now);
    Task next = NewTasks.createWaiting(control, tx, service, old.slot(), old.iteration(), held);
    starts.arm(next.id(), awaited, due, held);
    return next;
  }

  /**
   * Stops the tasks of a slot that share a node with the given one, and gives the slot a new task
   * without a delay. The restart policy of a service does not apply, but that of a job does.
   */
  void interrupt(Transaction tx, TaskId id, Reason cause) {
    Task task = tx.task(id);
    Service present = task == null ? null : tx.service(task.serviceId());
    if (task == null || present == null || present.isRemoved() || !task.isDesiredAlive()) {
      return;
    } else if (present.spec().mode().isJob()) {
      restart(tx, present, task, cause, "");
      return;
    }
    tx.tasksIn(present.id(), task.slot()).stream()
        .filter(other -> other.nodeId() == null || other.nodeId().equals(task.nodeId()))
        .forEach(other -> TaskWrites.shutDown(tx, other, cause, ""));
    if (tx.tasksIn(present.id(), task.slot()).stream().noneMatch(Task::isDesiredAlive)) {
      fill(tx, ServiceWrites.forSuccessorOf(tx, present, task), task.slot());
    }
  }

  /**
   * Handles a task that terminated on its own while it was being moved to another node. The
   * replacement tasks for the move already exist. They are kept if the restart policy allows
   * another task, and are removed otherwise.
   */
  private void endedBeforeItsMove(Transaction tx, Service service, Task old) {
    List<Task> moves = Takeovers.movesOf(tx, old);
    if (moves.isEmpty() || !TaskEnds.keepsResult(old)) {
      return;
    }
    if (isFinal(tx, service, old)) {
      moves.forEach(task ->
          TaskWrites.remove(
              tx,
              task,
              "the task's predecessor has ended, and the restart policy allows no further"
                  + " task"));
    } else if (old.specVersion() == service.specVersion()) {
      histories
          .of(service.id(), old.slot(), service.specVersion(), old.iteration())
          .restarted(service.spec().task().effectiveRestart(), old, tx.now());
    }
  }

  /**
   * Creates a task in a slot. The task starts once all stopping tasks of the slot have terminated.
   */
  Task fill(Transaction tx, Service service, SlotKey slot) {
    return fill(tx, service, slot, 0);
  }

  /**
   * Creates a task in a slot. The task starts only after all tasks that are still stopping in the
   * slot have terminated. For a job, this includes the tasks of earlier runs.
   *
   * @param iteration the number of the job run that the task belongs to, or 0 if the service is not
   *     a job
   */
  Task fill(Transaction tx, Service service, SlotKey slot, int iteration) {
    List<Task> ending = PendingStarts.endingIn(tx, service.id(), slot);
    return fillAfter(tx, service, slot, iteration, ending);
  }

  /**
   * Creates a task in a slot that starts once the {@code ending} tasks have terminated. The caller
   * is responsible for stopping those tasks.
   */
  Task fillAfter(Transaction tx, Service service, SlotKey slot, int iteration, List<Task> ending) {
    if (ending.isEmpty()) {
      return NewTasks.create(control, tx, service, slot, iteration);
    }
    Reason held = new Reason.AwaitingPredecessor(ending.getFirst().id());
    Task next = NewTasks.createWaiting(control, tx, service, slot, iteration, held);
    starts.await(tx, next, ending);
    return next;
  }

  /**
   * Checks whether a terminated task will get no replacement because the restart policy allows
   * none.
   *
   * <p>A task that is outdated by a new spec is always replaced, even if the restart condition
   * forbids restarts. Any new version of the spec resets the count of restart attempts.
   */
  boolean isFinal(State state, Service service, Task ended) {
    return !OutdatedTasks.isOutdated(state, service, ended)
        && histories.isFinal(service.forSlot(ended.slot()), ended);
  }

  /**
   * Checks again whether the replacement task {@code next} is ready, and if so, stops the task that
   * it replaces. This is needed, for example, when a paused rolling update resumes.
   */
  void resume(Transaction tx, Task next) {
    takeovers.consider(tx, next);
  }

  /** Returns the restarting node for which the roll-out of a service must wait, or null. */
  @Nullable Node awaitedNode(State state, ServiceId service) {
    return restarting.awaitedBy(state, service);
  }

  /** Checks whether an old task of the service keeps running only because a node is restarting. */
  boolean hasDelayedTakeover(ServiceId service) {
    return takeovers.isDelayed(service);
  }

  Placements placements() {
    return Scheduling.of(control);
  }

  /** Returns the component that moves tasks off their nodes. */
  Moves moves() {
    return moves;
  }

  /**
   * Queues a task to be moved to a less loaded node as part of a rebalancing.
   *
   * @return false if the task is not moved. This happens if its service is removed, if a
   *     replacement task already exists, or if the last replacement has just failed
   */
  public boolean rebalance(Transaction tx, Task task, Node to) {
    Service service = tx.service(task.serviceId());
    if (service == null || service.isRemoved() || !moves.mayBegin(tx, task)) {
      return false;
    }
    String detail = "node " + to.hostname() + " has fewer tasks";
    moves.leave(tx, service, task, new Moves.Departure(Cause.REBALANCE, detail, to.id()));
    return true;
  }

  /**
   * Returns whether a task is being replaced by a new task, or is queued to be moved to another
   * node.
   */
  public boolean isMoving(State state, Task task) {
    return moves.isMoving(state, task);
  }

  /**
   * Creates a task that will replace the {@code earlier} tasks of its slot. This method does not
   * stop the earlier tasks.
   *
   * @param node the node on which the new task must run, or null for any node
   */
  Task succeed(
      Transaction tx,
      Service service,
      List<Task> earlier,
      Takeover takeover,
      @Nullable NodeId node) {
    Task last = earlier.getLast();
    Task next = NewTasks.createSuccessor(control, tx, service, last, takeover, node);
    if (!takeover.startsFirst()) {
      starts.await(tx, next, earlier);
    }
    return next;
  }

  private static Reason holdReason(
      RestartPolicy policy, RestartHistory history, Set<TaskId> awaited, Instant due, Instant now) {
    int threshold = policy.backoff().threshold();
    if (threshold > 0 && history.quickFailures() > threshold) {
      return new Reason.CrashLoop(history.quickFailures(), due);
    }
    return due.isAfter(now)
        ? new Reason.RestartDelay(due)
        : new Reason.AwaitingPredecessor(awaited.iterator().next());
  }

  /**
   * Returns how long the replacement of {@code old} must wait before it starts, including the
   * backoff for tasks that keep failing quickly. There is no delay if the node of {@code old} is
   * drained.
   *
   * <p>A swarm can have a failover time, which limits how long work may take to move off a lost
   * node. A delay would exceed that limit. In such a swarm, the delay therefore applies only if
   * {@code old} terminated on its own.
   */
  private static Duration delay(
      Transaction tx, RestartPolicy policy, RestartHistory history, @Nullable Task old) {
    if (tx.cluster().spec().failover() != null && (old == null || !TaskEnds.keepsResult(old))) {
      return Duration.ZERO;
    }
    Node node = old == null ? null : PendingStarts.nodeOf(tx, old);
    boolean drained = node != null && node.spec().availability() == Node.Availability.DRAIN;
    return drained
        ? Duration.ZERO
        : policy.backoff().delay(policy.delay(), history.quickFailures());
  }
}
