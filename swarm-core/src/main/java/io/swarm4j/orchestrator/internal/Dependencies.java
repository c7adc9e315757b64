package io.swarm4j.orchestrator.internal;

import io.swarm4j.model.Dependency;
import io.swarm4j.model.Node;
import io.swarm4j.model.Reason;
import io.swarm4j.model.RestartPolicy.RestartCondition;
import io.swarm4j.model.Service;
import io.swarm4j.model.ServiceId;
import io.swarm4j.model.ServiceMode;
import io.swarm4j.model.ServiceSpec;
import io.swarm4j.model.SlotKey;
import io.swarm4j.model.Task;
import io.swarm4j.model.TaskState;
import io.swarm4j.model.internal.ComposeProject;
import io.swarm4j.model.internal.TaskEnds;
import io.swarm4j.model.internal.TaskWaits;
import io.swarm4j.store.State;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Evaluates the start-up dependencies between services.
 *
 * <p>A service counts as started or healthy as soon as one of its tasks is. It counts as completed
 * when all of its tasks have completed. A dependency on a service with zero replicas is always
 * satisfied.
 *
 * <p>A service of a {@link ComposeProject} follows the rules of Docker Compose. It counts as
 * started only after the runtime has started its containers, even if they have exited since, and
 * all of its replicas are awaited. While it is being recreated, only its new tasks count.
 */
final class Dependencies {
  private Dependencies() {}

  /**
   * Returns the first unsatisfied dependency of a task, or null if all its dependencies are
   * satisfied.
   */
  static @Nullable Dependency unmet(State state, Task task) {
    return unmet(state, task.scope(), state.specOf(task));
  }

  /**
   * Returns the first unsatisfied dependency of a spec in the given scope, or null if all its
   * dependencies are satisfied.
   */
  static @Nullable Dependency unmet(State state, String scope, ServiceSpec spec) {
    for (Dependency dependency : spec.task().dependsOn()) {
      State own = state.in(scope);
      if (!isMet(own, dependency)
          && !(ComposeProject.isOptional(spec, dependency) && hasFailed(own, dependency))) {
        return isRestartOfContainer(own, spec) ? null : dependency;
      }
    }
    return null;
  }

  /** Checks whether the service of a dependency has ended for good, or is unhealthy. */
  private static boolean hasFailed(State state, Dependency dependency) {
    Service service = state.serviceNamed(dependency.service());
    List<Task> tasks = service == null ? List.of() : state.tasksOf(service.id());
    return (!tasks.isEmpty() && tasks.stream().noneMatch(Task::isDesiredAlive))
        || (dependency.condition() == Dependency.DependencyCondition.HEALTHY
            && tasks.stream().anyMatch(ComposeProject::startsUnhealthy));
  }

  /**
   * Checks whether the restart policy starts a container of a Compose project again. An engine does
   * that without regard to the container's dependencies.
   */
  private static boolean isRestartOfContainer(State state, ServiceSpec spec) {
    if (!ComposeProject.isContainer(spec)
        || spec.mode().isJob()
        || spec.task().effectiveRestart().condition() == RestartCondition.NONE) {
      return false;
    }
    Service service = state.serviceNamed(spec.name());
    return service != null
        && state.tasksOf(service.id()).stream()
            .anyMatch(task -> hasStarted(task) && state.specOf(task).task().equals(spec.task()));
  }

  /** Checks whether the runtime has started the container of a task. */
  private static boolean hasStarted(Task task) {
    return task.status().container() != null
        || task.state() == TaskState.RUNNING
        || task.state() == TaskState.COMPLETE;
  }

  /**
   * Checks whether each replica of a service has a task that has reached a state, has ended, or
   * cannot be scheduled.
   */
  private static boolean hasNoLaggingReplica(
      State state, Service service, Predicate<Task> reached) {
    Predicate<Task> settled =
        reached.or(task -> task.state().isTerminal()).or(TaskWaits::isUnschedulable);
    return state.slotsOf(service.id()).stream()
        .allMatch(slot ->
            sinceLastLoss(state.tasksIn(service.id(), slot))
                .filter(task -> !isBeingRecreated(state, service, task))
                .anyMatch(settled));
  }

  /**
   * Checks whether an update is about to replace a task in the manner of Compose, which starts
   * dependents only afterwards. An update that the file configures may last long, and is not
   * awaited.
   */
  private static boolean isBeingRecreated(State state, Service service, Task task) {
    return service.spec().update() == null
        && !service.spec().mode().isJob()
        && !ServiceWrites.isPaused(service)
        && !ComposeProject.isContainer(service.spec())
        && task.desiredState() != TaskState.REMOVE
        && task.slot() instanceof SlotKey.Numbered
        && OutdatedTasks.isOutdated(state, service, task);
  }

  /**
   * Returns the tasks of a slot that are newer than its last reboot or similar loss, after which
   * services must start in order again. The slot of a lost node may get no further task.
   */
  private static Stream<Task> sinceLastLoss(List<Task> slot) {
    long loss =
        slot.stream()
            .filter(task -> TaskEnds.endedWithNode(task) && task.slot() instanceof SlotKey.Numbered)
            .mapToLong(Task::generation)
            .max()
            .orElse(Long.MIN_VALUE);
    return slot.stream().filter(task -> task.generation() > loss);
  }

  static boolean isMet(State state, Dependency dependency) {
    Service service = state.serviceNamed(dependency.service());
    return service != null && isMet(state, service, dependency.condition());
  }

  private static boolean isMet(
      State state, Service service, Dependency.DependencyCondition condition) {
    if (service.spec().mode() instanceof ServiceMode.Replicated all && all.replicas() == 0) {
      return true;
    }
    List<Task> tasks = state.tasksOf(service.id());
    if (ComposeProject.includes(service.spec())) {
      return isMetInProject(state, service, condition, tasks);
    }
    return switch (condition) {
      case STARTED ->
          tasks.stream()
              .map(Task::state)
              .anyMatch(now ->
                  now == TaskState.STARTING
                      || now == TaskState.RUNNING
                      || now == TaskState.COMPLETE);
      case HEALTHY -> tasks.stream().anyMatch(Dependencies::runs);
      case COMPLETED -> hasCompleted(state, service, tasks);
    };
  }

  private static boolean isMetInProject(
      State state, Service service, Dependency.DependencyCondition condition, List<Task> tasks) {
    return switch (condition) {
      case STARTED ->
          tasks.stream().anyMatch(Dependencies::hasStarted)
              && hasNoLaggingReplica(state, service, Dependencies::hasStarted);
      case HEALTHY ->
          (tasks.stream().anyMatch(Dependencies::runs)
                  && hasNoLaggingReplica(state, service, Dependencies::runs))
              || hasFinishedSetUp(tasks);
      case COMPLETED -> hasCompleted(state, service, tasks);
    };
  }

  private static boolean runs(Task task) {
    return task.isDesiredAlive() && task.state() == TaskState.RUNNING;
  }

  /**
   * Checks whether a service with Compose's meaning has been healthy, and has then exited for good,
   * as a service that creates certificates does. Its dependents must still be able to restart.
   */
  private static boolean hasFinishedSetUp(List<Task> tasks) {
    return tasks.stream().allMatch(task -> task.state().isTerminal())
        && tasks.stream()
            .filter(task -> task.state() == TaskState.COMPLETE)
            .map(task -> task.status().health())
            .anyMatch(health -> health != null && health.ready());
  }

  private static boolean hasCompleted(State state, Service service, List<Task> tasks) {
    if (service.spec().mode() instanceof ServiceMode.ReplicatedJob job) {
      return tasks.stream().filter(task -> isCompletionOf(service, task)).count()
          >= job.totalCompletions();
    }
    int wanted = service.spec().mode() instanceof ServiceMode.Replicated all ? all.replicas() : 1;
    List<SlotKey> slots = List.copyOf(state.slotsOf(service.id()));
    return slots.size() >= Math.max(1, wanted)
        && slots.stream()
            .allMatch(slot ->
                state.tasksIn(service.id(), slot).stream()
                    .filter(task -> isCurrent(state, service, task))
                    .anyMatch(task -> isCompletionOf(service, task)));
  }

  /** Checks whether a completion counts. Under Compose, a changed migration must run again. */
  private static boolean isCurrent(State state, Service service, Task task) {
    return !ComposeProject.includes(service.spec())
        || service.job() != null
        || !OutdatedTasks.isOutdated(state, service, task);
  }

  private static boolean isCompletionOf(Service service, Task task) {
    return task.state() == TaskState.COMPLETE
        && (service.job() == null || task.iteration() == service.job().iteration());
  }

  /** Returns the structured reason for a task that is waiting for the given dependency. */
  static Reason reason(Dependency unmet) {
    return new Reason.Waiting(unmet.service(), unmet.condition());
  }

  /** Returns the status message for a task that is waiting for the given dependency. */
  static String text(Dependency unmet) {
    return "waiting until service "
        + unmet.service()
        + " is "
        + unmet.condition().name().toLowerCase(Locale.ROOT);
  }

  /**
   * Checks whether a removed service must keep running until the services that depend on it have
   * stopped. Only dependents that were also removed, and that declare the dependency with {@code
   * stopInReverse}, are awaited.
   *
   * @param candidates the services for which {@link #stopsBeforeADependency} is true
   */
  static boolean isHeldByDependents(State state, Service service, Set<ServiceId> candidates) {
    State own = state.in(service.scope());
    for (ServiceId id : candidates) {
      Service dependent = own.service(id);
      if (dependent != null
          && asksToEndBefore(dependent, service)
          && state.tasksOf(dependent.id()).stream()
              .anyMatch(task -> isStillStopping(state, task))) {
        return true;
      }
    }
    return false;
  }

  /** Checks whether a service is removed and has a dependency with {@code stopInReverse}. */
  static boolean stopsBeforeADependency(Service service) {
    return service.isRemoved()
        && service.spec().task().dependsOn().stream().anyMatch(Dependency::stopInReverse);
  }

  private static boolean asksToEndBefore(Service dependent, Service service) {
    return dependent.spec().task().dependsOn().stream()
        .anyMatch(dependency ->
            dependency.stopInReverse() && dependency.service().equalsIgnoreCase(service.name()));
  }

  /** Checks whether a task has not terminated yet and is on a node that is not down. */
  private static boolean isStillStopping(State state, Task task) {
    Node node = task.nodeId() == null ? null : state.node(task.nodeId());
    return !task.state().isTerminal() && node != null && !LostTasks.includes(state, task, node);
  }
}
