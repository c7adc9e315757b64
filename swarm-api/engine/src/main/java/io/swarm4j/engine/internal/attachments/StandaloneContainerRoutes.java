package io.swarm4j.engine.internal.attachments;

import static io.swarm4j.engine.internal.Permission.OPERATOR;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.swarm4j.engine.NodeSeat;
import io.swarm4j.engine.internal.Access;
import io.swarm4j.engine.internal.Call;
import io.swarm4j.engine.internal.Routes;
import io.swarm4j.engine.internal.http.Request;
import io.swarm4j.engine.internal.http.Response;
import io.swarm4j.engine.internal.json.Json;
import io.swarm4j.engine.internal.proxy.LocalEngine;
import io.swarm4j.internal.services.Guests;
import io.swarm4j.model.Network;
import io.swarm4j.model.ServiceId;
import io.swarm4j.network.internal.NetworkLookup;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/**
 * Serves the creation and renaming of standalone containers on a node that has a container engine.
 * A container on attachable swarm networks gets its addresses from the swarm first. Other
 * containers are passed to the engine unchanged.
 */
public final class StandaloneContainerRoutes {
  public static final List<String> CREATE = List.of("containers", "create");

  static final String BUILT_IN_NETWORK_MODES = "|default|bridge|host|none|container:.*";

  private final Access access;
  private final LocalEngine engine;
  private final ContainerAttachments attachments;

  public StandaloneContainerRoutes(
      Access access, LocalEngine engine, ContainerAttachments attachments) {
    this.attachments = attachments;
    this.access = access;
    this.engine = engine;
  }

  public void addTo(Routes routes) {
    routes
        .addAsync("POST", "/containers/create", OPERATOR, this::create)
        .addAsync("POST", "/containers/{id}/rename", OPERATOR, this::rename);
  }

  /** Returns whether the path is {@code /containers/{id}/rename}. */
  public static boolean isRename(List<String> path) {
    return path.size() == 3 && path.getFirst().equals("containers") && path.get(2).equals("rename");
  }

  /**
   * Renames a container in the node's engine, and then updates the container's name on the swarm's
   * networks.
   */
  private CompletionStage<Response> rename(Call call) {
    return engine
        .answer(call)
        .thenCompose(answer ->
            answer.status() != 204
                ? CompletableFuture.completedFuture(answer)
                : engine
                    .read(
                        "/containers/"
                            + call.query().get("name", "").replaceFirst("^/", "")
                            + "/json")
                    .thenAccept(attachments::identify)
                    .handle((_, _) -> answer));
  }

  private CompletionStage<Response> create(Call call) {
    ObjectNode body = Json.object(call.request().body());
    List<Guests.Wish> wishes = wishes(body);
    if (wishes.isEmpty()) {
      // Passes the request directly to the container engine, because the container needs no swarm
      // network. This works even while the swarm is unavailable.
      return engine.answer(call);
    }
    ContainerAttachments.dropNameServerOfNode(
        // Removes the DNS server that this node adds to containers. The request contains that
        // server if the client has copied the configuration of an existing container.
        body, body.path("Labels"));
    NodeSeat seat = access.seat();
    Guests.Place place =
        attachments.attach(
            new Guests.Guest(
                call.query().get("name", ""),
                body.path("Image").asText("none"),
                wishes,
                ContainerAttachments.ownNameServers(body)));
    ServiceId service = place.service();
    if (service == null) {
      return engine.answer(call);
    }
    CompletionStage<Response> answer;
    try {
      nameById(body, place.networks());
      byte[] known =
          attachments.run(attachments.awaitAddresses(service).id(), Json.bytes(body), "create");
      if (call.version().isAtLeast(1, 44) && engine.newestKnown().isAtLeast(1, 44)) {
        known = withoutDuplicateMacAddress(known);
      }
      answer = engine.answer(call.with(with(call.request(), known)));
    } catch (RuntimeException failed) {
      seat.detach(service);
      throw failed;
    }
    return answer.whenComplete((made, failure) -> {
      if (failure != null || made.status() != 201) {
        seat.detach(service);
      } else if (made instanceof Response.Whole whole) {
        String id = Json.object(whole.body()).path("Id").asText();
        engine
            .read("/containers/" + id + "/json")
            .thenAccept(container -> attachments.identify(service, container));
      }
    });
  }

  /**
   * Removes a duplicate MAC address from a request to create a container. The top-level {@code
   * MacAddress} field is removed if the request also sets that address for one of the container's
   * networks. A Docker Engine that supports per-network MAC addresses would warn about the
   * top-level field.
   */
  private static byte[] withoutDuplicateMacAddress(byte[] request) {
    ObjectNode body = Json.object(request);
    if (body.path("NetworkingConfig").findValues("MacAddress").contains(body.path("MacAddress"))) {
      body.remove("MacAddress");
    }
    return Json.bytes(body);
  }

  /**
   * Returns the networks that a create request names, excluding the engine's built-in network modes
   * such as {@code bridge} and {@code host}.
   */
  private static List<Guests.Wish> wishes(ObjectNode body) {
    JsonNode endpoints = body.at("/NetworkingConfig/EndpointsConfig");
    Set<String> names = new LinkedHashSet<>();
    names.add(body.at("/HostConfig/NetworkMode").asText());
    endpoints.fieldNames().forEachRemaining(names::add);
    names.removeIf(name -> name.matches(BUILT_IN_NETWORK_MODES));
    String hostname = body.path("Hostname").asText("");
    return names.stream()
        .map(name -> ContainerAttachments.wish(name, endpoints.path(name), hostname))
        .toList();
  }

  /**
   * Replaces the references to swarm networks in a create request with the ids of those networks.
   */
  private static void nameById(ObjectNode body, List<Network> networks) {
    for (Network network : networks) {
      if (body.path("HostConfig") instanceof ObjectNode host
          && NetworkLookup.isMeant(network, host.path("NetworkMode").asText())) {
        host.put("NetworkMode", network.id().toString());
      }
      if (body.at("/NetworkingConfig/EndpointsConfig") instanceof ObjectNode endpoints) {
        List<String> names = new ArrayList<>();
        endpoints.fieldNames().forEachRemaining(names::add);
        for (String name : names) {
          if (NetworkLookup.isMeant(network, name)) {
            endpoints.set(network.id().toString(), endpoints.remove(name));
          }
        }
      }
    }
  }

  private static Request with(Request request, byte[] body) {
    return new Request(
        request.method(),
        request.segments(),
        request.isFolder(),
        request.query(),
        request.headers(),
        body);
  }
}
