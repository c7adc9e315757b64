package io.swarm4j.internal.explain;

import io.swarm4j.model.Dependency;
import io.swarm4j.model.JobRun;
import io.swarm4j.model.JobStatus;
import io.swarm4j.model.Node;
import io.swarm4j.model.Node.Availability;
import io.swarm4j.model.Reason;
import io.swarm4j.model.RestartPolicy.RestartCondition;
import io.swarm4j.model.Service;
import io.swarm4j.model.ServiceId;
import io.swarm4j.model.SlotKey;
import io.swarm4j.model.Task;
import io.swarm4j.model.TaskState;
import io.swarm4j.model.internal.ComposeProject;
import io.swarm4j.orchestrator.internal.DependencyGate;
import io.swarm4j.orchestrator.internal.OutdatedTasks;
import io.swarm4j.orchestrator.internal.ServiceWrites;
import io.swarm4j.scheduler.internal.BalancingMoves;
import io.swarm4j.scheduler.internal.Eligibility;
import io.swarm4j.store.View;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.BiFunction;

/**
 * Finds external causes that block a service from converging until a user intervenes, namely failed
 * dependencies and paused nodes.
 */
final class Blockers {
  private final Eligibility eligibility;

  Blockers(Eligibility eligibility) {
    this.eligibility = eligibility;
  }

  /**
   * Explains why a service's tasks cannot start if one of its dependencies has failed permanently.
   * Returns an empty string if the tasks wait for no such dependency.
   */
  String failedDependency(View view, Service service) {
    return blockedDependency(view, service, this::failure, new HashSet<>());
  }

  /**
   * Returns an explanation if the service's tasks wait for a paused node, directly or through a
   * dependency, or an empty string otherwise.
   */
  String pause(View view, Service service) {
    if (view.nodes().stream().noneMatch(Blockers::isPaused)) {
      return "";
    }
    String dependency = blockedDependency(view, service, this::pausedNodes, new HashSet<>());
    return dependency.isEmpty() ? pausedNodes(view, service) : dependency;
  }

  private static String blockedDependency(
      View view, Service service, BiFunction<View, Service, String> cause, Set<ServiceId> seen) {
    if (service.spec().task().dependsOn().isEmpty()
        || !seen.add(service.id())
        || !waits(view, service)) {
      return "";
    }
    for (Dependency dependency : service.spec().task().dependsOn()) {
      View own = view.in(service.scope());
      Service other = own.serviceNamed(dependency.service());
      if (other == null
          || ComposeProject.isOptional(service.spec(), dependency)
          || DependencyGate.isMet(own, dependency)) {
        continue;
      }
      String direct = cause.apply(view, other);
      String failure = direct.isEmpty() ? blockedDependency(view, other, cause, seen) : direct;
      if (!failure.isEmpty()) {
        return "it depends on " + dependency.service() + ": " + failure;
      }
    }
    return "";
  }

  private static boolean waits(View view, Service service) {
    return view.tasksOf(service.id()).stream()
        .anyMatch(task -> task.desiredState() == TaskState.READY);
  }

  private String failure(View view, Service service) {
    JobStatus job = service.job();
    JobRun last = job == null || job.specVersion() != service.specVersion() ? null : job.latest();
    if (last != null
        && last.state() != JobRun.State.RUNNING
        && last.state() != JobRun.State.COMPLETED
        && service.spec().effectiveJob().schedule() == null) {
      return "run " + last.iteration() + " failed, " + last.message();
    }
    if (ServiceWrites.hasFailed(service)) {
      return "its update is paused";
    }
    if (service.spec().task().effectiveRestart().condition() == RestartCondition.NONE
        && view.tasksOf(service.id()).stream().anyMatch(ComposeProject::startsUnhealthy)) {
      return "it is unhealthy";
    }
    if (!service.spec().mode().isJob()
        && !TaskTally.isChanging(view, service)
        && TaskTally.of(view, service, Duration.ZERO, eligibility).isGivenUp()) {
      return Convergences.givenUp(view, service);
    }
    return "";
  }

  /**
   * Returns an explanation if all remaining work of the service is blocked by paused nodes, or an
   * empty string otherwise.
   */
  private String pausedNodes(View view, Service service) {
    Set<String> paused = new TreeSet<>();
    for (Node node : view.nodes()) {
      if (isPaused(node) && eligibility.allows(service.spec(), node)) {
        paused.add(node.hostname());
      }
    }
    if (paused.isEmpty()) {
      return "";
    }
    boolean others =
        view.nodes().stream()
            .filter(node -> node.spec().availability() == Availability.ACTIVE)
            .anyMatch(node -> eligibility.allows(service.spec(), node));
    boolean global = service.spec().mode().isGlobal();
    if (others && (!global || BalancingMoves.isRollingOut(service))) {
      return "";
    }
    List<Task> behind = behind(view, service);
    boolean nowhere =
        global
            && !others
            && !service.spec().mode().isJob()
            && TaskTally.wanted(view, service, eligibility) == 0;
    if (behind.isEmpty()
        ? !nowhere
        : !behind.stream().allMatch(task -> isStuck(view, service, task))) {
      return "";
    }
    return "it waits for the paused "
        + (paused.size() == 1 ? "node " : "nodes ")
        + String.join(", ", paused);
  }

  private static List<Task> behind(View view, Service service) {
    return view.tasksOf(service.id()).stream()
        .filter(task -> task.isDesiredAlive() && !task.state().isTerminal())
        .filter(task -> !TaskTally.runs(view, service, task))
        .toList();
  }

  /**
   * Returns whether a task is blocked because the nodes on which it could run are paused. This
   * applies to a task that is waiting for a node, and to an outdated task whose replacement would
   * need a node.
   */
  private static boolean isStuck(View view, Service service, Task task) {
    Node own = task.slot() instanceof SlotKey.OnNode on ? view.node(on.node()) : null;
    return (own == null || isPaused(own))
        && (task.status().reason() instanceof Reason.NoSuitableNode
            || (!service.spec().mode().isJob() && OutdatedTasks.isOutdated(view, service, task)));
  }

  static boolean isPaused(Node node) {
    return node.spec().availability() == Availability.PAUSE && !node.mustBeEmpty();
  }
}
