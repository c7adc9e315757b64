package io.swarm4j.docker.internal.server;

import com.github.dockerjava.api.command.InspectContainerResponse;
import com.github.dockerjava.api.model.ContainerConfig;
import io.swarm4j.agent.internal.ImageVolumes;
import io.swarm4j.model.internal.FenceLabels;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Reads the volumes that the image of a container declares. */
final class DeclaredVolumes {
  private DeclaredVolumes() {}

  /**
   * Returns the normalized paths of the volumes in the configuration of an image or a container.
   */
  static Set<String> of(ContainerConfig config) {
    return Stream.ofNullable(config.getVolumes())
        .flatMap(volumes -> volumes.keySet().stream())
        .map(FenceLabels::normalized)
        .collect(Collectors.toSet());
  }

  /**
   * Returns the paths below a container's mounts at which its image declares a volume. The engine
   * has copied those paths to the container, so the image itself is not inspected.
   */
  static List<String> belowMounts(InspectContainerResponse container) {
    Map<String, ?> declared = container.getConfig().getVolumes();
    return declared == null || container.getMounts() == null
        ? List.of()
        : ImageVolumes.below(
            declared.keySet(),
            container.getMounts().stream()
                .flatMap(mount -> Stream.ofNullable(mount.getDestination()))
                .map(destination -> destination.getPath())
                .toList());
  }
}
