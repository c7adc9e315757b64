package io.swarm4j.engine.internal.proxy;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.swarm4j.docker.KernelDocker;
import io.swarm4j.engine.NodeSeat;
import io.swarm4j.engine.http.Request;
import io.swarm4j.engine.internal.Access;
import io.swarm4j.engine.internal.attachments.ContainerAttachments;
import io.swarm4j.engine.json.FilterJson;
import io.swarm4j.engine.json.Json;
import io.swarm4j.model.GuestServices;
import io.swarm4j.model.Ip;
import io.swarm4j.model.Network;
import io.swarm4j.network.dataplane.AddressPlan;
import io.swarm4j.store.View;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Translates the network names in the engine's responses to those that users gave. Where the kernel
 * carries the swarm's networks, the node's engine has one of its own for each, named by the id.
 */
public final class NetworkNames {
  private static final String NETWORK = "network";

  private final View view;

  private NetworkNames(View view) {
    this.view = view;
  }

  public static NetworkNames of(Access access) {
    boolean known = access.seat().standing() == NodeSeat.Standing.ACTIVE;
    return new NetworkNames(known ? access.local().knownView() : View.EMPTY);
  }

  /** Whether containers of the node's engine may have networks or ports of the swarm. */
  boolean areNeeded() {
    return (!view.networks().isEmpty() && AddressPlan.overlays(view).isEmpty())
        || new TaskPorts(view).areNeeded();
  }

  /** A request for a list of containers, or for events, in the terms of the engine. */
  public Request forEngine(Request request) {
    Map<String, Set<String>> filters = FilterJson.read(request.query().get("filters", ""));
    if (!filters.containsKey(NETWORK)) {
      return request;
    }
    Set<String> names = new HashSet<>(filters.get(NETWORK));
    for (Network network : view.networks()) {
      if (names.contains(network.name()) || names.contains(network.id().toString())) {
        names.add(KernelDocker.engineNetwork(network.id()));
      }
    }
    filters.put(NETWORK, names);
    return request.withParameter("filters", FilterJson.write(filters));
  }

  /** What the engine tells of a container, for clients. */
  public ObjectNode forClients(ObjectNode container) {
    new TaskPorts(view).addTo(container);
    ContainerAttachments.dropNameServerOfNode(container, container.at("/Config/Labels"));
    for (Network network : view.networks()) {
      String engines = KernelDocker.engineNetwork(network.id());
      if (container.path("HostConfig") instanceof ObjectNode host
          && host.path("NetworkMode").asText().equals(engines)) {
        host.put("NetworkMode", network.name());
      }
      if (container.at("/NetworkSettings/Networks") instanceof ObjectNode places) {
        JsonNode place = places.remove(engines);
        if (place instanceof ObjectNode known) {
          if (known.path("DriverOpts") instanceof ObjectNode options) {
            options.remove(GuestServices.LABEL);
          }
          String address = known.path("IPAddress").asText();
          if (!address.isEmpty()) { // an engine may tell one that the data plane has replaced
            known.put("MacAddress", KernelDocker.linkAddress(Ip.parse(address)));
          }
          places.set(network.name(), known.put("NetworkID", network.id().toString()));
        }
      }
    }
    return container;
  }

  /** The line of an event of the engine, for clients. */
  public static byte[] eventForClients(byte[] line, Access access) {
    if (!new String(line, ISO_8859_1).contains("\"name\":\"" + KernelDocker.NETWORK_PREFIX)) {
      return line;
    }
    ObjectNode event = Json.object(line);
    for (Network network : of(access).view.networks()) {
      if (event.path("Type").asText().equals(NETWORK)
          && event
              .at("/Actor/Attributes/name")
              .asText()
              .equals(KernelDocker.engineNetwork(network.id()))) {
        event.withObject("/Actor").put("ID", network.id().toString());
        event
            .withObject("/Actor/Attributes")
            .put("name", network.name())
            .put("type", network.spec().driver());
        return (event + "\n").getBytes(UTF_8);
      }
    }
    return line;
  }

  /** The same for a list. */
  public List<ObjectNode> forClients(Iterable<JsonNode> containers) {
    List<ObjectNode> known = new ArrayList<>();
    containers.forEach(each -> known.add(forClients((ObjectNode) each)));
    return known;
  }
}
