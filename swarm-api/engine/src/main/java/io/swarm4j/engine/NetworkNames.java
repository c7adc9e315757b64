package io.swarm4j.engine;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.swarm4j.docker.KernelDocker;
import io.swarm4j.engine.http.Request;
import io.swarm4j.engine.json.FilterJson;
import io.swarm4j.model.GuestServices;
import io.swarm4j.model.Network;
import io.swarm4j.network.dataplane.AddressPlan;
import io.swarm4j.store.View;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * The networks of containers under the names that users gave them. Where the kernel carries the
 * swarm's networks, the node's engine has one of its own for each, named by the id.
 */
final class NetworkNames {
  private static final String NETWORK = "network";

  private final View view;

  private NetworkNames(View view) {
    this.view = view;
  }

  static NetworkNames of(Access access) {
    boolean known = access.seat().standing() == NodeSeat.Standing.ACTIVE;
    return new NetworkNames(known ? access.local().knownView() : View.EMPTY);
  }

  /** Whether containers of the node's engine may be on networks of the swarm. */
  boolean areNeeded() {
    return !view.networks().isEmpty() && AddressPlan.overlays(view).isEmpty();
  }

  /** A request for a list of containers in the terms of the engine. */
  Request forEngine(Request request) {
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
  ObjectNode forClients(ObjectNode container) {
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
          places.set(network.name(), known.put("NetworkID", network.id().toString()));
        }
      }
    }
    return container;
  }

  /** The same for a list. */
  List<ObjectNode> forClients(Iterable<JsonNode> containers) {
    List<ObjectNode> known = new ArrayList<>();
    containers.forEach(each -> known.add(forClients((ObjectNode) each)));
    return known;
  }
}
