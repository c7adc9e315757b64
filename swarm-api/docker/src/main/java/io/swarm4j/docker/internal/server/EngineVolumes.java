package io.swarm4j.docker.internal.server;

import com.github.dockerjava.api.command.InspectVolumeResponse;
import com.github.dockerjava.api.exception.NotFoundException;
import com.github.dockerjava.api.model.Container;
import io.swarm4j.agent.Volumes;
import io.swarm4j.agent.internal.EngineVolumeNames;
import io.swarm4j.docker.internal.client.EngineConnection;
import io.swarm4j.docker.internal.container.ContainerLabels;
import io.swarm4j.model.ScopeId;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Deletes volumes from a container engine. The methods block. */
public final class EngineVolumes {
  private static final Logger LOG = LoggerFactory.getLogger(EngineVolumes.class);

  private EngineVolumes() {}

  /**
   * Lists the engine's named local volumes. Each result contains the volume's scope and the name by
   * which the services of that scope mount it.
   */
  public static List<Volumes.Held> held(EngineConnection engine) {
    return names(engine, "driver", "local").stream()
        .flatMap(name -> EngineVolumeNames.parse(name).stream())
        .toList();
  }

  private static List<String> names(EngineConnection engine, String filter, String value) {
    return Stream.ofNullable(
            engine.calls().listVolumesCmd().withFilter(filter, List.of(value)).exec().getVolumes())
        .flatMap(List::stream)
        .map(InspectVolumeResponse::getName)
        .toList();
  }

  /**
   * Deletes a volume. If {@code scope} is not null and {@code name} is empty, deletes all volumes
   * of that scope. The call fails if a running container uses one of the volumes.
   */
  public static void delete(
      EngineConnection engine, OwnedContainers owned, @Nullable ScopeId scope, String name) {
    if (scope == null) {
      delete(engine, owned, name);
      return;
    }
    for (String volume : names(engine, "name", scope.toString())) {
      if (EngineVolumeNames.parse(volume)
          .filter(
              held -> scope.equals(held.scope()) && (name.isEmpty() || held.name().equals(name)))
          .isPresent()) {
        delete(engine, owned, volume);
      }
    }
    if (name.isEmpty()) {
      // Only the label identifies the scope's anonymous volumes.
      names(engine, "label", ContainerLabels.SCOPE_ID + "=" + scope)
          .forEach(volume -> delete(engine, owned, volume));
    }
  }

  /**
   * Deletes a volume after removing this node's stopped containers that use it. Those containers
   * are normally kept for their logs, and would prevent the deletion. The volume of a plugin is
   * kept. The driver {@code local} never deletes the data of a share or a device.
   */
  private static void delete(EngineConnection engine, OwnedContainers owned, String volume) {
    try {
      String driver = engine.calls().inspectVolumeCmd(volume).exec().getDriver();
      if (!"local".equals(driver)) {
        LOG.warn(
            "volume={} is kept, because its driver {} may share the data with other nodes; to delete it, run docker volume rm on the engine",
            volume,
            driver);
        return;
      }
    } catch (NotFoundException gone) {
      return;
    }
    List<Container> ended =
        engine
            .calls()
            .listContainersCmd()
            .withShowAll(true)
            .withLabelFilter(List.of(ContainerLabels.OWNER))
            .withVolumeFilter(List.of(volume))
            .withStatusFilter(List.of("created", "exited", "dead"))
            .exec();
    ended.stream()
        .filter(container -> owned.isOwn(container.getLabels()))
        .forEach(container -> engine.calls().removeContainerCmd(container.getId()).exec());
    try {
      engine.calls().removeVolumeCmd(volume).exec();
    } catch (NotFoundException gone) {
      // The volume is already gone.
    }
  }
}
