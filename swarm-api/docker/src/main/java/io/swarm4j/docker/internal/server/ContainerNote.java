package io.swarm4j.docker.internal.server;

import com.github.dockerjava.api.command.InspectContainerResponse;
import com.github.dockerjava.api.model.ContainerNetwork;
import io.swarm4j.docker.internal.kernel.EngineNetworks;
import java.io.IOException;
import java.io.StringReader;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Properties;
import java.util.TreeMap;

/**
 * What a node knows about a running container, and its next process could not learn from the
 * engine. {@link TaskFiles} keeps the note in shared memory, which lasts as long as the container
 * can run.
 *
 * @param container the container's id
 * @param startedAt the time of the container's start, as the engine has written it
 * @param endpoints the address and id of each endpoint at the start, by the name of its network
 * @param signalled whether the container has received its stop signal
 * @param stopping whether the node has begun to stop the container, which it notes before the
 *     signal
 * @param paused whether the node may have paused the container
 */
record ContainerNote(
    String container,
    String startedAt,
    Map<String, String> endpoints,
    boolean signalled,
    boolean stopping,
    boolean paused) {
  private static final String NETWORK = "network.";

  static ContainerNote of(InspectContainerResponse found) {
    Map<String, String> endpoints = endpointsOf(found);
    String first = String.valueOf(found.getHostConfig().getNetworkMode());
    if (first.startsWith(EngineNetworks.PREFIX)) {
      // A container without a note may already have been disconnected from its first network.
      endpoints.putIfAbsent(first, "");
    }
    return new ContainerNote(
        found.getId(),
        String.valueOf(found.getState().getStartedAt()),
        endpoints,
        false,
        false,
        false);
  }

  private static Map<String, String> endpointsOf(InspectContainerResponse found) {
    Map<String, String> endpoints = new TreeMap<>();
    Objects.requireNonNullElse(
            found.getNetworkSettings().getNetworks(), Map.<String, ContainerNetwork>of())
        .forEach((network, endpoint) -> {
          String address = Objects.requireNonNullElse(endpoint.getIpAddress(), "");
          endpoints.put(network, address.isEmpty() ? "" : address + "/" + endpoint.getEndpointId());
        });
    return endpoints;
  }

  ContainerNote afterSignal() {
    return new ContainerNote(container, startedAt, endpoints, true, true, paused);
  }

  ContainerNote beforeSignal() {
    return new ContainerNote(container, startedAt, endpoints, signalled, true, paused);
  }

  ContainerNote withPaused(boolean now) {
    return new ContainerNote(container, startedAt, endpoints, signalled, stopping, now);
  }

  boolean isRestarted(InspectContainerResponse found) {
    return !startedAt.equals(String.valueOf(found.getState().getStartedAt()));
  }

  /**
   * Returns a network from which the container was disconnected, even if it was connected again. An
   * endpoint without an address does not count, because every exiting container has such endpoints.
   */
  Optional<String> lostNetwork(InspectContainerResponse found) {
    Map<String, String> current = endpointsOf(found);
    for (Map.Entry<String, String> initial : endpoints.entrySet()) {
      String now = current.get(initial.getKey());
      if (now == null
          || !(now.isEmpty() || initial.getValue().isEmpty() || now.equals(initial.getValue()))) {
        return Optional.of(initial.getKey());
      }
    }
    return Optional.empty();
  }

  String text() {
    StringBuilder text =
        new StringBuilder(
            "container="
                + container
                + "\nstartedAt="
                + startedAt
                + "\nsignalled="
                + signalled
                + "\nstopping="
                + stopping
                + "\npaused="
                + paused
                + "\n");
    endpoints.forEach(
        (network, endpoint) -> text.append(NETWORK + network + "=" + endpoint + "\n"));
    return text.toString();
  }

  static ContainerNote parse(String text) throws IOException {
    Properties values = new Properties();
    values.load(new StringReader(text));
    Map<String, String> endpoints = new TreeMap<>();
    for (String key : values.stringPropertyNames()) {
      if (key.startsWith(NETWORK)) {
        endpoints.put(key.substring(NETWORK.length()), values.getProperty(key));
      }
    }
    return new ContainerNote(
        values.getProperty("container", ""),
        values.getProperty("startedAt", ""),
        endpoints,
        Boolean.parseBoolean(values.getProperty("signalled")),
        Boolean.parseBoolean(values.getProperty("stopping", values.getProperty("signalled"))),
        Boolean.parseBoolean(values.getProperty("paused")));
  }
}
