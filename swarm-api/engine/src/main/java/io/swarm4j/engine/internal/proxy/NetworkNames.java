package io.swarm4j.engine.internal.proxy;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.swarm4j.docker.KernelDocker;
import io.swarm4j.engine.NodeSeat;
import io.swarm4j.engine.internal.Access;
import io.swarm4j.engine.internal.attachments.ContainerAttachments;
import io.swarm4j.engine.internal.http.Request;
import io.swarm4j.engine.internal.json.FilterJson;
import io.swarm4j.engine.internal.json.Json;
import io.swarm4j.model.Ip;
import io.swarm4j.model.Network;
import io.swarm4j.model.internal.GuestServices;
import io.swarm4j.model.internal.Macvlan;
import io.swarm4j.network.internal.dataplane.AddressPlan;
import io.swarm4j.store.View;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Translates between the names of swarm networks and the names that the node's container engine
 * uses for them. With the kernel data plane, the engine has a local network for each swarm network,
 * which is named after the swarm network's id.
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

  /**
   * Returns whether the container engine's descriptions of containers may have to be rewritten
   * before clients see them. This is the case if containers may be attached to swarm networks,
   * which the engine knows by other names, or may publish ports in host mode.
   */
  boolean areNeeded() {
    return (!view.networks().isEmpty() && AddressPlan.overlays(view).isEmpty())
        || new TaskPorts(view).areNeeded();
  }

  /**
   * Returns a container list or event request with its {@code network} filter translated for the
   * container engine. The engine knows swarm networks by other names than clients do, so the
   * engine's name is added for each swarm network in the filter.
   */
  public Request forEngine(Request request) {
    Map<String, Set<String>> filters = FilterJson.read(request.query().get("filters", ""));
    if (!filters.containsKey(NETWORK)) {
      return request;
    }
    Set<String> names = new HashSet<>(filters.get(NETWORK));
    for (Network network : view.networks()) {
      if (names.contains(network.name()) || names.contains(network.id().toString())) {
        names.add(onEngine(network));
      }
    }
    filters.put(NETWORK, names);
    return request.withParameter("filters", FilterJson.write(filters));
  }

  /**
   * Rewrites the engine's JSON for a container in place, and returns it. Swarm networks get their
   * user-visible names and ids, host-mode ports are added, and internal settings are removed.
   */
  public ObjectNode forClients(ObjectNode container) {
    new TaskPorts(view).addTo(container);
    ContainerAttachments.dropNameServerOfNode(container, container.at("/Config/Labels"));
    for (Network network : view.networks()) {
      String engines = onEngine(network);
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
          // Derives the MAC address from the IP address, because the container engine may report a
          // MAC address that the data plane has since replaced.
          if (!address.isEmpty() && !network.onLan()) {
            known.put("MacAddress", KernelDocker.linkAddress(Ip.parse(address)));
          }
          places.set(network.name(), known.put("NetworkID", network.id().toString()));
        }
      }
    }
    return container;
  }

  /**
   * Rewrites a line of the engine's event stream, so that an event about a swarm network has the
   * network's user-visible name and id. Other lines are returned unchanged.
   */
  public static byte[] eventForClients(byte[] line, Access access) {
    if (!new String(line, ISO_8859_1).contains("\"name\":\"" + KernelDocker.NETWORK_PREFIX)) {
      return line;
    }
    ObjectNode event = Json.object(line);
    for (Network network : of(access).view.networks()) {
      if (event.path("Type").asText().equals(NETWORK)
          && event.at("/Actor/Attributes/name").asText().equals(onEngine(network))) {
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

  /** Rewrites each entry of the engine's container list with {@link #forClients(ObjectNode)}. */
  public List<ObjectNode> forClients(Iterable<JsonNode> containers) {
    List<ObjectNode> known = new ArrayList<>();
    containers.forEach(each -> known.add(forClients((ObjectNode) each)));
    return known;
  }

  private static String onEngine(Network network) {
    return network.onLan()
        ? Macvlan.engineNetwork(network.id())
        : KernelDocker.engineNetwork(network.id());
  }
}
