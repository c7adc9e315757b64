package io.swarm4j.docker.internal.server;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.github.dockerjava.api.command.InspectContainerResponse;
import com.github.dockerjava.api.exception.NotFoundException;
import com.github.dockerjava.api.model.Container;
import com.github.dockerjava.api.model.ContainerNetworkSettings;
import io.swarm4j.docker.ContainerNetworking.NetworkEndpoint;
import io.swarm4j.docker.internal.client.EngineConnection;
import io.swarm4j.docker.internal.client.EngineConnection.Answer;
import io.swarm4j.docker.internal.kernel.EngineNetworks;
import io.swarm4j.model.TaskId;
import io.swarm4j.model.internal.GuestServices;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Finds, adds and removes the endpoints that standalone containers have on the swarm's networks.
 * The methods that call the engine block.
 *
 * <p>A container's labels cannot be changed. An endpoint that is added after the container's
 * creation therefore stores the id of its task in the endpoint's driver options.
 */
final class StandaloneEndpoints {
  private static final ObjectMapper JSON = new ObjectMapper();
  private static final String OPTIONS = "DriverOpts";

  private final EngineConnection engine;

  StandaloneEndpoints(EngineConnection engine) {
    this.engine = engine;
  }

  /**
   * Finds the endpoints on the swarm's networks that were added to standalone containers after
   * these containers were created. The swarm represents each such endpoint by a task. Returns a map
   * from the id of that task to the id of the container.
   */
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
        && settings.getNetworks().keySet().stream().anyMatch(StandaloneEndpoints::isOfSwarm);
  }

  private List<TaskId> tasksOf(String container) {
    try {
      return endpointTasks(engine.calls().inspectContainerCmd(container).exec()).values().stream()
          .flatMap(Optional::stream)
          .toList();
    } catch (NotFoundException removedMeanwhile) {
      return List.of();
    }
  }

  /**
   * Returns a map whose keys are the names of the swarm networks to which a standalone container is
   * connected. If a network was connected after the container's creation, the value is the id of
   * the placeholder task that represents this connection in the swarm. If the container was created
   * with the network, the value is empty.
   */
  private static Map<String, Optional<TaskId>> endpointTasks(InspectContainerResponse container) {
    // Read the raw JSON, because docker-java drops the driver options.
    JsonNode told = JSON.valueToTree(container.getRawValues());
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
   * Returns the names of the engine's networks to which a standalone container is connected for one
   * task. The swarm represents such a container by one placeholder task for its initial networks,
   * and by a further task for each network that is connected later.
   *
   * @param added the task of a network that was connected later, or null for the task of the
   *     initial networks
   */
  static Set<String> networks(InspectContainerResponse container, @Nullable TaskId added) {
    Map<String, Optional<TaskId>> places = endpointTasks(container);
    places.values().removeIf(task -> !task.equals(Optional.ofNullable(added)));
    return places.keySet();
  }

  private static boolean isOfSwarm(String network) {
    return network.startsWith(EngineNetworks.PREFIX);
  }

  /**
   * Connects a standalone container to a network of the swarm, and returns the engine's response.
   * {@code task} is the task that represents this connection in the swarm. Its id is stored in the
   * endpoint's driver options.
   *
   * @param asked the endpoint settings from the client's request
   */
  Answer connect(String container, NetworkEndpoint place, JsonNode asked, TaskId task) {
    ObjectNode config = StandaloneCreateRequest.in(place, asked);
    config.withObjectProperty(OPTIONS).put(GuestServices.LABEL, task.toString());
    if (engine.supportsApi(1, 48) && config.path("GwPriority").asInt() == 0) {
      // Keep the container's default gateway, so that its open connections survive.
      config.put("GwPriority", -1);
    }
    ObjectNode body = JSON.createObjectNode().put("Container", container);
    return engine.post(
        "/networks/" + place.network() + "/connect", body.set("EndpointConfig", config));
  }

  /** Disconnects a container from the given networks. */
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
