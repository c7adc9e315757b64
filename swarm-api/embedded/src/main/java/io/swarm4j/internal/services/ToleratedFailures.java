package io.swarm4j.internal.services;

import io.swarm4j.Convergence;
import io.swarm4j.model.Dependency;
import io.swarm4j.model.Dependency.DependencyCondition;
import io.swarm4j.model.Service;
import io.swarm4j.model.Task;
import io.swarm4j.model.internal.ComposeProject;
import io.swarm4j.store.View;
import java.util.List;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Recognizes the failed services that do not fail the wait for a stack, because {@code docker
 * compose up} would go on without them.
 */
final class ToleratedFailures {
  private static final Logger LOG = LoggerFactory.getLogger(ToleratedFailures.class);

  private ToleratedFailures() {}

  /**
   * Returns a warning if the stack counts as ready although the service has failed, and otherwise
   * an empty string.
   *
   * @param outcome the result of waiting for the service alone, or null if it is still pending
   */
  static String warning(View view, Service service, @Nullable Convergence outcome) {
    if (outcome instanceof Convergence.Paused
        && service.updateStatus() == null
        && isOnlyOptional(view, service)) {
      return "service "
          + service.name()
          + " has failed; the stack runs without it, because it is not required";
    } else if (outcome == null
        && ComposeProject.isContainer(service.spec())
        && hasNeverBeenHealthy(view.tasksOf(service.id()))
        && !isRequired(view, service, each -> each.condition() != DependencyCondition.STARTED)) {
      return "service "
          + service.name()
          + " is unhealthy, but no other service requires its health; correct its health check";
    }
    return "";
  }

  /**
   * Checks whether all tasks run, are unhealthy and have no healthy predecessor. A service that was
   * healthy before a fault is awaited, because it is likely to recover.
   */
  private static boolean hasNeverBeenHealthy(List<Task> tasks) {
    return tasks.stream().anyMatch(ComposeProject::startsUnhealthy)
        && tasks.stream().filter(Task::isDesiredAlive).allMatch(ComposeProject::startsUnhealthy)
        && tasks.stream()
            .map(task -> task.status().health())
            .noneMatch(health -> health != null && health.ready());
  }

  private static boolean isOnlyOptional(View view, Service service) {
    return view.in(service.scope()).services().stream()
            .flatMap(other -> other.spec().task().dependsOn().stream())
            .anyMatch(dependency -> dependency.service().equals(service.name()))
        && !isRequired(view, service, _ -> true);
  }

  private static boolean isRequired(View view, Service service, Predicate<Dependency> kind) {
    return view.in(service.scope()).services().stream()
        .anyMatch(other ->
            other.spec().task().dependsOn().stream()
                .filter(dependency -> dependency.service().equals(service.name()))
                .filter(kind)
                .anyMatch(dependency -> !ComposeProject.isOptional(other.spec(), dependency)));
  }

  /** Logs a warning. A test without a logger gets the warning of a container on its output. */
  static void report(Service service, String warning) {
    if (LOG.isWarnEnabled() || !ComposeProject.isContainer(service.spec())) {
      LOG.warn("{}", warning);
    } else {
      System.err.println("swarm4j: warning: " + warning);
    }
  }
}
