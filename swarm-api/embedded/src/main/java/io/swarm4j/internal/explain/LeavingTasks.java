package io.swarm4j.internal.explain;

import io.swarm4j.LeavingTask;
import io.swarm4j.LeavingTask.Stage;
import io.swarm4j.model.MovePolicy;
import io.swarm4j.model.MovePolicy.OnPlacementChange;
import io.swarm4j.model.Node;
import io.swarm4j.model.Node.Availability;
import io.swarm4j.model.Node.NodeState;
import io.swarm4j.model.NodeId;
import io.swarm4j.model.Reason;
import io.swarm4j.model.Service;
import io.swarm4j.model.Takeover;
import io.swarm4j.model.Task;
import io.swarm4j.model.TaskState;
import io.swarm4j.model.UpdatePolicy.UpdateOrder;
import io.swarm4j.model.internal.Disclosure;
import io.swarm4j.model.internal.GuestServices;
import io.swarm4j.model.internal.TaskEnds;
import io.swarm4j.model.internal.TaskWaits;
import io.swarm4j.orchestrator.internal.ServiceWrites;
import io.swarm4j.orchestrator.internal.Takeovers;
import io.swarm4j.scheduler.internal.Eligibility;
import io.swarm4j.store.View;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Reports the progress of the tasks that must leave a node, for example during a drain, and
 * explains what delays them.
 */
public final class LeavingTasks {
  private static final Comparator<Task> BY_SERVICE =
      Comparator.comparing(Task::serviceId).thenComparing(Task::slot).thenComparing(Task::id);

  private final View view;
  private final Eligibility eligibility;
  private final Obstacles obstacles;

  public LeavingTasks(View view, PlacementModels placement, Instant now) {
    this.view = view;
    this.eligibility = placement.eligibility();
    this.obstacles = new Obstacles(view, placement, now);
  }

  /** Returns whether a node has no tasks left, or no longer exists. */
  public static boolean isEmpty(View view, NodeId id) {
    Node node = view.node(id);
    return node == null
        || view.tasksOn(id).stream().noneMatch(task -> occupiesNode(view, node, task));
  }

  /**
   * Returns whether a task still occupies the node. Unassigned and terminated tasks do not count,
   * nor do the placeholder tasks of standalone containers. A task that was told to stop does not
   * count if its node is unreachable and cannot confirm the stop.
   */
  private static boolean occupiesNode(View view, Node node, Task task) {
    return !task.state().isBefore(TaskState.ASSIGNED)
        && !task.state().isTerminal()
        && (task.isDesiredAlive() || node.status().state() == NodeState.READY)
        && !GuestServices.isGuest(view.specOf(task));
  }

  /** Returns the progress of each task that must leave the node and is still on it. */
  public List<LeavingTask> from(Node node) {
    return view.tasksOn(node.id()).stream()
        .filter(task -> mustLeave(node, task))
        .sorted(BY_SERVICE)
        .map(task -> task.isDesiredAlive() ? leaving(task) : leaving(task, Stage.ENDING, "", ""))
        .toList();
  }

  /** Returns whether the node still has a task that must leave it. */
  public boolean isAnyOn(Node node) {
    return view.tasksOn(node.id()).stream().anyMatch(task -> mustLeave(node, task));
  }

  private boolean mustLeave(Node node, Task task) {
    Service service = view.service(task.serviceId());
    if (service == null || !occupiesNode(view, node, task)) {
      return false;
    } else if (!task.isDesiredAlive() || node.spec().availability() == Availability.DRAIN) {
      return true;
    }
    MovePolicy policy = MovePolicy.orDefault(service.spec().labels());
    Task successor = successor(task);
    return (successor != null && Objects.requireNonNull(successor.takeover()).isMove())
        || (policy.onPlacementChange() != OnPlacementChange.NEW_TASKS
            && !eligibility.tolerates(service.spec(), node));
  }

  private @Nullable Task successor(Task task) {
    List<Task> slot = view.tasksIn(task.serviceId(), task.slot());
    return slot.stream()
        .filter(other -> other.isDesiredAlive() && !other.state().isTerminal())
        .filter(other -> Takeovers.predecessors(slot, other).contains(task))
        .max(Comparator.comparingLong(Task::generation))
        .orElse(null);
  }

  private LeavingTask leaving(Task task, Stage stage, String to, String text) {
    return new LeavingTask(task.id(), view.qualifiedNameOf(task), stage, to, text);
  }

  private LeavingTask leaving(Task task) {
    Service service = Objects.requireNonNull(view.service(task.serviceId()), "it was there");
    Task next = successor(task);
    if (next == null) {
      return leaving(task, Stage.WAITING, "", reasonForNoSuccessor(service, task));
    } else if (TaskWaits.isWaitingForQuota(next)) {
      return leaving(task, Stage.WAITING, "", next.status().err());
    } else if (next.status().reason() instanceof Reason.NoSuitableNode) {
      // Explains why no node accepts the replacement task, but only if that task may run on any
      // node. If it is bound to one node, its own error message is more specific.
      String why = next.nodeId() == null ? obstacles.of(next) : "";
      return leaving(task, Stage.WAITING, "", why.isEmpty() ? next.status().err() : why);
    }
    Takeover takeover = Objects.requireNonNull(next.takeover());
    Node node = next.nodeId() == null ? null : view.node(next.nodeId());
    String to = node == null ? "" : node.hostname();
    if (!takeover.startsFirst() && next.state() == TaskState.READY) {
      if (!takeover.isMove() && ServiceWrites.isPaused(service)) {
        return leaving(
            task,
            Stage.WAITING,
            to,
            "the update of " + service.name() + " is paused (would help: continue it)");
      } else if (takeover.isMove() && Takeovers.spare(view, service) <= 0) {
        return leaving(task, Stage.WAITING, to, budget(service));
      }
    }
    return leaving(task, Stage.MOVING, to, "its successor is " + state(next));
  }

  private static String state(Task next) {
    return next.status().reason() instanceof Reason.AwaitingHealth health
        ? "starting: " + health.detail()
        : next.state().name().toLowerCase(Locale.ROOT);
  }

  private String budget(Service service) {
    int wanted = TaskTally.wanted(view, service, eligibility);
    int most = MovePolicy.orDefault(service.spec().labels()).maxMissing().of(wanted);
    return most == 0
        ? service.name()
            + " does not allow any task to be missing (would help: label"
            + " swarm4j.moves.max-missing=1)"
        : service.name()
            + " has reached its limit of missing tasks, "
            + most
            + " of "
            + wanted
            + " (would help: a higher swarm4j.moves.max-missing)";
  }

  /**
   * Returns a message that explains why no replacement has been created yet for a task that must
   * move off its node.
   */
  private String reasonForNoSuccessor(Service service, Task task) {
    Task failed =
        latest(
            task, other -> TaskEnds.isOwnFailure(other) && other.generation() > task.generation());
    if (failed != null) {
      return "its successor failed: "
          + Disclosure.summary(failed.status()).err()
          + "; the swarm will try again";
    }
    MovePolicy policy = MovePolicy.orDefault(service.spec().labels());
    if (policy.maxMissing().count() == 0
        && service.spec().effectiveUpdate().order() == UpdateOrder.STOP_FIRST) {
      return budget(service);
    }
    for (Task other : view.tasksOf(service.id())) {
      Task next = other.isDesiredAlive() && !other.equals(task) ? successor(other) : null;
      Node from = next == null || other.nodeId() == null ? null : view.node(other.nodeId());
      if (from != null) {
        return view.nameOf(other)
            + " has to leave "
            + from.hostname()
            + " first (would help: a higher swarm4j.moves.parallelism)";
      }
    }
    return "its move is about to begin";
  }

  private @Nullable Task latest(Task task, Predicate<Task> filter) {
    return view.tasksIn(task.serviceId(), task.slot()).stream()
        .filter(filter)
        .max(Comparator.comparingLong(Task::generation))
        .orElse(null);
  }
}
