package io.swarm4j.docker.internal.server;

import com.github.dockerjava.api.command.InspectImageResponse;
import com.github.dockerjava.api.exception.NotFoundException;
import com.github.dockerjava.api.model.Container;
import com.github.dockerjava.api.model.ContainerConfig;
import io.swarm4j.docker.internal.container.ContainerLabels;
import io.swarm4j.docker.internal.container.ContainerNames;
import io.swarm4j.docker.internal.container.ContainerTools;
import io.swarm4j.model.TaskId;
import io.swarm4j.model.internal.ImageReference;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;

/** A running container as the engine lists it. */
record ListedContainer(Container listed) {
  /** Lists all running containers of an engine with one request. This method blocks. */
  static List<ListedContainer> running(ContainerTools tools) {
    return tools.engine().calls().listContainersCmd().exec().stream()
        .map(ListedContainer::new)
        .toList();
  }

  String id() {
    return listed.getId();
  }

  String name() {
    return ContainerNames.shown(listed.getNames()[0]);
  }

  Map<String, String> labels() {
    return Objects.requireNonNullElse(listed.getLabels(), Map.of());
  }

  Stream<String> writtenVolumes() {
    return Stream.ofNullable(listed.getMounts())
        .flatMap(List::stream)
        .filter(mount -> Boolean.TRUE.equals(mount.getRw()))
        .flatMap(mount -> Stream.ofNullable(mount.getName()))
        .filter(name -> !name.isEmpty());
  }

  /**
   * Checks whether the container has the label of a task, and has not inherited it through {@code
   * docker commit}. This asks the engine only if the container lacks the task's name.
   */
  boolean runsTask(ContainerTools tools) {
    Optional<TaskId> task = ContainerLabels.task(labels());
    return task.isPresent()
        && (name().endsWith("." + task.get())
            || !task.equals(
                tools
                    .images()
                    .find(listed.getImageId())
                    .map(InspectImageResponse::getConfig)
                    .map(ContainerConfig::getLabels)
                    .flatMap(ContainerLabels::task)));
  }

  /**
   * Returns the image by the name with which the container was created. This asks the engine only
   * if that name has moved to another image, because the list then shows an id.
   */
  ImageReference image(ContainerTools tools) {
    String shown = listed.getImage();
    try {
      return new ImageReference(
          shown.equals(listed.getImageId())
              ? Objects.requireNonNullElse(
                  tools.onEngine().inspect(id()).getConfig().getImage(), shown)
              : shown);
    } catch (NotFoundException removed) {
      return new ImageReference(shown);
    }
  }

  /**
   * Checks whether the container runs a command. The list quotes the arguments that have spaces.
   */
  boolean runs(List<String> command) {
    return Objects.requireNonNullElse(listed.getCommand(), "")
        .replace("'", "")
        .equals(String.join(" ", command).replace("'", ""));
  }
}
