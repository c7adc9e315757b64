package io.swarm4j.compose;

import io.swarm4j.model.Dependency;
import io.swarm4j.model.Fault.Code;
import io.swarm4j.model.RestartPolicy;
import io.swarm4j.model.ServiceMode;
import io.swarm4j.model.ServiceSpec;
import io.swarm4j.orchestrator.internal.DependencyCycle;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * The {@code depends_on} graph of a compose file, including its invalid services. Services are
 * identified by their names without the stack's prefix.
 */
final class StartOrder {
  private final Map<String, List<String>> dependencies = new LinkedHashMap<>();
  private final Map<String, Value> places = new HashMap<>();

  /** Records that {@code service} depends on the service {@code wanted}. */
  void add(String service, String wanted, Value at) {
    dependencies.computeIfAbsent(service, _ -> new ArrayList<>()).add(wanted);
    places.putIfAbsent(service, at);
  }

  /**
   * Checks the dependencies between the services, and modifies the specs in the given map.
   *
   * <p>Cyclic dependencies are reported and removed. A dependency on a service with zero replicas
   * causes a warning. If another service waits for a service to complete, the awaited service by
   * default restarts only on failure.
   *
   * @param services the specs, keyed by service name without the stack's prefix
   */
  void checkAndAdjust(Map<String, ServiceSpec> services) {
    runOnce(services);
    Set<String> circular = circular();
    if (!circular.isEmpty()) {
      reportCycles(circular);
      Set<String> names =
          circular.stream()
              .map(services::get)
              .filter(Objects::nonNull)
              .map(ServiceSpec::name)
              .collect(Collectors.toSet());
      circular.forEach(name -> services.computeIfPresent(name, (_, spec) -> without(spec, names)));
    }
    dependencies.forEach((service, wanted) ->
        wanted.stream()
            .filter(name -> wantsNoTasks(services.get(name)))
            .forEach(name -> warnOfZeroReplicas(service, name)));
  }

  /**
   * Sets the restart condition to {@code on-failure} for each service that another service waits
   * for to complete. Jobs and services with their own restart policy are left unchanged.
   */
  private static void runOnce(Map<String, ServiceSpec> services) {
    Set<String> awaited =
        services.values().stream()
            .flatMap(spec -> spec.task().dependsOn().stream())
            .filter(
                dependency -> dependency.condition() == Dependency.DependencyCondition.COMPLETED)
            .map(Dependency::service)
            .collect(Collectors.toSet());
    RestartPolicy untilDone =
        RestartPolicy.builder().condition(RestartPolicy.RestartCondition.ON_FAILURE).build();
    services.replaceAll((_, spec) ->
        awaited.contains(spec.name()) && !spec.mode().isJob() && spec.task().restart() == null
            ? spec.withTask(spec.task().withRestart(untilDone))
            : spec);
  }

  private static boolean wantsNoTasks(@Nullable ServiceSpec spec) {
    return spec != null
        && spec.mode() instanceof ServiceMode.Replicated replicated
        && replicated.replicas() == 0;
  }

  private void warnOfZeroReplicas(String service, String wanted) {
    place(service)
        .warn("service '" + wanted + "' has 0 replicas: other services do not wait for it");
  }

  private Value place(String service) {
    return Objects.requireNonNull(places.get(service));
  }

  private void reportCycles(Set<String> circular) {
    Set<String> done = new HashSet<>();
    for (String start : circular) {
      List<String> cycle = DependencyCycle.from(start, dependencies, done);
      if (!cycle.isEmpty()) {
        place(cycle.getFirst())
            .rejectInProject(
                Code.CONTRADICTION,
                "",
                "services wait for each other: "
                    + String.join(" -> ", cycle)
                    + "; remove one of these dependencies");
      }
    }
  }

  private static ServiceSpec without(ServiceSpec spec, Set<String> names) {
    List<Dependency> kept =
        spec.task().dependsOn().stream()
            .filter(dependency -> !names.contains(dependency.service()))
            .toList();
    return spec.withTask(spec.task().withDependsOn(kept));
  }

  /**
   * Returns the services that are part of a dependency cycle or lie on a path between two cycles.
   */
  private Set<String> circular() {
    Map<String, List<String>> wanted = trimmed(dependencies);
    Map<String, List<String>> reversed = new LinkedHashMap<>();
    wanted.forEach((service, others) ->
        others.stream()
            .filter(wanted::containsKey)
            .forEach(
                other -> reversed.computeIfAbsent(other, _ -> new ArrayList<>()).add(service)));
    Set<String> circular = new LinkedHashSet<>(wanted.keySet());
    circular.retainAll(trimmed(reversed).keySet());
    return circular;
  }

  /**
   * Returns the subgraph of the nodes from which a cycle can be reached. It is computed by
   * repeatedly removing the nodes without outgoing edges.
   */
  private static Map<String, List<String>> trimmed(Map<String, List<String>> graph) {
    Map<String, Integer> open = new HashMap<>();
    Map<String, List<String>> sources = new HashMap<>();
    Deque<String> ends = new ArrayDeque<>();
    graph.forEach((node, targets) -> {
      open.put(node, targets.size());
      for (String target : targets) {
        sources.computeIfAbsent(target, _ -> new ArrayList<>()).add(node);
        if (!graph.containsKey(target)) {
          ends.add(target);
        }
      }
    });
    Set<String> trimmed = new HashSet<>();
    while (!ends.isEmpty()) {
      String end = ends.remove();
      if (trimmed.add(end)) {
        for (String source : sources.getOrDefault(end, List.of())) {
          if (open.merge(source, -1, Integer::sum) == 0) {
            ends.add(source);
          }
        }
      }
    }
    Map<String, List<String>> rest = new LinkedHashMap<>(graph);
    rest.keySet().removeAll(trimmed);
    return rest;
  }
}
