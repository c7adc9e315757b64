package io.swarm4j.scheduler;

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
 * What is left to do: groups with tasks to place, tasks to confirm, tasks to be told why they wait.
 */
final class Backlog implements ClusterModel.Listener {
  /** Groups that may find a node, by priority, in the order in which they are served. */
  private final TreeMap<Integer, ArrayDeque<WaitingTasks>> queues = new TreeMap<>();

  /** Groups some of whose tasks do not know yet why they wait. */
  final ArrayDeque<WaitingTasks> telling = new ArrayDeque<>();

  /** Tasks that have a node, to be confirmed. */
  final ArrayDeque<TaskId> bound = new ArrayDeque<>();

  private final Set<WaitingTasks> assessed = new LinkedHashSet<>();

  /** Those of them for which it matters how much room a node has. */
  private final Set<WaitingTasks> needRoom = new LinkedHashSet<>();

  /** The tasks that their node did not take. */
  private final Map<NodeId, Set<TaskId>> refused = new LinkedHashMap<>();

  /** Those of them that rules may let in later. */
  private final Map<TaskGroup, Map<TaskId, Held>> held = new LinkedHashMap<>();

  /** What has changed since the last look by rules, so that it need not visit all that wait. */
  private final Set<ServiceUsage> moved = new LinkedHashSet<>();

  private final Set<TaskGroup> concerned = new LinkedHashSet<>();
  private long nodeChangesSeen;
  private long tickets;

  /** Whether tasks that were refused have returned to {@link #bound} since it was sorted. */
  private boolean hasBoundAgain;

  private int[] eased = new int[16];
  private int easedCount;
  private boolean[] isEased = new boolean[16];
  private @Nullable ClusterModel model;

  /** A task whose node does not take it in a situation that other tasks may change. */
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
    return queues.isEmpty() && telling.isEmpty() && bound.isEmpty();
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
      tell(waiting);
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

  /** Lets those that wait look at the nodes that changed for the better. */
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
      List.copyOf(lookers).forEach(this::startAfresh);
    }
    for (WaitingTasks waiting : lookers) {
      for (int i = 0; i < easedCount; i++) {
        waiting.reassess(model().checks, eased[i]);
      }
      if (waiting.openCount() > 0) {
        enqueue(waiting);
      } else if (waiting.refresh()) {
        tell(waiting);
      }
    }
    easedCount = 0;
  }

  /**
   * Lets those look at all nodes again that have rules towards tasks which came or went; whether
   * there is more to do now.
   */
  boolean recheckByRules() {
    moved.forEach(service -> model().rules.forEachConcerned(service, this::rulesChanged));
    moved.clear();
    if (haveNodesChanged()) {
      nodeChangesSeen = model().nodes.natureChanges.end();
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
    groups.forEach(this::startAfresh);
    tasks.sort(Comparator.comparingLong(Held::ticket));
    tasks.forEach(one -> bound.add(one.task));
    hasBoundAgain |= !tasks.isEmpty();
    return !groups.isEmpty() || !tasks.isEmpty();
  }

  private boolean haveNodesChanged() {
    return nodeChangesSeen != model().nodes.natureChanges.end();
  }

  /** Takes out the tasks of a group that were refused in another situation. */
  private void release(TaskGroup group, long situation, List<Held> released) {
    Map<TaskId, Held> tasks = held.get(group);
    if (tasks != null) {
      tasks.values().removeIf(one -> one.situation != situation && released.add(one));
      if (tasks.isEmpty()) {
        held.remove(group);
      }
    }
  }

  /** So many nodes changed that to place the tasks as if they were new asks fewer of them twice. */
  private void startAfresh(WaitingTasks waiting) {
    assessed.remove(waiting);
    needRoom.remove(waiting);
    waiting.forgetVerdicts();
    enqueue(waiting);
  }

  private void enqueue(WaitingTasks waiting) {
    if (!waiting.isQueued) {
      waiting.isQueued = true;
      queues.computeIfAbsent(waiting.group.priority, any -> new ArrayDeque<>()).add(waiting);
    }
  }

  private void tell(WaitingTasks waiting) {
    if (!waiting.isTelling) {
      waiting.isTelling = true;
      telling.add(waiting);
    }
  }

  boolean hasQueued() {
    return !queues.isEmpty();
  }

  /** The group that is to be served next: of those with the highest priority the first. */
  WaitingTasks next() {
    return firstQueue().element();
  }

  private ArrayDeque<WaitingTasks> firstQueue() {
    return queues.lastEntry().getValue();
  }

  /** Where tasks have waited for room on their nodes, lets the most important come first. */
  void sortBound(ToIntFunction<TaskId> priority) {
    if (hasBoundAgain) {
      hasBoundAgain = false;
      List<TaskId> inOrder = new ArrayList<>(bound);
      inOrder.sort(Comparator.comparingInt(task -> -priority.applyAsInt(task)));
      bound.clear();
      bound.addAll(inOrder);
    }
  }

  /** Whether a group with a higher priority is to be served. */
  boolean hasMoreImportantThan(int priority) {
    return !queues.isEmpty() && queues.lastKey() > priority;
  }

  /** The first group could not be served to its end; others come first now. */
  void postpone() {
    firstQueue().add(firstQueue().remove());
  }

  /** The first group needs no more nodes, or there are none for it. */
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
      tell(waiting);
    }
  }

  /** All tasks of the first group in {@link #telling} were told. */
  void told() {
    telling.remove().isTelling = false;
  }

  /** A task's node does not take it now. */
  void refused(Task task, NodeId node, TaskGroup group) {
    if (group.rules != null) {
      held.computeIfAbsent(group, any -> new LinkedHashMap<>())
          .put(task.id(), new Held(task.id(), model().situationOf(group), tickets++));
    }
    refused.computeIfAbsent(node, any -> new LinkedHashSet<>()).add(task.id());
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
