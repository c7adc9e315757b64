package io.swarm4j.docker.internal.server;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.github.dockerjava.api.exception.NotFoundException;
import io.swarm4j.agent.internal.LeaseGuard;
import io.swarm4j.docker.internal.container.ContainerLabels;
import io.swarm4j.docker.internal.container.ContainerTools;
import io.swarm4j.os.internal.MarkedProcesses;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Kills the fenced containers that the engine has forgotten while the node had no process, as it
 * does after a change of its image store. The node would otherwise report their tasks as gone.
 *
 * <p>Such a container is found by its guard. If the guard has died too, the container is found by
 * the description that Docker keeps in the container's folder. The methods block.
 */
final class ForgottenContainers {
  private static final Logger LOG = LoggerFactory.getLogger(ForgottenContainers.class);

  private ForgottenContainers() {}

  /**
   * Kills the forgotten containers, and waits until their processes have ended.
   *
   * @param isOwn checks whether a container's labels name this node
   */
  static void kill(ContainerTools tools, Predicate<Map<String, String>> isOwn)
      throws InterruptedException {
    if (tools.description().process() == 0) {
      return;
    }
    String root = tools.description().identity().root();
    Set<MarkedProcesses> suspects = new LinkedHashSet<>();
    for (MarkedProcesses container : LeaseGuard.guardedContainers()) {
      // An engine inside a container can have a root of the same name, whose folders are not here.
      if (container.folder().startsWith(root + "/")
          && Files.isDirectory(Path.of(container.folder()))) {
        suspects.add(container);
      }
    }
    // The engine knows a container before it starts a process, so the kernel must be asked first.
    fencedTasksIn(Path.of(root), isOwn).stream()
        .filter(MarkedProcesses::exist)
        .forEach(suspects::add);
    for (MarkedProcesses container : suspects) {
      try {
        tools.onEngine().inspect(container.mark());
      } catch (NotFoundException forgotten) {
        LOG.warn(
            "container={} of a fenced task is unknown to the engine, so its processes are killed",
            container.mark());
        ContainerFence.killAll(container);
        LeaseGuard.dismissAll(container);
      }
    }
  }

  /** Returns the containers of this node's fenced tasks that have a folder below Docker's root. */
  static List<MarkedProcesses> fencedTasksIn(Path root, Predicate<Map<String, String>> isOwn) {
    ObjectMapper json = new ObjectMapper();
    try (Stream<Path> folders = Files.list(root.resolve("containers"))) {
      return folders
          .filter(folder -> isFencedTask(json, folder, isOwn))
          .map(each -> MarkedProcesses.ofContainer(each.getFileName().toString(), each.toString()))
          .toList();
    } catch (IOException | UncheckedIOException otherLayout) {
      LOG.debug("the engine has no folders of containers in {}", root, otherLayout);
      return List.of();
    }
  }

  private static boolean isFencedTask(
      ObjectMapper json, Path folder, Predicate<Map<String, String>> isOwn) {
    JsonNode container;
    try {
      container = json.readTree(folder.resolve("config.v2.json").toFile());
    } catch (IOException unreadable) {
      LOG.debug("the folder {} describes no container", folder, unreadable);
      return false;
    }
    JsonNode config = container.path("Config");
    Map<String, String> labels = new HashMap<>();
    JsonNode stored = config.path("Labels");
    stored.fieldNames().forEachRemaining(name -> labels.put(name, stored.path(name).asText()));
    boolean fenced = false;
    for (JsonNode variable : config.path("Env")) {
      fenced |= ContainerFence.isToken(variable.asText());
    }
    // A copy of a task's container has its labels and its environment, but not its name.
    String name = container.path("Name").asText();
    return fenced
        && container.path("ID").asText().equals(folder.getFileName().toString())
        && isOwn.test(labels)
        && ContainerLabels.task(labels).filter(task -> name.endsWith("." + task)).isPresent();
  }
}
