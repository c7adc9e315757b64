package io.swarm4j.event.internal;

import io.swarm4j.model.Node;
import io.swarm4j.model.NodeId;
import io.swarm4j.model.Takeover;
import io.swarm4j.model.Task;
import io.swarm4j.model.TaskState;
import io.swarm4j.model.internal.TaskWaits;
import io.swarm4j.store.State;
import io.swarm4j.store.internal.TaskErrors;
import java.util.Comparator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Describes the move of a task to another node, for display to users.
 *
 * @param task the name of the task, such as {@code web.4}
 * @param from the host name of the node that the task leaves
 * @param to the host name of the node that runs the replacement task, or an empty string while no
 *     node has been chosen
 * @param why the reason for the move, such as {@code node w1 is drained}
 * @since 0.2.0
 */
public record Relocation(String task, String from, String to, String why) {

  /**
   * Returns the move that the given replacement task completes, or null if the task does not
   * replace a task from another node.
   */
  public static @Nullable Relocation to(State state, Task successor) {
    Takeover takeover = successor.takeover();
    // Checks whether the replacement ended up on the same node as the old task, so that nothing has
    // moved. This happens, for example, if a drain was cancelled before another node was found.
    boolean isBack =
        takeover != null
            && takeover.from().equals(successor.nodeId())
            && !successor.state().isBefore(TaskState.ASSIGNED);
    return takeover == null || !takeover.isMove() || isBack
        ? null
        : new Relocation(
            state.nameOf(successor),
            hostname(state, takeover.from()),
            hostname(state, successor.nodeId()),
            takeover.detail());
  }

  private static String hostname(State state, @Nullable NodeId id) {
    Node node = id == null ? null : state.node(id);
    return node != null ? node.hostname() : id == null ? "" : id.toString();
  }

  /**
   * Returns the text to display next to a task's state. The text contains the task's error and, if
   * the task is moving or has moved, the other node and the reason for the move.
   */
  public static String remark(State state, Task task) {
    return remark(state, task, TaskErrors.forInspection(state, task).err());
  }

  /**
   * Returns the text to display next to a task's state, which consists of the given error and a
   * description of the task's move, if there is one.
   *
   * @param error the task's error, redacted as the reader's permissions require
   * @since 0.3.0
   */
  public static String remark(State state, Task task, String error) {
    Relocation arrival = task.state().isBefore(TaskState.RUNNING) ? to(state, task) : null;
    if (arrival != null && task.isDesiredAlive()) {
      String text = "moving from " + arrival.from();
      return error.isEmpty() ? text + ": " + arrival.why() : error + "; " + text;
    }
    Task successor = successor(state, task);
    Relocation move = successor == null ? null : to(state, successor);
    if (successor == null || move == null) {
      return error;
    }
    String text;
    if (!task.isDesiredAlive()) {
      text = "moved to " + move.to();
    } else if (TaskWaits.isUnschedulable(successor)) {
      return "cannot move: " + successor.status().err();
    } else {
      text = move.to().isEmpty() ? "moving" : "moving to " + move.to();
    }
    return error.isEmpty() ? text + ": " + move.why() : error + "; " + text;
  }

  /**
   * Returns the task that replaces the given task as part of a move to another node, or null if
   * there is no such task.
   */
  private static @Nullable Task successor(State state, Task task) {
    if (task.nodeId() == null) {
      return null;
    }
    List<Task> slot = state.tasksIn(task.serviceId(), task.slot());
    if (slot.size() < 2) {
      return null;
    }
    Task last = null;
    for (Task next : slot.stream().sorted(Comparator.comparingLong(Task::generation)).toList()) {
      if (next.generation() > task.generation()) {
        Takeover takeover = next.takeover();
        if (takeover == null || !takeover.isMove() || !takeover.from().equals(task.nodeId())) {
          // Stops searching, because this task was not created to move away from the given task's
          // node. This task and all later ones therefore replace some other task.
          break;
        }
        last = next;
      }
    }
    return last != null && (task.isDesiredAlive() || last.nodeId() != null) ? last : null;
  }
}
