package io.swarm4j.docker.internal.server;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.github.dockerjava.api.exception.ConflictException;
import com.github.dockerjava.api.exception.NotFoundException;
import io.swarm4j.docker.internal.client.EngineConnection;
import io.swarm4j.docker.internal.container.ContainerLabels;
import io.swarm4j.docker.internal.container.ContainerNames;
import io.swarm4j.docker.internal.container.ContainerTools;
import io.swarm4j.docker.internal.container.SessionLock;
import io.swarm4j.docker.internal.volume.VolumeHelpers;
import io.swarm4j.time.Chance;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Marks the containers and networks of a runtime whose swarm has no data directory, and removes
 * those of such runtimes that have died. No process can return to those objects.
 *
 * <p>A runtime counts as dead only if its {@link SessionLock} on this machine proves that. The
 * secrets of its tasks are deleted. Volumes are never removed, except for the copies of secrets.
 * The methods block.
 */
public final class TransientObjects {
  /** The label with the id of the lock. It is empty for the objects of a lasting swarm. */
  private static final String LABEL = ContainerLabels.TRANSIENT_SESSION;

  private static final Logger LOG = LoggerFactory.getLogger(TransientObjects.class);
  private static final int STOP_SECONDS = 10;
  private static final Pattern UNNAMED = Pattern.compile("[0-9a-f]{64}|.+\\.kept-[0-9a-f]{12}");

  private final ContainerTools tools;
  private final EngineConnection engine;
  private final String id;
  private final @Nullable SessionLock lock;

  public TransientObjects(ContainerTools tools, boolean lasting) {
    this.tools = tools;
    this.engine = tools.engine();
    this.id = lasting ? "" : HexFormat.of().toHexDigits(Chance.secure().nextLong());
    this.lock = lasting ? null : SessionLock.acquire(id);
  }

  /** Returns the labels for new objects, which also override those that an image has inherited. */
  public Map<String, String> labels() {
    return Map.of(LABEL, id);
  }

  /**
   * Stops and removes what dead runtimes have left. This must finish before a task starts, because
   * such a container may still write to a volume that the task mounts.
   */
  public void removeDead(SharedNetworks networks, TaskCleanup cleanup) {
    List<JsonNode> containers =
        ofDeadRuntimes("/containers/json?all=1&").stream()
            .filter(TransientObjects::isOriginal)
            .toList();
    List<JsonNode> created = ofDeadRuntimes("/networks?");
    if (containers.isEmpty() && created.isEmpty()) {
      return;
    }
    LOG.info(
        "{} containers and {} networks that ended swarms without a data directory have left are removed",
        containers.size(),
        created.size());
    containers.stream()
        .map(each -> tools.work().call(() -> remove(each)))
        .toList()
        .forEach(CompletableFuture::join);
    containers.forEach(each -> deleteFiles(each, cleanup));
    containers.forEach(TransientObjects::reportUnnamedVolumes);
    Set<String> names = new TreeSet<>();
    created.forEach(each -> names.add(each.path("Name").asText()));
    containers.forEach(
        each -> each.at("/NetworkSettings/Networks").fieldNames().forEachRemaining(names::add));
    names.forEach(networks::removeIfUnused);
    Set<String> dead =
        Stream.concat(containers.stream(), created.stream())
            .map(TransientObjects::lockOf)
            .collect(Collectors.toSet());
    ofDeadRuntimes("/networks?").forEach(remaining -> dead.remove(lockOf(remaining)));
    dead.forEach(SessionLock::delete);
  }

  private List<JsonNode> ofDeadRuntimes(String path) {
    return engine.list(path, "label", LABEL).stream()
        .filter(each ->
            !lockOf(each).isEmpty() && SessionLock.ownerOf(lockOf(each)) == SessionLock.Owner.GONE)
        .toList();
  }

  private static String lockOf(JsonNode object) {
    return object.path("Labels").path(LABEL).asText();
  }

  /** Checks that a container has not merely inherited its labels through {@code docker commit}. */
  private static boolean isOriginal(JsonNode container) {
    JsonNode labels = container.path("Labels");
    return labels.has(RoutesToContainers.HELPER)
        || labels.has(VolumeHelpers.LABEL)
        || container
            .at("/Names/0")
            .asText()
            .endsWith("." + labels.path(ContainerLabels.TASK).asText());
  }

  private boolean remove(JsonNode listed) {
    String container = listed.path("Id").asText();
    try {
      engine.post(
          "/containers/" + container + "/stop?t=" + STOP_SECONDS,
          JsonNodeFactory.instance.objectNode());
      engine.calls().removeContainerCmd(container).withForce(true).exec();
      for (JsonNode mount : listed.path("Mounts")) {
        if (mount.path("Destination").asText().equals(CopiedFiles.VOLUME)) {
          engine.calls().removeVolumeCmd(mount.path("Name").asText()).exec();
        }
      }
    } catch (NotFoundException | ConflictException removedByOther) {
      LOG.debug("container={} is removed by another client", container, removedByOther);
    }
    return true;
  }

  private static void deleteFiles(JsonNode container, TaskCleanup cleanup) {
    Map<String, String> labels = new HashMap<>();
    container
        .path("Labels")
        .properties()
        .forEach(each -> labels.put(each.getKey(), each.getValue().asText()));
    ContainerLabels.task(labels)
        .ifPresent(task ->
            cleanup.orphaned(task, labels, container.path("Mounts").findValuesAsText("Source")));
  }

  /**
   * Logs the unnamed volumes of a removed container, because nothing else shows whose data they
   * hold.
   */
  private static void reportUnnamedVolumes(JsonNode container) {
    for (JsonNode mount : container.path("Mounts")) {
      String volume = mount.path("Name").asText();
      String path = mount.path("Destination").asText();
      if (UNNAMED.matcher(volume).matches() && !path.equals(CopiedFiles.VOLUME)) {
        LOG.warn(
            "the unnamed volume {} is kept, which the container {} of an ended swarm had at {}; remove it with docker volume rm if you do not need its data",
            volume,
            ContainerNames.shown(container.at("/Names/0").asText()),
            path);
      }
    }
  }

  /**
   * Releases the lock.
   *
   * @param hasLeftovers whether objects may remain, which the next runtime must then remove
   */
  public void close(boolean hasLeftovers) {
    if (lock != null) {
      lock.release(hasLeftovers);
    }
  }
}
