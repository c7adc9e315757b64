package io.swarm4j.internal.explain;

import io.swarm4j.event.internal.Relocation;
import io.swarm4j.model.Account;
import io.swarm4j.model.Node;
import io.swarm4j.model.Node.NodeState;
import io.swarm4j.model.Reason;
import io.swarm4j.model.Service;
import io.swarm4j.model.Task;
import io.swarm4j.model.TaskState;
import io.swarm4j.model.internal.StaleImages;
import io.swarm4j.model.internal.TaskWaits;
import io.swarm4j.store.View;
import io.swarm4j.store.internal.Confinement;
import io.swarm4j.store.internal.TaskErrors;
import java.time.Instant;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Explains the status of tasks at one point in time.
 *
 * @param view the committed state
 * @param placement explains why tasks cannot be scheduled
 * @param now the current time
 */
public record TaskExplainer(View view, PlacementModels placement, Instant now) {

  public TaskExplainer {
    view = Confinement.withNodes(view);
  }

  /**
   * Returns an explanation of a task's desired state, actual state and problems, and of what
   * happens next.
   */
  public Account account(Task task) {
    Node node = task.nodeId() == null ? null : view.node(task.nodeId());
    WaitReasons waits = new WaitReasons(view, placement, now);
    // Uses a set, because two sources may report the same problem.
    Set<String> problems = new LinkedHashSet<>();
    problems.add(Relocation.remark(view, task, TaskErrors.forExplanation(view, task).err()));

    problems.add(StaleImages.noteOf(task));
    if (task.status().isStopping()) {
      problems.add(task.status().err());
    } else if (task.isDesiredAlive() && !task.state().isTerminal() && !task.status().isServing()) {
      problems.add(waits.cause(task));
    }
    if (isInCrashLoop(task) && !(task.status().reason() instanceof Reason.CrashLoop)) {
      problems.add("it is in a crash loop, because the tasks before it have ended early");
    }
    problems.removeIf(text -> text.isEmpty() || text.equals(task.status().message()));
    return new Account(
        view.nameOf(task),
        wanted(task),
        actualState(task, node),
        doing(task, node, waits),
        node != null && isOutOfTouch(task, node) ? node.status().since() : task.status().at(),
        problems.stream().toList());
  }

  private boolean isInCrashLoop(Task task) {
    Service service = view.service(task.serviceId());
    return service != null
        && task.isDesiredAlive()
        && TaskTally.isInCrashLoop(view, service, task.slot(), now);
  }

  /** Checks whether the task's state may be out of date, because its node does not report. */
  private static boolean isOutOfTouch(Task task, Node node) {
    return !task.state().isTerminal() && node.status().state() != NodeState.READY;
  }

  private static String wanted(Task task) {
    return switch (task.desiredState()) {
      case RUNNING -> "should run";
      case COMPLETE -> "should run until its work is done";
      case SHUTDOWN, REMOVE -> "should not run";
      default -> "should get ready to start";
    };
  }

  private static String actualState(Task task, @Nullable Node node) {
    if (node == null || !isOutOfTouch(task, node)) {
      return state(task, node);
    }
    return "was last seen "
        + task.state().text()
        + " on "
        + node.hostname()
        + ", which is "
        + Obstacles.standing(node);
  }

  private static String state(Task task, @Nullable Node node) {
    String state = Sentences.verb(task.state(), true);
    if (node == null) {
      return state;
    }
    boolean waits = state.equals(Sentences.verb(TaskState.PENDING, true));
    return state + (waits ? ", assigned to " : " on ") + node.hostname();
  }

  private String doing(Task task, @Nullable Node node, WaitReasons waits) {
    if (task.state().isTerminal()) {
      return ended(task);
    } else if (node != null && node.status().state() != NodeState.READY) {
      return "the swarm is waiting for a report from " + node.hostname();
    } else if (!task.isDesiredAlive() || task.status().isStopping()) {
      return node == null ? "the swarm is removing it" : node.hostname() + " is stopping it";
    } else if (task.status().isServing()) {
      if (isInCrashLoop(task)) {
        return "the swarm is waiting to see whether it keeps running";
      }
      Service service = view.service(task.serviceId());
      return service == null || TaskTally.runs(view, service, task)
          ? "nothing is left to do"
          : "it will be replaced by a task with the current spec";
    }
    String start = waits.start(task);
    if (!start.isEmpty()) {
      return start;
    } else if (task.status().reason() instanceof Reason.NoSuitableNode) {
      return "it starts as soon as a node can run it";
    } else if (TaskWaits.isWaitingForQuota(task)) {
      return "it starts as soon as the quota has room for it";
    } else if (node == null) {
      return "the swarm is looking for a node";
    }
    return task.status().reason() != null && task.status().reason().isHold()
        ? "it starts as soon as nothing holds it back"
        : node.hostname() + " is starting it";
  }

  private String ended(Task task) {
    Task next =
        view.tasksIn(task.serviceId(), task.slot()).stream()
            .filter(other -> other.generation() > task.generation())
            .max(Comparator.comparingLong(Task::generation))
            .orElse(null);
    if (next != null) {
      Node node = next.nodeId() == null ? null : view.node(next.nodeId());
      return "task "
          + next.id().toString().substring(0, 12)
          + " has taken its place and "
          + state(next, node);
    }
    return task.isDesiredAlive() && task.state() != TaskState.COMPLETE
        ? "the swarm is about to replace it"
        : "nothing is left to do";
  }
}
