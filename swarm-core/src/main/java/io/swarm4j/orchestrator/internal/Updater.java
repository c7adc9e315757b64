package io.swarm4j.orchestrator.internal;

import io.swarm4j.model.Node;
import io.swarm4j.model.Node.Availability;
import io.swarm4j.model.Placement;
import io.swarm4j.model.Reason;
import io.swarm4j.model.RolloutRecord;
import io.swarm4j.model.Service;
import io.swarm4j.model.ServiceId;
import io.swarm4j.model.ServiceMode;
import io.swarm4j.model.SlotKey;
import io.swarm4j.model.Task;
import io.swarm4j.model.TaskState;
import io.swarm4j.model.UpdatePolicy;
import io.swarm4j.model.UpdatePolicy.FailureAction;
import io.swarm4j.model.UpdatePolicy.UpdateOrder;
import io.swarm4j.model.UpdateStatus;
import io.swarm4j.model.UpdateStatus.State;
import io.swarm4j.model.internal.AbortedRelease;
import io.swarm4j.model.internal.Durations;
import io.swarm4j.model.internal.ImageNodes;
import io.swarm4j.model.internal.StaleImages;
import io.swarm4j.store.Change;
import io.swarm4j.store.Transaction;
import io.swarm4j.volume.internal.Home;
import io.swarm4j.volume.internal.HomeWatch;
import io.swarm4j.volume.internal.ServerClaims;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.Iterator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Rolls out a changed spec slot by slot, according to the service's update or rollback policy. A
 * slot is the position of one replica. The rules are the same as in Docker:
 *
 * <ul>
 *   <li>At most {@code parallelism} slots are replaced at a time, with a pause of {@code delay}
 *       after each.
 *   <li>A new task counts as failed if it terminates before it runs, or within {@code monitor}
 *       after that.
 *   <li>If the share of failures exceeds {@code maxFailureRatio}, the roll-out pauses or rolls
 *       back. A rollback is never rolled back.
 *   <li>The roll-out completes one {@code monitor} period after the last slot.
 * </ul>
 *
 * <p>While a roll-out is paused, a failed task is replaced by a task with the new spec, unless the
 * policy specifies {@link UpdatePolicy.WhilePaused#HOLD}. An update that must wait for jobs, canary
 * tasks or approval is first handled by {@link Releases}.
 *
 * <p>This reconciler owns one {@link Rollout} for each service that is being updated, and runs on
 * the leader's loop. Progress is not stored separately. A new leader derives it from the tasks and
 * the update status, and starts the failure counts and timers again.
 */
public final class Updater implements Reconciler {
  /**
   * The reason that is recorded for a task that is stopped to be replaced by a task with a newer
   * spec.
   */
  public static final Reason REPLACED = new Reason.Stopped("replaced by an update");

  private static final String IN_PROGRESS = "update in progress";
  private static final String WAITS = ", waits: ";

  private final RestartSupervisor restarts;
  final RolloutAgenda rollouts = new RolloutAgenda();
  private final Set<ServiceId> changedServices = new LinkedHashSet<>();

  /** The services whose roll-out cannot start, because no node could run a new task. */
  private final Set<ServiceId> blocked = new LinkedHashSet<>();

  /**
   * The timeouts that are already scheduled for roll-outs that cannot start because no node
   * qualifies. The set prevents a timeout from being scheduled twice.
   */
  private final Set<Wait> limited = new HashSet<>();

  private final Rollout.Outcome outcome = new Outcome();

  private record Wait(ServiceId service, long specVersion, Instant until) {}

  @SuppressWarnings("NullAway.Init") // Set by begin(), which is called first.
  private Control control;

  @SuppressWarnings("NullAway.Init") // Set by begin(), which is called first.
  private Releases releases;

  public Updater(RestartSupervisor restarts) {
    this.restarts = restarts;
  }

  @Override
  public void begin(Control newControl, Transaction tx) {
    control = newControl;
    releases = new Releases(newControl, tx);
    tx.services().forEach(service -> changedServices.add(service.id()));
  }

  @Override
  public void reconcile(List<Change> changes, Transaction tx) {
    releases.reconcile(changes, tx);
    boolean room = false;
    boolean absences = false;
    boolean arrivals = false;
    for (Change change : changes) {
      absences |= RestartingNodes.beginsOrEndsAbsence(change);
      room |= !rollouts.isEmpty() && makesRoom(change);
      arrivals |= !rollouts.isEmpty() && arrives(change);
      if (change.after() instanceof Task task) {
        Rollout rollout = rollouts.isEmpty() ? null : rollouts.get(task.serviceId());
        if (rollout != null) {
          rollout.taskChanged(tx, task);
        }
        // A new task that starts serving causes the outdated tasks in its slot to be stopped. Tasks
        // of jobs are excluded, because they never replace a task of an earlier run.
        boolean ofJob = task.iteration() > 0;
        if (!ofJob && task.status().isServing() && !wasServing(change)) {
          retireOld(tx, task);
        }
      } else if (change.latest() instanceof Service service) {
        room |= change.before() instanceof Service old && hasOtherRules(old, service);
        serviceChanged((Service) change.before(), service, change.after() == null);
      } else if (!rollouts.isEmpty() && ServerClaims.in(change.after()) != null) {
        claimChanged(tx, change);
      } else if (HomeWatch.concernsRecords(change)) {
        // Rechecks the roll-outs that are waiting for a suitable node. A volume has changed or was
        // deleted, so a slot that had to stay on the volume's node may now be free to run
        // elsewhere.
        room = true;
      } else if (change.after() instanceof Node after) {
        room = true;
        changedServices.addAll(blocked);
        if (change.before() instanceof Node before && !before.equals(after)) {
          boolean resumed = isPaused(before) && !isPaused(after);
          tx.tasksOn(after.id()).stream()
              .filter(task -> resumed || isAcceptedAgain(tx, task, before, after))
              .forEach(this::includeInRollout);
        }
      }
    }
    for (Iterator<ServiceId> i = changedServices.iterator(); i.hasNext() && !tx.isFull(); ) {
      ServiceId id = i.next();
      i.remove();
      Service service = tx.service(id);
      if (service != null && !service.isRemoved() && !service.spec().mode().isJob()) {
        evaluate(tx, service);
      }
    }
    if (absences) {
      rollouts.wakeAll();
    }
    if (room || absences || arrivals) {
      rollouts.retrySkipped(room || absences);
    }
    for (Rollout rollout : rollouts.takeDue()) {
      Service service = absences ? tx.service(rollout.service()) : null;
      if (service != null && !retireOld(tx, service)) {
        changedServices.add(service.id());
      }
      if (rollout.mayStartAnother() || absences) {
        rollout.step(tx);
      }
    }
    if (!changedServices.isEmpty()) {
      control.again();
    }
  }

  /**
   * Checks whether a change frees capacity on a node, because an assigned task is stopped,
   * terminates or is deleted.
   */
  private static boolean makesRoom(Change change) {
    return change.before() instanceof Task before
        && before.holdsNode()
        && !before.state().isBefore(TaskState.ASSIGNED)
        && !(change.after() instanceof Task after && after.holdsNode() && after.isDesiredAlive());
  }

  /** Checks whether a change assigns a task to a node. */
  private static boolean arrives(Change change) {
    return change.after() instanceof Task after
        && after.state() == TaskState.ASSIGNED
        && !(change.before() instanceof Task before && before.state() == TaskState.ASSIGNED);
  }

  /**
   * Checks whether a service's affinity rules or labels have changed, which can unblock a roll-out.
   * Affinity rules matter because an anti-affinity rule also keeps other services off the service's
   * nodes. Labels matter because one of them determines whether the service's tasks must stay with
   * their volume data.
   */
  private static boolean hasOtherRules(Service before, Service after) {
    Placement old = before.spec().task().placement();
    return !old.affinities().equals(after.spec().task().placement().affinities())
        || !before.spec().labels().equals(after.spec().labels());
  }

  private void serviceChanged(@Nullable Service before, Service service, boolean deleted) {
    if (deleted || service.isRemoved() || service.hold() != null) {
      drop(service.id());
      blocked.remove(service.id());
    } else if (before != null
        && (before.specVersion() != service.specVersion()
            || (before.updateStatus() != null && service.updateStatus() == null)
            || (ServiceWrites.isPaused(before) && !ServiceWrites.isPaused(service)))) {
      changedServices.add(service.id());
    }
  }

  /**
   * Makes the service's rolling update consider a task that it has skipped because the task's node
   * was paused or rejected by a filter. Called when the node takes tasks again.
   */
  private void includeInRollout(Task task) {
    Rollout rollout = rollouts.get(task.serviceId());
    if (rollout == null) {
      changedServices.add(task.serviceId());
    } else {
      rollout.add(task.slot());
    }
  }

  /**
   * Checks a roll-out again if a node has found that its task shares a server's data, or may do so.
   */
  private void claimChanged(Transaction tx, Change change) {
    ServerClaims.Claim claim = Objects.requireNonNull(ServerClaims.in(change.after()));
    Task task = tx.task(claim.task());
    boolean adopted = change.before() == null && claim.granted();
    if (task != null
        && rollouts.get(task.serviceId()) != null
        && (adopted || claim.rival() != null)) {
      changedServices.add(task.serviceId());
    }
  }

  private static boolean isSingle(Service service) {
    return service.spec().mode() instanceof ServiceMode.Replicated(int replicas) && replicas < 2;
  }

  private void drop(ServiceId id) {
    Rollout rollout = rollouts.get(id);
    if (rollout != null) {
      rollouts.remove(rollout);
    }
  }

  private void evaluate(Transaction tx, Service service) {
    UpdateStatus status = service.updateStatus();
    Rollout running = rollouts.get(service.id());
    if (ServiceWrites.isPaused(service)) {
      return;
    }
    boolean rollback = status != null && status.state() == State.ROLLBACK_STARTED;
    UpdatePolicy policy =
        rollback ? service.spec().effectiveRollback() : service.spec().effectiveUpdate();
    String noRoom = policy.order() == UpdateOrder.START_FIRST ? noRoomBeside(tx, service) : "";
    boolean stopFirst =
        service.spec().isFenced() || StorageGate.hasSingleWriter(tx, service) || !noRoom.isEmpty();
    UpdateOrder order = stopFirst ? UpdateOrder.STOP_FIRST : policy.order();
    String sharing = isSingle(service) ? "" : ServerClaims.sharingReplicas(tx, service, false);
    if (running != null && status != null && sharing.isEmpty() && running.isOf(service, rollback)) {
      running.follow(service, policy, order);
      return;
    }
    drop(service.id());
    blocked.remove(service.id());
    if (!retireOld(tx, service)) {
      changedServices.add(service.id());
      return;
    }
    boolean unfinished = rollback || (status != null && status.state() == State.UPDATING);
    String why = status == null ? "" : status.message();
    boolean begun = unfinished || running != null || RolloutLog.wasPaused(service);
    List<SlotKey> dirty = openSlots(tx, service, begun);
    List<SlotKey> failed = slotsOnTrial(tx, service, policy);
    if (dirty.isEmpty()
        && failed.isEmpty()
        && (!unfinished || RolloutProof.isNeedless(tx, service))) {
      if (unfinished) {
        complete(tx, RolloutLog.begun(service, tx.now(), rollback, why), rollback);
      }
      return;
    }
    if (!sharing.isEmpty() && !dirty.isEmpty()) {
      announce(tx, service, rollback, unfinished, "");
      pause(
          tx,
          Objects.requireNonNull(tx.service(service.id())),
          rollback ? State.ROLLBACK_PAUSED : State.PAUSED,
          (rollback ? "rollback" : "update")
              + " paused, because a new task would wait for another replica: "
              + sharing);
      return;
    }
    String obstacle = obstacle(tx, service);
    if (!obstacle.isEmpty()) {
      blocked.add(service.id());
      announce(tx, service, rollback, unfinished, "waits: " + obstacle);
      limitWait(tx, service.id(), policy, rollback);
      return;
    }
    Rollout rollout =
        new Rollout(control, restarts, outcome, rollouts, service, policy, order, rollback, dirty);
    rollouts.add(rollout);
    rollout.beginWith(failed);
    announce(
        tx, service, rollback, unfinished, noRoom.isEmpty() ? "" : "stop-first, because " + noRoom);
    rollout.start(tx);
  }

  /**
   * Returns the slots with which an update must begin, because {@link FailedStarts} has resumed it.
   * A later leader recognizes such an update by more failed slots than the policy tolerates.
   */
  private static List<SlotKey> slotsOnTrial(Transaction tx, Service service, UpdatePolicy policy) {
    UpdateStatus status = service.updateStatus();
    if (status == null || status.state() != State.UPDATING) {
      return List.of();
    }
    List<SlotKey> failed = FailedStarts.slots(tx, service, status);
    boolean intolerable =
        policy.failureAction() != FailureAction.CONTINUE
            && failed.size() > policy.maxFailureRatio() * tx.slotsOf(service.id()).size();
    return intolerable || RolloutLog.wasPaused(service) ? failed : List.of();
  }

  /**
   * Returns the reason why no node could ever run a task of the service's current spec. Returns an
   * empty string if a suitable node exists, if no task is running, or if the service is global.
   */
  private String obstacle(Transaction tx, Service service) {
    if (service.spec().mode().isGlobal()) {
      return "";
    }
    Placements.Capacity capacity = restarts.placements().capacity(tx, service);
    if (capacity.largeEnough() > 0
        || tx.tasksOf(service.id()).stream()
            .noneMatch(task -> task.isDesiredAlive() && task.state() == TaskState.RUNNING)) {
      return "";
    }
    return capacity.suitable() == 0
        ? "no active node satisfies the placement of the new spec"
        : "no active node that satisfies the placement has the resources that the new spec reserves";
  }

  /**
   * Returns the reason why a new task of the service can never start while the task that it
   * replaces is still running, or an empty string if that may be possible.
   */
  private String noRoomBeside(Transaction tx, Service service) {
    Placements.Capacity capacity = restarts.placements().capacity(tx, service);
    if (service.spec().mode() instanceof ServiceMode.Replicated mode) {
      long places = (long) capacity.largeEnough() * capacity.tasksPerNode();
      return capacity.tasksPerNode() > 0 && places <= mode.replicas()
          ? "the service's host ports or its limit of replicas per node leave no node for an additional task"
          : "";
    }
    return capacity.hasHostPorts()
        ? "the old task on each node occupies the host ports that the new task needs"
        : "";
  }

  /**
   * Starts a timer for a rolling update or rollback that is blocked because no node can run the new
   * tasks. The update or rollback fails if it is still blocked when the policy's progress deadline
   * expires.
   */
  private void limitWait(Transaction tx, ServiceId id, UpdatePolicy policy, boolean rollback) {
    Service waiting = tx.service(id);
    Duration deadline = policy.progressDeadline();
    if (waiting == null || deadline == null) {
      return;
    }
    UpdateStatus status = waiting.updateStatus();
    Instant since = status == null ? tx.now() : lastStep(tx, waiting, status.startedAt());
    Wait wait = new Wait(id, waiting.specVersion(), since.plus(deadline));
    if (limited.add(wait)) {
      Duration left = ClockSteps.remaining(control, since, deadline);
      control.after(
          left.isNegative() ? Duration.ZERO : left,
          later -> {
            Service then = later.service(id);
            boolean same = then != null && then.specVersion() == wait.specVersion();
            if (limited.remove(wait) && same && blocked.remove(id)) {
              fail(later, id, policy, rollback, "no progress for " + Durations.compact(deadline));
            }
          });
    }
  }

  private static Instant lastStep(Transaction tx, Service service, Instant begun) {
    return tx.tasksOf(service.id()).stream()
        .filter(task -> task.specVersion() == service.specVersion())
        .map(task -> task.meta().createdAt())
        .filter(begun::isBefore)
        .max(Instant::compareTo)
        .orElse(begun);
  }

  /**
   * Records in the service's history and update status that a roll-out is in progress.
   *
   * @param remark a note to append to the status message of an update, or an empty string
   */
  private static void announce(
      Transaction tx, Service service, boolean rollback, boolean unfinished, String remark) {
    UpdateStatus status = service.updateStatus();
    Service begun =
        RolloutLog.begun(service, tx.now(), rollback, status == null ? "" : status.message());
    if (!rollback) {
      Instant since = status == null || !unfinished ? tx.now() : status.startedAt();
      String message = remark.isEmpty() ? IN_PROGRESS : IN_PROGRESS + ", " + remark;
      begun = begun.withUpdateStatus(new UpdateStatus(State.UPDATING, since, null, message));
    }
    if (!begun.equals(service)) {
      tx.put(begun);
    }
  }

  /**
   * Returns the slots whose tasks must be replaced, in the order in which to update them.
   *
   * <p>An earlier roll-out may have been interrupted by a leader change or by a new spec. In that
   * case, some slots may already have a new task that is not running yet. These slots come first,
   * so that they count against the limit on parallel updates.
   */
  private List<SlotKey> openSlots(Transaction tx, Service service, boolean unfinished) {
    List<SlotKey> begun = new ArrayList<>();
    List<SlotKey> dirty = new ArrayList<>();
    for (SlotKey slot : tx.slotsOf(service.id())) {
      List<Task> tasks =
          tx.tasksIn(service.id(), slot).stream().filter(Task::isDesiredAlive).toList();
      if (unfinished && tasks.stream().anyMatch(task -> isBegun(tx, service, task))) {
        begun.add(slot);
      } else if (!isOnClosedNode(tx, service, slot, restarts.placements())
          && tasks.stream().anyMatch(task -> OutdatedTasks.isOutdated(tx, service, task))) {
        dirty.add(slot);
      }
    }
    begun.sort(null);
    dirty.sort(null);
    begun.addAll(dirty);
    return begun;
  }

  /**
   * Checks whether a slot of a global service is on a node that is paused, or that a filter rejects
   * without evicting its tasks. Such a slot is updated later, because the node accepts no new
   * tasks.
   */
  static boolean isOnClosedNode(
      Transaction tx, Service service, SlotKey slot, Placements placements) {
    Node node = slot instanceof SlotKey.OnNode on ? tx.node(on.node()) : null;
    return node != null && (isPaused(node) || isOnlyTolerated(service, node, placements));
  }

  private static boolean isOnlyTolerated(Service service, Node node, Placements placements) {
    return !placements.allows(service.spec(), node) && placements.tolerates(service.spec(), node);
  }

  private boolean isAcceptedAgain(Transaction tx, Task task, Node before, Node after) {
    Service service = task.slot() instanceof SlotKey.OnNode ? tx.service(task.serviceId()) : null;
    return service != null
        && isOnlyTolerated(service, before, restarts.placements())
        && restarts.placements().allows(service.spec(), after);
  }

  private static boolean isPaused(@Nullable Node node) {
    return node != null && node.spec().availability() == Availability.PAUSE;
  }

  private static boolean isBegun(Transaction tx, Service service, Task task) {
    return !task.state().isTerminal()
        && !RolloutProof.isUpAndListening(task)
        && !OutdatedTasks.isOutdated(tx, service, task);
  }

  private static boolean wasServing(Change change) {
    return change.before() instanceof Task before && before.status().isServing();
  }

  /**
   * Stops the outdated tasks in the slot of {@code running}, which has just started to serve
   * traffic. Does nothing unless the slot has a task that is both up to date and serving. This
   * completes a start-first replacement, even while the roll-out is paused.
   */
  private void retireOld(Transaction tx, Task running) {
    Service service = tx.service(running.serviceId());
    if (service != null) {
      retireOld(tx, service, running.slot());
    }
  }

  /**
   * Stops each outdated task whose slot also has an up-to-date task that is serving. A slot is the
   * position of one replica. It has two such tasks if a start-first update is rolled back while the
   * original task is still running. Returns false if the transaction reached its size limit before
   * all slots were processed.
   */
  private boolean retireOld(Transaction tx, Service service) {
    if (ServiceWrites.mayStartFirst(service)) {
      for (SlotKey slot : tx.slotsOf(service.id())) {
        if (tx.isFull()) {
          return false;
        }
        retireOld(tx, service, slot);
      }
    }
    return true;
  }

  private void retireOld(Transaction tx, Service service, SlotKey slot) {
    List<Task> tasks = tx.tasksIn(service.id(), slot);
    if (tasks.size() > 1 && tasks.stream().anyMatch(task -> takesOver(tx, service, task))) {
      for (Task task : tasks) {
        boolean isDelayed =
            restarts.hasDelayedTakeover(service.id()) && Takeovers.hasSuccessor(tx, task);
        if (task.isDesiredAlive() && !isDelayed && OutdatedTasks.isOutdated(tx, service, task)) {
          Rollout.retire(tx, task);
        }
      }
    }
  }

  private static boolean takesOver(Transaction tx, Service service, Task task) {
    return task.status().isServing()
        && task.isDesiredAlive()
        && !OutdatedTasks.isOutdated(tx, service, task);
  }

  private static void complete(Transaction tx, Service service, boolean rollback) {
    Service done = RolloutLog.ended(service, tx.now(), RolloutRecord.Outcome.COMPLETED, "");
    UpdateStatus status = service.updateStatus();
    // Keeps the reason for an aborted update in the final status message. The rollback after an
    // abort completes immediately, so the docker CLI would never see the earlier message that gave
    // the reason.
    AbortedRelease abort = AbortedRelease.of(status);
    String aborted =
        status != null && abort != null && abort.isRollingBack() ? ", " + status.message() : "";
    tx.put(
        done.withUpdateStatus(
            new UpdateStatus(
                rollback ? State.ROLLBACK_COMPLETED : State.COMPLETED,
                status == null ? tx.now() : status.startedAt(),
                tx.now(),
                (rollback ? "rollback completed" + aborted : "update completed")
                    + staleImages(tx, service))));
  }

  /**
   * Returns a suffix for the status message of a completed update, which says how many tasks run a
   * possibly outdated image because their pull failed. Returns an empty string if there are no such
   * tasks.
   */
  private static String staleImages(Transaction tx, Service service) {
    List<String> notes =
        tx.tasksOf(service.id()).stream()
            .filter(Task::isDesiredAlive)
            .map(StaleImages::noteOf)
            .filter(note -> !note.isEmpty())
            .toList();
    return notes.isEmpty()
        ? ""
        : ", but for "
            + notes.size()
            + (notes.size() == 1 ? " task " : " tasks ")
            + notes.getFirst();
  }

  private static void pause(Transaction tx, Service service, State state, String message) {
    Service paused = RolloutLog.ended(service, tx.now(), RolloutRecord.Outcome.PAUSED, message);
    UpdateStatus status = service.updateStatus();
    tx.put(
        paused.withUpdateStatus(
            new UpdateStatus(
                state, status == null ? tx.now() : status.startedAt(), null, message)));
  }

  private static void fail(
      Transaction tx, ServiceId id, UpdatePolicy policy, boolean rollback, String cause) {
    Service service = tx.service(id);
    // Ignores the failure of the roll-out if the service no longer exists, or has received a newer
    // spec in this transaction. Such a spec shows as a hold, because it waits for jobs, canaries or
    // approval.
    if (service == null || service.hold() != null) {
      return;
    }
    if (rollback) {
      pause(tx, service, State.ROLLBACK_PAUSED, "rollback paused due to " + cause);
    } else if (policy.failureAction() == FailureAction.ROLLBACK
        && ServiceWrites.hasGoodRelease(tx, service)) {
      ServiceWrites.rollbackFailed(tx, service, "update rolled back due to " + cause);
    } else {
      pause(tx, service, State.PAUSED, "update paused due to " + cause);
    }
  }

  @Override
  public void end() {
    rollouts.clear();
    changedServices.clear();
    blocked.clear();
    limited.clear();
  }

  private final class Outcome implements Rollout.Outcome {
    @Override
    public void completed(Transaction tx, Rollout rollout) {
      rollouts.remove(rollout);
      Service service = tx.service(rollout.service());
      if (service != null && service.hold() == null) {
        complete(tx, service, rollout.isRollback());
      }
    }

    @Override
    public void waits(
        Transaction tx, Rollout rollout, Set<SlotKey> slots, @Nullable Node restarting) {
      Service service = tx.service(rollout.service());
      if (service != null && restarting != null) {
        recordWaitReason(tx, service, "node " + restarting.hostname() + " is restarting");
      } else if (service != null) {
        List<SlotKey> full = slots.stream().filter(slot -> !isLeft(tx, service, slot)).toList();
        recordWaitReason(tx, service, full.isEmpty() ? "" : obstacleOf(tx, service, full));
      }
    }

    private static String obstacleOf(Transaction tx, Service service, List<SlotKey> slots) {
      Home home = Home.of(tx, service, service.spec(), slots.getFirst());
      return home.isUndecided() ? home.text() : "no node has room for " + names(tx, service, slots);
    }

    /**
     * Checks whether a global service should get no new task on the node that {@code slot} stands
     * for. This is the case if the node no longer satisfies the placement constraints or lacks the
     * image.
     */
    private boolean isLeft(Transaction tx, Service service, SlotKey slot) {
      Node node = slot instanceof SlotKey.OnNode on ? tx.node(on.node()) : null;
      return node != null
          && !(restarts.placements().allows(service.spec(), node)
              && new ImageNodes(tx.nodes(), service.spec(), restarts.placements()::allows)
                  .test(node));
    }

    @Override
    public void unproven(Transaction tx, Rollout rollout, boolean still) {
      Service service = tx.service(rollout.service());
      if (service != null) {
        recordWaitReason(tx, service, still ? "none of its tasks has run yet" : "");
      }
    }

    /**
     * Records in the update status what the roll-out is waiting for. An empty text removes the
     * note.
     */
    private static void recordWaitReason(Transaction tx, Service service, String awaited) {
      UpdateStatus status = service.updateStatus();
      if (status != null && service.hold() == null) {
        String message = status.message().replaceFirst(WAITS + ".*", "");
        if (!awaited.isEmpty()) {
          message += WAITS + awaited;
        }
        tx.put(
            service.withUpdateStatus(
                new UpdateStatus(status.state(), status.startedAt(), null, message)));
      }
    }

    private static String names(Transaction tx, Service service, List<SlotKey> slots) {
      return slots.stream()
          .map(slot -> {
            Node node = slot instanceof SlotKey.OnNode on ? tx.node(on.node()) : null;
            return node == null
                ? service.name() + "." + slot
                : service.name() + " on " + node.hostname();
          })
          .collect(Collectors.joining(", "));
    }

    @Override
    public void failed(Transaction tx, Rollout rollout, String cause) {
      rollouts.remove(rollout);
      fail(tx, rollout.service(), rollout.policy(), rollout.isRollback(), cause);
    }
  }
}
