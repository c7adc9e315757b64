package io.swarm4j.engine;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.swarm4j.Swarm;
import io.swarm4j.agent.ExecSpec;
import io.swarm4j.agent.ExecStreams;
import io.swarm4j.engine.http.Request;
import io.swarm4j.engine.http.Response;
import io.swarm4j.engine.json.Json;
import io.swarm4j.internal.Guests;
import io.swarm4j.model.Ip;
import io.swarm4j.model.Network;
import io.swarm4j.model.ServiceId;
import io.swarm4j.model.SwarmException;
import io.swarm4j.model.Task;
import io.swarm4j.model.TaskState;
import io.swarm4j.model.UnavailableException;
import io.swarm4j.store.View;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.OutputStream;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/**
 * {@code POST /containers/create} on a node with an engine: a container that is to be on attachable
 * networks of the swarm gets its addresses there, all others are the engine's alone.
 */
final class GuestRoutes {
  static final List<String> CREATE = List.of("containers", "create");

  private static final Duration PATIENCE = Duration.ofSeconds(30);
  private static final String OF_ENGINE = "|default|bridge|host|none|container:.*";

  private final Access access;
  private final LocalEngine engine;
  private final PerSwarm<GuestSweep> sweep;

  GuestRoutes(Access access, LocalEngine engine, PerSwarm<GuestSweep> sweep) {
    this.sweep = sweep;
    this.access = access;
    this.engine = engine;
  }

  void addTo(Routes routes) {
    routes.later("POST", "/containers/create", this::create);
  }

  private static List<String> nameServers(ObjectNode body) {
    List<String> servers = new ArrayList<>();
    body.at("/HostConfig/Dns").forEach(server -> servers.add(server.asText()));
    return servers;
  }

  private CompletionStage<Response> create(Call call) {
    ObjectNode body = Json.object(call.request().body());
    List<Guests.Wish> wishes = wishes(body);
    if (wishes.isEmpty()) {
      return engine.answer(call); // also while the swarm cannot be asked
    }
    NodeSeat seat = access.seat();
    Guests.Place place =
        attach(
            new Guests.Guest(
                call.query().get("name", ""),
                body.path("Image").asText("none"),
                wishes,
                nameServers(body)));
    ServiceId service = place.service();
    if (service == null) {
      return engine.answer(call);
    }
    CompletionStage<Response> answer;
    try {
      sweep.get(); // from now on
      Swarm swarm = access.local();
      nameById(body, place.networks());
      byte[] known = translate(swarm, awaitAddresses(swarm, service), body);
      if (call.version().isAtLeast(1, 44) && engine.newestHeard().isAtLeast(1, 44)) {
        known = withLinkAddressOnce(known);
      }
      answer = engine.answer(new Call(with(call.request(), known), call.version(), Map.of()));
    } catch (RuntimeException failed) {
      seat.detach(service);
      throw failed;
    }
    return answer.whenComplete(
        (made, failure) -> {
          if (failure != null || made.status() != 201) {
            seat.detach(service);
          }
        });
  }

  /** On a node that reaches no leader, a name can only be that of a network of the engine. */
  private Guests.Place attach(Guests.Guest guest) {
    if (!access.isCutOff()) {
      access.member();
    }
    try {
      return access.seat().attach(guest);
    } catch (UnavailableException unreached) {
      if (access.isCutOff() || access.seat().isLeaderless()) {
        return new Guests.Place(null, List.of());
      }
      throw unreached;
    }
  }

  /** Has the node's runtime say the same in terms of its engine. */
  private static byte[] translate(Swarm swarm, Task task, ObjectNode body) {
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    swarm
        .tasks()
        .exec(
            task.id().toString(),
            ExecSpec.builder()
                .command(List.of("create"))
                .stdin(true)
                .actor(ExecRoutes.ACTOR)
                .build(),
            new ExecStreams(
                new ByteArrayInputStream(Json.bytes(body)), out, OutputStream.nullOutputStream()))
        .exit()
        .toCompletableFuture()
        .join();
    return out.toByteArray();
  }

  /** Where each network has a link-layer address, an engine warns of one for the container. */
  private static byte[] withLinkAddressOnce(byte[] request) {
    ObjectNode body = Json.object(request);
    if (body.path("NetworkingConfig").findValues("MacAddress").contains(body.path("MacAddress"))) {
      body.remove("MacAddress");
    }
    return Json.bytes(body);
  }

  /** The networks that a request names beside those that every engine has. */
  private static List<Guests.Wish> wishes(ObjectNode body) {
    JsonNode endpoints = body.at("/NetworkingConfig/EndpointsConfig");
    Set<String> names = new LinkedHashSet<>();
    names.add(body.at("/HostConfig/NetworkMode").asText());
    endpoints.fieldNames().forEachRemaining(names::add);
    names.removeIf(name -> name.matches(OF_ENGINE));
    String hostname = body.path("Hostname").asText("");
    return names.stream().map(name -> wish(name, endpoints.path(name), hostname)).toList();
  }

  private static Guests.Wish wish(String network, JsonNode endpoint, String hostname) {
    List<String> aliases = new ArrayList<>(List.of(hostname));
    endpoint.path("Aliases").forEach(alias -> aliases.add(alias.asText()));
    return new Guests.Wish(network, address(endpoint.path("IPAMConfig")), aliases);
  }

  private static @Nullable Ip address(JsonNode wanted) {
    String text = wanted.path("IPv4Address").asText("");
    return text.isEmpty() ? null : Ip.parse(text);
  }

  /** Names the swarm's networks by their ids. */
  private static void nameById(ObjectNode body, List<Network> networks) {
    for (Network network : networks) {
      if (body.path("HostConfig") instanceof ObjectNode host
          && isNamed(network, host.path("NetworkMode").asText())) {
        host.put("NetworkMode", network.id().toString());
      }
      if (body.at("/NetworkingConfig/EndpointsConfig") instanceof ObjectNode endpoints) {
        List<String> names = new ArrayList<>();
        endpoints.fieldNames().forEachRemaining(names::add);
        for (String name : names) {
          if (isNamed(network, name)) {
            endpoints.set(network.id().toString(), endpoints.remove(name));
          }
        }
      }
    }
  }

  private static boolean isNamed(Network network, String name) {
    return network.name().equals(name)
        || (!name.isEmpty() && network.id().toString().startsWith(name));
  }

  /** Waits for the task that stands for the container. */
  private static Task awaitAddresses(Swarm swarm, ServiceId service) {
    swarm.await(view -> decided(view, service) != null, PATIENCE);
    Task task = decided(swarm.view(), service);
    if (task == null || task.state() != TaskState.RUNNING) {
      throw new SwarmException(
          "the container gets no address on its networks: "
              + (task == null ? late(swarm.view(), service) : task.status().err()));
    }
    return task;
  }

  private static String late(View view, ServiceId service) {
    String why =
        view.tasksOf(service).stream().map(task -> task.status().err()).findFirst().orElse("");
    return "the swarm did not place it within "
        + PATIENCE.toSeconds()
        + " s"
        + (why.isEmpty() ? "" : ": " + why);
  }

  private static @Nullable Task decided(View view, ServiceId service) {
    return view.tasksOf(service).stream()
        .filter(task -> task.state() == TaskState.RUNNING || task.state().isTerminal())
        .findFirst()
        .orElse(null);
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
