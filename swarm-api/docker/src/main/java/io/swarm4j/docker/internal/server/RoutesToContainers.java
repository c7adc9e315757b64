package io.swarm4j.docker.internal.server;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.databind.JsonNode;
import com.github.dockerjava.api.command.InspectContainerResponse;
import com.github.dockerjava.api.model.ContainerNetwork;
import io.swarm4j.agent.TaskContext;
import io.swarm4j.agent.TaskFailure;
import io.swarm4j.agent.internal.PortRoutes;
import io.swarm4j.docker.internal.client.EngineConnection;
import io.swarm4j.docker.internal.client.EngineFailures;
import io.swarm4j.docker.internal.client.Transports;
import io.swarm4j.docker.internal.container.ContainerTools;
import io.swarm4j.docker.internal.container.EngineContainers;
import io.swarm4j.docker.internal.helper.ForwardedPorts;
import io.swarm4j.docker.internal.helper.NetworkHelper;
import io.swarm4j.model.Ip;
import io.swarm4j.model.Task;
import io.swarm4j.model.TaskId;
import io.swarm4j.os.internal.Closeables;
import io.swarm4j.time.Chance;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.NetworkInterface;
import java.net.NoRouteToHostException;
import java.net.SocketException;
import java.time.Duration;
import java.util.HexFormat;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Connects this JVM to the ports of the containers of {@code docker()}. A container is reached at
 * its own address if this machine has the bridge of its network, and otherwise through a {@link
 * NetworkHelper}. Equal subnets would prove nothing, because all engines use the same subnets.
 *
 * <p>This class is thread-safe, and its methods block unless they say otherwise.
 */
public final class RoutesToContainers {
  /** The label of helper containers. Its value is the owner of their runtime. */
  static final String HELPER = "io.swarm4j.helper";

  private static final Logger LOG = LoggerFactory.getLogger(RoutesToContainers.class);
  private static final int ID_IN_BRIDGE_NAME = 12;

  private final ContainerTools tools;
  private final SharedNetworks networks;
  private final SwarmOnEngine swarm;
  private final String owner;
  private final Map<String, String> helperLabels;
  private final boolean pulls;
  private final Map<TaskId, Route> routes = new ConcurrentHashMap<>();

  /** The helpers by the names of their networks. Changes are guarded by this. */
  private final Map<String, NetworkHelper> helpers = new ConcurrentHashMap<>();

  /** The way to one container. The helper and its ports are null if the route is direct. */
  private record Route(Ip address, @Nullable NetworkHelper helper, @Nullable ForwardedPorts ports) {
    InetSocketAddress direct(int port) {
      return new InetSocketAddress(address.toInetAddress(), port);
    }

    @Nullable InetSocketAddress target(int port) {
      try {
        return ports == null ? direct(port) : ports.open(port);
      } catch (IOException closed) {
        LOG.debug("port {} of the container at {} cannot be forwarded", port, address, closed);
        return null;
      }
    }
  }

  /**
   * Creates an instance without routes.
   *
   * @param labels further labels for helper containers
   * @param pulls whether the helper image may be pulled
   */
  public RoutesToContainers(
      ContainerTools tools,
      SharedNetworks networks,
      SwarmOnEngine swarm,
      String owner,
      Map<String, String> labels,
      boolean pulls) {
    this.tools = tools;
    this.networks = networks;
    this.swarm = swarm;
    this.owner = owner;
    this.helperLabels = new TreeMap<>(labels);
    this.helperLabels.put(HELPER, owner);
    this.pulls = pulls;
  }

  /**
   * Checks whether the load balancer uses these routes instead of the addresses in a task's status.
   */
  boolean servesBalancer() {
    return swarm.routes() != null;
  }

  /**
   * Opens the route to a container that has just started.
   *
   * @throws TaskFailure if the task publishes a port, and needs a helper that cannot start
   */
  void started(TaskContext task, InspectContainerResponse found) {
    Route route = open(task.task().id(), found);
    if (route == null) {
      return;
    }
    if (route.helper() != null && !task.service().endpoint().ports().isEmpty()) {
      try {
        route.helper().require();
      } catch (IOException failure) {
        throw failure.getCause() instanceof RuntimeException outage
                && EngineFailures.isOutage(outage)
            ? outage
            : EngineFailures.startFailed(String.valueOf(failure.getMessage()));
      }
    }
    publish(task.task(), route);
  }

  /** Opens the route to a container from a previous run of the node. */
  void adopted(TaskId id, InspectContainerResponse found) {
    Route route = open(id, found);
    Task task = swarm.views().get().task(id);
    if (route != null && task != null) {
      publish(task, route);
    }
  }

  private void publish(Task task, Route route) {
    PortRoutes balancer = swarm.routes();
    if (balancer != null) {
      balancer.add(
          new PortRoutes.Route(
              task.id(),
              task.attachments().stream()
                  .flatMap(each -> Stream.of(each.address(), task.reachedAt(each)))
                  .distinct()
                  .toList(),
              route::target));
    }
  }

  /** Returns the route to a container, or null if the container has ended or has no network. */
  private @Nullable Route open(TaskId task, InspectContainerResponse found) {
    InspectContainerResponse owner = tools.onEngine().networkOwner(found);
    Ip address = tools.onEngine().address(owner);
    if (address == null || !EngineContainers.runs(found)) {
      return null;
    }
    Map.Entry<String, ContainerNetwork> endpoint =
        owner.getNetworkSettings().getNetworks().entrySet().stream()
            .filter(each -> address.toString().equals(each.getValue().getIpAddress()))
            .findFirst()
            .orElse(Map.entry("host", new ContainerNetwork()));
    boolean direct = isOnThisMachine(task, endpoint.getKey(), endpoint.getValue());
    synchronized (this) {
      NetworkHelper helper =
          direct ? null : helpers.computeIfAbsent(endpoint.getKey(), this::newHelper);
      return routes.computeIfAbsent(
          task, _ -> new Route(address, helper, helper == null ? null : helper.forward(address)));
    }
  }

  private NetworkHelper newHelper(String network) {
    // A helper that is being removed must not have the name of its successor.
    String name = "swarm-helper-" + HexFormat.of().toHexDigits(Chance.secure().nextLong());
    return new NetworkHelper(tools, network, name, helperLabels, pulls);
  }

  private boolean isOnThisMachine(TaskId task, String network, ContainerNetwork endpoint) {
    EngineConnection engine = tools.engine();
    if (engine.isPodman()) {
      return network.equals("host")
          ? Transports.isLocal(engine.address()) && tools.description().settings().sharesFiles()
          : (!network.equals("podman") || Transports.isLocal(engine.address()))
              && hasInterface(
                  engine
                      .get("/libpod/networks/" + network + "/json", Map.of())
                      .json()
                      .path("network_interface")
                      .asText());
    }
    // For a network whose bridge has no unique name, another network is examined.
    String own = Objects.requireNonNullElse(endpoint.getNetworkID(), "");
    if (hasBridge(own)) {
      return true;
    }
    JsonNode described = engine.get("/networks/" + own, Map.of()).json();
    return (network.matches("host|bridge")
            || described.path("Options").has("com.docker.network.bridge.name"))
        && hasBridge(
            engine
                .get(
                    "/networks/"
                        + networks.unattached(
                            task, UUID.nameUUIDFromBytes(owner.getBytes(UTF_8)).toString()),
                    Map.of())
                .json()
                .path("Id")
                .asText());
  }

  private static boolean hasBridge(String id) {
    return id.length() >= ID_IN_BRIDGE_NAME
        && hasInterface("br-" + id.substring(0, ID_IN_BRIDGE_NAME));
  }

  private static boolean hasInterface(String name) {
    try {
      return NetworkInterface.getByName(name) != null;
    } catch (SocketException unknown) {
      throw EngineFailures.startFailed(
          "the network interfaces of this machine cannot be listed: " + unknown.getMessage());
    }
  }

  /**
   * Returns the socket address for one connection to a port of a task's container.
   *
   * @throws IOException if the container has no address, or has refused the helper's connection
   */
  InetSocketAddress connect(TaskId task, int port, Duration limit)
      throws IOException, InterruptedException {
    Route route = routes.get(task);
    if (route == null) {
      throw new NoRouteToHostException(
          "the container has no IP address that is reachable from this node");
    }
    return route.helper() == null
        ? route.direct(port)
        : route.helper().connectOnce(route.direct(port), limit);
  }

  /** Stops passing new connections to a task that has ended. This method does not block. */
  void ended(TaskId task) {
    PortRoutes balancer = swarm.routes();
    if (balancer != null) {
      balancer.remove(task);
    }
    Route route = routes.get(task);
    if (route != null) {
      Closeables.quietly(route.ports());
    }
  }

  /** Forgets a task whose container is gone, and removes a helper that no other task needs. */
  void release(TaskId task) {
    ended(task);
    NetworkHelper helper;
    synchronized (this) {
      Route route = routes.remove(task);
      helper = route == null ? null : route.helper();
      if (helper == null
          || routes.values().stream().anyMatch(other -> helper.equals(other.helper()))) {
        return;
      }
      helpers.values().remove(helper);
    }
    helper.close();
  }

  /** Removes the helpers of previous runs of the node, which may not have noticed its end. */
  void removeFormerHelpers() {
    for (JsonNode helper :
        tools.engine().list("/containers/json?all=1&", "label", HELPER + "=" + owner)) {
      tools.onEngine().removeAndWait(helper.path("Id").asText());
    }
  }

  /** Closes all routes, and leaves the containers as they are. This method does not block. */
  public void close() {
    routes.keySet().forEach(this::ended);
    helpers.values().forEach(NetworkHelper::disconnect);
  }
}
