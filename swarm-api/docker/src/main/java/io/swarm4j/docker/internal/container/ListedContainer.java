package io.swarm4j.docker.internal.container;

import com.github.dockerjava.api.command.InspectImageResponse;
import com.github.dockerjava.api.command.ListContainersCmd;
import com.github.dockerjava.api.exception.NotFoundException;
import com.github.dockerjava.api.model.Container;
import com.github.dockerjava.api.model.ContainerConfig;
import com.github.dockerjava.api.model.ContainerMount;
import io.swarm4j.agent.TaskContext;
import io.swarm4j.model.ServiceId;
import io.swarm4j.model.TaskId;
import io.swarm4j.model.internal.FenceLabels;
import io.swarm4j.model.internal.ImageReference;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;

/** A container as the engine lists it. */
public record ListedContainer(Container listed) {
  /** Lists all running containers of an engine with one request. This method blocks. */
  public static List<ListedContainer> running(ContainerTools tools) {
    return tools.engine().calls().listContainersCmd().exec().stream()
        .map(ListedContainer::new)
        .toList();
  }

  /** Lists the containers that any node has created for a task, in any state. */
  public static List<ListedContainer> ofTasks(ContainerTools tools) {
    return all(
        tools.engine().calls().listContainersCmd().withLabelFilter(List.of(ContainerLabels.TASK)));
  }

  /** Lists the containers with the label of a service, in any state, newest first. */
  public static List<ListedContainer> ofService(ContainerTools tools, ServiceId service) {
    return withLabel(tools, ContainerLabels.SERVICE + "=" + service);
  }

  public static List<ListedContainer> withLabel(ContainerTools tools, String label) {
    return all(tools.engine().calls().listContainersCmd().withLabelFilter(List.of(label)));
  }

  /** Lists the containers in any state that mount one of some volumes. */
  public static List<ListedContainer> withVolumes(ContainerTools tools, List<String> volumes) {
    return all(tools.engine().calls().listContainersCmd().withFilter("volume", volumes));
  }

  public static Optional<ListedContainer> withId(ContainerTools tools, String id) {
    return all(tools.engine().calls().listContainersCmd().withIdFilter(List.of(id))).stream()
        .findFirst();
  }

  private static List<ListedContainer> all(ListContainersCmd command) {
    return command.withShowAll(true).exec().stream().map(ListedContainer::new).toList();
  }

  /** Returns the service and the slot that the labels name, such as {@code db.1}. */
  public String slot() {
    String name = ContainerLabels.name(labels());
    return ContainerLabels.serviceName(labels())
        + "."
        + name.replaceFirst(".*\\.([^.]+)\\.[^.]+$", "$1");
  }

  /** Checks whether the labels name a task's slot, also of an earlier service with that name. */
  public boolean isInSlotOf(TaskContext task) {
    return ContainerLabels.name(labels())
        .startsWith(ContainerNames.of(task).replaceFirst("[^.]+$", ""));
  }

  /** Returns the container's task, unless the container has merely inherited its labels. */
  public Optional<TaskId> ownTask() {
    return ContainerLabels.task(labels()).filter(task -> name().endsWith("." + task));
  }

  public boolean isPaused() {
    return "paused".equals(listed.getState());
  }

  public boolean hasExited() {
    return List.of("exited", "stopped", "dead").contains(String.valueOf(listed.getState()));
  }

  /** Checks whether the container has started, and is not known to have exited. */
  public boolean mayRun() {
    return !hasExited()
        && !List.of("created", "configured", "initialized", "removing")
            .contains(String.valueOf(listed.getState()));
  }

  public String imageId() {
    return listed.getImageId().replaceFirst("^(sha256:)?", "sha256:");
  }

  /** Returns a new map with the names of the container's volumes by their normalized paths. */
  public Map<String, String> volumes() {
    Map<String, String> volumes = new TreeMap<>();
    for (ContainerMount mount :
        Objects.requireNonNullElse(listed.getMounts(), List.<ContainerMount>of())) {
      if (mount.getName() != null && !mount.getName().isEmpty() && mount.getDestination() != null) {
        volumes.put(FenceLabels.normalized(mount.getDestination()), mount.getName());
      }
    }
    return volumes;
  }

  public String id() {
    return listed.getId();
  }

  public String name() {
    return ContainerNames.shown(listed.getNames()[0]);
  }

  public Map<String, String> labels() {
    return Objects.requireNonNullElse(listed.getLabels(), Map.of());
  }

  public List<ContainerMount> writtenMounts() {
    return Stream.ofNullable(listed.getMounts())
        .flatMap(List::stream)
        .filter(mount -> Boolean.TRUE.equals(mount.getRw()))
        .toList();
  }

  public Stream<String> writtenVolumes() {
    return writtenMounts().stream()
        .flatMap(mount -> Stream.ofNullable(mount.getName()))
        .filter(name -> !name.isEmpty());
  }

  /**
   * Checks whether the container has the label of a task, and has not inherited it through {@code
   * docker commit}. This asks the engine only if the container lacks the task's name.
   */
  public boolean runsTask(ContainerTools tools) {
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
  public ImageReference image(ContainerTools tools) {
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
  public boolean runs(List<String> command) {
    return Objects.requireNonNullElse(listed.getCommand(), "")
        .replace("'", "")
        .equals(String.join(" ", command).replace("'", ""));
  }
}
