package io.swarm4j.orchestrator.internal;

import io.swarm4j.model.Cluster;
import io.swarm4j.model.Node;
import io.swarm4j.model.NodeId;
import io.swarm4j.model.Reason;
import io.swarm4j.model.Scope;
import io.swarm4j.model.Service;
import io.swarm4j.model.ServiceId;
import io.swarm4j.model.SlotKey;
import io.swarm4j.model.Takeover;
import io.swarm4j.model.Task;
import io.swarm4j.model.TaskId;
import io.swarm4j.model.TaskState;
import io.swarm4j.model.Volume;
import io.swarm4j.model.internal.TaskWaits;
import io.swarm4j.model.internal.WorkerLabels;
import io.swarm4j.store.Change;
import io.swarm4j.store.State;
import io.swarm4j.store.Transaction;
import io.swarm4j.volume.internal.DataPolicies;
import io.swarm4j.volume.internal.Home;
import io.swarm4j.volume.internal.HomeWatch;
import io.swarm4j.volume.internal.JoinOrder;
import io.swarm4j.volume.internal.LastSlots;
import io.swarm4j.volume.internal.PendingDeletions;
import io.swarm4j.volume.internal.UnrecordedVolumes;
import io.swarm4j.volume.internal.VolumeClaims;
import io.swarm4j.volume.internal.VolumeCopies;
import io.swarm4j.volume.internal.VolumeMarks;
import io.swarm4j.volume.internal.VolumeTransfer;
import io.swarm4j.volume.internal.VolumeTransfers;
import java.util.HashSet;
import java.util.Iterator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Records the volumes of tasks, and replaces a task that has not started and whose node its {@link
 * Home} no longer admits. A node holds such a task back by itself, so a late replacement is safe.
 *
 * <p>This reconciler owns the set of the tasks with local data that have yet to start, and the
 * {@link ServerGate}. It runs on the leader's loop.
 */
final class VolumeKeeper implements Reconciler {
  private static final Reason MISPLACED =
      new Reason.Stopped("the task's data requires another node");

  private final RestartSupervisor restarts;
  private final ServerGate servers = new ServerGate();

  /**
   * The services with local data in their current spec or in an earlier one. One lookup in this set
   * is enough to ignore the task changes of all other services.
   */
  private final Set<ServiceId> services = new HashSet<>();

  private HomeWatch unstarted = new HomeWatch();
  private final Set<TaskId> unchecked = new LinkedHashSet<>();

  @SuppressWarnings("NullAway.Init") // Set by begin(), which is called first.
  private Control control;

  VolumeKeeper(RestartSupervisor restarts) {
    this.restarts = restarts;
  }

  @Override
  public void begin(Control newControl, Transaction tx) {
    control = newControl;
    UnrecordedVolumes.adoptAll(tx);
    VolumeCopies.tidy(tx);
    for (Service service : tx.services()) {
      if (DataPolicies.hasLocalDataInAnySpec(service)) {
        services.add(service.id());
        if (LastSlots.isStopped(service)) {
          LastSlots.stopping(tx, service, service.spec());
        }
        tx.slotsOf(service.id()).forEach(slot -> VolumeClaims.follow(tx, service.id(), slot));
        // A leader of 0.12.0 records no claim for a reader or a job that joins another slot's copy.
        tx.tasksOf(service.id()).stream()
            .filter(VolumeClaims::hasRun)
            .sorted(Takeovers.OLDEST_FIRST.reversed())
            .forEach(task -> VolumeClaims.adopt(tx, task, false));
        tx.tasksOf(service.id()).forEach(this::noteUnstarted);
        VolumeCopies.followPolicy(tx, service);
      }
    }
    servers.begin(tx);
  }

  @Override
  public void reconcile(List<Change> changes, Transaction tx) {

    boolean released = false;
    for (Change change : changes) {
      JoinOrder.follow(tx, change);
      if (change.latest() instanceof Task task) {
        if (!services.isEmpty() && services.contains(task.serviceId())) {
          taskChanged(tx, (Task) change.before(), task, change.after() == null);
        }
      } else if (change.latest() instanceof Service service) {
        serviceChanged(tx, (Service) change.before(), service, change.after() == null);
      } else if (change.latest() instanceof Node node) {
        nodeChanged(tx, (Node) change.before(), node, change.after() == null);
      } else if (VolumeTransfers.in(change.after()) != null) {
        transferChanged(tx, change);
      } else if (change.after() == null && change.before() instanceof Scope scope) {
        VolumeMarks.scopeRemoved(tx, scope.name());
      } else if (changesPolicy(change)) {
        tx.services().forEach(service -> VolumeCopies.followPolicy(tx, service));
      } else if (change.after() == null && change.before() instanceof Volume volume) {
        VolumeCopies.forgetIfReleased(tx, volume.id());
        released = true;
      }
    }
    if (released) {
      LastSlots.forgetReleased(tx);
    }
    unchecked.addAll(unstarted.concernedBy(changes, tx));
    for (Iterator<TaskId> i = unchecked.iterator(); i.hasNext() && !tx.isFull(); ) {
      TaskId id = i.next();
      i.remove();
      check(tx, id);
    }
    if (!unchecked.isEmpty()) {
      control.again();
    }
    servers.reconcile(changes, tx);
  }

  /** Replaces the tasks in the way of a transfer that begins to hold tasks, until it has ended. */
  private void transferChanged(Transaction tx, Change change) {
    VolumeTransfer before = VolumeTransfers.in(change.before());
    VolumeTransfer after = VolumeTransfers.in(change.after());
    if (after != null && after.holdsTasks() && (before == null || !before.holdsTasks())) {
      Reason cause = new Reason.Stopped(after.describe(tx));
      VolumeTransfers.tasks(tx, after).forEach(task -> restarts.interrupt(tx, task.id(), cause));
    }
  }

  private static boolean changesPolicy(Change change) {
    return (change.before() instanceof Cluster before
            && change.after() instanceof Cluster after
            && !Objects.equals(before.spec().scopePolicy(), after.spec().scopePolicy()))
        || (change.before() instanceof Scope former
            && change.after() instanceof Scope scope
            && !Objects.equals(former.policy(), scope.policy()));
  }

  private void serviceChanged(
      Transaction tx, @Nullable Service before, Service service, boolean deleted) {
    if (deleted) {
      services.remove(service.id());
    }
    if (deleted || !DataPolicies.hasLocalDataInAnySpec(service)) {
      return;
    }
    services.add(service.id());
    if (before != null && !LastSlots.isStopped(before) && LastSlots.isStopped(service)) {
      LastSlots.stopping(tx, service, before.spec());
    }
    if (before == null || !before.spec().labels().equals(service.spec().labels())) {
      VolumeCopies.followPolicy(tx, service);
    }
  }

  private static void nodeChanged(
      Transaction tx, @Nullable Node before, Node node, boolean deleted) {
    if (deleted) {
      UnrecordedVolumes.nodeRemoved(tx, node);
      VolumeClaims.nodeRemoved(tx, node);
      PendingDeletions.nodeRemoved(tx, node.id());
      return;
    }
    if (before != null && !before.hostname().equals(node.hostname())) {
      VolumeClaims.nodeRenamed(tx, node);
    }
    adoptFromIfDown(tx, node);
  }

  private void taskChanged(Transaction tx, @Nullable Task before, Task task, boolean deleted) {
    if (deleted) {
      unstarted.remove(task.id());
      return;
    }
    noteUnstarted(task);
    if (!task.isDesiredAlive() && task.nodeId() != null) {
      adoptFromIfDown(tx, tx.node(task.nodeId()));
    }
    if (before == null) {
      return;
    }
    if (task.status().container() != null && before.status().container() == null) {
      VolumeClaims.started(
          tx, Objects.requireNonNullElse(tx.task(task.id()), task), before.meta().version());
    } else if (task.state() == TaskState.REJECTED && before.state() != TaskState.REJECTED) {
      VolumeClaims.withdraw(tx, task, true);
    }
    if (VolumeClaims.isActive(before) != VolumeClaims.isActive(task)) {
      VolumeClaims.follow(tx, task.serviceId(), task.slot());
    }
  }

  /** Passes the volumes of a node that is down to its machine, if that has joined again. */
  private static void adoptFromIfDown(Transaction tx, @Nullable Node node) {
    if (node != null && node.status().state() == Node.NodeState.DOWN) {
      UnrecordedVolumes.adopt(tx, node.hostname());
    }
  }

  private void noteUnstarted(Task task) {
    if (isUnstarted(task)) {
      unchecked.add(task.id());
    } else {
      unstarted.remove(task.id());
    }
  }

  /** Checks whether a task has a node, and is wanted but has not started. */
  private static boolean isUnstarted(Task task) {
    return task.isDesiredAlive()
        && task.nodeId() != null
        && task.state().isBefore(TaskState.STARTING);
  }

  /**
   * Records the volumes of a task that is told to start, or replaces the task if it needs another
   * node.
   */
  private void check(Transaction tx, TaskId id) {
    Task task = tx.task(id);
    Service service = task == null ? null : tx.service(task.serviceId());
    if (task == null || service == null || service.isRemoved() || !isUnstarted(task)) {
      unstarted.remove(id);
      return;
    }
    Home home = Home.of(tx, task);
    unstarted.add(tx, task, home.isUndecided() || TaskWaits.isUnschedulable(task));
    NodeId node = Objects.requireNonNull(task.nodeId());
    if (home.admits(node)) {
      VolumeClaims.bind(tx, task);
    }
    // A change of the constraints replaces no task whose node satisfies the new ones. Such a task
    // must not keep waiting for a reason that only its former constraints have.
    boolean mayLeave =
        !home.isUndecided()
            || (!OutdatedTasks.isOutdated(tx, service, task)
                && !Home.of(tx, service, service.forSlot(task.slot()).spec(), task.slot())
                    .equals(home));
    boolean misplaced = !home.admits(node) && mayLeave;
    if (task.slot() instanceof SlotKey.Numbered
        && (misplaced || (!node.equals(home.onlyNode()) && isStuck(tx, task)))) {
      restarts.restart(tx, service, task, MISPLACED, "");
    }
  }

  /**
   * Checks whether a task is pinned to a node that the scheduler has found unsuitable, for no other
   * reason than its data. Updates, rebalancing and workers pin tasks too.
   */
  private static boolean isStuck(State state, Task task) {
    Takeover takeover = task.takeover();
    boolean inPlace =
        takeover != null
            && (takeover.cause() == Takeover.Cause.UPDATE
                || takeover.cause() == Takeover.Cause.REBALANCE)
            && !Takeovers.predecessors(state, task).isEmpty();
    return task.status().reason() instanceof Reason.NoSuitableNode
        && !inPlace
        && !WorkerLabels.isWorker(state.specOf(task));
  }

  @Override
  public void end() {
    services.clear();
    unstarted = new HomeWatch();
    unchecked.clear();
    servers.end();
  }
}
