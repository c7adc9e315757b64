package io.swarm4j.orchestrator;

import io.swarm4j.model.NodeId;
import io.swarm4j.model.RestartPolicy;
import io.swarm4j.model.RestartPolicy.RestartCondition;
import io.swarm4j.model.Service;
import io.swarm4j.model.ServiceId;
import io.swarm4j.model.ServiceSpec;
import io.swarm4j.model.SlotKey;
import io.swarm4j.model.Takeover;
import io.swarm4j.model.Task;
import io.swarm4j.model.TaskId;
import io.swarm4j.model.TaskState;
import io.swarm4j.model.UpdatePolicy;
import io.swarm4j.model.UpdatePolicy.FailureAction;
import io.swarm4j.model.UpdatePolicy.UpdateOrder;
import io.swarm4j.model.internal.TaskWaits;
import io.swarm4j.store.Transaction;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * One roll-out under way: replaces the tasks of slots, at most {@code parallelism} at a time, and
 * tells when it is through or has failed.
 *
 * <p>A task that runs is replaced once its successor has a place, be it the one that it leaves, and
 * is prepared there; until then it keeps running, and the others need not wait for it. What counts
 * as a failure is a task that ends by itself, not one that has to move.
 *
 * <p>Once stopped it does nothing any more.
 */
final class Rollout {
  private static final Duration BEYOND_DELAY = Duration.ofSeconds(1);

  private final Control control;
  private final RestartSupervisor restarts;
  private final Outcome outcome;
  private final ServiceId service;
  private ServiceSpec spec;
  private UpdatePolicy policy;
  private UpdateOrder order;
  private final boolean rollback;
  private final ArrayDeque<SlotKey> waiting;

  /** Slots that were passed over, since there was no place for their next task. */
  private final Set<SlotKey> withoutPlace = new TreeSet<>();

  private Set<SlotKey> toldToWait = Set.of();

  private int total;
  private final Map<TaskId, Replacement> byNewTask = new LinkedHashMap<>();

  /** Slots whose new task has failed, with how often. */
  private final Map<SlotKey, Integer> failures = new HashMap<>();

  /** Slots whose new task has failed beside the old one, which runs on; they are tried again. */
  private final Set<SlotKey> retried = new HashSet<>();

  private int busy;
  private boolean stopped;
  private boolean settling;
  private boolean finishing;

  /** Whether all slots are through, and no task of the new spec has run yet. */
  private boolean unproven;

  private boolean ran;

  private Instant lastProgress;

  /** Who hears how a roll-out came out; it is told once, and only if it was not stopped. */
  interface Outcome {
    void completed(Transaction tx, Rollout rollout);

    /** Nothing is left to do but for these slots, whose next task has no place; or again more. */
    void waits(Transaction tx, Rollout rollout, Set<SlotKey> slots);

    /** Nothing is left to do, but no task of the new spec has run; or now one has. */
    void unproven(Transaction tx, Rollout rollout, boolean still);

    void failed(Transaction tx, Rollout rollout, String cause);
  }

  /** A slot whose task is being replaced. */
  private static final class Replacement {
    private final SlotKey slot;

    private @Nullable Instant runningSince;
    private boolean settled;

    Replacement(SlotKey slot) {
      this.slot = slot;
    }
  }

  /**
   * A roll-out that has not begun.
   *
   * @param order what {@code policy} asks for, or what is possible instead
   * @param dirty the slots to be replaced, in this order
   */
  Rollout(
      Control control,
      RestartSupervisor restarts,
      Outcome outcome,
      Service service,
      UpdatePolicy policy,
      UpdateOrder order,
      boolean rollback,
      List<SlotKey> dirty) {
    this.control = control;
    this.restarts = restarts;
    this.outcome = outcome;
    this.service = service.id();
    this.spec = service.spec();
    this.policy = policy;
    this.order = order;
    this.rollback = rollback;
    this.waiting = new ArrayDeque<>(dirty);
    this.total = dirty.size();
    this.lastProgress = control.now();
  }

  ServiceId service() {
    return service;
  }

  /** Whether a service whose spec has changed is still at what is rolled out here. */
  boolean isOf(Service present, boolean isRollback) {
    return rollback == isRollback && OutdatedTasks.isOfSameRelease(spec, present.spec());
  }

  /** Continues under another policy. */
  void follow(Service present, UpdatePolicy newPolicy, UpdateOrder newOrder) {
    boolean otherDeadline =
        !Objects.equals(policy.progressDeadline(), newPolicy.progressDeadline());
    spec = present.spec();
    policy = newPolicy;
    order = newOrder;
    if (otherDeadline) {
      limitPauses();
    }
  }

  UpdatePolicy policy() {
    return policy;
  }

  boolean isRollback() {
    return rollback;
  }

  /** Ends the roll-out, wherever it stands. */
  void stop() {
    stopped = true;
  }

  boolean mayStartAnother() {
    return !stopped
        && !waiting.isEmpty()
        && (policy.parallelism() == 0 || busy < policy.parallelism());
  }

  /** Begins. */
  void start(Transaction tx) {
    limitPauses();
    step(tx);
  }

  private void limitPauses() {
    Duration deadline = policy.progressDeadline();
    if (deadline != null) {
      control.after(deadline, later -> checkProgress(later, deadline));
    }
  }

  /** Begins with as many slots as may be in work. */
  void step(Transaction tx) {
    Service present = tx.service(service);
    if (present == null || present.hold() != null) {
      return;
    }
    while (mayStartAnother()) {
      if (tx.isFull()) {
        control.again();
        return;
      }
      replace(tx, present, waiting.remove());
    }
    if (stopped || finishing) {
      return;
    }
    tellWhoWaits(tx);
    if (!isThrough()) {
      return;
    }
    boolean proven = isProven(tx, present);
    if (!proven && tx.tasksOf(service).stream().noneMatch(Task::isDesiredAlive)) {
      if (!settling) { // the restart policy has its say first
        settling = true;
        control.after(monitor(), this::giveUp);
      }
    } else if (unproven == proven) {
      outcome.unproven(tx, this, !proven);
    }
    unproven = !proven;
    if (proven) {
      finishing = true;
      control.after(monitor(), this::finish);
    }
  }

  /** A roll-out does not complete before a task of it has run, unless it has none that could. */
  private boolean isProven(Transaction tx, Service present) {
    ran = ran || RolloutProof.hasAnyRun(tx, present);
    return ran || !RolloutProof.hasAnyTried(tx, present);
  }

  private void giveUp(Transaction tx) {
    settling = false;
    Service present = tx.service(service);
    if (stopped || present == null || !isThrough()) {
      return;
    }
    if (isProven(tx, present) || tx.tasksOf(service).stream().anyMatch(Task::isDesiredAlive)) {
      step(tx);
    } else {
      fail(tx, "failure of all its tasks before any has run");
    }
  }

  /** Tells of the slots that have no place, as soon as only they remain. */
  private void tellWhoWaits(Transaction tx) {
    Set<SlotKey> held = new TreeSet<>();
    if (busy == 0 && !mayStartAnother()) {
      held.addAll(withoutPlace);
    }
    if (!stopped && !held.equals(toldToWait)) {
      toldToWait = Set.copyOf(held);
      outcome.waits(tx, this, held);
    }
  }

  /** Whether a place may come about by tasks that arrive, rather than by some that leave. */
  boolean seeksNeighbors() {
    return !withoutPlace.isEmpty() && spec.task().placement().hasRules();
  }

  /** There may be room now that there was not before. */
  void recheck() {
    waiting.addAll(withoutPlace);
    withoutPlace.clear();
  }

  /** A slot is to be looked at that could not be replaced until now. */
  void add(SlotKey slot) {
    if (!waiting.contains(slot)
        && !withoutPlace.contains(slot)
        && !retried.contains(slot)
        && byNewTask.values().stream().noneMatch(replacement -> replacement.slot.equals(slot))) {
      waiting.add(slot);
      total++;
    }
  }

  private boolean isThrough() {
    return waiting.isEmpty() && busy == 0 && withoutPlace.isEmpty() && retried.isEmpty();
  }

  private void finish(Transaction tx) {
    finishing = false;
    Service present = tx.service(service);
    if (stopped || !isThrough()) {
      return;
    }
    if (present != null && !isProven(tx, present)) {
      step(tx); // it has got tasks meanwhile
    } else {
      stopped = true;
      outcome.completed(tx, this);
    }
  }

  private boolean watchesFailures() {
    return policy.failureAction() != FailureAction.CONTINUE;
  }

  /** How long a new task is watched; a delay must not outlast it, or failures would be missed. */
  private Duration monitor() {
    return policy.delay().compareTo(policy.monitor()) < 0
        ? policy.monitor()
        : policy.delay().plus(BEYOND_DELAY);
  }

  private void replace(Transaction tx, Service present, SlotKey slot) {
    List<Task> old = new ArrayList<>();
    Task begun = null;
    for (Task task : tx.tasksIn(service, slot)) {
      if (task.isDesiredAlive()) {
        if (OutdatedTasks.isOutdated(tx, present, task)) {
          old.add(task);
        } else {
          begun = task; // by an earlier leader, or before a pause
        }
      }
    }
    if (old.isEmpty() && (begun == null || RolloutProof.isAtWork(begun))) {
      return; // the slot was refilled with the new spec, or given up, meanwhile
    }
    if (begun == null && Updater.isOnPausedNode(tx, slot)) {
      return;
    }
    List<Task> serving = old.stream().filter(task -> task.state() == TaskState.RUNNING).toList();
    if (!serving.isEmpty()) { // the others have not begun their work, and never will
      old.stream().filter(task -> !serving.contains(task)).forEach(task -> retire(tx, task));
    }
    Task next = begun;
    if (next == null) {
      next =
          serving.isEmpty()
              ? restarts.fillAfter(tx, present, slot, 0, old)
              : begin(tx, present, slot, serving);
      if (next == null) {
        withoutPlace.add(slot);
        return;
      }
    }
    if (serving.isEmpty() || next.takeover() == null || next.state() == TaskState.RUNNING) {
      old.forEach(task -> retire(tx, task));
    }
    restarts.resume(tx, next);
    busy++;
    Replacement replacement = new Replacement(slot);
    byNewTask.put(next.id(), replacement);
    if (RolloutProof.isAtWork(next)) {
      isRunning(tx, replacement);
    } else {
      hasNoPlace(tx, replacement, next);
    }
  }

  /** Puts a task beside those that serve now, to take over from them; null if it has no place. */
  private @Nullable Task begin(Transaction tx, Service present, SlotKey slot, List<Task> serving) {
    PlacementCheck places = new PlacementCheck(tx, present);
    return places.canStartBeside(slot, serving)
        ? restarts.succeed(tx, present, serving, takeover(serving, order), null)
        : beginInPlace(tx, present, places, serving);
  }

  /** The same where a task has to end before the next one has room on its node. */
  private @Nullable Task beginInPlace(
      Transaction tx, Service present, PlacementCheck places, List<Task> serving) {
    NodeId own = places.oneAfter(serving);
    return own == null
        ? null
        : restarts.succeed(tx, present, serving, takeover(serving, UpdateOrder.STOP_FIRST), own);
  }

  private static Takeover takeover(List<Task> serving, UpdateOrder order) {
    NodeId from = Objects.requireNonNull(serving.get(serving.size() - 1).nodeId());
    return new Takeover(from, Takeover.Cause.UPDATE, "", order);
  }

  static void retire(Transaction tx, Task task) {
    TaskWrites.shutDown(tx, task, Updater.REPLACED, "");
  }

  /** Follows a task of the service. */
  void taskChanged(Transaction tx, Task task) {
    followReplacement(tx, task);
    if (unproven && (!task.isDesiredAlive() || RolloutProof.hasRun(task))) {
      step(tx);
    }
  }

  private void followReplacement(Transaction tx, Task task) {
    Replacement replacement = byNewTask.get(task.id());
    if (replacement == null) {
      return;
    }
    if (!task.isDesiredAlive() || isGoneWithItsNode(task)) {
      moved(tx, replacement, task);
    } else if (task.state().isTerminal()) {
      byNewTask.remove(task.id());
      ended(tx, replacement, task);
    } else if (RolloutProof.hasRun(task) && replacement.runningSince == null) {
      isRunning(tx, replacement);
    } else {
      hasNoPlace(tx, replacement, task);
    }
    if (!toldToWait.isEmpty()) {
      tellWhoWaits(tx);
    }
  }

  private static boolean isGoneWithItsNode(Task task) {
    return task.state().isTerminal() && !RestartHistory.endedByItself(task);
  }

  /** A new task that finds no place: the others need not wait for it, or the old one makes room. */
  private void hasNoPlace(Transaction tx, Replacement replacement, Task next) {
    if (replacement.settled || !TaskWaits.isRefused(next)) {
      return;
    }
    List<Task> old = Takeovers.predecessors(tx, next);
    Service present = tx.service(service);
    if (old.isEmpty() || present == null) {
      settle(tx, replacement);
      return;
    } else if (TaskWaits.isForQuota(next)) {
      return; // another node would not help
    }
    byNewTask.remove(next.id());
    Task later = null;
    if (!Takeovers.isMove(next)) { // that of a move waits on, and with it the move's deadline
      TaskWrites.remove(tx, next, "there was no place beside its predecessor");
      later =
          isInPlace(next) ? null : beginInPlace(tx, present, new PlacementCheck(tx, present), old);
    }
    if (later == null) {
      withoutPlace.add(replacement.slot);
      free(tx);
    } else {
      byNewTask.put(later.id(), replacement);
    }
  }

  private static boolean isInPlace(Task next) {
    Takeover takeover = next.takeover();
    return takeover != null && !takeover.startsFirst() && next.nodeId() != null;
  }

  private void isRunning(Transaction tx, Replacement replacement) {
    replacement.runningSince = tx.now();
    lastProgress = tx.now();
    settle(tx, replacement);
  }

  private void ended(Transaction tx, Replacement replacement, Task task) {
    if (isMonitored(replacement)
        && failures.merge(replacement.slot, 1, Integer::sum) == 1
        && !stopped
        && watchesFailures()
        && failedTooOften()) {
      fail(tx, "failure or early termination of task " + task.id());
      return;
    }
    if (!Takeovers.predecessors(tx, task).isEmpty()) {
      tryAgain(replacement.slot);
    }
    settle(tx, replacement);
  }

  /** Has a slot whose old task runs on replaced later, unless all attempts are used up. */
  private void tryAgain(SlotKey slot) {
    RestartPolicy restart = spec.task().effectiveRestart();
    int attempts = failures.getOrDefault(slot, 0);
    if (restart.condition() != RestartCondition.NONE
        && (restart.maxAttempts() == 0 || attempts <= restart.maxAttempts())
        && retried.add(slot)) {
      control.after(
          restart.backoff().delay(restart.delay(), attempts),
          later -> {
            if (retried.remove(slot) && !stopped) {
              waiting.add(slot);
              step(later);
            }
          });
    }
  }

  private boolean isMonitored(Replacement replacement) {
    return replacement.runningSince == null
        || !ClockSteps.remaining(control, replacement.runningSince, monitor()).isNegative();
  }

  private boolean failedTooOften() {
    return (double) failures.size() / total > policy.maxFailureRatio();
  }

  private void fail(Transaction tx, String cause) {
    stopped = true;
    outcome.failed(tx, this, cause);
  }

  /**
   * The task is wanted no more, as when its node is drained: what counts is who takes its place.
   */
  private void moved(Transaction tx, Replacement replacement, Task task) {
    byNewTask.remove(task.id());
    if (!isMonitored(replacement)) {
      return;
    }
    Service present = tx.service(service);
    for (Task other : tx.tasksIn(service, replacement.slot)) {
      if (present != null
          && other.isDesiredAlive()
          && !OutdatedTasks.isOutdated(tx, present, other)) {
        byNewTask.put(other.id(), replacement);
        if (RolloutProof.isAtWork(other)) { // it stood in for one that did not
          isRunning(tx, replacement);
        } else {
          replacement.runningSince = null;
        }
        return;
      }
    }
    if (!Takeovers.predecessors(tx, task).isEmpty()) {
      waiting.add(replacement.slot);
    }
    settle(tx, replacement);
  }

  /** Frees the place of a slot that is done, once the delay has passed. */
  private void settle(Transaction tx, Replacement replacement) {
    if (replacement.settled) {
      return;
    }
    replacement.settled = true;
    Duration delay = waiting.isEmpty() ? Duration.ZERO : policy.delay();
    if (delay.isZero()) {
      free(tx);
    } else {
      control.after(delay, this::free);
    }
  }

  private void free(Transaction tx) {
    busy--;
    step(tx);
  }

  private void checkProgress(Transaction tx, Duration deadline) {
    if (stopped || finishing || !deadline.equals(policy.progressDeadline())) {
      return;
    }
    Duration idle = Duration.between(ClockSteps.adjust(control, lastProgress), tx.now());
    if (idle.compareTo(deadline) >= 0) {
      fail(tx, "no progress for " + deadline);
    } else {
      control.after(deadline.minus(idle), later -> checkProgress(later, deadline));
    }
  }
}
