package io.swarm4j.docker.internal.server;

import com.github.dockerjava.api.command.InspectContainerResponse;
import com.github.dockerjava.api.model.HostConfig;
import com.github.dockerjava.api.model.Volume;
import com.github.dockerjava.api.model.VolumesFrom;
import io.swarm4j.agent.TaskContext;
import io.swarm4j.agent.TaskContext.TaskFile;
import io.swarm4j.docker.internal.client.EngineConnection;
import io.swarm4j.docker.internal.container.ContainerNames;
import io.swarm4j.docker.internal.container.EngineContainers;
import io.swarm4j.docker.internal.container.FileArchives;
import io.swarm4j.model.ContainerSpec;
import io.swarm4j.model.Mount;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.BiFunction;
import java.util.stream.Collectors;

/**
 * Copies the secrets and configs of a task into its container, where {@link TaskFiles} cannot
 * provide them. The copies are on the engine's disk until the container is removed.
 *
 * <p>A file cannot be copied to a read-only place or into another mount. Such a file is copied into
 * an anonymous volume, and mounted from there. The engine accepts files only for a container, so a
 * container that never starts fills the volume and passes it on. The methods block.
 */
final class CopiedFiles {
  /** The path of the anonymous volume in the container. */
  static final String VOLUME = "/.swarm4j-files";

  private final EngineConnection engine;
  private final TaskContext task;
  private final Map<String, TaskFile> direct = new LinkedHashMap<>();
  private final Map<String, TaskFile> inVolume = new LinkedHashMap<>();

  CopiedFiles(EngineConnection engine, TaskContext task) {
    this.engine = engine;
    this.task = task;
    ContainerSpec spec = task.service().task().container();
    for (TaskFile file : task.files()) {
      if (spec.readOnly()
          || spec.mounts().stream()
              .anyMatch(
                  mount ->
                      (file.path() + "/").startsWith(mount.target().replaceFirst("/*$", "/")))) {
        inVolume.put(Integer.toString(inVolume.size()), file);
      } else {
        direct.put(file.path(), file);
      }
    }
  }

  /**
   * Creates the task's container with its files, and returns its id.
   *
   * @param labels the labels of the task's container, by which the node finds leftovers
   * @param create creates the container from further mounts and the containers whose volumes it
   *     takes
   */
  String create(
      Map<String, String> labels, BiFunction<List<Mount>, List<VolumesFrom>, String> create) {
    String id =
        inVolume.isEmpty() ? create.apply(List.of(), List.of()) : createWithVolume(labels, create);
    if (!direct.isEmpty()) {
      FileArchives.copy(engine, direct, id, "/");
    }
    return id;
  }

  private String createWithVolume(
      Map<String, String> labels, BiFunction<List<Mount>, List<VolumesFrom>, String> create) {
    EngineContainers containers = new EngineContainers(engine);
    String name = "files." + ContainerNames.of(task);
    containers.remove(name);
    String filler =
        containers.create(
            engine
                .create(task.service().task().container().image())
                .withName(name)
                .withLabels(labels)
                .withEntrypoint("none")
                .withVolumes(new Volume(VOLUME))
                .withHostConfig(HostConfig.newHostConfig().withNetworkMode("none")),
            Map.of());
    try {
      FileArchives.copy(engine, inVolume, filler, VOLUME);
      String folder =
          Objects.requireNonNull(containers.inspect(filler).getMounts()).stream()
              .filter(mount -> VOLUME.equals(String.valueOf(mount.getDestination())))
              .map(InspectContainerResponse.Mount::getSource)
              .findFirst()
              .orElseThrow();
      List<Mount> mounts = new ArrayList<>();
      inVolume.forEach(
          (copy, file) ->
              mounts.add(Mount.bind(folder + "/" + copy, file.path()).withReadOnly(true)));
      return create.apply(mounts, List.of(new VolumesFrom(filler)));
    } finally {
      containers.remove(filler); // The engine keeps a volume that another container has.
    }
  }

  /** Replaces files of a running container. The engine refuses that for files in the volume. */
  static void replace(EngineConnection engine, String container, List<TaskFile> files) {
    FileArchives.copy(
        engine,
        files.stream().collect(Collectors.toMap(TaskFile::path, file -> file)),
        container,
        "/");
  }
}
