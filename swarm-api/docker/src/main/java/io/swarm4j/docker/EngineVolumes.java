package io.swarm4j.docker;

import com.github.dockerjava.api.command.InspectVolumeResponse;
import com.github.dockerjava.api.exception.NotFoundException;
import com.github.dockerjava.api.model.Container;
import io.swarm4j.model.ScopeId;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Deletes volumes from a container engine. The methods block. */
final class EngineVolumes {
  private EngineVolumes() {}

  /**
   * Deletes a volume. If {@code scope} is not null and {@code name} is empty, deletes all volumes
   * of that scope. The call fails if a running container uses one of the volumes.
   */
  static void delete(EngineConnection engine, String owner, @Nullable ScopeId scope, String name) {
    if (scope == null) {
      delete(engine, owner, name);
      return;
    }
    List<InspectVolumeResponse> found =
        engine
            .calls()
            .listVolumesCmd()
            .withFilter("label", List.of(ContainerLabels.SCOPE_ID + "=" + scope))
            .exec()
            .getVolumes();
    for (InspectVolumeResponse volume : found == null ? List.<InspectVolumeResponse>of() : found) {
      // The name has the form <scope>_<scope id>_<name> (see ContainerMounts).
      String[] parts = volume.getName().split("_", 3);
      if (name.isEmpty() || (parts.length == 3 && parts[2].equals(name))) {
        delete(engine, owner, volume.getName());
      }
    }
  }

  /**
   * Deletes a volume after removing this node's stopped containers that use it. Those containers
   * are normally kept for their logs, and would prevent the deletion.
   */
  private static void delete(EngineConnection engine, String owner, String volume) {
    List<Container> ended =
        engine
            .calls()
            .listContainersCmd()
            .withShowAll(true)
            .withLabelFilter(ContainerLabels.of(owner))
            .withVolumeFilter(List.of(volume))
            .withStatusFilter(List.of("created", "exited", "dead"))
            .exec();
    ended.forEach(container -> engine.calls().removeContainerCmd(container.getId()).exec());
    try {
      engine.calls().removeVolumeCmd(volume).exec();
    } catch (NotFoundException gone) {
      // The volume is already gone.
    }
  }
}
