package io.swarm4j.scheduler;

import io.swarm4j.model.NodeId;
import io.swarm4j.model.Task;
import io.swarm4j.model.TaskId;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.ToIntFunction;
import org.jspecify.annotations.Nullable;

/**
 * What is left to do: groups with tasks to place, tasks to confirm, tasks to be told why they wait.
 */
final class Backlog implements ClusterModel.Listener {
  /** Groups that may find a node, in the order in which they are served. */
  final ArrayDeque<WaitingTasks> queue = new ArrayDeque<>();

  /** Groups some of whose tasks do not know yet why they wait. */
  final ArrayDeque<WaitingTasks> telling = new ArrayDeque<>();

  /** Tasks that have a node, to be confirmed. */
  final ArrayDeque<TaskId> bound = new ArrayDeque<>();

  private final Set<WaitingTasks> assessed = new LinkedHashSet<>();

  /** The tasks that their node did not take. */
  private final Map<NodeId, Set<TaskId>> refused = new LinkedHashMap<>();

  private final Map<TaskId, Held> held = new LinkedHashMap<>();

  /** Whether there was a group with a priority. */
  private boolean isPrioritized;

  /** Whether tasks that were refused have returned to {@link #bound} since it was sorted. */
  private boolean hasBoundAgain;

  private int[] eased = new int[16];
  private int easedCount;
  private boolean[] isEased = new boolean[16];
  private @Nullable ClusterModel model;

  /** A task whose node does not take it in a situation that other tasks may change. */
  private record Held(TaskGroup group, long situation) {}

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
    return queue.isEmpty() && telling.isEmpty() && bound.isEmpty();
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

  /** Lets those that wait look at the nodes that changed for the better. */
  void lookAgain() {
    lookAgainByRules();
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
      assessed.forEach(this::startAfresh);
      assessed.clear();
    }
    for (WaitingTasks waiting : assessed) {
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
  boolean lookAgainByRules() {
    boolean found = false;
    for (Iterator<WaitingTasks> each = assessed.iterator(); each.hasNext(); ) {
      WaitingTasks waiting = each.next();
      if (waiting.situation != model().situationOf(waiting.group)) {
        each.remove();
        startAfresh(waiting);
        found = true;
      }
    }
    for (Iterator<Map.Entry<TaskId, Held>> each = held.entrySet().iterator(); each.hasNext(); ) {
      Map.Entry<TaskId, Held> one = each.next();
      if (one.getValue().situation != model().situationOf(one.getValue().group)) {
        each.remove();
        bound.add(one.getKey());
        hasBoundAgain = true;
        found = true;
      }
    }
    return found;
  }

  /** So many nodes changed that to place the tasks as if they were new asks fewer of them twice. */
  private void startAfresh(WaitingTasks waiting) {
    waiting.forgetVerdicts();
    enqueue(waiting);
  }

  private void enqueue(WaitingTasks waiting) {
    if (!waiting.isQueued) {
      waiting.isQueued = true;
      queue.add(waiting);
      isPrioritized |= waiting.group.priority != 0;
    }
  }

  private void tell(WaitingTasks waiting) {
    if (!waiting.isTelling) {
      waiting.isTelling = true;
      telling.add(waiting);
    }
  }

  /** The group that is to be served next: of those with the highest priority the first. */
  WaitingTasks next() {
    if (isPrioritized) {
      List<WaitingTasks> inOrder = new ArrayList<>(queue);
      inOrder.sort(Comparator.comparingInt(waiting -> -waiting.group.priority));
      queue.clear();
      queue.addAll(inOrder);
    }
    return queue.element();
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
    return (isPrioritized || priority < 0)
        && queue.stream().anyMatch(waiting -> waiting.group.priority > priority);
  }

  /** The first group could not be served to its end; others come first now. */
  void postpone() {
    queue.add(queue.remove());
  }

  /** The first group needs no more nodes, or there are none for it. */
  void served() {
    WaitingTasks waiting = queue.remove();
    waiting.isQueued = false;
    if (forgetIfDone(waiting)) {
      return;
    }
    boolean ruled = model().rulesFor(waiting.group) != null;
    if (waiting.isAssessed() && !ruled) {
      waiting.close(model().checks);
    } else {
      waiting.assess(model().checks, model().nodes.slotCount());
      assessed.add(waiting);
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
      held.put(task.id(), new Held(group, model().situationOf(group)));
    }
    refused.computeIfAbsent(node, any -> new LinkedHashSet<>()).add(task.id());
  }

  private boolean forgetIfDone(WaitingTasks waiting) {
    if (!waiting.isDone()) {
      return false;
    }
    assessed.remove(waiting);
    if (waiting.group.waiting == waiting) {
      waiting.group.waiting = null;
    }
    return true;
  }
}
