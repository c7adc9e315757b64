package io.swarm4j.orchestrator.internal;

import io.swarm4j.model.Cluster;
import io.swarm4j.model.Config;
import io.swarm4j.model.Network;
import io.swarm4j.model.Node;
import io.swarm4j.model.NodeId;
import io.swarm4j.model.Scope;
import io.swarm4j.model.Secret;
import io.swarm4j.model.Service;
import io.swarm4j.model.ServiceId;
import io.swarm4j.model.ServiceMode;
import io.swarm4j.model.SlotKey;
import io.swarm4j.model.StoredRecord;
import io.swarm4j.model.Task;
import io.swarm4j.model.TaskState;
import io.swarm4j.model.UsageAccount;
import io.swarm4j.model.Volume;
import io.swarm4j.model.internal.CrashNotice;
import io.swarm4j.model.internal.TaskEnds;
import io.swarm4j.store.Change;
import io.swarm4j.store.Transaction;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Creates, replaces and removes tasks so that each service has the tasks that its spec requires.
 *
 * <p>This reconciler determines which services and slots a change affects, and delegates only those
 * to {@link ReplicatedServices}, {@link GlobalServices} or {@link JobServices}. This avoids
 * periodic scans of all services, but a new leader must check every service once. The reconciler
 * owns the sets of affected services and slots, and runs on the leader's loop.
 */
public final class ServiceOrchestrator implements Reconciler {
  private final Set<NodeId> unchecked = new LinkedHashSet<>();
  private final LostNodes lost = new LostNodes(unchecked::add);
  private final Drains drains = new Drains(unchecked::add);
  private final ReplicatedServices replicated;
  private final GlobalServices global;
  private final GlobalMoves globalMoves = new GlobalMoves();
  private final IdleAttempts idleAttempts;
  private final JobServices jobs;
  private final SlotLimits limits;
  private final Set<ServiceId> dirtyServices = new LinkedHashSet<>();
  private final Set<Slot> dirtySlots = new LinkedHashSet<>();
  private final Map<ServiceId, Deque<SlotKey>> removals = new LinkedHashMap<>();
  private final Set<ServiceId> heldRemovals = new LinkedHashSet<>();

  /** The removed services that may delay the removal of a service on which they depend. */
  private final Set<ServiceId> removedDependents = new LinkedHashSet<>();

  private @Nullable List<ServiceId> globals;

  @SuppressWarnings("NullAway.Init") // Set by begin(), which is called first.
  private Control control;

  private record Slot(ServiceId service, SlotKey key) {}

  public ServiceOrchestrator(RestartSupervisor restarts, Capacity capacity) {
    this.limits = new SlotLimits(capacity);
    this.replicated = new ReplicatedServices(restarts, lost, limits);
    this.global = new GlobalServices(restarts, lost, globalMoves);
    this.idleAttempts = new IdleAttempts(restarts, dirtyServices::add);
    this.jobs = new JobServices(restarts, lost, idleAttempts, limits);
    restarts.onOverdue(this::touch);
  }

  @Override
  public void begin(Control newControl, Transaction tx) {
    control = newControl;
    lost.begin(newControl);
    drains.begin(newControl, tx);
    replicated.begin(newControl);
    globalMoves.begin(newControl);
    idleAttempts.begin(newControl);
    limits.update(tx);
    for (Service service : tx.services()) {
      dirtyServices.add(service.id());
      trackDependent(service, false);
    }
  }

  @Override
  public void reconcile(List<Change> changes, Transaction tx) {
    globals = null;
    lost.reconcile(changes, tx);
    globalMoves.follow(changes);
    if (!changes.isEmpty()) {
      dirtyServices.addAll(heldRemovals);
      heldRemovals.clear();
    }
    boolean servicesChanged = false;
    for (Change change : changes) {
      jobs.follow(change);
      switch (change.latest()) {
        case Task _ -> taskChanged((Task) change.before(), (Task) change.after(), tx);
        case Service service -> {
          servicesChanged = true;
          serviceChanged((Service) change.before(), service, change.after() == null);
        }
        case Node node -> {
          drains.follow(tx, node.id());
          nodeChanged((Node) change.before(), node, change.after() == null, tx);
        }
        case Cluster _,
            Config _,
            Network _,
            Scope _,
            Secret _,
            StoredRecord _,
            UsageAccount _,
            Volume _ -> {}
      }
    }
    for (ServiceId id : servicesChanged ? limits.update(tx) : List.<ServiceId>of()) {
      replicated.replan(id);
      jobs.forget(id);
      dirtyServices.add(id);
    }
    unchecked.forEach(node -> markTasksOn(node, tx));
    unchecked.clear();
    work(tx);
  }

  private void markTasksOn(NodeId node, Transaction tx) {
    for (Task task : tx.tasksOn(node)) {
      if (task.isDesiredAlive()) {
        touch(task, tx);
      }
    }
  }

  private void taskChanged(@Nullable Task before, @Nullable Task after, Transaction tx) {
    if (after == null) {
      if (before != null && before.isDesiredAlive()) {
        refill(before, tx);
      }
    } else if (!after.isDesiredAlive() && TaskEnds.isStartedAgain(after.status())) {
      refill(after, tx);
    } else if (after.isDesiredAlive()
        ? after.state().isTerminal() || cameToLostNode(before, after, tx) || isBack(before, after)
        : hasCompleted(before, after)) {
      touch(after, tx);
    }
  }

  /**
   * Checks whether this change marks a job's task as complete. A task can complete after it was
   * ordered to stop, if it finished before it received the order.
   */
  private static boolean hasCompleted(@Nullable Task before, Task after) {
    return after.iteration() > 0
        && after.state() == TaskState.COMPLETE
        && (before == null || before.state() != TaskState.COMPLETE);
  }

  /**
   * Checks whether a change has cleared the status reason which says that the task's node was lost.
   */
  private static boolean isBack(@Nullable Task before, Task after) {
    return before != null && LostNodes.isCutOff(before) && !LostNodes.isCutOff(after);
  }

  /**
   * Queues the repair of a slot whose task was deleted while it should still have been running, or
   * has been started again at the engine.
   */
  private void refill(Task deleted, Transaction tx) {
    if (deleted.slot() instanceof SlotKey.OnNode) {
      touch(deleted, tx);
    } else {
      replicated.replan(deleted.serviceId());
      dirtyServices.add(deleted.serviceId());
    }
  }

  /**
   * Queues a task's slot for repair. For a job, also queues the service, because the slots of a run
   * depend on each other.
   */
  private void touch(Task task, Transaction tx) {
    Service service = tx.service(task.serviceId());
    if (service != null && service.spec().mode().isJob()) {
      jobs.touch(task);
      dirtyServices.add(service.id());
    } else {
      dirtySlots.add(new Slot(task.serviceId(), task.slot()));
    }
  }

  private static boolean cameToLostNode(@Nullable Task before, Task after, Transaction tx) {
    boolean wasThere = before != null && !before.state().isBefore(TaskState.ASSIGNED);
    return !wasThere && LostNodes.holds(tx, after);
  }

  private void trackDependent(Service service, boolean deleted) {
    if (!deleted && Dependencies.stopsBeforeADependency(service)) {
      removedDependents.add(service.id());
    } else {
      removedDependents.remove(service.id());
    }
  }

  private void serviceChanged(@Nullable Service before, Service service, boolean deleted) {
    trackDependent(service, deleted);
    boolean otherSlots =
        before != null
            && (!before.canarySlots().equals(service.canarySlots())
                || !Objects.equals(before.hold(), service.hold()));
    if (otherSlots) {
      replicated.replan(service.id());
    }
    if (!deleted
        && (before == null
            || otherSlots
            || before.specVersion() != service.specVersion()
            || !Objects.equals(before.job(), service.job())
            || before.isRemoved() != service.isRemoved()
            || ServiceWrites.isPaused(before) != ServiceWrites.isPaused(service))) {
      dirtyServices.add(service.id());
    }
  }

  private void nodeChanged(@Nullable Node before, Node node, boolean deleted, Transaction tx) {
    if (deleted || node.mustBeEmpty() || CrashNotice.isAwaited(node)) {
      markTasksOn(node.id(), tx);
    }
    if (before == null || deleted || concernsPlacement(before, node)) {
      SlotKey slot = new SlotKey.OnNode(node.id());
      globals(tx).forEach(service -> dirtySlots.add(new Slot(service, slot)));
      tx.services().stream()
          .filter(JobServices::dependsOnNodes)
          .forEach(service -> dirtyServices.add(service.id()));
    }
  }

  /**
   * Returns the ids of the global services. The list is cached for one batch of changes, because
   * many nodes can change at once.
   */
  private List<ServiceId> globals(Transaction tx) {
    if (globals == null) {
      globals =
          tx.services().stream()
              .filter(service -> service.spec().mode() instanceof ServiceMode.Global)
              .map(Service::id)
              .toList();
    }
    return globals;
  }

  private static boolean concernsPlacement(Node before, Node after) {
    return before.status().state() != after.status().state()
        || !Objects.equals(before.spec(), after.spec())
        || before.role() != after.role()
        || !before.status().address().equals(after.status().address())
        || !before.description().equals(after.description());
  }

  private void work(Transaction tx) {
    for (Iterator<ServiceId> i = dirtyServices.iterator(); i.hasNext(); ) {
      ServiceId id = i.next();
      Service service = tx.service(id);
      if (service == null || reconcileService(tx, service)) {
        i.remove();
      }
      if (tx.isFull()) {
        break;
      }
    }
    for (Iterator<Slot> i = dirtySlots.iterator(); i.hasNext() && !tx.isFull(); ) {
      Slot slot = i.next();
      i.remove();
      Service service = tx.service(slot.service());
      if (service != null && !service.isRemoved() && !awaitsFirstRelease(service)) {
        repair(tx, service, slot.key());
      }
    }
    if (!dirtyServices.isEmpty() || !dirtySlots.isEmpty()) {
      control.again();
    } else {
      globalMoves.work(tx);
    }
  }

  /**
   * Reconciles all slots of a service. Returns false if the transaction became full before all work
   * was done.
   */
  private boolean reconcileService(Transaction tx, Service service) {
    if (service.isRemoved()) {
      replicated.replan(service.id());
      if (Dependencies.isHeldByDependents(tx, service, removedDependents)) {
        heldRemovals.add(service.id());
        return true;
      }
      return removeTasks(tx, service);
    } else if (awaitsFirstRelease(service)) {
      return true;
    } else if (!replicated.fillCanaries(tx, service)) {
      return false;
    } else if (service.spec().mode() instanceof ServiceMode.Replicated mode) {
      return replicated.reconcile(tx, service, mode.replicas());
    } else if (service.spec().mode() instanceof ServiceMode.Global) {
      return global.reconcile(tx, service.stable());
    }
    return jobs.reconcile(tx, service);
  }

  private static boolean awaitsFirstRelease(Service service) {
    return service.hold() != null && service.hold().stableVersion() == 0;
  }

  private boolean removeTasks(Transaction tx, Service service) {
    Deque<SlotKey> slots =
        removals.computeIfAbsent(service.id(), id -> new ArrayDeque<>(tx.slotsOf(id)));
    while (!slots.isEmpty() && !tx.isFull()) {
      tx.tasksIn(service.id(), slots.remove())
          .forEach(task -> TaskWrites.remove(tx, task, "service removed"));
    }
    if (slots.isEmpty()) {
      removals.remove(service.id());
      return true;
    }
    return false;
  }

  private void repair(Transaction tx, Service service, SlotKey slot) {
    if (service.spec().mode() instanceof ServiceMode.Replicated || service.isCanary(slot)) {
      replicated.repair(tx, service, slot);
    } else if (service.spec().mode() instanceof ServiceMode.Global
        && slot instanceof SlotKey.OnNode onNode) {
      global.repair(tx, service.stable(), onNode);
    }
  }

  @Override
  public void end() {
    dirtyServices.clear();
    dirtySlots.clear();
    removals.clear();
    heldRemovals.clear();
    removedDependents.clear();
    replicated.end();
    jobs.end();
    limits.end();
    globalMoves.end();
    lost.end();
    drains.end();
    unchecked.clear();
  }
}
