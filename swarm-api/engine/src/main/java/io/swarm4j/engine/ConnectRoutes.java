package io.swarm4j.engine;

import static io.swarm4j.engine.GuestPlaces.name;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.swarm4j.docker.KernelDocker;
import io.swarm4j.engine.http.Response;
import io.swarm4j.engine.json.Json;
import io.swarm4j.internal.Guests;
import io.swarm4j.model.GuestServices;
import io.swarm4j.model.Network;
import io.swarm4j.model.ServiceId;
import io.swarm4j.model.TaskId;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/**
 * {@code docker network connect} and {@code disconnect} on a node with an engine, for containers of
 * its clients and attachable networks of the swarm. Other networks are the engine's.
 */
final class ConnectRoutes {
  private static final Set<String> VERBS = Set.of("connect", "disconnect");

  private final Access access;
  private final LocalEngine engine;
  private final GuestPlaces places;

  ConnectRoutes(Access access, LocalEngine engine, GuestPlaces places) {
    this.access = access;
    this.engine = engine;
    this.places = places;
  }

  /** Whether a path below {@code /networks} is one of these. */
  static boolean isOne(List<String> path) {
    return path.size() == 3 && VERBS.contains(path.get(2));
  }

  void addTo(Routes routes) {
    routes
        .later("POST", "/networks/{id}/connect", this::connect)
        .later("POST", "/networks/{id}/disconnect", this::disconnect);
  }

  private CompletionStage<Response> connect(Call call) {
    String reference = call.variable("id");
    if (reference.matches(GuestRoutes.OF_ENGINE)) {
      return engine.answer(call);
    }
    ObjectNode container = container(call);
    Network known = known(reference);
    if (known != null) {
      requireConnectable(container, known);
    }
    JsonNode settings = Json.object(call.request().body()).path("EndpointConfig");
    Guests.Wish wish =
        GuestPlaces.wish(reference, settings, container.at("/Config/Hostname").asText());
    String image = container.at("/Config/Image").asText("none");
    Guests.Place place =
        places.attach(new Guests.Guest(name(container), image, List.of(wish), List.of()));
    ServiceId service = place.service();
    if (service == null) {
      return engine.answer(call);
    }
    try {
      Network network = place.networks().get(0);
      requireConnectable(container, network); // a worker may not have known of it
      places.identify(service, container);
      byte[] input = Json.bytes(settings.isObject() ? settings : Json.object());
      TaskId task = places.awaitAddresses(service).id();
      requireDone(places.run(task, input, Guests.CONNECT, container.path("Id").asText()), network);
    } catch (RuntimeException failed) {
      access.seat().detach(service);
      throw failed;
    }
    return CompletableFuture.completedFuture(Answers.done());
  }

  private static void requireConnectable(ObjectNode container, Network network) {
    if (isTask(container)) {
      throw new ApiException(
          403,
          "container "
              + name(container)
              + " runs a task, whose networks are those of its service: docker service update --network-add "
              + network.name());
    } else if (!place(container, network).isMissingNode()) {
      throw new ApiException(
          403,
          "endpoint with name " + name(container) + " already exists in network " + network.name());
    }
  }

  private CompletionStage<Response> disconnect(Call call) {
    Network network = known(call.variable("id"));
    if (network == null) {
      return engine.answer(call);
    } else if (NetworkRoutes.leavesByItself(call, access)) {
      return CompletableFuture.completedFuture(Answers.done());
    }
    TaskId task = addedTask(container(call), network);
    requireDone(places.run(task, new byte[0], Guests.DISCONNECT), network);
    places.awaitRelease(task);
    return CompletableFuture.completedFuture(Answers.done());
  }

  /** The task by which a container was connected to a network. */
  private static TaskId addedTask(ObjectNode container, Network network) {
    JsonNode place = place(container, network);
    String task = place.path("DriverOpts").path(GuestServices.LABEL).asText();
    if (!task.isEmpty()) {
      return TaskId.parse(task);
    }
    String subject = "container " + name(container);
    if (isTask(container)) {
      throw new ApiException(
          501,
          subject
              + " runs a task, whose networks are those of its service: docker service update --network-rm "
              + network.name());
    } else if (place.isMissingNode()) {
      throw new ApiException(500, subject + " is not connected to network " + network.name());
    }
    throw new ApiException(
        501,
        subject
            + " was created on network "
            + network.name()
            + ", which holds its name server:"
            + " remove the container, or create it on another network and use docker network connect");
  }

  /** The overlay that a client means, as far as this node knows. */
  private @Nullable Network known(String reference) {
    Network network = NetworkRoutes.knownHere(access.seat(), reference);
    return network != null && network.spec().driver().equals("overlay") ? network : null;
  }

  private ObjectNode container(Call call) {
    String reference = call.body().text("Container", "");
    if (!reference.matches("/?[a-zA-Z0-9][a-zA-Z0-9_.-]*")) {
      throw new ApiException(
          400, "Container is '" + reference + "'; give the name or id of a container of this node");
    }
    return engine
        .read("/containers/" + reference.replace("/", "") + "/json")
        .toCompletableFuture()
        .join();
  }

  private static JsonNode place(ObjectNode container, Network network) {
    return container.at("/NetworkSettings/Networks").path(KernelDocker.engineNetwork(network.id()));
  }

  private static boolean isTask(ObjectNode container) {
    JsonNode task = container.at("/Config/Labels").path(EngineListing.TASK_LABEL);
    return task.isTextual() && name(container).endsWith("." + task.asText()); // else a copy of one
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
