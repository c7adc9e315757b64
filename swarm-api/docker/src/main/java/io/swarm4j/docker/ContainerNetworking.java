package io.swarm4j.docker;

import io.swarm4j.agent.TaskContext;
import io.swarm4j.model.Attachment;
import io.swarm4j.model.Ip;
import io.swarm4j.model.NetworkId;
import io.swarm4j.model.PortSpec;
import io.swarm4j.model.TaskId;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Connects the containers of a {@link DockerRuntime} to networks. Pass an implementation to {@link
 * DockerRuntime.Builder#networking}, which describes the default. A data plane with overlay
 * networks provides its own implementation.
 *
 * <p>All methods are called on threads that may block. For each task, they are called in the order
 * in which they are declared here. {@link #attach} and {@link #detach} may be called again for the
 * same task after a crash.
 */
public interface ContainerNetworking {

  /**
   * Sets up the networks of a task before its container is created, and returns the network
   * settings for the container.
   *
   * @throws io.swarm4j.agent.TaskFailure if the networks cannot be set up
   */
  Attachments attach(TaskContext task);

  /**
   * Returns the network settings for a task that uses one of the engine's predefined networks. This
   * method is called instead of {@link #attach} for such a task. By default, the container joins
   * the network without further settings.
   *
   * @param network the name of the predefined network, such as {@code host} or {@code bridge}
   * @since 0.2.0
   */
  default Attachments attachLocally(TaskContext task, String network) {
    return Attachments.on(network);
  }

  /**
   * Called after the task's container has started, when its network namespace exists. The default
   * implementation does nothing.
   *
   * @param pid the id of the container's main process, whose namespace is {@code
   *     /proc/<pid>/ns/net}
   */
  default void started(TaskContext task, long pid) {}

  /**
   * Called when the runtime adopts a container from a previous run of the node. It can also be
   * called repeatedly for a standalone container, when the runtime refreshes that container's
   * state. The method must not wait for any network changes that it starts. The default
   * implementation does nothing.
   *
   * @param pid the id of the container's main process, or 0 if the container has exited
   * @param networks the names of the engine's networks to which the container is connected
   */
  default void adopted(TaskId task, long pid, Set<String> networks) {}

  /**
   * Releases the network resources of a task after its container has been removed. The default
   * implementation does nothing.
   */
  default void detach(TaskId task) {}

  /**
   * The network settings with which a container is created.
   *
   * @param mode the network mode, such as {@code bridge}, {@code host} or the name of a network
   * @param endpoints the container's endpoints on the engine's networks. The first endpoint is on
   *     the network named by {@code mode}. The list is empty for a predefined mode such as {@code
   *     host}
   * @param nameservers the DNS servers that replace the engine's, or an empty list to keep the
   *     engine's. Servers from the task's spec are placed before these servers if there are no
   *     endpoints, and after them otherwise
   * @param hosts additional entries for the container's hosts file, as a map from name to address
   * @param ports the ports that the engine itself publishes on the host
   */
  record Attachments(
      String mode,
      List<NetworkEndpoint> endpoints,
      List<String> nameservers,
      Map<String, String> hosts,
      List<PortSpec> ports) {
    public Attachments {
      endpoints = List.copyOf(endpoints);
      nameservers = List.copyOf(nameservers);
      hosts = Map.copyOf(hosts);
      ports = List.copyOf(ports);
    }

    /**
     * Returns the settings for one of the engine's predefined networks, without name servers, hosts
     * or ports.
     */
    static Attachments on(String mode) {
      return new Attachments(mode, List.of(), List.of(), Map.of(), List.of());
    }
  }

  /**
   * A container's connection to one of the engine's networks.
   *
   * @param address the container's IPv4 address, or 0.0.0.0 to let the engine choose it
   * @param ipv6 the container's IPv6 address, or null if it has none
   * @param linkAddress the container's MAC address, such as {@code 02:42:0a:00:00:05}, or null to
   *     let the engine choose it
   */
  record NetworkEndpoint(
      String network,
      Ip address,
      @Nullable Ip ipv6,
      List<String> aliases,
      @Nullable String linkAddress) {

    /** Creates an endpoint whose MAC address is chosen by the engine. */
    public NetworkEndpoint(String network, Ip address, @Nullable Ip ipv6, List<String> aliases) {
      this(network, address, ipv6, aliases, null);
    }
  }

  /**
   * Returns an implementation that connects every container to the engine's default bridge.
   * Containers are reached at their bridge addresses, and resolve service names through the swarm's
   * DNS servers.
   */
  static ContainerNetworking bridge() {
    return task -> onBridge(task, List.of());
  }

  private static Attachments onBridge(TaskContext task, List<PortSpec> ports) {
    List<NetworkId> networks = task.task().attachments().stream().map(Attachment::network).toList();
    List<String> servers = task.names().servers(networks).stream().map(Ip::toString).toList();
    return new Attachments("bridge", List.of(), servers, Map.of(), ports);
  }

  /**
   * Returns an implementation that works like {@link #bridge()}, and also lets the engine publish
   * the ports whose publish mode is {@code host}.
   */
  static ContainerNetworking bridgeWithHostPorts() {
    return task ->
        onBridge(
            task,
            task.service().endpoint().ports().stream()
                .filter(port -> port.publishMode() == PortSpec.PublishMode.HOST)
                .toList());
  }
}
