package io.swarm4j.internal.runtime;

import io.swarm4j.compose.Project;
import io.swarm4j.compose.Stack;
import io.swarm4j.model.Dependency;
import io.swarm4j.model.EngineOptions;
import io.swarm4j.model.ServiceSpec;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;

/** Orders the services of a stack as Compose does, because one image can be the base of another. */
public final class BuildOrder {

  private BuildOrder() {}

  /**
   * Returns the services in the order of the file, except that each follows its dependencies and
   * the services whose images are contexts of its build.
   */
  public static List<ServiceSpec> of(Stack stack) {
    Map<String, ServiceSpec> unvisited = new HashMap<>();
    stack.services().forEach(spec -> unvisited.put(spec.name(), spec));
    List<ServiceSpec> ordered = new ArrayList<>();
    Deque<Map.Entry<ServiceSpec, Iterator<String>>> path = new ArrayDeque<>();
    Iterator<String> roots = stack.services().stream().map(ServiceSpec::name).iterator();
    while (roots.hasNext() || !path.isEmpty()) {
      Iterator<String> next = path.isEmpty() ? roots : path.getLast().getValue();
      if (!next.hasNext()) {
        ordered.add(path.removeLast().getKey());
      } else {
        Optional.ofNullable(unvisited.remove(next.next()))
            .ifPresent(spec -> path.addLast(Map.entry(spec, predecessors(stack, spec).iterator())));
      }
    }
    return ordered;
  }

  private static Stream<String> predecessors(Stack stack, ServiceSpec spec) {
    return Stream.concat(
        spec.task().dependsOn().stream().map(Dependency::service),
        Stream.ofNullable(stack.project().images().get(spec.name()))
            .flatMap(image -> Stream.ofNullable(image.build()))
            .flatMap(build -> build.additionalContexts().values().stream())
            .flatMap(context -> Stream.ofNullable(EngineOptions.serviceOf(context))));
  }

  /**
   * Returns the sources of a stack's images, in which a context {@code service:NAME} names an
   * image.
   */
  public static Map<String, Project.Image> sources(Stack stack) {
    Map<String, String> images = new HashMap<>();
    stack
        .services()
        .forEach(spec ->
            images.put(
                "service:" + spec.name(), "docker-image://" + spec.task().container().image()));
    Map<String, Project.Image> sources = new HashMap<>(stack.project().images());
    sources.replaceAll((_, image) -> {
      Project.Build build = image.build();
      if (build == null) {
        return image;
      }
      Map<String, String> contexts = new TreeMap<>(build.additionalContexts());
      contexts.replaceAll((_, context) -> images.getOrDefault(context, context));
      return new Project.Image(
          image.pullPolicy(),
          image.isNamed(),
          new Project.Build(
              build.context(),
              build.dockerfile(),
              build.dockerfileInline(),
              build.target(),
              build.network(),
              build.args(),
              build.labels(),
              build.secrets(),
              contexts,
              build.noCache(),
              build.pull()));
    });
    return sources;
  }
}
