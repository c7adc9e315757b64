package io.swarm4j.docker.internal.server;

import com.github.dockerjava.api.command.InspectContainerResponse;
import com.github.dockerjava.api.exception.DockerException;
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
import io.swarm4j.os.internal.Closeables;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.BiFunction;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Copies the secrets and configs of a task into its container, where {@link TaskFiles} cannot
 * provide them with their owners. The copies are on the engine's disk until the container is
 * removed.
 *
 * <p>A file cannot be copied to a read-only place or into another mount. Such a file is copied into
 * an anonymous volume, and mounted from there. The engine accepts files only for a container, so a
 * container that never starts fills the volume and passes it on. The methods block.
 */
final class CopiedFiles {
  /** The path of the anonymous volume in the container. */
  static final String VOLUME = "/.swarm4j-files";

  /** The paths at which the engine itself mounts something when it starts a container. */
  private static final List<String> ENGINE_MOUNTS =
      List.of("/dev", "/etc/hosts", "/etc/hostname", ResolverFile.PATH);

  private final EngineConnection engine;
  private final TaskContext task;
  private final Map<String, TaskFile> direct = new LinkedHashMap<>();
  private final Map<String, TaskFile> inVolume = new LinkedHashMap<>();

  CopiedFiles(EngineConnection engine, TaskContext task, List<Mount> mounts) {
    this.engine = engine;
    this.task = task;
    ContainerSpec spec = task.service().task().container();
    for (TaskFile file : task.files()) {
      // A copy would outlast the container in an image's volume that is kept. A file that changes
      // in place must be such a copy nevertheless.
      List<Mount> around = file.onChange().reachesRunningTasks() ? spec.mounts() : mounts;
      if (spec.readOnly()
          || Stream.concat(ENGINE_MOUNTS.stream(), around.stream().map(Mount::target))
              .anyMatch(mount ->
                  isBelow(file.path(), mount)
                      || isBelow(withoutLink(file.path()), withoutLink(mount)))) {
        inVolume.put(Integer.toString(inVolume.size()), file);
      } else {
        direct.put(file.path(), file);
      }
    }
  }

  private static boolean isBelow(String path, String folder) {
    return (path + "/").startsWith(folder.replaceFirst("/*$", "/"));
  }

  /** Resolves {@code /var/run}, which is a link to {@code /run} in most images. */
  private static String withoutLink(String path) {
    return path.replaceFirst("^/var/run(?=/|$)", "/run");
  }

  /**
   * Returns why a copy could not follow new versions in the running task, or an empty string if it
   * can.
   */
  String obstacleToChanges() {
    return inVolume.values().stream()
        .filter(file -> file.onChange().reachesRunningTasks())
        .findFirst()
        .map(file ->
            "a copy of "
                + file.path()
                + " in a read-only container or inside a mount could not follow its change policy "
                + file.onChange())
        .orElse("");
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
      try {
        FileArchives.copy(engine, direct, id, "/");
      } catch (DockerException refused) {
        Closeables.undoAfter(refused, () -> new EngineContainers(engine).remove(id));
        throw refused;
      }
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
      inVolume.forEach((copy, file) ->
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
