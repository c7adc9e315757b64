package io.swarm4j.internal.stacks;

import io.swarm4j.internal.runtime.ApplicationEngine.Survey;
import io.swarm4j.model.Dependency;
import io.swarm4j.model.Service;
import io.swarm4j.model.ServiceSpec;
import io.swarm4j.model.Task;
import io.swarm4j.model.TaskState;
import io.swarm4j.orchestrator.internal.Takeovers;
import io.swarm4j.store.State;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Turns a tag that now names another local image into a forced update. The images are compared on
 * the engine, so a spec stores no id, and containers of earlier versions are covered too.
 */
final class MovedTags {

  private MovedTags() {}

  /**
   * Returns the specs to deploy, with a higher counter of forced updates where a tag has moved.
   *
   * @param compared the names of the services that follow their tags
   */
  static List<ServiceSpec> apply(
      State state, List<ServiceSpec> specs, Set<String> compared, Survey survey) {
    Map<String, String> moved = new HashMap<>();
    specs.stream()
        .filter(spec -> compared.contains(spec.name()) && hasMoved(state, spec, survey))
        .forEach(spec -> moved.put(spec.name(), image(spec)));
    return specs.stream()
        .map(spec ->
            moved.containsKey(spec.name())
                    || (compared.contains(spec.name()) && awaitsMigration(spec, moved))
                ? forced(state, spec)
                : spec)
        .toList();
  }

  /**
   * Checks whether a service shares a moved tag with its migration. After a reboot, the service may
   * already run the new image, but it must start again when that migration has run.
   */
  private static boolean awaitsMigration(ServiceSpec spec, Map<String, String> moved) {
    return spec.task().dependsOn().stream()
        .filter(dependency -> dependency.condition() == Dependency.DependencyCondition.COMPLETED)
        .anyMatch(dependency -> image(spec).equals(moved.get(dependency.service())));
  }

  private static boolean hasMoved(State state, ServiceSpec asked, Survey survey) {
    Service service = state.serviceNamed(asked.name());
    String current = survey.imageOfName().get(image(asked));
    if (service == null || current == null || !image(service.spec()).equals(image(asked))) {
      return false;
    }
    boolean wasRolledBack =
        state.tasksOf(service.id()).stream()
            .filter(task -> task.specVersion() == service.abandonedVersion())
            .anyMatch(task -> current.equals(survey.imageOfTask().get(task.id())));
    // The tasks that an update is replacing anyway do not count.
    return !wasRolledBack
        && state.slotsOf(service.id()).stream()
            .flatMap(slot -> occupants(state.tasksIn(service.id(), slot)))
            .filter(task -> counter(state.specOf(task)) == counter(service.spec()))
            .filter(task -> image(state.specOf(task)).equals(image(asked)))
            .anyMatch(
                task -> !current.equals(survey.imageOfTask().getOrDefault(task.id(), current)));
  }

  /**
   * Returns the spec with a counter that also differs from that of an update that was rolled back.
   */
  private static ServiceSpec forced(State state, ServiceSpec asked) {
    Service service = state.serviceNamed(asked.name());
    if (service == null) {
      return asked;
    }
    ServiceSpec abandoned = service.specAt(service.abandonedVersion());
    long highest = Math.max(counter(service.spec()), abandoned == null ? 0 : counter(abandoned));
    return asked.withTask(asked.task().withForceUpdate(highest + 1));
  }

  private static String image(ServiceSpec spec) {
    return spec.task().container().image();
  }

  private static long counter(ServiceSpec spec) {
    return spec.task().forceUpdate();
  }

  /** Returns the tasks of a slot that should run, or else its last task. */
  private static Stream<Task> occupants(List<Task> slot) {
    return slot.stream().anyMatch(Task::isDesiredAlive)
        ? slot.stream().filter(Task::isDesiredAlive)
        : Stream.of(Takeovers.last(slot)).filter(last -> last.desiredState() == TaskState.SHUTDOWN);
  }
}
