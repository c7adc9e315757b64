package io.swarm4j.engine.internal.attachments;

import static io.swarm4j.engine.internal.Permission.OPERATOR;
import static io.swarm4j.engine.internal.attachments.ContainerAttachments.name;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.swarm4j.docker.KernelDocker;
import io.swarm4j.engine.internal.Access;
import io.swarm4j.engine.internal.Answers;
import io.swarm4j.engine.internal.ApiException;
import io.swarm4j.engine.internal.Call;
import io.swarm4j.engine.internal.Routes;
import io.swarm4j.engine.internal.http.Response;
import io.swarm4j.engine.internal.json.Json;
import io.swarm4j.engine.internal.proxy.EngineListing;
import io.swarm4j.engine.internal.proxy.LocalEngine;
import io.swarm4j.engine.internal.routes.NetworkRoutes;
import io.swarm4j.internal.services.Guests;
import io.swarm4j.model.Network;
import io.swarm4j.model.ServiceId;
import io.swarm4j.model.TaskId;
import io.swarm4j.model.internal.GuestServices;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/**
 * Serves {@code docker network connect} and {@code docker network disconnect} for standalone
 * containers and the swarm's attachable networks. Requests for other networks are forwarded to the
 * node's container engine.
 */
public final class ConnectRoutes {
  private static final Set<String> VERBS = Set.of("connect", "disconnect");

  private final Access access;
  private final LocalEngine engine;
  private final ContainerAttachments attachments;

  public ConnectRoutes(Access access, LocalEngine engine, ContainerAttachments attachments) {
    this.access = access;
    this.engine = engine;
    this.attachments = attachments;
  }

  /** Returns whether a path under {@code /networks} is a connect or disconnect request. */
  public static boolean isConnectOrDisconnect(List<String> path) {
    return path.size() == 3 && VERBS.contains(path.get(2));
  }

  public void addTo(Routes routes) {
    routes
        .addAsync("POST", "/networks/{id}/connect", OPERATOR, this::connect)
        .addAsync("POST", "/networks/{id}/disconnect", OPERATOR, this::disconnect);
  }

  private CompletionStage<Response> connect(Call call) {
    String reference = call.variable("id");
    if (reference.matches(StandaloneContainerRoutes.BUILT_IN_NETWORK_MODES)) {
      return engine.answer(call);
    }
    ObjectNode container = container(call);
    Network known = known(reference);
    if (known != null) {
      requireConnectable(container, known);
    }
    JsonNode settings = Json.object(call.request().body()).path("EndpointConfig");
    return connect(container, reference, settings.isObject() ? settings : Json.object())
        ? CompletableFuture.completedFuture(Answers.done())
        : engine.answer(call);
  }

  /**
   * Connects a standalone container to a swarm network. To reserve an address for the container on
   * that network, this method creates a placeholder task. Returns false if the swarm has no such
   * network.
   */
  private boolean connect(ObjectNode container, String reference, JsonNode settings) {
    Guests.Wish wish =
        ContainerAttachments.wish(reference, settings, container.at("/Config/Hostname").asText());
    String image = container.at("/Config/Image").asText("none");
    Guests.Place place =
        attachments.attach(
            new Guests.Guest(
                name(container),
                image,
                List.of(wish),
                ContainerAttachments.ownNameServers(container)));
    ServiceId service = place.service();
    if (service == null) {
      return false;
    }
    try {
      Network network = place.networks().getFirst();
      // Repeats the check now that the network is known. A worker node may learn of a network only
      // when a container is attached to it, and then the earlier check was skipped.
      requireConnectable(container, network);
      attachments.identify(service, container);
      TaskId task = attachments.awaitAddresses(service).id();
      requireDone(
          attachments.run(
              task, Json.bytes(settings), Guests.CONNECT, container.path("Id").asText()),
          network);
      return true;
    } catch (RuntimeException failed) {
      access.seat().detach(service);
      throw failed;
    }
  }

  private static void requireConnectable(ObjectNode container, Network network) {
    if (isTask(container)) {
      throw new ApiException(
          403,
          "container "
              + name(container)
              + " belongs to a task, so its service determines its networks; use docker service"
              + " update --network-add "
              + network.name());
    } else if (!endpointOn(container, network).isMissingNode()) {
      throw new ApiException(
          403,
          "endpoint with name " + name(container) + " already exists in network " + network.name());
    }
  }

  private CompletionStage<Response> disconnect(Call call) {
    Network network = known(call.variable("id"));
    if (network == null) {
      return engine.answer(call);
    } else if (!NetworkRoutes.namesStoppingTask(call, access)) {
      disconnect(container(call), network);
    }
    return CompletableFuture.completedFuture(Answers.done());
  }

  private void disconnect(ObjectNode container, Network network) {
    JsonNode place = endpointOn(container, network);
    String subject = "container " + name(container);
    if (!placeholderTaskOf(place).isEmpty()) {
      release(placeholderTaskOf(place), network);
    } else if (isTask(container)) {
      throw new ApiException(
          501,
          subject
              + " belongs to a task, so its service determines its networks; use docker service"
              + " update --network-rm "
              + network.name());
    } else if (place.isMissingNode()) {
      throw new ApiException(500, subject + " is not connected to network " + network.name());
    } else if (container.at("/State/Running").asBoolean()) {
      throw new ApiException(
          409,
          subject
              + " was created on network "
              + network.name()
              + " and sends all its DNS queries there, so it cannot be disconnected while it runs;"
              + " stop it first, or recreate it without the network");
    } else {
      leaveFirstNetworks(container, network);
    }
  }

  /**
   * Disconnects a stopped container from one of the networks that it was created with. The
   * container's addresses on all those networks are reserved together, by a single placeholder
   * task. This method therefore releases all the addresses, and then connects the container to the
   * other networks again.
   */
  private void leaveFirstNetworks(ObjectNode container, Network network) {
    Map<Network, JsonNode> others = new LinkedHashMap<>();
    for (Network each : access.networks()) {
      JsonNode place = endpointOn(container, each);
      if (!each.id().equals(network.id())
          && place.isObject()
          && placeholderTaskOf(place).isEmpty()) {
        others.put(each, place);
      }
    }
    if (!others.isEmpty() && access.seat().isLeaderless()) {
      throw new ApiException(
          503,
          "container "
              + name(container)
              + " cannot be disconnected while no manager leads the swarm, because it would lose"
              + " its other networks too; try again later");
    }
    release(container.at("/Config/Labels").path(GuestServices.LABEL).asText(), network);
    container.withObject("/NetworkSettings/Networks").removeAll();
    others.forEach((other, settings) -> connect(container, other.id().toString(), settings));
  }

  private void release(String task, Network network) {
    TaskId id = TaskId.parse(task);
    requireDone(attachments.run(id, new byte[0], Guests.DISCONNECT), network);
    attachments.awaitRelease(id);
  }

  /**
   * Returns the id of the internal task that holds the address of a container's network endpoint.
   * Only an endpoint that {@code docker network connect} has added stores this id. Returns an empty
   * string if the container was created with the network.
   */
  private static String placeholderTaskOf(JsonNode place) {
    return place.path("DriverOpts").path(GuestServices.LABEL).asText();
  }

  /**
   * Returns the overlay network with the given name or id, or null if this node does not know such
   * a network.
   */
  private @Nullable Network known(String reference) {
    Network network = NetworkRoutes.knownHere(access, reference);
    return network != null && network.spec().driver().equals("overlay") ? network : null;
  }

  private ObjectNode container(Call call) {
    String reference = call.body().text("Container", "");
    if (!reference.matches("/?[a-zA-Z0-9][a-zA-Z0-9_.-]*")) {
      throw new ApiException(
          400,
          "invalid value '"
              + reference
              + "' for Container: give the name or id of a container on this node");
    }
    ObjectNode found =
        engine
            .read("/containers/" + reference.replace("/", "") + "/json")
            .toCompletableFuture()
            .join();
    ContainerAttachments.dropNameServerOfNode(found, found.at("/Config/Labels"));
    return found;
  }

  private static JsonNode endpointOn(ObjectNode container, Network network) {
    return container.at("/NetworkSettings/Networks").path(KernelDocker.engineNetwork(network.id()));
  }

  private static boolean isTask(ObjectNode container) {
    JsonNode task = container.at("/Config/Labels").path(EngineListing.TASK_LABEL);
    // Checks the name too, because a copy of a task's container has the same labels but another
    // name.
    return task.isTextual() && name(container).endsWith("." + task.asText());
  }

  private static void requireDone(byte[] told, Network network) {
    ObjectNode answer = Json.object(told);
    int status = answer.path("status").asInt();
    if (status != 200) {
      String message = answer.path("message").asText();
      throw new ApiException(
          status, message.replace(KernelDocker.engineNetwork(network.id()), network.name()));
    }
  }
}
