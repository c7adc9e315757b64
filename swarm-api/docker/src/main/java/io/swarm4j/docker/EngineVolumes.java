package io.swarm4j.docker;

import com.github.dockerjava.api.command.InspectVolumeResponse;
import com.github.dockerjava.api.exception.NotFoundException;
import com.github.dockerjava.api.model.Container;
import io.swarm4j.model.ScopeId;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Deletes volumes of an engine. Blocks. */
final class EngineVolumes {
  private EngineVolumes() {}

  /**
   * Deletes a volume, or with an empty name all of a scope. Fails while a container runs with one.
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
      String[] parts = volume.getName().split("_", 3); // see ContainerMounts
      if (name.isEmpty() || (parts.length == 3 && parts[2].equals(name))) {
        delete(engine, owner, volume.getName());
      }
    }
  }

  /** The containers of ended tasks are kept for their logs, and would hold the volume. */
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
      // as it is wanted
    }
  }
}
