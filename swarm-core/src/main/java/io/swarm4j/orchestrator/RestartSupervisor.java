package io.swarm4j.orchestrator;

import io.swarm4j.model.Node;
import io.swarm4j.model.NodeId;
import io.swarm4j.model.Reason;
import io.swarm4j.model.RestartPolicy;
import io.swarm4j.model.Service;
import io.swarm4j.model.SlotKey;
import io.swarm4j.model.Takeover;
import io.swarm4j.model.Takeover.Cause;
import io.swarm4j.model.Task;
import io.swarm4j.model.TaskId;
import io.swarm4j.model.TaskState;
import io.swarm4j.model.internal.ComposeProject;
import io.swarm4j.model.internal.TaskEnds;
import io.swarm4j.store.Change;
import io.swarm4j.store.State;
import io.swarm4j.store.Transaction;
import java.time.Duration;
import java.time.Instant;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/**
 * Replaces tasks in their slot under the restart policy: the new task is made at once, prepares
 * itself, and runs when the delay has passed and the old one is gone.
 */
public final class RestartSupervisor implements Reconciler {
  private final RestartHistories histories = new RestartHistories();
  private final PendingStarts starts = new PendingStarts(this::overdue);
  private final Takeovers takeovers = new Takeovers(starts);
  private final Moves moves = new Moves(this);
  private BiConsumer<Task, Transaction> overdueListener = (task, tx) -> {};

  @SuppressWarnings("NullAway.Init") // set by begin, before anything else is called
  private Control control;

  /** Has {@code listener} replace a task that has ended while it {@link #waits}, in its turn. */
  void onOverdue(BiConsumer<Task, Transaction> listener) {
    overdueListener = listener;
  }

  private void overdue(Task task, Transaction tx) {
    overdueListener.accept(task, tx);
  }

  @Override
  public void begin(Control newControl, Transaction tx) {
    control = newControl;
    starts.begin(newControl);
    moves.begin(newControl);
    for (Service service : tx.services()) {
      for (SlotKey slot : tx.slotsOf(service.id())) {
        List<Task> tasks = tx.tasksIn(service.id(), slot);
        if (tasks.size() > 1 || tasks.get(0).desiredState() == TaskState.READY) {
          recall(tx, service, slot, tasks);
          for (Task task : tasks) {
            moves.recall(tx, task);
            takeovers.consider(tx, task);
          }
        } else if (tasks.get(0).state() == TaskState.NEW) {
          takeovers.consider(tx, tasks.get(0)); // it may compete for an address
        }
      }
    }
  }

  private void recall(Transaction tx, Service service, SlotKey slot, List<Task> tasks) {
    tasks.sort(Takeovers.OLDEST_FIRST);
    Task newest = tasks.get(tasks.size() - 1);
    RestartPolicy policy = tx.specOf(newest).task().effectiveRestart();
    RestartHistory history =
        histories.of(service.id(), slot, newest.specVersion(), newest.iteration());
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
          .filter(
              task ->
                  PendingStarts.mustBeAwaited(tx, task) || PendingStarts.holdsRoomOf(task, newest))
          .forEach(task -> awaited.add(task.id()));
      FenceGate.ofRemovedNamesakes(tx, service.id(), slot).forEach(task -> awaited.add(task.id()));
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
    for (Change change : changes) {
      if (change.latest() instanceof Task task) {
        taskChanged(task, change.after() == null, tx);
      } else if (change.latest() instanceof Node node) {
        if (change.after() == null || node.status().state() == Node.NodeState.DOWN) {
          starts.lost(node, tx);
        }
      } else if (change.before() instanceof Service service && change.after() == null) {
        histories.forget(service.id());
      }
    }
    moves.reconcile(changes, tx);
    takeovers.work(tx);
  }

  private void taskChanged(Task task, boolean removed, Transaction tx) {
    if (removed || task.state().isTerminal()) {
      starts.ended(task.id(), tx);
    } else if (task.status().isStopping()) {
      lingers(tx, task.id());
    }
    if (removed || !task.isDesiredAlive()) {
      starts.forget(task.id());
      if (!removed && !task.state().isTerminal()) {
        starts.toldToEnd(tx, task.id());
      }
    } else {
      starts.awaitGate(tx, task);
      starts.placed(tx, task);
      takeovers.consider(tx, task);
    }
    if (removed && tx.tasksIn(task.serviceId(), task.slot()).isEmpty()) {
      histories.forgetSlot(task);
    }
  }

  /**
   * A task that cannot end keeps its slot only if that is fenced, or if the restart policy has to
   * know how it ends.
   */
  private void lingers(Transaction tx, TaskId id) {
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
   * Whether a task waits for the delay of its slot to pass, even if it has ended: then it is not to
   * be replaced sooner, or what can not be prepared would be tried again without any pause.
   */
  boolean waits(Task task) {
    return starts.delays(task.id());
  }

  /**
   * Makes sure that {@code old} ends, and that another task takes its slot if the policy wants one.
   *
   * <p>While a roll-out is paused, that is one of the same release: to move a task is no step of
   * it.
   *
   * @param cause why it must end; of no account if it has ended by itself
   * @return the new task, or null if the slot stays as it is
   */
  @Nullable Task restart(Transaction tx, Service present, Task old, Reason cause, String err) {
    TaskWrites.shutDown(tx, old, cause, err);
    if (StandIns.hasOne(tx, present, old)) {
      endedBeforeItsMove(tx, present.forSlot(old.slot()), old);
      return null;
    }
    if (Takeovers.isOneOfSeveral(tx, old)) {
      return null; // the one before it has the slot; its replacement is tried again later
    }
    Service service = ServiceWrites.forSuccessorOf(tx, present, old);
    RestartPolicy policy = service.spec().task().effectiveRestart();
    RestartHistory history =
        histories.of(service.id(), old.slot(), service.specVersion(), old.iteration());
    boolean replaced =
        OutdatedTasks.isOutdated(tx, service, old); // how it ended tells nothing of the next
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
    Instant due = TaskEnds.isWithItsNode(old) ? now : now.plus(delay(tx, policy, history, old));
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
   * A task has ended by itself that others may be about to take over from: they take its place if
   * the policy wants another task at all.
   */
  private void endedBeforeItsMove(Transaction tx, Service service, Task old) {
    List<Task> moves = Takeovers.movesOf(tx, old);
    if (moves.isEmpty() || !RestartHistory.endedByItself(old)) {
      return;
    }
    if (isFinal(tx, service, old)) {
      moves.forEach(task -> TaskWrites.remove(tx, task, "the task before it was the last"));
    } else if (old.specVersion() == service.specVersion()) {
      histories
          .of(service.id(), old.slot(), service.specVersion(), old.iteration())
          .restarted(service.spec().task().effectiveRestart(), old, tx.now());
    }
  }

  /** Puts a new task in a slot as soon as all that is ending there has ended. */
  Task fill(Transaction tx, Service service, SlotKey slot) {
    return fill(tx, service, slot, 0);
  }

  /**
   * The same for a run of a job; those of earlier runs are waited for, too.
   *
   * @param iteration number of the run; 0 if the service is no job
   */
  Task fill(Transaction tx, Service service, SlotKey slot, int iteration) {
    List<Task> ending = PendingStarts.endingIn(tx, service.id(), slot);
    return fillAfter(tx, service, slot, iteration, ending);
  }

  /** Puts a new task in a slot as soon as others there have ended, which are told to. */
  Task fillAfter(Transaction tx, Service service, SlotKey slot, int iteration, List<Task> ending) {
    if (ending.isEmpty()) {
      return NewTasks.create(control, tx, service, slot, iteration);
    }
    Reason held = new Reason.AwaitingPredecessor(ending.get(0).id());
    Task next = NewTasks.createWaiting(control, tx, service, slot, iteration, held);
    starts.await(tx, next, ending);
    return next;
  }

  /**
   * Whether the policy would refuse a successor of a task that has ended, so that it keeps its
   * slot. Each new spec gives new attempts; where the condition wants no other task, one comes once
   * a spec asks to replace the last.
   */
  boolean isFinal(State state, Service service, Task ended) {
    return !OutdatedTasks.isOutdated(state, service, ended)
        && histories.isFinal(service.forSlot(ended.slot()), ended);
  }

  /** Looks at a task that may have been ready to take over for long, but was held up. */
  void resume(Transaction tx, Task next) {
    takeovers.consider(tx, next);
  }

  /** Tasks that have to leave their nodes. */
  Moves moves() {
    return moves;
  }

  /**
   * Moves a task to a node that has fewer, in its turn, while the swarm is rebalanced.
   *
   * @return false if it stays, since it is replaced anyway or its last successor has just failed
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

  /** Whether a task that is to move has a successor, or gets one in its turn. */
  public boolean isMoving(State state, Task task) {
    return moves.isMoving(state, task);
  }

  /**
   * Puts a new task beside living ones of its slot, to take over from them.
   *
   * @param node where it is to run; null for any
   */
  Task succeed(
      Transaction tx,
      Service service,
      List<Task> earlier,
      Takeover takeover,
      @Nullable NodeId node) {
    Task last = earlier.get(earlier.size() - 1);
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

  /** A failover time leaves no room for a delay after a task that has not ended by itself. */
  private static Duration delay(
      Transaction tx, RestartPolicy policy, RestartHistory history, @Nullable Task old) {
    if (tx.cluster().spec().failover() != null
        && (old == null || !RestartHistory.endedByItself(old))) {
      return Duration.ZERO;
    }
    Node node = old == null ? null : PendingStarts.nodeOf(tx, old);
    boolean drained = node != null && node.spec().availability() == Node.Availability.DRAIN;
    return drained
        ? Duration.ZERO
        : policy.backoff().delay(policy.delay(), history.quickFailures());
  }
}
