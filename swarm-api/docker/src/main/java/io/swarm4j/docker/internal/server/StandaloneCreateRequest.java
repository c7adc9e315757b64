package io.swarm4j.docker.internal.server;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.swarm4j.agent.TaskContext;
import io.swarm4j.docker.ContainerNetworking.Attachments;
import io.swarm4j.docker.ContainerNetworking.NetworkEndpoint;
import io.swarm4j.model.Attachment;
import io.swarm4j.model.NetworkAttachmentSpec;
import io.swarm4j.model.internal.GuestServices;
import java.io.IOException;
import java.util.List;
import java.util.Map;

/**
 * Rewrites a client's request to create a standalone container so that the node's engine
 * understands it. The request refers to swarm networks by their ids, while the engine knows these
 * networks under other names or not at all.
 */
final class StandaloneCreateRequest {
  private static final ObjectMapper JSON = new ObjectMapper();

  private final ObjectNode body;

  StandaloneCreateRequest(byte[] body) throws IOException {
    this.body = (ObjectNode) JSON.readTree(body);
  }

  /**
   * Returns the body of the client's request to create a container, rewritten so that the container
   * joins the swarm's networks. The container gets the networks, addresses and DNS servers of the
   * given task.
   *
   * @param networks the network settings that were prepared for the task
   * @param task the placeholder task that reserves the container's addresses in the swarm. Its spec
   *     refers to networks by id
   * @param labels additional labels for the container
   */
  byte[] on(Attachments networks, TaskContext task, Map<String, String> labels) throws IOException {
    ObjectNode host = body.withObject("/HostConfig");
    ObjectNode endpoints = body.withObject("/NetworkingConfig/EndpointsConfig");
    String mode = host.path("NetworkMode").asText();
    for (NetworkAttachmentSpec wish : task.service().task().networks()) {
      boolean first = mode.equals(wish.network());
      JsonNode asked = endpoints.remove(wish.network());
      if (first) {
        host.put("NetworkMode", networks.mode());
      }
      for (NetworkEndpoint endpoint : networks.endpoints()) {
        if (isOn(wish.network(), endpoint, task.task().attachments())) {
          endpoints.set(endpoint.network(), in(endpoint, asked));
          if (first) {
            host.put("NetworkMode", endpoint.network());
            body.put("MacAddress", endpoint.linkAddress());
          }
        }
      }
    }
    JsonNode own = host.path("Dns");
    // Puts the swarm's DNS server first in the container's list of DNS servers. The swarm's server
    // leaves external names to the container's own servers only if the task's spec lists those
    // servers. So if the container has its own servers and the spec lacks them, the list stays
    // unchanged.
    ObjectNode all = body.withObject("/Labels");
    boolean known =
        !networks.endpoints().isEmpty() && task.service().task().container().dns() != null;
    if ((own.isEmpty() || known) && !networks.nameservers().isEmpty()) {
      ArrayNode servers = host.putArray("Dns");
      networks.nameservers().forEach(servers::add);
      own.forEach(servers::add);
      all.put(GuestServices.SERVER_LABEL, networks.nameservers().getFirst());
    }
    labels.forEach(all::put);
    return JSON.writeValueAsBytes(body);
  }

  private static boolean isOn(
      String network, NetworkEndpoint endpoint, List<Attachment> attachments) {
    return attachments.stream()
        .filter(each -> each.network().toString().equals(network))
        .anyMatch(each -> each.address().equals(endpoint.address()));
  }

  /**
   * Returns the network endpoint settings to send to the engine for a standalone container. These
   * are the settings {@code asked} from the Docker client's request, plus the addresses that the
   * swarm has assigned.
   */
  static ObjectNode in(NetworkEndpoint endpoint, JsonNode asked) {
    ObjectNode config = asked instanceof ObjectNode given ? given : JSON.createObjectNode();
    if (config.path("DriverOpts") instanceof ObjectNode options) {
      // Removes the driver option in which the swarm records the task that holds the endpoint's
      // addresses. The client may have copied this option from another container.
      options.remove(GuestServices.LABEL);
    }
    // Removes the network id and endpoint id that the client sent, because the container engine
    // would otherwise use them to look up the network.
    config.remove(List.of("NetworkID", "EndpointID"));
    ObjectNode addresses = config.putObject("IPAMConfig");
    addresses.put("IPv4Address", endpoint.address().toString());
    if (endpoint.ipv6() != null) {
      addresses.put("IPv6Address", endpoint.ipv6().toString());
    }
    if (endpoint.linkAddress() != null) {
      config.put("MacAddress", endpoint.linkAddress());
    }
    return config;
  }
}
