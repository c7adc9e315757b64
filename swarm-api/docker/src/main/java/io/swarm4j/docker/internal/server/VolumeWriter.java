package io.swarm4j.docker.internal.server;

import com.github.dockerjava.api.model.ContainerConfig;
import io.swarm4j.agent.TaskContext;
import io.swarm4j.agent.TaskFailure;
import io.swarm4j.agent.internal.DataUse;
import io.swarm4j.agent.internal.VolumeSharing;
import io.swarm4j.docker.internal.container.ContainerMounts;
import io.swarm4j.docker.internal.container.ContainerTools;
import io.swarm4j.docker.internal.container.ListedContainer;
import io.swarm4j.model.ContainerSpec;
import io.swarm4j.model.Mount;
import io.swarm4j.model.Reason;
import io.swarm4j.model.internal.ComposeProject;
import io.swarm4j.model.internal.FenceLabels;
import io.swarm4j.model.internal.ImageReference;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A task of this node with its image, as it is compared with the other writers of its data.
 *
 * @param imageId the id of the task's image
 * @param image the configuration of that image
 */
record VolumeWriter(
    TaskContext task, VolumeSharing sharing, String imageId, ContainerConfig image) {

  private ContainerSpec spec() {
    return task.service().task().container();
  }

  private List<String> entrypoint() {
    return spec().command().isEmpty() ? words(image.getEntrypoint()) : spec().command();
  }

  private List<String> arguments() {
    return spec().command().isEmpty() && spec().args().isEmpty()
        ? words(image.getCmd())
        : spec().args();
  }

  static List<String> words(String @Nullable [] words) {
    return words == null ? List.of() : List.of(words);
  }

  String program() {
    return DataUse.program(entrypoint(), arguments(), words(image.getCmd()));
  }

  /** Returns the normalized paths that the image declares as a {@code VOLUME}. */
  Set<String> declared() {
    return Stream.ofNullable(image.getVolumes())
        .flatMap(volumes -> volumes.keySet().stream())
        .map(FenceLabels::normalized)
        .collect(Collectors.toSet());
  }

  /**
   * Fails the task if its image keeps data in a folder of which a confined compose file has made a
   * read-only copy.
   */
  void requireNoCopiedData() {
    for (String folder :
        task.service().labels().getOrDefault(ComposeProject.COPIES_LABEL, "").lines().toList()) {
      if (declared().stream().anyMatch(path -> (path + "/").startsWith(folder + "/"))) {
        String text =
            "the image keeps its data in "
                + folder
                + ", but the task would get a read-only copy of a folder there; mount a named volume instead, or add :ro if nothing writes there";
        throw new TaskFailure(new Reason.StartFailed(text), text);
      }
    }
  }

  /** Returns a task's mounts of named volumes, with the names that they have at the engine. */
  static Stream<Mount> namedVolumes(TaskContext task) {
    return ContainerMounts.of(task).stream()
        .filter(mount -> mount.type() == Mount.MountType.VOLUME)
        .filter(UnnamedVolumes::hasSource);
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

  /** Checks whether another container has the task's image and exactly the task's command. */
  boolean isCopiedBy(ListedContainer other, ContainerTools tools) {
    List<String> command =
        Stream.concat(entrypoint().stream(), arguments().stream())
            .dropWhile(String::isEmpty)
            .toList();
    // Podman lists a container's arguments without its entry point.
    return (other.runs(command) || (tools.engine().isPodman() && other.runs(arguments())))
        && (imageId.equals(other.listed().getImageId())
            || qualified(new ImageReference(spec().image())).equals(qualified(other.image(tools))));
  }

  private static String qualified(ImageReference image) {
    return new ImageReference(image.tagged()).qualified();
  }
}
