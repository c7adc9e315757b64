package io.swarm4j.scheduler.internal;

import io.swarm4j.model.NodeId;
import io.swarm4j.model.Task;
import io.swarm4j.model.TaskId;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.ToIntFunction;
import org.jspecify.annotations.Nullable;

/**
 * Holds the scheduler's pending work: groups of tasks to place, tasks whose preassigned node must
 * be confirmed, and tasks whose status must explain why they are waiting.
 *
 * <p>It also remembers which tasks could not be placed, and queues them again only when a relevant
 * node or rule changes. Unschedulable tasks thus cost memory, but no time while nothing changes.
 * This class receives its updates from the {@link ClusterModel}, and is confined to the leader's
 * loop.
 */
final class Backlog implements ClusterModel.Listener {
  /**
   * The queues of task groups that may be placeable, keyed by priority. Groups of equal priority
   * are processed in FIFO order.
   */
  private final TreeMap<Integer, ArrayDeque<WaitingTasks>> queues = new TreeMap<>();

  /**
   * The groups of waiting tasks whose status must be updated. The status of some tasks in each
   * group does not yet state the current reason why they cannot be scheduled.
   */
  final ArrayDeque<WaitingTasks> statusUpdateQueue = new ArrayDeque<>();

  /**
   * The tasks with a preassigned node for which the scheduler has yet to check that they fit on
   * that node.
   */
  final ArrayDeque<TaskId> bound = new ArrayDeque<>();

  private final Set<WaitingTasks> assessed = new LinkedHashSet<>();

  /** The unschedulable groups that may become placeable when any task frees capacity on a node. */
  private final Set<WaitingTasks> needRoom = new LinkedHashSet<>();

  /** The tasks that did not fit on their preassigned node, keyed by that node. */
  private final Map<NodeId, Set<TaskId>> refused = new LinkedHashMap<>();

  /**
   * The tasks with affinity or topology rules that must run on one specific node, but cannot run
   * there now. They are tracked separately, because their rules refer to other tasks, so a change
   * on another node can make them placeable.
   */
  private final Map<TaskGroup, Map<TaskId, Held>> held = new LinkedHashMap<>();

  /**
   * The services whose tasks were placed or stopped since {@link #recheckByRules} last ran. Such a
   * change can make an unschedulable task placeable, but only if the task's placement rules refer
   * to one of these services.
   */
  private final Set<ServiceUsage> moved = new LinkedHashSet<>();

  private final Set<TaskGroup> concerned = new LinkedHashSet<>();
  private long nodeChangesSeen;
  private long tickets;

  /**
   * Whether the queue {@link #bound} must be sorted again. This becomes necessary when tasks that
   * did not fit on their preassigned node are put back into that queue.
   */
  private boolean hasBoundAgain;

  private int[] eased = new int[16];
  private int easedCount;
  private boolean[] isEased = new boolean[16];
  private @Nullable ClusterModel model;

  /**
   * A task that is waiting for a retry, because the node that it was created for has rejected it.
   * The task has affinity or topology rules, so a change on another node may make it fit.
   *
   * @param situation the value of {@link ClusterModel#situationOf} at the time of the rejection.
   *     The task is retried when this fingerprint of the relevant tasks, nodes and rules changes
   * @param ticket a sequence number, so that tasks are retried in the order of their rejection
   */
  private record Held(TaskId task, long situation, long ticket) {}

  void attach(ClusterModel newModel) {
    model = newModel;
  }

  private ClusterModel model() {
    if (model == null) {
      throw new IllegalStateException("the backlog has no model yet");
    }
    return model;
  }

  boolean isEmpty() {
    return queues.isEmpty() && statusUpdateQueue.isEmpty() && bound.isEmpty();
  }

  @Override
  public void waits(TaskGroup group, TaskId task) {
    WaitingTasks waiting = group.waiting;
    if (waiting == null) {
      waiting = new WaitingTasks(group, model().checks);
      group.waiting = waiting;
    }
    waiting.add(task);
    if (!waiting.isAssessed()) {
      enqueue(waiting);
    } else {
      queueStatusUpdate(waiting);
    }
  }

  @Override
  public void left(TaskGroup group) {
    WaitingTasks waiting = group.waiting;
    if (waiting != null) {
      waiting.left(model()::isWaiting);
      forgetIfDone(waiting);
    }
  }

  @Override
  public void bound(Task task) {
    bound.add(task.id());
  }

  @Override
  public void eased(int slot) {
    if (assessed.isEmpty() && refused.isEmpty()) {
      return;
    }
    if (slot >= isEased.length) {
      isEased = Arrays.copyOf(isEased, Math.max(slot + 1, isEased.length * 2));
    }
    if (!isEased[slot]) {
      isEased[slot] = true;
      if (easedCount == eased.length) {
        eased = Arrays.copyOf(eased, easedCount * 2);
      }
      eased[easedCount++] = slot;
    }
  }

  @Override
  public void moved(ServiceUsage service) {
    if (!assessed.isEmpty() || !held.isEmpty()) {
      moved.add(service);
    }
  }

  @Override
  public void rulesChanged(TaskGroup group) {
    if (group.waiting != null || held.containsKey(group)) {
      concerned.add(group);
    }
  }

  /**
   * Evaluates the unschedulable tasks again on the nodes that have changed or gained capacity, and
   * queues the tasks that may now fit.
   */
  void recheck() {
    Set<WaitingTasks> lookers = haveNodesChanged() ? assessed : needRoom;
    recheckByRules();
    if (easedCount == 0) {
      return;
    }
    for (int i = 0; i < easedCount; i++) {
      isEased[eased[i]] = false;
      Set<TaskId> again = refused.remove(model().nodes.idIn(eased[i]));
      if (again != null) {
        bound.addAll(again);
        hasBoundAgain = true;
      }
    }
    if (easedCount > model().nodes.slotCount() / 2) {
      List.copyOf(lookers).forEach(this::requeueForAllNodes);
    }
    for (WaitingTasks waiting : lookers) {
      for (int i = 0; i < easedCount; i++) {
        waiting.reassess(model().checks, eased[i]);
      }
      if (waiting.openCount() > 0) {
        enqueue(waiting);
      } else if (waiting.refresh()) {
        queueStatusUpdate(waiting);
      }
    }
    easedCount = 0;
  }

  /**
   * Requeues unschedulable tasks that may now satisfy their affinity or topology rules, because
   * other tasks or nodes have changed. Returns whether any task was requeued.
   */
  boolean recheckByRules() {
    moved.forEach(service -> model().rules.forEachConcerned(service, this::rulesChanged));
    moved.clear();
    if (haveNodesChanged()) {
      nodeChangesSeen = model().nodes.propertyChanges.end();
      assessed.forEach(waiting -> concerned.add(waiting.group));
      concerned.addAll(held.keySet());
    }
    if (concerned.isEmpty()) {
      return false;
    }
    List<WaitingTasks> groups = new ArrayList<>();
    List<Held> tasks = new ArrayList<>();
    for (TaskGroup group : concerned) {
      long situation = model().situationOf(group);
      WaitingTasks waiting = group.waiting;
      if (waiting != null && waiting.situation != situation && assessed.contains(waiting)) {
        groups.add(waiting);
      }
      release(group, situation, tasks);
    }
    concerned.clear();
    groups.sort(Comparator.comparingLong(waiting -> waiting.ticket));
    groups.forEach(this::requeueForAllNodes);
    tasks.sort(Comparator.comparingLong(Held::ticket));
    tasks.forEach(one -> bound.add(one.task));
    hasBoundAgain |= !tasks.isEmpty();
    return !groups.isEmpty() || !tasks.isEmpty();
  }

  private boolean haveNodesChanged() {
    return nodeChangesSeen != model().nodes.propertyChanges.end();
  }

  /**
   * Selects for a retry the tasks of a group that did not fit on their preassigned node, and adds
   * them to {@code released}. A task is selected only if the relevant tasks, nodes or rules have
   * changed since it was rejected.
   *
   * @param situation the current {@linkplain ClusterModel#situationOf fingerprint} of the tasks,
   *     nodes and rules that are relevant to the group
   */
  private void release(TaskGroup group, long situation, List<Held> released) {
    Map<TaskId, Held> tasks = held.get(group);
    if (tasks != null) {
      tasks.values().removeIf(one -> one.situation != situation && released.add(one));
      if (tasks.isEmpty()) {
        held.remove(group);
      }
    }
  }

  /**
   * Discards the cached filter results for a group of waiting tasks, and queues the group so that
   * the scheduler evaluates all nodes for it again. After a change that affects many nodes, this is
   * cheaper than updating the cached result of each node first.
   */
  private void requeueForAllNodes(WaitingTasks waiting) {
    assessed.remove(waiting);
    needRoom.remove(waiting);
    waiting.forgetVerdicts();
    enqueue(waiting);
  }

  private void enqueue(WaitingTasks waiting) {
    if (!waiting.isQueued) {
      waiting.isQueued = true;
      queues.computeIfAbsent(waiting.group.priority, _ -> new ArrayDeque<>()).add(waiting);
    }
  }

  private void queueStatusUpdate(WaitingTasks waiting) {
    if (!waiting.isQueuedForStatusUpdate) {
      waiting.isQueuedForStatusUpdate = true;
      statusUpdateQueue.add(waiting);
    }
  }

  boolean hasQueued() {
    return !queues.isEmpty();
  }

  /**
   * Returns the group of waiting tasks to place next. This is the group that has been queued
   * longest among those with the highest priority.
   */
  WaitingTasks next() {
    return firstQueue().element();
  }

  private ArrayDeque<WaitingTasks> firstQueue() {
    return queues.lastEntry().getValue();
  }

  /**
   * Sorts the queue of tasks that have a preassigned node, highest priority first. Sorting happens
   * only after tasks that did not fit on their node have been queued again. Capacity that has
   * become free then goes to the most important task.
   */
  void sortBound(ToIntFunction<TaskId> priority) {
    if (hasBoundAgain) {
      hasBoundAgain = false;
      List<TaskId> inOrder = new ArrayList<>(bound);
      inOrder.sort(Comparator.comparingInt(task -> -priority.applyAsInt(task)));
      bound.clear();
      bound.addAll(inOrder);
    }
  }

  /** Checks whether a group with a higher priority than the given value is queued. */
  boolean hasMoreImportantThan(int priority) {
    return !queues.isEmpty() && queues.lastKey() > priority;
  }

  /**
   * Moves the task group that is being placed to the back of its queue. Called when the transaction
   * reaches its size limit before all tasks of the group have been placed.
   */
  void postpone() {
    firstQueue().add(firstQueue().remove());
  }

  /**
   * Removes the first task group from the highest-priority queue, after the scheduler has tried to
   * place the group's tasks. If some of these tasks are still waiting, records why each node
   * rejects them.
   */
  void served() {
    WaitingTasks waiting = firstQueue().remove();
    if (firstQueue().isEmpty()) {
      queues.pollLastEntry();
    }
    waiting.isQueued = false;
    if (forgetIfDone(waiting)) {
      return;
    }
    boolean ruled = model().rulesFor(waiting.group) != null;
    if (waiting.isAssessed() && !ruled) {
      waiting.close(model().checks);
    } else {
      waiting.assess(model().checks, model().nodes.slotCount());
      if (assessed.add(waiting)) {
        waiting.ticket = tickets++;
      }
      if (waiting.group.needsRoom()) {
        needRoom.add(waiting);
      }
    }
    waiting.situation = model().situationOf(waiting.group);
    if (waiting.refresh()) {
      queueStatusUpdate(waiting);
    }
  }

  /**
   * Removes the first task group from {@link #statusUpdateQueue}, the queue of groups that need a
   * status update. Call this method after the status of every task in the group shows why the task
   * is waiting.
   */
  void statusUpdated() {
    statusUpdateQueue.remove().isQueuedForStatusUpdate = false;
  }

  /**
   * Records that a task's preassigned node has rejected it, so that the task is retried after a
   * relevant change.
   */
  void refused(Task task, NodeId node, TaskGroup group) {
    if (group.rules != null) {
      held.computeIfAbsent(group, _ -> new LinkedHashMap<>())
          .put(task.id(), new Held(task.id(), model().situationOf(group), tickets++));
    }
    refused.computeIfAbsent(node, _ -> new LinkedHashSet<>()).add(task.id());
  }

  private boolean forgetIfDone(WaitingTasks waiting) {
    if (!waiting.isDone()) {
      return false;
    }
    assessed.remove(waiting);
    needRoom.remove(waiting);
    if (waiting.group.waiting == waiting) {
      waiting.group.waiting = null;
    }
    return true;
  }
}
