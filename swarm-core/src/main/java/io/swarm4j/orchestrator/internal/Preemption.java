package io.swarm4j.orchestrator.internal;

import io.swarm4j.model.Affinity;
import io.swarm4j.model.Node;
import io.swarm4j.model.Reason;
import io.swarm4j.model.Service;
import io.swarm4j.model.ServiceId;
import io.swarm4j.model.Task;
import io.swarm4j.model.TaskId;
import io.swarm4j.model.TaskStatus.Mark;
import io.swarm4j.model.internal.FormerTexts;
import io.swarm4j.model.internal.TaskEnds;
import io.swarm4j.model.internal.TaskWaits;
import io.swarm4j.store.Change;
import io.swarm4j.store.State;
import io.swarm4j.store.Transaction;
import io.swarm4j.time.Timer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Stops lower-priority tasks to make room for a task that no node can take.
 *
 * <p>Tasks are stopped only if the waiting task then fits, and only as many as their services allow
 * to be missing. A tenant's task can preempt only tasks in its own scope.
 */
public final class Preemption implements Reconciler {
  /** The interval at which preemption is attempted again for tasks that are still waiting. */
  private static final Duration PAUSE = Duration.ofSeconds(5);

  /**
   * The maximum number of searches for tasks to preempt in one batch. In a large swarm, each search
   * examines many tasks.
   */
  private static final int MAX_SEARCHES = 8;

  private final RestartSupervisor restarts;
  private final Search search;

  /**
   * Maps each unschedulable task with a positive priority to the tasks that are being stopped for
   * it.
   */
  private final Map<TaskId, List<TaskId>> waiting = new LinkedHashMap<>();

  /**
   * The unschedulable tasks that were just added to {@link #waiting}. The search for tasks to
   * preempt runs immediately for these tasks, without scanning the rest of {@link #waiting}.
   */
  private final List<TaskId> arrived = new ArrayList<>();

  private @Nullable Timer nextCheck;

  @SuppressWarnings("NullAway.Init") // Set by begin(), which is called first.
  private Control control;

  /** Finds running tasks that can be stopped to make room for a waiting task. */
  @FunctionalInterface
  public interface Search {

    /**
     * Returns the smallest set of running tasks that must stop so that their node has room for
     * {@code task}. All tasks of the set are on the same node. Among sets of equal size, tasks with
     * lower priorities are preferred. Returns an empty list if there is no such set.
     *
     * @param mayEnd checks whether all tasks in a list may be stopped together
     * @param priority returns the priority of a task
     */
    List<Task> find(Task task, State state, Predicate<List<Task>> mayEnd, Priority priority);
  }

  /** Provides the priority of a task. A higher number means a more important task. */
  @FunctionalInterface
  public interface Priority {
    int of(Task task);
  }

  public Preemption(RestartSupervisor restarts, Search search) {
    this.restarts = restarts;
    this.search = search;
  }

  @Override
  public void begin(Control newControl, Transaction tx) {
    control = newControl;
    for (Service service : tx.services()) {
      if (service.spec().task().placement().priority() > 0) {
        tx.tasksOf(service.id()).forEach(task -> consider(tx, task));
      }
    }
    // Makes the high-priority tasks that lack a node wait for all tasks that are already stopping.
    // An earlier leader may have preempted those tasks to make room for them.
    if (!waiting.isEmpty()) {
      List<TaskId> ending =
          tx.tasks().stream()
              .filter(task -> !task.isDesiredAlive() && isEnding(tx, task.id()))
              .map(Task::id)
              .toList();
      waiting.replaceAll((_, _) -> ending);
    }
    arrived.clear();
    plan(Duration.ZERO);
  }

  @Override
  public void reconcile(List<Change> changes, Transaction tx) {
    boolean planned = !arrived.isEmpty();
    for (Change change : changes) {
      if (change.after() instanceof Task task) {
        consider(tx, task);
      }
    }
    if (!planned && !arrived.isEmpty()) {
      control.after(Duration.ZERO, this::checkArrived);
    }
  }

  /** Checks whether a task was stopped to make room for a task with a higher priority. */
  public static boolean hasMadeRoom(Task task) {
    return task.status().marks().contains(Mark.PREEMPTED) || FormerTexts.hasMadeRoom(task.status());
  }

  private void consider(State state, Task task) {
    if (isWaiting(task)
        && priority(state, task) > 0
        && waiting.putIfAbsent(task.id(), List.of()) == null) {
      arrived.add(task.id());
    }
  }

  private static boolean isWaiting(Task task) {
    return task.status().reason() instanceof Reason.NoSuitableNode
        && task.isDesiredAlive()
        && !TaskWaits.isWaitingForHome(task);
  }

  /**
   * Returns the priority of a task. The priority comes from the service spec that a new task in the
   * same slot would get, even if this task still runs an earlier spec.
   */
  public static int priority(State state, Task task) {
    Service service = state.service(task.serviceId());
    return service == null ? 0 : service.forSlot(task.slot()).spec().task().placement().priority();
  }

  private void plan(Duration delay) {
    if (nextCheck != null) {
      nextCheck.cancel();
    }
    nextCheck = waiting.isEmpty() ? null : control.after(delay, this::check);
  }

  private void checkArrived(Transaction tx) {
    search(tx, arrived);
    arrived.clear();
    if (nextCheck == null) {
      plan(PAUSE);
    }
  }

  private void check(Transaction tx) {
    waiting.keySet().removeIf(id -> !isStillWaiting(tx.task(id)));
    search(tx, waiting.keySet());
    plan(PAUSE);
  }

  /**
   * Tries to make room for the highest-priority tasks in {@code among} by stopping tasks of lower
   * priority. A waiting task is skipped while the victims of its previous preemption have not
   * terminated.
   */
  private void search(Transaction tx, Collection<TaskId> among) {
    List<Task> next =
        among.stream()
            .filter(id -> isStillWaiting(tx.task(id)))
            .filter(id ->
                waiting.getOrDefault(id, List.of()).stream()
                    .noneMatch(victim -> isEnding(tx, victim)))
            .map(id -> Objects.requireNonNull(tx.task(id)))
            .sorted(Comparator.comparingInt((Task task) -> -priority(tx, task)))
            .limit(MAX_SEARCHES)
            .toList();
    for (Task task : next) {
      if (tx.isFull()) {
        break;
      }
      makeRoom(tx, task);
    }
  }

  private static boolean isStillWaiting(@Nullable Task task) {
    return task != null && isWaiting(task);
  }

  /**
   * Checks whether a stopped task can be expected to release its resources soon. This is false if
   * the task has already terminated, or its node is down.
   */
  private static boolean isEnding(State state, TaskId id) {
    Task task = state.task(id);
    Node node = task == null || task.nodeId() == null ? null : state.node(task.nodeId());
    return task != null
        && !task.state().isTerminal()
        && node != null
        && !LostTasks.includes(state, task, node);
  }

  private void makeRoom(Transaction tx, Task task) {
    int priority = priority(tx, task);
    // Cache the result for each service, because it is needed for every candidate task.
    Map<ServiceId, Integer> spare = new HashMap<>();
    Set<ServiceId> neighbors = neighbors(tx, task);
    List<Task> found =
        search.find(
            task,
            tx,
            chosen ->
                chosen.stream().map(Task::serviceId).noneMatch(neighbors::contains)
                    && (task.scope().isEmpty()
                        || chosen.stream().allMatch(other -> other.scope().equals(task.scope())))
                    && mayEnd(tx, chosen, priority, spare),
            other -> priority(tx, other));
    Service service = Objects.requireNonNull(tx.service(task.serviceId()));
    for (Task victim : found) {
      Service other = Objects.requireNonNull(tx.service(victim.serviceId()));
      String detail =
          FormerTexts.MADE_ROOM
              + (victim.scope().equals(task.scope())
                  ? service.name() + "." + task.slot()
                  : "a task of the operator")
              + ", which has priority "
              + priority
              + " over "
              + priority(tx, victim);
      Reason cause = new Reason.Stopped(detail);
      restarts.restart(tx, other, victim, cause, detail);
      Task stopped = tx.task(victim.id());
      if (stopped != null && cause.equals(stopped.status().reason())) {
        tx.put(stopped.withStatus(TaskEnds.marked(stopped.status(), Mark.PREEMPTED)));
      }
    }
    // Moves the task to the end of the waiting tasks, so that other tasks of equal priority get
    // their turn first.
    waiting.remove(task.id());
    waiting.put(task.id(), found.stream().map(Task::id).toList());
  }

  /**
   * Returns the services that the task must run near, according to its required affinity rules.
   * Tasks of these services must not be preempted to make room for the task, because the node might
   * then no longer satisfy those rules.
   */
  private static Set<ServiceId> neighbors(State state, Task task) {
    Set<ServiceId> neighbors = new HashSet<>();
    for (Affinity rule : state.specOf(task).task().placement().affinities()) {
      Service other = state.in(task.scope()).serviceNamed(rule.service());
      if (rule.kind() == Affinity.Kind.NEAR && rule.weight() == 0 && other != null) {
        neighbors.add(other.id());
      }
    }
    return neighbors;
  }

  /**
   * Checks whether the chosen tasks may be preempted. They must all have a priority below {@code
   * priority}, and their services must allow them all to be unavailable at the same time.
   *
   * @param spare caches how many more tasks each service allows to be unavailable
   */
  private static boolean mayEnd(
      State state, List<Task> chosen, int priority, Map<ServiceId, Integer> spare) {
    Map<ServiceId, Integer> counts = new HashMap<>();
    for (Task task : chosen) {
      Service service = state.service(task.serviceId());
      if (service == null
          || service.isRemoved()
          || !task.isDesiredAlive()
          || priority(state, task) >= priority) {
        return false;
      }
      // Each service limits how many of its tasks may be made unavailable. Counts only ready tasks
      // against this limit, because the other tasks are unavailable already.
      int ready = task.status().isReady() ? 1 : 0;
      int most = spare.computeIfAbsent(service.id(), _ -> Takeovers.spare(state, service));
      if (counts.merge(service.id(), ready, Integer::sum) > most) {
        return false;
      }
    }
    return true;
  }

  @Override
  public void end() {
    waiting.clear();
    arrived.clear();
    nextCheck = null;
  }
}
