package io.swarm4j.docker;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.github.dockerjava.api.command.InspectContainerResponse;
import com.github.dockerjava.api.exception.NotFoundException;
import com.github.dockerjava.api.model.Container;
import com.github.dockerjava.api.model.ContainerNetworkSettings;
import io.swarm4j.docker.ContainerNetworking.NetworkEndpoint;
import io.swarm4j.docker.EngineConnection.Answer;
import io.swarm4j.model.GuestServices;
import io.swarm4j.model.TaskId;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The places that clients' containers have on networks of the swarm, as an engine knows them. The
 * labels of a container are fixed, so a place that was added later names its task in its own
 * options. Blocks.
 */
final class GuestEndpoints {
  private static final ObjectMapper JSON = new ObjectMapper();
  private static final String OPTIONS = "DriverOpts";

  private final EngineConnection engine;

  GuestEndpoints(EngineConnection engine) {
    this.engine = engine;
  }

  /** The task of each place that was added to a container, with that one's id. */
  Map<TaskId, String> added(Predicate<Container> isTask) {
    Map<TaskId, String> found = new LinkedHashMap<>();
    for (Container each : engine.calls().listContainersCmd().withShowAll(true).exec()) {
      if (isOnOverlay(each) && !isTask.test(each)) {
        tasksOf(each.getId()).forEach(task -> found.put(task, each.getId()));
      }
    }
    return found;
  }

  static boolean isOnOverlay(Container container) {
    ContainerNetworkSettings settings = container.getNetworkSettings();
    return settings != null
        && settings.getNetworks().keySet().stream().anyMatch(GuestEndpoints::isOfSwarm);
  }

  private List<TaskId> tasksOf(String container) {
    try {
      return places(engine.calls().inspectContainerCmd(container).exec()).values().stream()
          .flatMap(Optional::stream)
          .toList();
    } catch (NotFoundException removedMeanwhile) {
      return List.of();
    }
  }

  /** A container's networks of the swarm, each with the task that it was added for. */
  private static Map<String, Optional<TaskId>> places(InspectContainerResponse container) {
    JsonNode told = JSON.valueToTree(container.getRawValues()); // the library drops the options
    Map<String, Optional<TaskId>> places = new TreeMap<>();
    for (Map.Entry<String, JsonNode> place : told.at("/NetworkSettings/Networks").properties()) {
      if (isOfSwarm(place.getKey())) {
        String task = place.getValue().path(OPTIONS).path(GuestServices.LABEL).textValue();
        places.put(place.getKey(), Optional.ofNullable(task).map(TaskId::parse));
      }
    }
    return places;
  }

  /**
   * The engine's networks on which a container is by one task.
   *
   * @param added the task; null for the one that the container was created with
   */
  static Set<String> networks(InspectContainerResponse container, @Nullable TaskId added) {
    Map<String, Optional<TaskId>> places = places(container);
    places.values().removeIf(task -> !task.equals(Optional.ofNullable(added)));
    return places.keySet();
  }

  private static boolean isOfSwarm(String network) {
    return network.startsWith(KernelDocker.NETWORK_PREFIX);
  }

  /**
   * Adds a place to a container.
   *
   * @param asked the client's settings for it
   */
  Answer connect(String container, NetworkEndpoint place, JsonNode asked, TaskId task) {
    ObjectNode config = GuestRequest.in(place, asked);
    config.withObjectProperty(OPTIONS).put(GuestServices.LABEL, task.toString());
    if (engine.speaks(1, 48) && config.path("GwPriority").asInt() == 0) {
      config.put("GwPriority", -1); // its way to the outside stays, and with it its connections
    }
    ObjectNode body = JSON.createObjectNode().put("Container", container);
    return engine.post(
        "/networks/" + place.network() + "/connect", body.set("EndpointConfig", config));
  }

  /** Takes a container off networks. */
  void disconnect(String container, Set<String> networks) {
    for (String network : networks) {
      engine
          .calls()
          .disconnectFromNetworkCmd()
          .withContainerId(container)
          .withNetworkId(network)
          .withForce(true)
          .exec();
    }
  }
}
