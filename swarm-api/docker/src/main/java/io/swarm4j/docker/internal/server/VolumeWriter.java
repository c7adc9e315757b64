package io.swarm4j.docker.internal.server;

import com.github.dockerjava.api.model.ContainerConfig;
import io.swarm4j.agent.TaskContext;
import io.swarm4j.agent.internal.VolumeSharing;
import io.swarm4j.docker.internal.container.ContainerMounts;
import io.swarm4j.docker.internal.container.ContainerTools;
import io.swarm4j.model.ContainerSpec;
import io.swarm4j.model.Mount;
import io.swarm4j.model.internal.FenceLabels;
import io.swarm4j.model.internal.ImageReference;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A task of this node, as it is compared with the other writers of its named volumes.
 *
 * @param imageId the id of the task's image
 * @param entrypoint the effective entry point, from the spec or the image
 * @param arguments the effective arguments of the entry point
 * @param imageVolumes the paths that the image declares as a {@code VOLUME}
 */
record VolumeWriter(
    TaskContext task,
    VolumeSharing sharing,
    String imageId,
    List<String> entrypoint,
    List<String> arguments,
    Set<String> imageVolumes) {

  /** Describes a task from the configuration of its image, or from that of its container. */
  static VolumeWriter of(
      TaskContext task, VolumeSharing sharing, String imageId, @Nullable ContainerConfig config) {
    ContainerSpec spec = task.service().task().container();
    ContainerConfig image = Objects.requireNonNullElseGet(config, ContainerConfig::new);
    boolean replaced = !spec.command().isEmpty();
    return new VolumeWriter(
        task,
        sharing,
        imageId,
        replaced ? spec.command() : words(image.getEntrypoint()),
        replaced || !spec.args().isEmpty() ? spec.args() : words(image.getCmd()),
        DeclaredVolumes.of(image));
  }

  private static List<String> words(String @Nullable [] words) {
    return words == null ? List.of() : List.of(words);
  }

  /** Returns a task's mounts of named volumes, with the names that they have at the engine. */
  static Stream<Mount> namedVolumes(TaskContext task) {
    return ContainerMounts.of(task).stream()
        .filter(mount -> mount.type() == Mount.MountType.VOLUME)
        .filter(mount -> mount.source() != null && !mount.source().isEmpty());
  }

  static boolean writesAny(TaskContext task) {
    return namedVolumes(task).anyMatch(mount -> !mount.readOnly());
  }

  /** Returns the task's mounts of the volumes that it writes together with another container. */
  List<Mount> mountsSharedWith(ListedContainer other) {
    return namedVolumes(task)
        .filter(mount -> !mount.readOnly())
        .filter(mount -> other.writtenVolumes().anyMatch(name -> name.equals(mount.source())))
        .toList();
  }

  /** Checks whether another task writes to a named volume to which this task writes. */
  boolean sharesVolumeWith(TaskContext other) {
    return writtenVolumes(task).anyMatch(name -> writtenVolumes(other).anyMatch(name::equals));
  }

  private static Stream<String> writtenVolumes(TaskContext task) {
    return namedVolumes(task)
        .filter(mount -> !mount.readOnly())
        .map(mount -> Objects.requireNonNull(mount.source()));
  }

  boolean hasCommandOf(ListedContainer other, ContainerTools tools) {
    List<String> command =
        Stream.concat(entrypoint.stream(), arguments.stream()).dropWhile(String::isEmpty).toList();
    // Podman lists a container's arguments without its entry point.
    return other.runs(command) || (tools.engine().isPodman() && other.runs(arguments));
  }

  boolean hasImageOf(ListedContainer other, ContainerTools tools) {
    return hasImageIdOf(other)
        || qualified(image().tagged()).equals(qualified(other.image(tools).tagged()));
  }

  boolean hasRepositoryOf(ListedContainer other, ContainerTools tools) {
    return hasImageIdOf(other)
        || qualified(image().repository()).equals(qualified(other.image(tools).repository()));
  }

  private boolean hasImageIdOf(ListedContainer other) {
    return imageId.equals(other.listed().getImageId());
  }

  private ImageReference image() {
    return new ImageReference(task.service().task().container().image());
  }

  private static String qualified(String name) {
    return new ImageReference(name).qualified();
  }

  /** Checks whether the image or the service says that a mount holds a server's data. */
  boolean keepsDataIn(Mount mount) {
    return sharing.required() || imageVolumes.contains(FenceLabels.normalized(mount.target()));
  }
}
