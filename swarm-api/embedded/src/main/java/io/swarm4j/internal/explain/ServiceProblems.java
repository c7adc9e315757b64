package io.swarm4j.internal.explain;

import io.swarm4j.Convergence.Problem;
import io.swarm4j.PortProblem;
import io.swarm4j.model.Node;
import io.swarm4j.model.Reason;
import io.swarm4j.model.Service;
import io.swarm4j.model.SlotKey;
import io.swarm4j.model.Task;
import io.swarm4j.model.TaskState;
import io.swarm4j.model.TaskStatus;
import io.swarm4j.model.internal.AddressTexts;
import io.swarm4j.model.internal.Durations;
import io.swarm4j.model.internal.RestartNotice;
import io.swarm4j.model.internal.TaskEnds;
import io.swarm4j.scheduler.Filter;
import io.swarm4j.scheduler.internal.Eligibility;
import io.swarm4j.store.View;
import io.swarm4j.store.internal.TaskErrors;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;

/** Collects the problems that keep a service or its tasks from reaching the desired state. */
public final class ServiceProblems {
  private final View view;
  private final Eligibility eligibility;
  private final Service service;
  private final Instant now;
  private final WaitReasons waits;
  private final List<Problem> found = new ArrayList<>();

  private ServiceProblems(View view, Service service, PlacementModels placement, Instant now) {
    this.view = view;
    this.eligibility = placement.eligibility();
    this.service = service;
    this.now = now;
    this.waits = new WaitReasons(view, placement, now);
  }

  /**
   * Returns all current problems of a service and its tasks.
   *
   * @param ports the service's published ports that could not be opened
   * @param steady how long a task must have been running before it counts as running
   */
  static List<Problem> of(
      View view,
      Service service,
      List<PortProblem> ports,
      PlacementModels placement,
      Instant now,
      Duration steady) {
    ServiceProblems troubles = new ServiceProblems(view, service, placement, now);
    List<SlotKey> slots = view.slotsOf(service.id());
    slots.sort(Comparator.naturalOrder());
    slots.forEach(slot -> troubles.slot(slot, steady));
    troubles.found.addAll(stopping(view, service));
    troubles.nodes();
    ports.forEach(port -> troubles.whole(TaskState.RUNNING, allocation(port), text(port)));
    return troubles.found;
  }

  /**
   * Returns a problem for each task that was told to stop and has not ended yet. Tasks on nodes
   * that are down are left out, because their end may never be reported.
   */
  static List<Problem> stopping(View view, Service service) {
    List<Problem> problems = new ArrayList<>();
    for (Task task : view.tasksOf(service.id())) {
      Node node = task.isDesiredAlive() || task.nodeId() == null ? null : view.node(task.nodeId());
      if (node != null
          && node.status().state() != Node.NodeState.DOWN
          && task.holdsNode()
          && !task.state().isBefore(TaskState.ASSIGNED)) {
        String text =
            task.status().isStopping()
                ? "it is stopping: " + task.status().err()
                : "it is stopping on node " + node.hostname();
        problems.add(
            new Problem(task.id(), view.nameOf(task), task.state(), task.status().reason(), text));
      }
    }
    return problems;
  }

  @SuppressWarnings("ReferenceEquality") // The task is an element of the same list.
  private void slot(SlotKey slot, Duration steady) {
    List<Task> tasks = view.tasksIn(service.id(), slot);
    if (service.spec().mode().isJob() && service.spec().effectiveJob().runsAtOnce()) {
      // Ignores the tasks of the job's earlier runs. This job runs once for each version of its
      // spec.
      tasks.removeIf(task -> task.specVersion() != service.specVersion());
    }
    tasks.sort(Comparator.comparingLong(Task::generation));
    boolean proven = false;
    Task failed = null;
    for (Task task : tasks) {
      boolean runs = task.isDesiredAlive() && TaskTally.runs(view, service, task);
      proven |= runs && !task.meta().updatedAt().plus(steady).isAfter(now);
      if (TaskEnds.isOwnFailure(task)) {
        failed = task;
      }
    }
    proven = proven && !TaskTally.stableAt(view, service, tasks, steady).isAfter(now);
    if (failed != null && !proven) {
      TaskStatus shown = TaskErrors.forExplanation(view, failed);
      add(
          failed.withStatus(shown),
          Sentences.clauses(WaitReasons.error(shown), checkOutput(failed)));
    }
    for (Task task : tasks) {
      if (task.isDesiredAlive() && task != failed && !task.state().isTerminal()) {
        if (!task.status().isServing()) {
          add(task, Sentences.clauses(waits.of(task), checkOutput(task), earlyExit(tasks, task)));
        } else if (!TaskTally.runs(view, service, task)) {
          add(task, superseded(task));
        } else if (!proven) {
          Duration life = Duration.between(task.meta().updatedAt(), now);
          add(task, "it started only " + Durations.rounded(life) + " ago");
        }
      }
    }
  }

  /**
   * Returns a remark if the task's predecessor exited successfully although the service is no job.
   * Such an exit is not a failure, so nothing else would explain why the slot keeps restarting.
   *
   * @param tasks the tasks of the slot, oldest first
   */
  private String earlyExit(List<Task> tasks, Task task) {
    int index = tasks.indexOf(task);
    boolean exited = index > 0 && tasks.get(index - 1).state() == TaskState.COMPLETE;
    return exited && !service.spec().mode().isJob()
        ? "the previous task exited with code 0, but the tasks of a service must keep running"
            + " (Java code can call JvmTask.awaitStop), or the service must be a job"
        : "";
  }

  private String checkOutput(Task task) {
    String output = TaskErrors.checkOutput(view, task);
    return output.isEmpty() ? "" : "its health check says: " + output;
  }

  private String superseded(Task task) {
    Node node = task.nodeId() == null ? null : view.node(task.nodeId());
    if (node != null && RestartNotice.isAway(node)) {
      return "its node " + node.hostname() + " is restarting";
    } else if (node != null && node.status().state() != Node.NodeState.READY) {
      boolean unknown = node.status().state() == Node.NodeState.UNKNOWN;
      return "its node "
          + node.hostname()
          + (unknown ? " has not reported yet" : " is not connected");
    }
    return node != null && task.slot() instanceof SlotKey.OnNode && Blockers.isPaused(node)
        ? "it keeps its old spec while node " + node.hostname() + " is paused; make the node active"
        : "it will be replaced by a task with the current spec";
  }

  private void add(Task task, String text) {
    found.add(
        new Problem(task.id(), view.nameOf(task), task.state(), task.status().reason(), text));
  }

  private void whole(TaskState state, Reason reason, String text) {
    found.add(new Problem(null, service.name(), state, reason, text));
  }

  /**
   * Adds a problem if a global service or job has no eligible node. Such a service has no task
   * whose status could report the reason.
   */
  private void nodes() {
    if (!service.spec().mode().isGlobal() || TaskTally.wanted(view, service, eligibility) > 0) {
      return;
    }
    List<Node> fit =
        view.nodes().stream()
            .filter(node -> Eligibility.CONSTRAINTS.allows(service.spec(), node))
            .toList();
    String text =
        fit.isEmpty()
            ? Obstacles.unsatisfied(service.spec().task().placement())
            : "no node can run it: "
                + String.join(
                    ", ",
                    fit.stream().map(node -> node.hostname() + " is " + obstacle(node)).toList());
    whole(TaskState.NEW, new Reason.NoSuitableNode(List.of()), text);
  }

  private String obstacle(Node node) {
    Filter filter = eligibility.rejectingFilter(service.spec(), node);
    return filter == null ? Obstacles.standing(node) : "rejected by the filter " + filter.name();
  }

  private static Reason allocation(PortProblem port) {
    return new Reason.Allocation("port " + port.address().getPort(), port.cause());
  }

  private static String text(PortProblem port) {
    return AddressTexts.of(port.address().getHostString(), port.address().getPort())
        + (port.node().isEmpty() ? "" : " of node " + port.node())
        + " does not answer: "
        + port.cause();
  }
}
