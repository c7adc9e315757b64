package io.swarm4j.orchestrator.internal;

import io.swarm4j.model.Node;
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
import io.swarm4j.model.internal.Durations;
import io.swarm4j.model.internal.TaskEnds;
import io.swarm4j.model.internal.TaskWaits;
import io.swarm4j.store.Transaction;
import io.swarm4j.volume.internal.DataPolicies;
import io.swarm4j.volume.internal.Home;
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
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Executes one update or rollback of a service. It replaces the tasks of at most {@code
 * parallelism} slots at a time, and reports completion or failure to its {@link Outcome}.
 *
 * <p>A running task is stopped only after its successor has been scheduled and prepared, possibly
 * on the same node. If the successor cannot be scheduled, the old task keeps running and the
 * roll-out continues with the other slots. A roll-out can therefore stall, but does not stop a task
 * for a replacement that cannot be scheduled. Only a new task that terminates on its own counts as
 * a failure, not a task that has to move.
 *
 * <p>This class owns its {@link RolloutPhase}, the queue of slots, the replacements in progress and
 * the failure counts. None of these is stored, so the {@link Updater} of a new leader creates a new
 * instance from the state. It is confined to the leader's loop, and starts no further replacements
 * after {@link #stop}.
 */
final class Rollout {
  private static final Duration BEYOND_DELAY = Duration.ofSeconds(1);

  private final Control control;
  private final RestartSupervisor restarts;
  private final Outcome outcome;
  private final RolloutAgenda agenda;
  private final ServiceId service;
  private ServiceSpec spec;
  private UpdatePolicy policy;
  private UpdateOrder order;
  private final boolean rollback;
  private final ArrayDeque<SlotKey> waiting;

  /**
   * The slots that were skipped because no node could take their new task, or because a node is
   * restarting.
   */
  private final Set<SlotKey> unschedulable = new TreeSet<>();

  private Set<SlotKey> reportedUnschedulable = Set.of();
  private @Nullable NodeId reportedNode;

  private int total;
  private final Map<TaskId, Replacement> byNewTask = new LinkedHashMap<>();

  /** The number of failed new tasks in each slot. */
  private final Map<SlotKey, Integer> failures = new HashMap<>();

  /**
   * The slots whose update will be retried after the restart delay. In each of these slots, the new
   * task has failed and the old task is still running.
   */
  private final Set<SlotKey> retried = new HashSet<>();

  /**
   * The slots whose failed start has paused this update before. They are replaced one at a time,
   * and no other slot is touched until they run.
   */
  private final Set<SlotKey> onTrial = new TreeSet<>();

  private int busy;
  private RolloutPhase phase = RolloutPhase.REPLACING;

  /** Whether a call of {@link #giveUp} is scheduled. The timer can outlast a change of phase. */
  private boolean giveUpScheduled;

  /** Whether a task with the new spec has run. The task may have been deleted since. */
  private boolean newSpecHasRun;

  private Instant lastProgress;

  /**
   * Receives the progress and the result of a roll-out. Completion or failure is reported at most
   * once, and not after the roll-out was stopped.
   */
  interface Outcome {
    void completed(Transaction tx, Rollout rollout);

    /**
     * Reports the slots that keep the roll-out from finishing because their new task cannot be
     * scheduled. This method is called whenever that set changes. As long as the roll-out is still
     * replacing tasks in other slots, it is not blocked, and the set is empty.
     *
     * @param restarting the restarting node for which the roll-out waits, or null
     */
    void waits(Transaction tx, Rollout rollout, Set<SlotKey> slots, @Nullable Node restarting);

    /**
     * Called when the roll-out starts or stops waiting for the first task of the new spec to run.
     *
     * @param still true if the roll-out has processed all replicas but no task of the new spec has
     *     run yet, and false when this wait has ended
     */
    void unproven(Transaction tx, Rollout rollout, boolean still);

    void failed(Transaction tx, Rollout rollout, String cause);
  }

  /** The progress of replacing the task of one slot. */
  private static final class Replacement {
    private final SlotKey slot;

    private @Nullable Instant runningSince;
    private boolean settled;

    Replacement(SlotKey slot) {
      this.slot = slot;
    }
  }

  /**
   * Creates a roll-out, which begins when {@link #start} is called.
   *
   * @param order whether each old task stops before or after its replacement starts. This overrides
   *     {@code policy}, which may ask for start-first where that is impossible
   * @param dirty the slots whose tasks must be replaced, in the order of replacement
   */
  Rollout(
      Control control,
      RestartSupervisor restarts,
      Outcome outcome,
      RolloutAgenda agenda,
      Service service,
      UpdatePolicy policy,
      UpdateOrder order,
      boolean rollback,
      List<SlotKey> dirty) {
    this.control = control;
    this.restarts = restarts;
    this.outcome = outcome;
    this.agenda = agenda;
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

  /**
   * Checks whether this roll-out can continue after the service's spec has changed to that of
   * {@code present}. It can if the change replaces no tasks, as with scaling, and does not turn an
   * update into a rollback or vice versa.
   */
  boolean isOf(Service present, boolean isRollback) {
    return rollback == isRollback && OutdatedTasks.isOfSameRelease(spec, present.spec());
  }

  /**
   * Switches this running roll-out to a new spec, update policy and update order. This method is
   * for spec changes that require no task to be replaced, such as scaling.
   */
  void follow(Service present, UpdatePolicy newPolicy, UpdateOrder newOrder) {
    boolean otherDeadline =
        !Objects.equals(policy.progressDeadline(), newPolicy.progressDeadline());
    spec = present.spec();
    policy = newPolicy;
    order = newOrder;
    agenda.wake(service);
    if (otherDeadline) {
      scheduleProgressCheck();
    }
  }

  UpdatePolicy policy() {
    return policy;
  }

  boolean isRollback() {
    return rollback;
  }

  /** Stops the roll-out without reporting a result. */
  void stop() {
    phase = RolloutPhase.ENDED;
  }

  private boolean hasEnded() {
    return phase == RolloutPhase.ENDED;
  }

  /** Puts slots on trial. This method must be called before {@link #start}. */
  void beginWith(List<SlotKey> failed) {
    onTrial.addAll(failed);
    failed.forEach(this::add);
  }

  boolean mayStartAnother() {
    int limit = onTrial.isEmpty() ? policy.parallelism() : 1;
    return !hasEnded() && nextSlot() != null && (limit == 0 || busy < limit);
  }

  private @Nullable SlotKey nextSlot() {
    return onTrial.isEmpty()
        ? waiting.peek()
        : waiting.stream().filter(onTrial::contains).findFirst().orElse(null);
  }

  /**
   * Starts replacing the first tasks. If the update policy has a progress deadline, this also
   * starts the timer that fails the roll-out when it makes no progress for that long.
   */
  void start(Transaction tx) {
    scheduleProgressCheck();
    step(tx);
  }

  private void scheduleProgressCheck() {
    Duration deadline = policy.progressDeadline();
    if (deadline != null) {
      control.after(deadline, later -> checkProgress(later, deadline));
    }
  }

  /**
   * Starts as many replacements as the parallelism allows. Once all slots are done, schedules the
   * completion of the roll-out.
   */
  void step(Transaction tx) {
    Service present = tx.service(service);
    if (present == null || present.hold() != null) {
      return;
    }
    while (mayStartAnother()) {
      if (tx.isFull()) {
        agenda.wake(service);
        control.again();
        return;
      }
      SlotKey slot = Objects.requireNonNull(nextSlot());
      waiting.remove(slot);
      replace(tx, present, slot);
    }
    if (!phase.awaitsProgress()) {
      return;
    }
    reportUnschedulable(tx);
    if (!areAllSlotsDone()) {
      return;
    }
    boolean proven = isProven(tx, present);
    boolean wasUnproven = phase == RolloutPhase.UNPROVEN;
    if (!proven && tx.tasksOf(service).stream().noneMatch(Task::isDesiredAlive)) {
      // All new tasks have failed without running. Waits for the monitor period before failing the
      // roll-out, because the restart policy may still create more tasks.
      if (!giveUpScheduled) {
        giveUpScheduled = true;
        control.after(monitor(), this::giveUp);
      }
    } else if (wasUnproven == proven) {
      outcome.unproven(tx, this, !proven);
    }
    phase = phase.afterLastSlot(proven);
    if (proven) {
      control.after(monitor(), this::finish);
    }
  }

  /**
   * Checks whether the new spec has been tested enough for the roll-out to complete. Returns true
   * once a task with the new spec has run. Also returns true if there is nothing to wait for,
   * because no task with the new spec should be running or has terminated on its own.
   */
  private boolean isProven(Transaction tx, Service present) {
    newSpecHasRun = newSpecHasRun || RolloutProof.hasAnyRun(tx, present);
    return newSpecHasRun || !RolloutProof.hasAnyTried(tx, present);
  }

  private void giveUp(Transaction tx) {
    giveUpScheduled = false;
    Service present = tx.service(service);
    if (hasEnded() || present == null || !areAllSlotsDone()) {
      return;
    }
    if (isProven(tx, present) || tx.tasksOf(service).stream().anyMatch(Task::isDesiredAlive)) {
      step(tx);
    } else {
      fail(tx, "failure of all new tasks before any of them had run");
    }
  }

  /**
   * Notifies {@code outcome} of the slots that block the roll-out because no node can take their
   * new task. These slots are reported only when no other slot is being replaced.
   */
  private void reportUnschedulable(Transaction tx) {
    Set<SlotKey> held = new TreeSet<>();
    if (busy == 0 && !mayStartAnother()) {
      held.addAll(unschedulable);
    }
    Node restarting = areAllSlotsDone() ? null : restarts.awaitedNode(tx, service);
    NodeId node = restarting == null ? null : restarting.id();
    if (reportedNode != null) {
      lastProgress = tx.now(); // The wait for a node does not count against the progress deadline.
    }
    if (!hasEnded()
        && !(held.equals(reportedUnschedulable) && Objects.equals(node, reportedNode))) {
      reportedNode = node;
      reportedUnschedulable = Set.copyOf(held);
      outcome.waits(tx, this, held, restarting);
    }
  }

  /**
   * Checks whether this roll-out should retry its skipped replicas when other tasks are placed. A
   * replica is skipped if no node is suitable for its new task. Placing other tasks can make a node
   * suitable if the service has affinity or topology rules.
   */
  boolean seeksNeighbors() {
    return !unschedulable.isEmpty() && spec.task().placement().hasRules();
  }

  /**
   * Retries the slots that were skipped because no node could take their new task. A node may have
   * room by now.
   */
  void recheck() {
    waiting.addAll(unschedulable);
    unschedulable.clear();
  }

  /**
   * Adds a replica slot to this roll-out, unless the roll-out already includes it. This is used for
   * a slot that was skipped because its node was paused.
   */
  void add(SlotKey slot) {
    if (!waiting.contains(slot)
        && !unschedulable.contains(slot)
        && !retried.contains(slot)
        && byNewTask.values().stream().noneMatch(replacement -> replacement.slot.equals(slot))) {
      waiting.add(slot);
      total++;
      agenda.wake(service);
    }
  }

  private void skip(SlotKey slot) {
    unschedulable.add(slot);
    agenda.awaitRoom(service);
  }

  private boolean areAllSlotsDone() {
    return waiting.isEmpty()
        && busy == 0
        && unschedulable.isEmpty()
        && retried.isEmpty()
        && !restarts.hasDelayedTakeover(service);
  }

  private void finish(Transaction tx) {
    Service present = tx.service(service);
    if (hasEnded()) {
      return;
    }
    boolean slotsDone = areAllSlotsDone();
    phase = phase.afterMonitoring(slotsDone && (present == null || isProven(tx, present)));
    if (hasEnded()) {
      outcome.completed(tx, this);
    } else if (slotsDone) {
      // Continues the roll-out, because it must not complete before a task of the new spec has run.
      // The service has gained such tasks since completion was scheduled, and none has run yet.
      step(tx);
    }
  }

  private boolean watchesFailures() {
    return policy.failureAction() != FailureAction.CONTINUE;
  }

  /**
   * Returns how long the roll-out watches a new task for failure. This is the policy's {@code
   * monitor} period if that is longer than the {@code delay} between slots. Otherwise it is
   * slightly longer than the delay, so that a failure during the delay is not missed.
   */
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
        if (OutdatedTasks.isOutdated(tx, present, task) || isStaleRestart(task)) {
          old.add(task);
        } else {
          // Uses this task as the replacement instead of creating another. An earlier leader
          // created it, or this roll-out did before it was paused.
          begun = task;
        }
      }
    }
    // A slot needs no update if it has been removed or already runs the new spec.
    boolean done =
        old.isEmpty()
            && (begun == null ? !needsAnotherTry(tx, slot) : RolloutProof.isUpAndListening(begun));
    if (done
        || (begun == null && Updater.isOnClosedNode(tx, present, slot, restarts.placements()))) {
      onTrial.remove(slot);
      return;
    }
    List<Task> serving = old.stream().filter(task -> task.state() == TaskState.RUNNING).toList();
    // If an old task is running in the slot, stops the slot's other old tasks. They have not
    // started running, and are no longer needed.
    if (!serving.isEmpty()) {
      old.stream().filter(task -> !serving.contains(task)).forEach(task -> retire(tx, task));
    }
    Task next = begun;
    if (next == null) {
      next =
          serving.isEmpty()
              ? restarts.fillAfter(tx, present, slot, 0, old)
              : begin(tx, present, slot, serving);
      if (next == null) {
        skip(slot);
        return;
      }
    }
    if (serving.isEmpty()
        || next.takeover() == null
        || (next.state() == TaskState.RUNNING && restarts.awaitedNode(tx, service) == null)) {
      old.forEach(task -> retire(tx, task));
    }
    restarts.resume(tx, next);
    busy++;
    Replacement replacement = new Replacement(slot);
    byNewTask.put(next.id(), replacement);
    if (RolloutProof.isUpAndListening(next)) {
      markRunning(tx, replacement);
    } else {
      handleUnschedulable(tx, replacement, next);
    }
  }

  /**
   * Checks whether a task of a slot on trial only waits for its restart delay. Its node may have
   * prepared it before the cause of the failures was removed.
   */
  private boolean isStaleRestart(Task task) {
    return onTrial.contains(task.slot())
        && task.takeover() == null
        && task.desiredState() == TaskState.READY;
  }

  /** Checks whether a slot is on trial, and its restart policy has left it without a task. */
  private boolean needsAnotherTry(Transaction tx, SlotKey slot) {
    return onTrial.contains(slot)
        && tx.tasksIn(service, slot).stream()
            .max(Takeovers.OLDEST_FIRST)
            .filter(task -> task.desiredState() == TaskState.SHUTDOWN)
            .filter(TaskEnds::hasNeverStarted)
            .isPresent();
  }

  /**
   * Creates the new task that will replace the running tasks of a slot. Returns null if no node has
   * room for the new task, or if the roll-out waits for a restarting node.
   */
  private @Nullable Task begin(Transaction tx, Service present, SlotKey slot, List<Task> serving) {
    if (restarts.awaitedNode(tx, service) != null) {
      return null;
    }
    return canStartBeside(tx, present, slot, serving)
        ? restarts.succeed(tx, present, serving, takeover(serving, order), null)
        : beginInPlace(tx, present, serving);
  }

  /** Checks whether a new task can be scheduled while the slot's old tasks are still running. */
  private boolean canStartBeside(Transaction tx, Service present, SlotKey slot, List<Task> old) {
    Home home = Home.of(tx, present, present.spec(), slot);
    if (home.isUndecided()) {
      return false;
    }
    NodeId preferred = home.kind() == Home.Kind.NEW ? null : home.preferred();
    Node withData = preferred == null ? null : tx.node(preferred);
    if (withData != null
        && DataPolicies.isExpectedBack(withData, present.spec())
        && restarts.placements().allows(present.spec(), withData)) {
      return false;
    }
    if (withData != null
        && !hasRoom(tx, present, List.of(withData))
        && withData.id().equals(nodeWithRoomAfter(tx, present, old))) {
      // The old task must stop first, so that the new task can run on the node with its data.
      return false;
    }
    // The nodes of the old tasks come first, because they can usually run the new task too.
    return hasRoom(tx, present, nodesOf(tx, old))
        || (slot instanceof SlotKey.Numbered && hasRoom(tx, present, tx.nodes()));
  }

  private boolean hasRoom(Transaction tx, Service present, Iterable<Node> nodes) {
    return restarts.placements().firstWithRoom(tx, present, nodes, List.of()) != null;
  }

  private @Nullable NodeId nodeWithRoomAfter(Transaction tx, Service present, List<Task> old) {
    return restarts.placements().firstWithRoom(tx, present, nodesOf(tx, old), old);
  }

  private static List<Node> nodesOf(Transaction tx, List<Task> tasks) {
    return tasks.stream()
        .flatMap(task -> Stream.ofNullable(PendingStarts.nodeOf(tx, task)))
        .toList();
  }

  /**
   * Creates a replacement task on the node of one of the {@code serving} tasks, to start after
   * those tasks have stopped. This is the fallback if no node has room for the replacement while
   * the old tasks run. Returns null if the replacement would not fit on their nodes even after they
   * have stopped.
   */
  private @Nullable Task beginInPlace(Transaction tx, Service present, List<Task> serving) {
    NodeId own = nodeWithRoomAfter(tx, present, serving);
    return own == null
            || !Home.of(tx, present, present.spec(), serving.getFirst().slot()).admits(own)
        ? null
        : restarts.succeed(tx, present, serving, takeover(serving, UpdateOrder.STOP_FIRST), own);
  }

  private static Takeover takeover(List<Task> serving, UpdateOrder order) {
    NodeId from = Objects.requireNonNull(serving.getLast().nodeId());
    return new Takeover(from, Takeover.Cause.UPDATE, "", order);
  }

  static void retire(Transaction tx, Task task) {
    TaskWrites.shutDown(tx, task, Updater.REPLACED, "");
  }

  /** Updates the progress of the roll-out after a task of its service has changed. */
  void taskChanged(Transaction tx, Task task) {
    followReplacement(tx, task);
    if (phase == RolloutPhase.UNPROVEN && (!task.isDesiredAlive() || RolloutProof.hasRun(task))) {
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
      markRunning(tx, replacement);
    } else {
      handleUnschedulable(tx, replacement, task);
    }
    if (!reportedUnschedulable.isEmpty()) {
      reportUnschedulable(tx);
    }
  }

  private static boolean isGoneWithItsNode(Task task) {
    return task.state().isTerminal() && !TaskEnds.keepsResult(task);
  }

  /**
   * Handles a replacement task for which the scheduler found no node. Does nothing if the scheduler
   * has not rejected {@code next}.
   *
   * <p>If possible, the replacement is retried on the old task's node, where the old task then
   * stops first to make room. Otherwise the roll-out continues with the other slots.
   */
  private void handleUnschedulable(Transaction tx, Replacement replacement, Task next) {
    if (replacement.settled || !TaskWaits.isUnschedulable(next)) {
      return;
    }
    List<Task> old = Takeovers.predecessors(tx, next);
    Service present = tx.service(service);
    if (old.isEmpty() || present == null) {
      settle(tx, replacement);
      return;
    } else if (TaskWaits.isWaitingForQuota(next)) {
      // Leaves the replacement task pending, because it is blocked by its scope's quota. Trying a
      // different node would not help.
      return;
    }
    byNewTask.remove(next.id());
    Task later = null;
    // Removes the new task that could not be placed, unless its purpose is to move the old task to
    // another node. In that case the new task is kept, so that the timeout for the move continues
    // to run.
    if (!Takeovers.isMove(next)) {
      TaskWrites.remove(
          tx, next, "no node could take the task while its predecessor was still running");
      later = isInPlace(next) ? null : beginInPlace(tx, present, old);
    }
    if (later == null) {
      skip(replacement.slot);
      free(tx);
    } else {
      byNewTask.put(later.id(), replacement);
    }
  }

  private static boolean isInPlace(Task next) {
    Takeover takeover = next.takeover();
    return takeover != null && !takeover.startsFirst() && next.nodeId() != null;
  }

  private void markRunning(Transaction tx, Replacement replacement) {
    replacement.runningSince = tx.now();
    lastProgress = tx.now();
    if (onTrial.remove(replacement.slot)) {
      agenda.wake(service);
    }
    settle(tx, replacement);
  }

  private void ended(Transaction tx, Replacement replacement, Task task) {
    boolean isFirst =
        isMonitored(replacement) && failures.merge(replacement.slot, 1, Integer::sum) == 1;
    if (!hasEnded()
        && (onTrial.contains(replacement.slot)
            || (isFirst && watchesFailures() && failedTooOften()))) {
      fail(tx, "failure or early termination of task " + task.id());
      return;
    }
    if (!Takeovers.predecessors(tx, task).isEmpty()) {
      tryAgain(replacement.slot);
    }
    settle(tx, replacement);
  }

  /**
   * Schedules another attempt to update a slot, after its new task has failed and its old task has
   * kept running. Does nothing if the restart policy allows no further attempt.
   */
  private void tryAgain(SlotKey slot) {
    RestartPolicy restart = spec.task().effectiveRestart();
    int attempts = failures.getOrDefault(slot, 0);
    if (restart.condition() != RestartCondition.NONE
        && (restart.maxAttempts() == 0 || attempts <= restart.maxAttempts())
        && retried.add(slot)) {
      control.after(
          restart.backoff().delay(restart.delay(), attempts),
          later -> {
            if (retried.remove(slot) && !hasEnded()) {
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
    stop();
    outcome.failed(tx, this, cause);
  }

  /**
   * Handles a task of the new spec that was stopped or lost because of its node, for example by a
   * drain. The roll-out does not count this as a failure, and monitors the task's replacement
   * instead.
   */
  private void moved(Transaction tx, Replacement replacement, Task task) {
    byNewTask.remove(task.id());
    // While a node restarts, the old task can outlast the monitor period of its successor.
    if (!isMonitored(replacement) && Takeovers.predecessors(tx, task).isEmpty()) {
      return;
    }
    Service present = tx.service(service);
    for (Task other : tx.tasksIn(service, replacement.slot)) {
      if (present != null
          && other.isDesiredAlive()
          && !OutdatedTasks.isOutdated(tx, present, other)) {
        byNewTask.put(other.id(), replacement);
        // The task "other" has replaced the stopped or lost task. Counts the slot as running if
        // that replacement already runs.
        if (RolloutProof.isUpAndListening(other)) {
          markRunning(tx, replacement);
        } else {
          replacement.runningSince = null;
        }
        return;
      }
    }
    if (!Takeovers.predecessors(tx, task).isEmpty() || onTrial.contains(replacement.slot)) {
      waiting.add(replacement.slot);
      agenda.wake(service);
    }
    settle(tx, replacement);
  }

  /** Marks a replacement as done, and lets the next slot start after the update delay. */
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
    if (!phase.awaitsProgress() || !deadline.equals(policy.progressDeadline())) {
      return;
    }
    if (restarts.awaitedNode(tx, service) != null) {
      lastProgress = tx.now();
    }
    Duration idle = Duration.between(ClockSteps.adjust(control, lastProgress), tx.now());
    if (idle.compareTo(deadline) >= 0) {
      fail(tx, "no progress for " + Durations.compact(deadline));
    } else {
      control.after(deadline.minus(idle), later -> checkProgress(later, deadline));
    }
  }
}
