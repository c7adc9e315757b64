package io.swarm4j.orchestrator;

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
import io.swarm4j.store.Change;
import io.swarm4j.store.State;
import io.swarm4j.store.Transaction;
import io.swarm4j.store.internal.VolumeIndex;
import io.swarm4j.volume.internal.DataPolicies;
import io.swarm4j.volume.internal.FollowedData;
import io.swarm4j.volume.internal.JoinOrder;
import io.swarm4j.volume.internal.LabelledVolumes;
import io.swarm4j.volume.internal.LastSlots;
import io.swarm4j.volume.internal.PendingDeletions;
import io.swarm4j.volume.internal.StopgapSlots;
import io.swarm4j.volume.internal.UnrecordedVolumes;
import io.swarm4j.volume.internal.VolumeClaims;
import io.swarm4j.volume.internal.VolumeCopies;
import io.swarm4j.volume.internal.VolumeHomes;
import java.util.HashSet;
import java.util.Iterator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Records which node-local volumes hold the data of each slot, and keeps tasks with their data. An
 * unscheduled task is pinned to the node that has its data. A task whose data requires no
 * particular node is left unpinned.
 */
final class VolumeKeeper implements Reconciler {
  private static final Reason UNBOUND =
      new Reason.Stopped("the task was bound to a node whose volume it no longer needs");

  private final RestartSupervisor restarts;

  /**
   * The services that mount a node-local volume in their current spec or in an earlier spec that is
   * still stored. One lookup in this set is enough to ignore the task changes of all other
   * services.
   */
  private final Set<ServiceId> services = new HashSet<>();

  /** The tasks with node-local volumes that are unscheduled, or wait on a node for a volume. */
  private final Set<TaskId> waiting = new LinkedHashSet<>();

  /**
   * The unscheduled tasks for which the required node must be determined again. A task that uses a
   * local volume is bound to the node that has the volume's data.
   */
  private final Set<TaskId> unchecked = new LinkedHashSet<>();

  /**
   * A replacement of a slot's task that was meant to run on the node of its {@link FollowedData}.
   */
  private record Attempt(ServiceId service, SlotKey slot, NodeId node) {}

  private final Set<Attempt> attempts = new HashSet<>();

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
    VolumeCopies.followPolicies(tx, tx.volumes());
    for (Service service : tx.services()) {
      if (DataPolicies.hasLocalDataInAnySpec(service)) {
        services.add(service.id());
        tx.tasksOf(service.id()).forEach(this::noteWaiting);
        if (LastSlots.isStopped(service)) {
          LastSlots.stopping(tx, service, service.spec());
        }
        tx.slotsOf(service.id()).forEach(slot -> VolumeClaims.follow(tx, service.id(), slot, null));
      }
    }
  }

  @Override
  public void reconcile(List<Change> changes, Transaction tx) {
    boolean homesChanged = false;
    boolean released = false;
    Set<TaskId> started = services.isEmpty() ? Set.of() : started(changes);
    for (Change change : changes) {
      JoinOrder.follow(tx, change);
      if (change.latest() instanceof Task task) {
        if (!services.isEmpty() && services.contains(task.serviceId())) {
          taskChanged(tx, (Task) change.before(), task, started);
          // A slot that goes away can change which copy readers follow.
          homesChanged |=
              task.desiredState() == TaskState.REMOVE
                  || (change.after() == null && task.isDesiredAlive());
        }
      } else if (change.latest() instanceof Service service) {
        if (change.after() == null) {
          services.remove(service.id());
          StopgapSlots.forget(tx, service.id());
        } else if (DataPolicies.hasLocalDataInAnySpec(service)) {
          services.add(service.id());
          homesChanged = true;
          if (change.before() instanceof Service before
              && !LastSlots.isStopped(before)
              && LastSlots.isStopped(service)) {
            LastSlots.stopping(tx, service, before.spec());
          }
          if (!(change.before() instanceof Service before)
              || before.specVersion() != service.specVersion()) {
            attempts.clear();
            VolumeCopies.followPolicies(
                tx, VolumeIndex.claimedBy(tx, service.scope(), service.name()));
          }
        }
      } else if (change.before() instanceof Cluster before) {

        if (!Objects.equals(before.spec().scopePolicy(), tx.cluster().spec().scopePolicy())) {
          VolumeCopies.followPolicies(tx, tx.volumes());
          homesChanged = true;
        }
      } else if (change.after() == null && change.before() instanceof Node node) {
        UnrecordedVolumes.nodeRemoved(tx, node);
        VolumeClaims.nodeRemoved(tx, node.id());
        PendingDeletions.of(tx, node.id()).forEach(deletion -> tx.delete(deletion.id()));
      } else if (change.after() instanceof Node node) {
        if (change.before() instanceof Node before && !before.hostname().equals(node.hostname())) {
          VolumeClaims.nodeRenamed(tx, node);
        }
        adoptFromIfDown(tx, node);
        if (node.isSchedulable()
            && !(change.before() instanceof Node before && before.isSchedulable())) {
          attempts.clear();
          homesChanged = true;
        }
      } else if (change.latest() instanceof Volume volume) {
        VolumeCopies.forgetIfReleased(tx, volume.id());
        homesChanged = true;
        released |= change.after() == null;
      } else if (VolumeCopies.isOfFacts(change)) {
        homesChanged = true;
      } else if (change.latest() instanceof Scope scope) {
        if (change.after() == null) {
          LabelledVolumes.scopeRemoved(tx, scope.name());
        } else {
          VolumeCopies.followPolicies(tx, tx.in(scope.name()).volumes());
        }
        homesChanged = true;
      }
    }
    if (released) {
      LastSlots.forgetReleased(tx);
    }
    if (homesChanged) {
      unchecked.addAll(waiting);
    }
    for (Iterator<TaskId> i = unchecked.iterator(); i.hasNext() && !tx.isFull(); ) {
      TaskId id = i.next();
      i.remove();
      rebind(tx, id);
    }
    if (!unchecked.isEmpty()) {
      control.again();
    }
  }

  /** Returns the tasks with local volumes whose start is among the given changes. */
  private Set<TaskId> started(List<Change> changes) {
    Set<TaskId> started = new HashSet<>();
    for (Change change : changes) {
      if (change.after() instanceof Task task
          && services.contains(task.serviceId())
          && VolumeClaims.hasStarted(task)
          && !(change.before() instanceof Task before && VolumeClaims.hasStarted(before))) {
        started.add(task.id());
      }
    }
    return started;
  }

  /**
   * Checks whether a newer task of the slot has just started. Only that task's own change may move
   * the slot's volumes, because it also records any data that the task has left behind.
   */
  private static boolean isSuperseded(Transaction tx, Task task, Set<TaskId> started) {
    return tx.tasksIn(task.serviceId(), task.slot()).stream()
        .anyMatch(other ->
            other.generation() > task.generation()
                && started.contains(other.id())
                && VolumeClaims.isActive(other));
  }

  private void taskChanged(Transaction tx, @Nullable Task before, Task task, Set<TaskId> started) {
    noteWaiting(task);
    if (!task.isDesiredAlive() && task.nodeId() != null) {
      adoptFromIfDown(tx, tx.node(task.nodeId()));
    }
    boolean checked =
        LabelledVolumes.areReported(task)
            && (before == null || !LabelledVolumes.areReported(before));
    if ((checked || VolumeClaims.hasStarted(task))
        && tx.task(task.id()) != null
        && !isSuperseded(tx, task, started)) {
      boolean isNews = checked || before == null || !VolumeClaims.hasStarted(before);
      VolumeClaims.follow(tx, task.serviceId(), task.slot(), isNews ? task : null);
    }
  }

  /**
   * If the node is down, transfers its volumes to a newer node that has the same host name and has
   * reported those volumes. This handles a machine that has rejoined the swarm under a new node id.
   */
  private static void adoptFromIfDown(Transaction tx, @Nullable Node node) {
    if (node != null && node.status().state() == Node.NodeState.DOWN) {
      UnrecordedVolumes.adopt(tx, node.hostname());
    }
  }

  private void noteWaiting(Task task) {
    if (isWaiting(task)) {
      waiting.add(task.id());
      unchecked.add(task.id());
    } else {
      waiting.remove(task.id());
    }
  }

  private static boolean isWaiting(Task task) {
    return task.isDesiredAlive()
        && (task.state().isBefore(TaskState.ASSIGNED) || TaskWaits.isWaitingForVolume(task))
        && task.slot() instanceof SlotKey.Numbered;
  }

  /**
   * Pins a task that is not scheduled yet to the node that has its volume data. If the task is
   * already pinned to another node, it is replaced by a new task, because a task never changes its
   * node.
   */
  private void rebind(Transaction tx, TaskId id) {
    Task task = tx.task(id);
    Service service = task == null ? null : tx.service(task.serviceId());
    if (task == null || service == null || service.isRemoved() || !isWaiting(task)) {
      waiting.remove(id);
      return;
    }
    NodeId home = VolumeHomes.requiredHome(tx, task);
    NodeId bound = task.nodeId();
    if ((home == null && bound == null) || !DataPolicies.hasLocalData(tx.specOf(task))) {
      return;
    }
    NodeId followed = FollowedData.node(tx, task);
    if (bound == null) {
      // The scheduler tries the followed node first, and binds the task if that node has no room.
      if (followed == null || followed.equals(home)) {
        tx.put(task.withNodeId(Objects.requireNonNull(home)));
      }
    } else if (bound.equals(home)
        ? followed != null && !followed.equals(home) && triesToFollow(tx, service, task, followed)
        : (home != null && !bound.equals(followed))
            || tx.node(bound) == null
            || isRejectedByBoundNode(tx, task)) {
      restarts.restart(tx, service, task, UNBOUND, "");
    }
  }

  /**
   * Checks whether a task that is stuck at its home should be replaced, because the followed node
   * could now take it. A slot tries each node only once until a node or a service changes.
   */
  private boolean triesToFollow(Transaction tx, Service service, Task task, NodeId followed) {
    Node node = tx.node(followed);
    return node != null
        && (isRejectedByBoundNode(tx, task) || TaskWaits.isWaitingForVolume(task))
        && !OutdatedTasks.isOutdated(tx, service, task)
        && !restarts.isFinal(tx, service, task)
        && restarts.placements().firstWithRoom(tx, service, List.of(node), List.of()) != null
        && attempts.add(new Attempt(service.id(), task.slot(), followed));
  }

  /**
   * Checks whether a task is stuck because it is pinned to a node that the scheduler has found
   * unsuitable. Returns false if the task was pinned in order to replace a still running task,
   * during an update or a rebalancing.
   */
  private static boolean isRejectedByBoundNode(State state, Task task) {
    Takeover takeover = task.takeover();
    boolean inPlace =
        takeover != null
            && (takeover.cause() == Takeover.Cause.UPDATE
                || takeover.cause() == Takeover.Cause.REBALANCE)
            && !Takeovers.predecessors(state, task).isEmpty();
    return !inPlace && task.status().reason() instanceof Reason.NoSuitableNode;
  }

  @Override
  public void end() {
    services.clear();
    waiting.clear();
    unchecked.clear();
    attempts.clear();
  }
}
