package io.swarm4j.engine.internal.proxy;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.swarm4j.engine.internal.json.HostPorts;
import io.swarm4j.model.InvalidSpecException;
import io.swarm4j.model.PortSpec;
import io.swarm4j.model.Task;
import io.swarm4j.model.TaskId;
import io.swarm4j.store.View;
import java.util.List;
import java.util.Locale;

/**
 * Adds the host-mode ports of tasks to the container engine's list and inspect responses. The
 * swarm's data plane publishes these ports, so the engine does not know about them.
 */
record TaskPorts(View view) {

  /** Returns whether any service publishes a port in host mode. */
  boolean areNeeded() {
    return view.services().stream()
        .flatMap(service -> service.endpoint().ports().stream())
        .anyMatch(port -> port.publishMode() == PortSpec.PublishMode.HOST);
  }

  /**
   * Adds the host-mode ports of a running task to its container's list entry or inspect response.
   */
  void addTo(ObjectNode container) {
    if (container.path("State").isObject()) {
      if (container.at("/State/Running").asBoolean()
          && container.path("NetworkSettings") instanceof ObjectNode settings) {
        addToMap(settings, ports(container, container.at("/Config/Labels")));
      }
    } else if (List.of("running", "paused").contains(container.path("State").asText())) {
      addToList(container, ports(container, container.path("Labels")));
    }
  }

  private List<PortSpec> ports(ObjectNode container, JsonNode labels) {
    // Add nothing if the container is not a task, uses the host's network, or has ports that the
    // engine itself publishes.
    if (!labels.has(EngineListing.TASK_LABEL)
        || container.at("/HostConfig/NetworkMode").asText().equals("host")
        || !container.path("Ports").findValues("PublicPort").isEmpty()
        || !container.at("/NetworkSettings/Ports").findValues("HostPort").isEmpty()) {
      return List.of();
    }
    try {
      Task task = view.task(TaskId.parse(labels.path(EngineListing.TASK_LABEL).asText()));
      return task == null ? List.of() : HostPorts.of(task, view);
    } catch (InvalidSpecException foreign) {
      return List.of();
    }
  }

  private static void addToList(ObjectNode container, List<PortSpec> ports) {
    for (PortSpec port : ports) {
      ArrayNode list =
          container.path("Ports") instanceof ArrayNode there ? there : container.putArray("Ports");
      for (int i = list.size() - 1; i >= 0; i--) {
        JsonNode exposed = list.get(i);
        if (!exposed.has("PublicPort")
            && exposed.path("PrivatePort").asInt() == port.target()
            && exposed.path("Type").asText().equals(protocol(port))) {
          list.remove(i);
        }
      }
      for (String address : addresses(port)) {
        list.addObject()
            .put("IP", address)
            .put("PrivatePort", port.target())
            .put("PublicPort", port.published())
            .put("Type", protocol(port));
      }
    }
  }

  private static void addToMap(ObjectNode settings, List<PortSpec> ports) {
    for (PortSpec port : ports) {
      ObjectNode map =
          settings.path("Ports") instanceof ObjectNode there ? there : settings.putObject("Ports");
      String name = port.target() + "/" + protocol(port);
      ArrayNode bindings = map.path(name) instanceof ArrayNode there ? there : map.putArray(name);
      for (String address : addresses(port)) {
        bindings
            .addObject()
            .put("HostIp", address)
            .put("HostPort", Integer.toString(port.published()));
      }
    }
  }

  /**
   * Returns the IP addresses that a port is bound to. Clients expect addresses, so a port that is
   * bound only by interface name is reported as {@code 0.0.0.0}.
   */
  private static List<String> addresses(PortSpec port) {
    List<String> addresses =
        port.bind().stream().filter(place -> place.matches("[0-9.]+|.*:.*:.*")).toList();
    return addresses.isEmpty() ? List.of("0.0.0.0") : addresses;
  }

  private static String protocol(PortSpec port) {
    return port.protocol().name().toLowerCase(Locale.ROOT);
  }
}
