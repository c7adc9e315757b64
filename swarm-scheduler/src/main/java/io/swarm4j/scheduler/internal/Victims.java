package io.swarm4j.scheduler.internal;

import io.swarm4j.model.NodeId;
import io.swarm4j.model.Task;
import io.swarm4j.orchestrator.internal.Preemption.Priority;
import io.swarm4j.store.State;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Finds the tasks to preempt for a waiting task, by tentatively releasing their resources in the
 * {@link ClusterModel}.
 */
final class Victims {
  private final ClusterModel model;
  private final State state;
  private final Predicate<List<Task>> mayEnd;
  private final Priority priority;

  Victims(ClusterModel model, State state, Predicate<List<Task>> mayEnd, Priority priority) {
    this.model = model;
    this.state = state;
    this.mayEnd = mayEnd;
    this.priority = priority;
  }

  /**
   * Returns the tasks on one node that must stop for {@code task} to fit, or an empty list if
   * preemption does not help. The node with the fewest victims is chosen, and among those the node
   * whose victims have the lowest priority.
   */
  List<Task> forTask(Task task, TaskGroup group) {
    NodeId bound = SchedulingState.boundTo(task);
    model.rulesFor(group);
    List<Task> best = List.of();
    for (int slot = 0; slot < model.nodes.slotCount(); slot++) {
      if (model.nodes.nodeIn(slot) != null
          && (bound == null || bound.equals(model.nodes.idIn(slot)))
          && lacksRoom(model.checks.firstRefusal(group, slot))) {
        List<Task> found = on(slot, group);
        if (!found.isEmpty() && (best.isEmpty() || compare(found, best) < 0)) {
          best = found;
        }
      }
    }
    return best;
  }

  private static boolean lacksRoom(int check) {
    return check == Checks.RESOURCE || check == Checks.HOST_PORT;
  }

  private int compare(List<Task> some, List<Task> others) {
    int fewer = Integer.compare(some.size(), others.size());
    return fewer != 0 ? fewer : Integer.compare(highest(some), highest(others));
  }

  private int highest(List<Task> tasks) {
    return tasks.stream().mapToInt(priority::of).max().orElse(0);
  }

  private List<Task> on(int slot, TaskGroup group) {
    List<Task> candidates =
        new ArrayList<>(
            state.tasksOn(model.nodes.idIn(slot)).stream()
                .filter(task -> model.activeOn(task.id()) == slot)
                .filter(task -> mayEnd.test(List.of(task)))
                .toList());
    candidates.sort(
        Comparator.comparingInt(priority::of)
            .thenComparing(this::memory, Comparator.reverseOrder())
            .thenComparing(task -> task.meta().createdAt(), Comparator.reverseOrder())
            .thenComparing(Task::id));
    List<Task> gone = new ArrayList<>();
    for (Task next : candidates) {
      if (fits(group, slot)) {
        break;
      }
      gone.add(next);
      if (mayEnd.test(gone)) {
        release(next, slot);
      } else {
        gone.removeLast();
      }
    }
    boolean suffice = fits(group, slot);
    List<Task> needed = new ArrayList<>();
    Collections.reverse(gone);
    for (Task task : gone) {
      hold(task, slot);
      if (suffice && !fits(group, slot)) {
        release(task, slot);
        needed.add(task);
      }
    }
    needed.forEach(task -> hold(task, slot));
    return needed;
  }

  private boolean fits(TaskGroup group, int slot) {
    return model.checks.firstRefusal(group, slot) == Checks.PASS;
  }

  private long memory(Task task) {
    TaskGroup group = groupOf(task);
    return group == null ? 0 : group.memory;
  }

  private void release(Task task, int slot) {
    model.nodes.release(slot, Objects.requireNonNull(groupOf(task)), task.assigned());
  }

  private void hold(Task task, int slot) {
    model.nodes.hold(slot, Objects.requireNonNull(groupOf(task)), task.assigned());
  }

  private @Nullable TaskGroup groupOf(Task task) {
    return model.groupOf(task, state);
  }
}
