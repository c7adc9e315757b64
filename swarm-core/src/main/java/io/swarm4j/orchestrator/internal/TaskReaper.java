package io.swarm4j.orchestrator.internal;

import io.swarm4j.model.Cluster;
import io.swarm4j.model.Node;
import io.swarm4j.model.Node.NodeState;
import io.swarm4j.model.Service;
import io.swarm4j.model.ServiceId;
import io.swarm4j.model.SlotKey;
import io.swarm4j.model.Task;
import io.swarm4j.model.TaskState;
import io.swarm4j.model.internal.TaskEnds;
import io.swarm4j.store.Change;
import io.swarm4j.store.Transaction;
import io.swarm4j.store.internal.LanClaims;
import io.swarm4j.volume.internal.StorageClaims;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashSet;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Deletes finished tasks and removed services from the store.
 *
 * <p>A task with the desired state {@code REMOVE} is deleted as soon as it has terminated. Other
 * finished tasks are deleted, oldest first, when their slot has more than {@code taskHistoryLimit}
 * tasks. For a job, the limit applies to each run.
 *
 * <p>If the restart policy limits the attempts, a slot instead keeps one task more than the number
 * of attempts. That number of tasks is capped, and {@code DeletedAttempts} counts the attempts
 * whose tasks were deleted because of the cap.
 *
 * <p>A removed service is deleted with its last task. Tasks on a node that is down are not awaited
 * unless they are fenced, because a returning node stops all tasks that are not assigned to it.
 *
 * <p>Tasks that later decisions depend on are retained. Failures that count as restart attempts
 * outlast tasks that were only moved, a slot that is not refilled keeps its last task, and a job
 * keeps its completed tasks.
 */
public final class TaskReaper implements Reconciler {
  /**
   * The maximum number of restart attempts whose terminated tasks a slot keeps, even if the restart
   * policy allows more attempts. If the swarm's task history limit is higher, that limit is used
   * instead.
   */
  private static final int KEPT_ATTEMPTS = 10;

  /**
   * The services for which {@link DeletedAttempts} may have stored records. This set avoids a
   * record lookup when a task of any other service is deleted.
   */
  private final Set<ServiceId> withDeletedAttempts = new HashSet<>();

  private final Set<Slot> dirty = new LinkedHashSet<>();
  private final Set<ServiceId> removed = new LinkedHashSet<>();

  @SuppressWarnings("NullAway.Init") // Set by begin(), which is called first.
  private Control control;

  private record Slot(ServiceId service, SlotKey key) {
    @Override
    public boolean equals(@Nullable Object other) {
      return other instanceof Slot that && service.equals(that.service) && key.equals(that.key);
    }

    @Override
    public int hashCode() {
      return 31 * service.hashCode() + key.hashCode();
    }
  }

  @Override
  public void begin(Control newControl, Transaction tx) {
    control = newControl;
    withDeletedAttempts.addAll(DeletedAttempts.tidy(tx));
    for (Service service : tx.services()) {
      markSlots(tx, service);
      if (service.isRemoved()) {
        removed.add(service.id());
      }
    }
  }

  private void markSlots(Transaction tx, Service service) {
    tx.slotsOf(service.id()).forEach(slot -> dirty.add(new Slot(service.id(), slot)));
  }

  @Override
  public void reconcile(List<Change> changes, Transaction tx) {
    for (Change change : changes) {
      if (change.latest() instanceof Task task) {
        if (change.after() == null) {
          if (withDeletedAttempts.contains(task.serviceId())) {
            DeletedAttempts.forgetIfLast(tx, task);
          }
          Service service = tx.service(task.serviceId());
          if (service != null && service.isRemoved()) {
            removed.add(service.id());
          }
        } else if (!task.isDesiredAlive() || change.before() == null) {
          dirty.add(new Slot(task.serviceId(), task.slot()));
        }
      } else if (change.after() instanceof Service service) {
        if (service.isRemoved()) {
          removed.add(service.id());
          markSlots(tx, service); // A task that was scaled away earlier does not change again.
        } else if (change.before() instanceof Service before
            && (attempts(before) != attempts(service)
                || (attempts(service) > 0 && before.specVersion() != service.specVersion()))) {
          markSlots(tx, service);
        }
      } else if (change.before() instanceof Service gone) {
        if (withDeletedAttempts.remove(gone.id())) {
          DeletedAttempts.tidy(tx);
        }
      } else if (change.after() instanceof Node node) {
        if (isDown(node) && !isDown((Node) change.before())) {
          tx.tasksOn(node.id()).stream()
              .filter(task -> task.desiredState() == TaskState.REMOVE)
              .forEach(task -> dirty.add(new Slot(task.serviceId(), task.slot())));
        }
      } else if (change.before() instanceof Cluster before
          && change.after() instanceof Cluster after
          && before.spec().taskHistoryLimit() != after.spec().taskHistoryLimit()) {
        tx.services().forEach(service -> markSlots(tx, service));
      }
    }
    for (Iterator<Slot> i = dirty.iterator(); i.hasNext() && !tx.isFull(); ) {
      Slot slot = i.next();
      i.remove();
      reap(tx, slot);
    }
    for (Iterator<ServiceId> i = removed.iterator(); i.hasNext() && !tx.isFull(); ) {
      ServiceId id = i.next();
      i.remove();
      Service service = tx.service(id);
      if (service != null && service.isRemoved() && tx.slotsOf(id).isEmpty()) {
        tx.delete(id);
      }
    }
    if (!dirty.isEmpty() || !removed.isEmpty()) {
      control.again();
    }
  }

  private void reap(Transaction tx, Slot slot) {
    List<Task> tasks = tx.tasksIn(slot.service(), slot.key());
    if (tasks.size() == 1 && tasks.getFirst().desiredState() != TaskState.REMOVE) {
      return;
    }
    Service service = tx.service(slot.service());
    boolean job = service != null && service.spec().mode().isJob();
    Map<Integer, List<Task>> runs = new LinkedHashMap<>();
    for (Task task : tasks) {
      if (task.desiredState() == TaskState.REMOVE
          && (isOver(task) || isGivenUp(tx, service, task))) {
        StorageClaims.keep(tx, task);
        LanClaims.keep(tx, task);
        tx.delete(task.id());
      } else if (!job || task.state() != TaskState.COMPLETE) {
        runs.computeIfAbsent(task.iteration(), _ -> new ArrayList<>()).add(task);
      }
    }
    int limit = limit(tx, service);
    if (limit >= 0) {
      runs.values().forEach(run -> trim(tx, service, run, limit));
    }
  }

  /**
   * Returns whether the task belongs to a removed service and its node is down. Such a task is
   * deleted without waiting for the node, to release the service's ports, addresses and networks.
   * Its claim on storage remains in {@link StorageClaims}.
   *
   * <p>The result is false for a fenced task that may still be running. A fenced task must never
   * overlap with its replacement, so a new service with the same name must wait until the task has
   * terminated.
   */
  private static boolean isGivenUp(Transaction tx, @Nullable Service service, Task task) {
    Node node = PendingStarts.nodeOf(tx, task);
    return service != null && service.isRemoved() && isDown(node) && !FenceGate.mayHold(tx, task);
  }

  private static boolean isDown(@Nullable Node node) {
    return node != null && node.status().state() == NodeState.DOWN;
  }

  private static boolean isOver(Task task) {
    return !task.isDesiredAlive()
        && (task.state().isTerminal() || task.state().isBefore(TaskState.ASSIGNED));
  }

  @SuppressWarnings("ReferenceEquality") // The task is an element of the same list.
  private void trim(Transaction tx, @Nullable Service service, List<Task> tasks, int limit) {
    if (tasks.size() <= limit) {
      return;
    }
    List<Task> over = new ArrayList<>();
    int attempts = 0;
    for (Task task : tasks) {
      if (isOver(task)) {
        over.add(task);
        attempts += isAttempt(service, task) ? 1 : 0;
      }
    }
    Task last =
        over.size() < tasks.size()
            ? null
            : Collections.max(over, Comparator.comparingLong(Task::generation));
    int needed = Math.max(Math.min(attempts, limit), last == null ? 0 : 1);
    over.sort(
        Comparator.comparing((Task task) -> task == last)
            .thenComparing(task -> isAttempt(service, task))
            .thenComparing(task -> task.status().at())
            .thenComparing(Task::id));
    int surplus = Math.min(over.size() - needed, tasks.size() - limit);
    for (Task task : over.subList(0, surplus)) {
      if (service != null && isAttempt(service, task) && limit <= attempts(service)) {
        DeletedAttempts.add(tx, task, attempts(service));
        withDeletedAttempts.add(service.id());
      }
      tx.delete(task.id());
    }
  }

  /** Checks whether a terminated task counts towards the restart policy's limit of attempts. */
  private static boolean isAttempt(@Nullable Service service, Task task) {
    return service != null
        && attempts(service) > 0
        && task.specVersion() == service.forSlot(task.slot()).specVersion()
        && TaskEnds.keepsResult(task);
  }

  private static int attempts(Service service) {
    return service.stable().spec().task().effectiveRestart().maxAttempts();
  }

  private static int limit(Transaction tx, @Nullable Service service) {
    int attempts = service == null ? 0 : attempts(service);
    int history = tx.cluster().spec().taskHistoryLimit();
    if (attempts == 0) {
      return history;
    }
    int kept = history >= 0 ? Math.min(attempts, Math.max(history, KEPT_ATTEMPTS)) : attempts;
    return kept == Integer.MAX_VALUE ? kept : kept + 1;
  }

  @Override
  public void end() {
    dirty.clear();
    withDeletedAttempts.clear();
    removed.clear();
  }
}
