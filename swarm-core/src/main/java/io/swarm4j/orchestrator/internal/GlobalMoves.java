package io.swarm4j.orchestrator.internal;

import io.swarm4j.model.Drain;
import io.swarm4j.model.MovePolicy;
import io.swarm4j.model.MovePolicy.OnPlacementChange;
import io.swarm4j.model.Node;
import io.swarm4j.model.Reason;
import io.swarm4j.model.Service;
import io.swarm4j.model.ServiceId;
import io.swarm4j.model.Task;
import io.swarm4j.model.TaskId;
import io.swarm4j.model.TaskState;
import io.swarm4j.model.internal.ImageNodes;
import io.swarm4j.store.Change;
import io.swarm4j.store.State;
import io.swarm4j.store.Transaction;
import io.swarm4j.time.Timer;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Stops the task of a global service when its node no longer satisfies the service's constraints or
 * lacks the service's new image. If the task is ready, the stop is delayed while tasks of the same
 * service are starting on other nodes. The delay is limited to the default drain timeout.
 */
final class GlobalMoves {
  private final Map<ServiceId, Set<TaskId>> leaving = new LinkedHashMap<>();

  /**
   * The services for which {@link #work} must check again whether their tasks in {@link #leaving}
   * can be stopped. A service is added when one of its tasks changes, or when any object other than
   * a task changes.
   */
  private final Set<ServiceId> changed = new LinkedHashSet<>();

  /**
   * One timer for each service with tasks in {@link #leaving}. Those tasks wait for tasks on other
   * nodes to start, and the timer stops them if that takes too long.
   */
  private final Map<ServiceId, Timer> limits = new LinkedHashMap<>();

  @SuppressWarnings("NullAway.Init") // Set by begin(), which is called first.
  private Control control;

  void begin(Control newControl) {
    control = newControl;
  }

  void end() {
    leaving.clear();
    limits.clear();
    changed.clear();
  }

  /**
   * Removes a global service's task from a node on which the service should no longer run, for
   * example after a change of its placement constraints. The task is stopped immediately if it is
   * not ready, or if the service's move policy is {@code AT_ONCE}. Otherwise the task is queued,
   * and {@link #work} stops it later.
   */
  void leave(Transaction tx, Service service, Task task) {
    if (!task.status().isReady()
        || MovePolicy.orDefault(service.spec().labels()).onPlacementChange()
            == OnPlacementChange.AT_ONCE) {
      stop(tx, task.id());
      return;
    }
    leaving.computeIfAbsent(service.id(), _ -> new LinkedHashSet<>()).add(task.id());
    changed.add(service.id());
  }

  /**
   * Marks the global services that the next call of {@link #work} must check again. Only services
   * with tasks that are waiting to leave a node are marked. A change of a task marks that task's
   * service, and any other change marks all such services.
   */
  void follow(List<Change> changes) {
    if (leaving.isEmpty()) {
      return;
    }
    for (Change change : changes) {
      if (!(change.latest() instanceof Task task)) {
        changed.addAll(leaving.keySet());
      } else if (leaving.containsKey(task.serviceId())) {
        changed.add(task.serviceId());
      }
    }
  }

  /**
   * Stops tasks of global services on nodes that are no longer eligible. Such a task keeps running
   * while its service's tasks on other nodes are starting, and is stopped here once that wait is
   * over. Must be called after the tasks for all eligible nodes have been created.
   */
  void work(Transaction tx) {
    for (ServiceId id : changed) {
      Set<TaskId> tasks = leaving.getOrDefault(id, new LinkedHashSet<>());
      Service service = tx.service(id);
      tasks.removeIf(task -> !mustLeave(tx, tx.task(task)));
      if (service == null || tasks.isEmpty() || !isArriving(tx, service)) {
        tasks.forEach(task -> stop(tx, task));
        leaving.remove(id);
        limits.getOrDefault(id, Timer.NONE).cancel();
        limits.remove(id);
      } else if (!limits.containsKey(id)) {
        limits.put(id, control.after(Drain.USUAL_TIMEOUT, later -> timedOut(later, id)));
      }
    }
    changed.clear();
  }

  private void timedOut(Transaction tx, ServiceId id) {
    Set<TaskId> tasks = leaving.remove(id);
    limits.remove(id);
    if (tasks != null) {
      tasks.forEach(task -> stop(tx, task));
    }
  }

  /**
   * Checks whether a task of the global service is starting on a node where it may stay. Tasks that
   * must leave other nodes keep running while this is true.
   *
   * <p>If no task that may stay serves traffic yet, a blocked task also counts as starting. A task
   * that is waiting for an IP address never counts.
   */
  private boolean isArriving(State state, Service service) {
    boolean served = false;
    boolean waiting = false;
    for (Task task : state.tasksOf(service.id())) {
      Reason reason = task.status().reason();
      if (!task.isDesiredAlive()
          || service.isCanary(task)
          || mustLeave(state, task)
          || reason instanceof Reason.Allocation) {
        continue;
      }
      if (task.status().isServing()) {
        served = true;
      } else if (task.desiredState() == TaskState.RUNNING
          && (reason instanceof Reason.InProgress
              || reason instanceof Reason.Image
              || reason instanceof Reason.AwaitingHealth)) {
        return true;
      } else {
        waiting = true;
      }
    }
    return waiting && !served;
  }

  private boolean mustLeave(State state, @Nullable Task task) {
    if (task == null || !task.isDesiredAlive() || task.nodeId() == null) {
      return false;
    }
    Service service = state.service(task.serviceId());
    Node node = state.node(task.nodeId());
    if (service == null || node == null) {
      return false;
    }
    Placements placements = Scheduling.of(control);
    if (placements.allows(service.stable().spec(), node)) {
      return lacksNewImage(state, service.stable(), node, task);
    }
    return task.state().isBefore(TaskState.ASSIGNED)
        || task.state().isTerminal()
        || !placements.tolerates(service.stable().spec(), node);
  }

  /**
   * Checks whether the service now uses a different image than the task, and the task's node is not
   * eligible for new tasks because it cannot obtain that image.
   */
  boolean lacksNewImage(State state, Service service, Node node, Task task) {
    return task.specVersion() != service.specVersion()
        && !state
            .specOf(task)
            .task()
            .container()
            .image()
            .equals(service.spec().task().container().image())
        && !new ImageNodes(state.nodes(), service.spec(), Scheduling.of(control)::allows)
            .test(node);
  }

  private void stop(Transaction tx, TaskId id) {
    Task task = tx.task(id);
    Node node = task == null ? null : PendingStarts.nodeOf(tx, task);
    if (task != null && node != null && mustLeave(tx, task)) {
      Service service = Objects.requireNonNull(tx.service(task.serviceId()));
      boolean allowed = Scheduling.of(control).allows(service.stable().spec(), node);
      String detail =
          "node "
              + node.hostname()
              + (allowed ? " does not have the image" : " no longer meets constraints");
      TaskWrites.shutDown(tx, task, new Reason.ConstraintViolated(detail), "");
    }
  }
}
