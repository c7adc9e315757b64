package io.swarm4j.event;

import io.swarm4j.model.Internal;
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
 * The move of a task to another node, as users see it.
 *
 * @param task name of the task, such as {@code web.4}
 * @param from host name of the node that it leaves
 * @param to host name of the node where its successor runs or will run; empty while there is none
 * @param why why it has to leave, such as {@code node w1 is drained}
 */
@Internal
public record Relocation(String task, String from, String to, String why) {

  /** The move by which a task comes to its node; null if it did not move. */
  public static @Nullable Relocation to(State state, Task successor) {
    Takeover takeover = successor.takeover();
    boolean isBack = // as when the drain ended before another node was found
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
   * What to tell of a task beside its state: its error and, if it moves to another node or has done
   * so, where to and why.
   */
  public static String remark(State state, Task task) {
    return remark(state, task, TaskErrors.forInspection(state, task).err());
  }

  /** The same with that form of its error which the reader may see. */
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
    } else if (TaskWaits.isRefused(successor)) {
      return "cannot move: " + successor.status().err();
    } else {
      text = move.to().isEmpty() ? "moving" : "moving to " + move.to();
    }
    return error.isEmpty() ? text + ": " + move.why() : error + "; " + text;
  }

  /** The task that takes over from another one on another node, or has done so. */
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
          break; // what comes later has another one before it
        }
        last = next;
      }
    }
    return last != null && (task.isDesiredAlive() || last.nodeId() != null) ? last : null;
  }
}
