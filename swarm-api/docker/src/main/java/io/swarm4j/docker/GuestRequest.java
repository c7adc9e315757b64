package io.swarm4j.docker;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.swarm4j.agent.TaskContext;
import io.swarm4j.docker.ContainerNetworking.Attachments;
import io.swarm4j.docker.ContainerNetworking.NetworkEndpoint;
import io.swarm4j.model.Attachment;
import io.swarm4j.model.GuestServices;
import io.swarm4j.model.NetworkAttachmentSpec;
import java.io.IOException;
import java.util.List;
import java.util.Map;

/**
 * A client's request for a container that names networks of the swarm by their ids, in the terms of
 * the node's engine, which has other names for them or does not know them.
 */
final class GuestRequest {
  private static final ObjectMapper JSON = new ObjectMapper();

  private final ObjectNode body;

  GuestRequest(byte[] body) throws IOException {
    this.body = (ObjectNode) JSON.readTree(body);
  }

  /**
   * Puts the container where a task would be.
   *
   * @param networks what the engine has for the task
   * @param task whose networks are named by their ids, and whose addresses the container gets
   * @param labels further ones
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
    // The swarm's server leaves other names to the container's own, if it knows of them.
    ObjectNode all = body.withObject("/Labels");
    boolean known =
        !networks.endpoints().isEmpty() && task.service().task().container().dns() != null;
    if ((own.isEmpty() || known) && !networks.nameservers().isEmpty()) {
      ArrayNode servers = host.putArray("Dns");
      networks.nameservers().forEach(servers::add);
      own.forEach(servers::add);
      all.put(GuestServices.SERVER_LABEL, networks.nameservers().get(0));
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

  /** What a client has asked of a place on a network, with the addresses of the swarm. */
  static ObjectNode in(NetworkEndpoint endpoint, JsonNode asked) {
    ObjectNode config = asked instanceof ObjectNode given ? given : JSON.createObjectNode();
    if (config.path("DriverOpts") instanceof ObjectNode options) {
      options.remove(GuestServices.LABEL); // copied from another container
    }
    config.remove(List.of("NetworkID", "EndpointID")); // by which the engine would look for it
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
