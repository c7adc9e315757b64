package io.swarm4j.orchestrator;

import io.swarm4j.model.Affinity;
import io.swarm4j.model.Internal;
import io.swarm4j.model.Node;
import io.swarm4j.model.Node.NodeState;
import io.swarm4j.model.Reason;
import io.swarm4j.model.Service;
import io.swarm4j.model.ServiceId;
import io.swarm4j.model.Task;
import io.swarm4j.model.TaskId;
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
 * Makes room for tasks that no node takes, by ending tasks of services with a lower priority: as
 * many as their services may miss, and only those whose end gives the waiting task its place. A
 * tenant's task ends only tasks of its own scope.
 */
@Internal
public final class Preemption implements Reconciler {
  /** Time after which tasks that still wait are looked at again. */
  private static final Duration PAUSE = Duration.ofSeconds(5);

  /** Most searches in one turn: in a large swarm each looks at many tasks. */
  private static final int MAX_SEARCHES = 8;

  private static final String MADE_ROOM = "made room for ";

  private final RestartSupervisor restarts;
  private final Search search;

  /** Tasks of a higher priority than others that wait, and those that end for them. */
  private final Map<TaskId, List<TaskId>> waiting = new LinkedHashMap<>();

  /** Those of them that are new; they are looked at first, and without a look at all others. */
  private final List<TaskId> arrived = new ArrayList<>();

  private @Nullable Timer nextLook;

  @SuppressWarnings("NullAway.Init") // set by begin, before anything else is called
  private Control control;

  /** Finds the tasks whose end would give another one a place. */
  @FunctionalInterface
  public interface Search {

    /**
     * The fewest and least important tasks that suffice, all on one node; none if there are none.
     *
     * @param mayEnd which tasks may be chosen, beside those that were accepted before
     * @param priority how important a task is
     */
    List<Task> find(Task task, State state, Predicate<List<Task>> mayEnd, Priority priority);
  }

  /** Tells how important a task is. */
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
    if (!waiting.isEmpty()) { // an earlier leader may have ended some tasks for them
      List<TaskId> ending =
          tx.tasks().stream()
              .filter(task -> !task.isDesiredAlive() && isEnding(tx, task.id()))
              .map(Task::id)
              .toList();
      waiting.replaceAll((task, none) -> ending);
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

  /** Whether a task was told to end for a more important one. */
  public static boolean hasMadeRoom(Task task) {
    return task.status().reason() instanceof Reason.Stopped why
        && why.cause().startsWith(MADE_ROOM);
  }

  private void consider(State state, Task task) {
    if (isWaiting(task)
        && priority(state, task) > 0
        && waiting.putIfAbsent(task.id(), List.of()) == null) {
      arrived.add(task.id());
    }
  }

  private static boolean isWaiting(Task task) {
    return task.status().reason() instanceof Reason.NoSuitableNode && task.isDesiredAlive();
  }

  /** How important a task is: as its service says now, whichever spec the task has. */
  public static int priority(State state, Task task) {
    Service service = state.service(task.serviceId());
    return service == null ? 0 : service.forSlot(task.slot()).spec().task().placement().priority();
  }

  private void plan(Duration delay) {
    if (nextLook != null) {
      nextLook.cancel();
    }
    nextLook = waiting.isEmpty() ? null : control.after(delay, this::check);
  }

  private void checkArrived(Transaction tx) {
    search(tx, arrived);
    arrived.clear();
    if (nextLook == null) {
      plan(PAUSE);
    }
  }

  private void check(Transaction tx) {
    waiting.keySet().removeIf(id -> !isStillWaiting(tx.task(id)));
    search(tx, waiting.keySet());
    plan(PAUSE);
  }

  /** Searches for the most important of some tasks that no task is ending for yet. */
  private void search(Transaction tx, Collection<TaskId> among) {
    List<Task> next =
        among.stream()
            .filter(id -> isStillWaiting(tx.task(id)))
            .filter(
                id ->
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

  /** Whether a task will make room soon: on a node that is down, the time is unknown. */
  private static boolean isEnding(State state, TaskId id) {
    Task task = state.task(id);
    Node node = task == null || task.nodeId() == null ? null : state.node(task.nodeId());
    return task != null
        && !task.state().isTerminal()
        && node != null
        && node.status().state() != NodeState.DOWN;
  }

  private void makeRoom(Transaction tx, Task task) {
    int priority = priority(tx, task);
    Map<ServiceId, Integer> spare = new HashMap<>(); // counted once, though asked for each task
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
          MADE_ROOM
              + (victim.scope().equals(task.scope())
                  ? service.name() + "." + task.slot()
                  : "a task of the operator")
              + ", which has priority "
              + priority
              + " over "
              + priority(tx, victim);
      restarts.restart(tx, other, victim, new Reason.Stopped(detail), detail);
    }
    waiting.remove(task.id()); // others of its priority have their turn first
    waiting.put(task.id(), found.stream().map(Task::id).toList());
  }

  /** The services that a task must be near: where one of theirs ends, it may have no place. */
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
   * Whether tasks are less important, and their services may miss all of them together.
   *
   * @param spare how many more tasks services may miss, as far as that was counted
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
      int ready = task.status().isReady() ? 1 : 0; // others are missing already
      int most = spare.computeIfAbsent(service.id(), id -> Takeovers.spare(state, service));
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
    nextLook = null;
  }
}
