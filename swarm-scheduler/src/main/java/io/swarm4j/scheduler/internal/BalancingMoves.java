package io.swarm4j.scheduler.internal;

import io.swarm4j.model.Mount;
import io.swarm4j.model.MovePolicy;
import io.swarm4j.model.Node;
import io.swarm4j.model.NodeId;
import io.swarm4j.model.Placement.SpreadPreference;
import io.swarm4j.model.Service;
import io.swarm4j.model.ServiceId;
import io.swarm4j.model.ServiceMode;
import io.swarm4j.model.ServiceSpec;
import io.swarm4j.model.Task;
import io.swarm4j.model.TaskId;
import io.swarm4j.model.UpdatePolicy.UpdateOrder;
import io.swarm4j.model.UpdateStatus;
import io.swarm4j.scheduler.PlacementOptions;
import io.swarm4j.scheduler.Strategy;
import io.swarm4j.store.State;
import io.swarm4j.volume.internal.VolumeFindings;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.PriorityQueue;
import java.util.Set;

/**
 * Finds the task moves that would spread a service more evenly, or even out a clear difference
 * between the task counts of two nodes. A task is a candidate if the scheduler would now place it
 * on another node.
 *
 * <p>Tasks with data in a node-local volume are never moved, and neither are tasks of a service
 * that is being rolled out.
 *
 * @since 0.2.0
 */
public final class BalancingMoves {
  /**
   * The imbalance above which a task is moved between two nodes, as a fraction of the busier node's
   * task count. It applies to the total task counts, and only if the move makes the spread of the
   * service itself neither better nor worse.
   */
  private static final double MINIMUM_GAIN = 0.1;

  private final ClusterModel model;
  private final State state;
  private final Instant now;
  private final List<Move> moves = new ArrayList<>();

  /** A proposed move of a task from one node to another. */
  public record Move(TaskId task, NodeId from, NodeId to) {}

  private BalancingMoves(ClusterModel model, State state, Instant now) {
    this.model = model;
    this.state = state;
    this.now = now;
  }

  /**
   * Computes the moves that would balance the tasks of a swarm. The list is empty if the swarm is
   * already balanced, or if the strategy is not {@link Strategy#SPREAD}.
   *
   * @param settled the tasks that must not be moved
   */
  public static List<Move> find(
      State state, PlacementOptions options, Set<TaskId> settled, Instant now) {
    if (options.strategy() != Strategy.SPREAD) {
      return List.of();
    }
    ClusterModel model = PlacementEngine.newModel(state, options, ClusterModel.Listener.NONE);
    model.load(state);
    BalancingMoves balance = new BalancingMoves(model, state, now);
    state.services().stream()
        .filter(service -> isMovable(state, service))
        .sorted(Comparator.comparing(Service::name))
        .forEach(service -> balance.even(service, settled));
    return balance.moves;
  }

  /**
   * Checks whether a service has an update or rollback in progress, including an update that is
   * held while it waits for jobs, canary tasks or approval. The tasks of such a service are not
   * rebalanced.
   */
  public static boolean isRollingOut(Service service) {
    UpdateStatus status = service.updateStatus();
    return status != null
        && (service.hold() != null
            || status.state() == UpdateStatus.State.UPDATING
            || status.state() == UpdateStatus.State.ROLLBACK_STARTED);
  }

  private static boolean isMovable(State state, Service service) {
    return !service.isRemoved()
        && service.spec().mode() instanceof ServiceMode.Replicated replicated
        && mayMove(service.spec(), replicated.replicas())
        && !isRollingOut(service)
        && service.spec().task().container().mounts().stream().noneMatch(Mount::isLocalData)
        && VolumeFindings.ties(state, service).isEmpty();
  }

  /**
   * Checks whether a service can move a task without violating its policies. This requires that it
   * starts new tasks first, or allows a task to be missing.
   */
  private static boolean mayMove(ServiceSpec spec, int replicas) {
    return spec.effectiveUpdate().order() == UpdateOrder.START_FIRST
        || MovePolicy.orDefault(spec.labels()).maxMissing().of(replicas) > 0;
  }

  private void even(Service service, Set<TaskId> settled) {
    Map<Integer, Deque<Task>> byNode = new LinkedHashMap<>();
    List<Task> tasks = state.tasksOf(service.id());
    tasks.sort(Comparator.comparing(Task::slot));
    for (Task task : tasks) {
      if (task.isDesiredAlive()
          && task.status().isReady()
          && !settled.contains(task.id())
          && isAloneInItsSlot(task)) {
        int slot = model.activeOn(task.id());
        Node node = slot < 0 ? null : model.nodes.nodeIn(slot);
        if (node != null && node.isSchedulable()) {
          byNode.computeIfAbsent(slot, _ -> new ArrayDeque<>()).add(task);
        }
      }
    }
    PriorityQueue<Integer> fullest =
        new PriorityQueue<>(
            Comparator.comparingInt((Integer slot) -> -model.tasksOf(service.id(), slot))
                .thenComparingInt(slot -> -model.nodes.tasks[slot])
                .thenComparingInt(slot -> slot));
    fullest.addAll(byNode.keySet());
    while (!fullest.isEmpty()) {
      int slot = fullest.remove();
      Deque<Task> there = byNode.getOrDefault(slot, new ArrayDeque<>());
      if (!there.isEmpty() && move(service.id(), there.getLast(), slot)) {
        there.removeLast();
        fullest.add(slot);
      }
    }
  }

  /**
   * Checks whether a task is the only task of its slot that should be running. A slot has a second
   * such task while a replacement is in progress, or while one task substitutes for another on an
   * unreachable node.
   */
  private boolean isAloneInItsSlot(Task task) {
    return state.tasksIn(task.serviceId(), task.slot()).stream()
            .filter(Task::isDesiredAlive)
            .count()
        == 1;
  }

  /**
   * Determines where the scheduler would place a running task now, and records a move if that node
   * is better than the task's current node. Returns whether a move was recorded.
   */
  private boolean move(ServiceId service, Task task, int from) {
    TaskGroup group = model.groupOf(task, state);
    if (group == null) {
      return false;
    }
    model.setAside(task, state);
    int to = model.fill(group, now).next();
    if (to < 0 || to == from || !isBetter(group, service, from, to)) {
      if (to >= 0) {
        model.giveUp(group, to);
      }
      model.putBack(task, state);
      return false;
    }
    moves.add(new Move(task.id(), model.nodes.idIn(from), model.nodes.idIn(to)));
    return true;
  }

  /**
   * Checks whether moving a task from the node {@code from} to the node {@code to} spreads the
   * tasks more evenly. The caller must already have applied the move to the scheduler's task
   * counts.
   */
  private boolean isBetter(TaskGroup group, ServiceId service, int from, int to) {
    List<int[]> branches = new ArrayList<>();
    for (SpreadPreference preference : group.preferences) {
      int[] values = model.topology(preference).values();
      if (values[from] != values[to]) {
        // Subtracts one, because the count for the destination "to" already includes the moved
        // task.
        return inBranch(group, branches, values, from) > inBranch(group, branches, values, to) - 1;
      }
      branches.add(values);
    }
    int there = model.tasksOf(service, to) - 1;
    int here = model.tasksOf(service, from);
    if (here != there) {
      return here > there;
    }
    int tasksThere = model.nodes.tasks[to] - 1;
    int tasksHere = model.nodes.tasks[from];
    return tasksHere - tasksThere > Math.max(0, MINIMUM_GAIN * tasksHere);
  }

  /**
   * Counts the service's tasks that are in the same place as {@code node} according to the spread
   * preferences, for example in the same rack of the same zone.
   *
   * @param outer each node's values for the enclosing preferences, such as its zone
   * @param values each node's value for the innermost preference to compare, such as its rack
   */
  private static int inBranch(TaskGroup group, List<int[]> outer, int[] values, int node) {
    IntCounts counts = group.service.counts;
    int found = 0;
    for (int place = 0; place < counts.places(); place++) {
      int slot = counts.keyAt(place);
      if (slot >= 0
          && values[slot] == values[node]
          && outer.stream().allMatch(each -> each[slot] == each[node])) {
        found += counts.get(slot);
      }
    }
    return found;
  }
}
