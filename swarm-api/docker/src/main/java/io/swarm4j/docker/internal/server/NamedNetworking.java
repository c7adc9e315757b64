package io.swarm4j.docker.internal.server;

import io.swarm4j.agent.TaskFailure;
import io.swarm4j.docker.ContainerNetworking;
import io.swarm4j.docker.ContainerNetworking.Attachments;
import io.swarm4j.docker.ContainerNetworking.NetworkEndpoint;
import io.swarm4j.docker.internal.container.NamedNetworks;
import io.swarm4j.model.Ip;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Connects containers to {@link SharedNetworks}, on which the engine resolves the names of
 * services.
 */
public final class NamedNetworking {
  private static final Logger LOG = LoggerFactory.getLogger(NamedNetworking.class);

  /**
   * The upstream name server of a container that has only internal networks. Engines before 26
   * would otherwise forward its queries to a name server on their host's loopback.
   */
  static final List<String> NO_UPSTREAM = List.of("127.0.0.1");

  private NamedNetworking() {}

  /** Returns the networking of {@code docker()}, which keeps containers off the default bridge. */
  public static ContainerNetworking alone(
      SharedNetworks networks, SwarmOnEngine swarm, boolean podman) {
    return task -> {
      List<NetworkEndpoint> endpoints = new ArrayList<>();
      NamedNetworks.withNames(task)
          .forEach((network, attachment) ->
              endpoints.add(networks.endpoint(task, network, attachment, false)));
      String first =
          endpoints.isEmpty()
              ? networks.unattached(
                  task.task().id(), task.scope() == null ? swarm.id(task) : task.scope().toString())
              : endpoints.getFirst().network();
      boolean closed =
          !endpoints.isEmpty()
              && NamedNetworks.withNames(task).keySet().stream()
                  .allMatch(network -> network.spec().internal());
      return new Attachments(
          first, endpoints, closed && !podman ? NO_UPSTREAM : List.of(), Map.of(), List.of());
    };
  }

  /**
   * Returns the default networking of a runtime, which keeps containers on the default bridge. They
   * use the swarm's name servers if they can reach them, and otherwise also join the shared
   * networks.
   */
  public static ContainerNetworking besideBridge(SharedNetworks networks) {
    return task -> {
      Attachments plain = ContainerNetworking.bridge().attach(task);
      List<String> reachable =
          plain.nameservers().stream()
              .filter(server -> !Ip.parse(server).toInetAddress().isLoopbackAddress())
              .toList();
      List<NetworkEndpoint> endpoints = new ArrayList<>();
      if (reachable.isEmpty()) {
        NamedNetworks.withNames(task)
            .forEach((network, attachment) -> {
              try {
                endpoints.add(networks.endpoint(task, network, attachment, true));
              } catch (TaskFailure refused) {
                LOG.warn(
                    "task={} starts without the names of network {}, because {}",
                    task.name(),
                    network.name(),
                    refused.getMessage());
              }
            });
      }
      return new Attachments(plain.mode(), endpoints, reachable, Map.of(), List.of());
    };
  }
}
