package io.swarm4j.docker.internal.container;

import com.fasterxml.jackson.databind.JsonNode;
import io.swarm4j.agent.TaskContext;
import io.swarm4j.docker.internal.client.EngineConnection;
import io.swarm4j.docker.internal.client.EngineFailures;
import io.swarm4j.model.ContainerSpec;
import io.swarm4j.model.EngineOptions;
import io.swarm4j.model.Mount;
import io.swarm4j.model.Service;
import io.swarm4j.model.Task;
import io.swarm4j.model.internal.FenceLabels;
import io.swarm4j.store.View;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Finds the containers of the services whose namespaces or volumes a task uses. The methods block.
 *
 * @param views supplies the swarm's state, which is empty unless all nodes share this JVM
 */
public record OtherContainers(EngineConnection engine, Supplier<View> views) {

  /**
   * Replaces the namespace {@code service:NAME} by a running container of that service, and returns
   * any other value unchanged.
   *
   * @throws io.swarm4j.agent.TaskFailure if the service has no running container
   */
  public @Nullable String namespace(TaskContext task, String key, @Nullable String mode) {
    String service = EngineOptions.serviceOf(mode);
    return service == null
        ? mode
        : "container:" + first(task, key, service, "/containers/json?").path("Id").asText();
  }

  /** Returns the volumes of {@code volumes_from} that a task's spec does not replace. */
  public List<Mount> volumes(TaskContext task) {
    ContainerSpec spec = task.service().task().container();
    Map<String, Mount> byPath = new LinkedHashMap<>();
    for (String entry : spec.effectiveEngine().volumesFrom()) {
      for (JsonNode mount :
          first(task, "volumes_from", entry.split(":", 2)[0], "/containers/json?all=1&")
              .path("Mounts")) {
        String target = mount.path("Destination").asText();
        if (mount.path("Type").asText().equals("volume")) {
          byPath.put(
              FenceLabels.normalized(target),
              Mount.volume(mount.path("Name").asText(), target)
                  .withNoCopy(true)
                  .withReadOnly(entry.endsWith(":ro") || !mount.path("RW").asBoolean()));
        }
      }
    }
    spec.mounts().forEach(own -> byPath.remove(FenceLabels.normalized(own.target())));
    return List.copyOf(byPath.values());
  }

  /** Returns the newest container of a service's first slot that has one. */
  private JsonNode first(TaskContext task, String key, String name, String list) {
    View view = views.get();
    Service service = view.in(task.task().scope()).serviceNamed(name);
    return Stream.ofNullable(service)
        .flatMap(found ->
            engine.list(list, "label", ContainerLabels.SERVICE + "=" + found.id()).stream())
        .flatMap(container ->
            ContainerLabels.task(
                Map.of(
                    ContainerLabels.TASK,
                    container.path("Labels").path(ContainerLabels.TASK).asText()))
                .map(view::task)
                .map(owner -> Map.entry(owner, container))
                .stream())
        .min(
            Map.Entry.comparingByKey(
                Comparator.comparing(Task::slot)
                    .thenComparing(Task::generation, Comparator.reverseOrder())))
        .map(Map.Entry::getValue)
        .orElseThrow(() ->
            EngineFailures.startFailed(
                key
                    + " names the service "
                    + name
                    + ", which has no running container on this engine; name a service that keeps running"));
  }
}
