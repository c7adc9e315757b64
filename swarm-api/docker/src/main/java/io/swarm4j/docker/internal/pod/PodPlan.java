package io.swarm4j.docker.internal.pod;

import com.github.dockerjava.api.command.CreateContainerCmd;
import com.github.dockerjava.api.model.Capability;
import com.github.dockerjava.api.model.ContainerNetwork;
import com.github.dockerjava.api.model.Device;
import com.github.dockerjava.api.model.HostConfig;
import io.swarm4j.agent.TaskContext;
import io.swarm4j.docker.internal.client.EngineConnection;
import io.swarm4j.docker.internal.container.ContainerPlan;
import io.swarm4j.docker.internal.container.DockerHealthChecks;
import io.swarm4j.docker.internal.container.LogRotation;
import io.swarm4j.docker.internal.container.NamedNetworks;
import io.swarm4j.docker.internal.container.OtherContainers;
import io.swarm4j.model.EngineOptions;
import io.swarm4j.model.Network;
import io.swarm4j.model.internal.ContainerHostName;
import io.swarm4j.network.internal.NetworkLookup;
import io.swarm4j.store.View;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * Translates a task's spec into the requests that create the containers of its {@link Pod}. If the
 * pod has a helper, that gets the network settings, because the task's container joins the helper's
 * namespace.
 */
record PodPlan(TaskContext task) {
  EngineOptions settings() {
    return task.service().task().container().effectiveEngine();
  }

  /**
   * Returns the task's {@code network_mode}, or an empty string if it uses the swarm's networks.
   */
  String networkMode() {
    Network builtIn = NetworkLookup.ofNode(task.task(), task.service());
    return builtIn == null
        ? Objects.requireNonNullElse(settings().networkMode(), "")
        : builtIn.name();
  }

  /** Returns the service whose network namespace the task joins, or an empty string. */
  String networkOwner() {
    return Objects.requireNonNullElse(EngineOptions.serviceOf(networkMode()), "");
  }

  /** Returns whether the pod has an access to its network namespace that no other pod provides. */
  boolean ownsNamespace() {
    return !networkMode().matches("none|(service|container):.*");
  }

  /**
   * Checks whether the specs let the task's container own its network namespace. A namespace that
   * another service joins must outlast the container, and another runtime may hide the container's
   * sockets from the engine's host.
   */
  boolean worksWithoutHelper(View view) {
    return networkMode().isEmpty()
        && settings().runtime() == null
        && view.services().stream()
            .filter(other -> other.scope().equals(task.task().scope()))
            .map(other -> other.spec().task().container().effectiveEngine().networkMode())
            .noneMatch(mode -> task.service().name().equals(EngineOptions.serviceOf(mode)));
  }

  /**
   * Returns whether the task uses the network of the engine's host. Its helper then only forwards
   * connections to the task's published ports, and never changes that network.
   */
  boolean isOnHost() {
    return networkMode().equals("host");
  }

  /**
   * Returns the container's host name. The default has no underscore, which many servers refuse.
   */
  String hostname() {
    boolean chosen = task.service().task().container().hostname() != null;
    return ContainerHostName.of(
        chosen ? task.hostname() : NamedNetworks.shortened(task.hostname().replace('_', '-')),
        chosen);
  }

  /** Returns the task's places on the engine's networks, and creates the networks if necessary. */
  Map<SessionNetwork, ContainerNetwork> endpoints(EngineSession session) {
    Map<SessionNetwork, ContainerNetwork> endpoints = new LinkedHashMap<>();
    if (!networkMode().isEmpty()) {
      return endpoints;
    }
    List<String> own =
        Stream.concat(Stream.of(hostname()), NamedNetworks.nameInCompose(task).stream()).toList();
    NamedNetworks.withNames(task)
        .forEach((network, attachment) -> {
          SessionNetwork onEngine = session.network(network);
          List<String> aliases = NamedNetworks.aliases(task, attachment, network, own);
          endpoints.put(
              onEngine,
              NamedNetworks.place(
                  NamedNetworks.endpoint(
                      task, network, onEngine.name(), aliases, endpoints.isEmpty())));
        });

    if (endpoints.isEmpty()) {
      endpoints.put(session.defaultNetwork(task.task().scope()), new ContainerNetwork());
    }
    return endpoints;
  }

  /** Returns the names that Docker, Podman and {@code extra_hosts} give to the user's machine. */
  static Set<String> namesOfHost(HostConfig container) {
    Set<String> names =
        new LinkedHashSet<>(List.of("host.docker.internal", "host.containers.internal"));
    Stream.ofNullable(container.getExtraHosts())
        .flatMap(Stream::of)
        .filter(entry -> entry.endsWith(":host-gateway"))
        .forEach(entry -> names.add(entry.substring(0, entry.indexOf(':'))));
    return names;
  }

  /**
   * Returns the request for the task's container as if the container had a namespace of its own.
   */
  CreateContainerCmd container(
      EngineConnection engine,
      EngineSession session,
      String image,
      PodMounts mounts,
      OtherContainers others) {
    CreateContainerCmd command =
        new ContainerPlan(
                session.name("tasks"),
                task,
                LogRotation.DEFAULT.driver(engine.isPodman()),
                ContainerPlan.onNetwork(networkMode()),
                mounts.mounts(),
                Map.of(),
                others)
            .command(engine, image)
            // The agent runs the health check, so that it works alike on every engine.
            .withHealthcheck(DockerHealthChecks.none());
    Map<String, String> labels = new LinkedHashMap<>(Objects.requireNonNull(command.getLabels()));
    labels.putAll(session.labels());
    return command.withLabels(labels);
  }

  /**
   * Copies the network settings of the task's container to its helper.
   *
   * @param diverts whether the helper gets the privileges that network faults need
   */
  CreateContainerCmd configure(
      CreateContainerCmd helper, CreateContainerCmd container, boolean diverts) {
    HostConfig ofTask = Objects.requireNonNull(container.getHostConfig());
    if (isOnHost()) {
      Objects.requireNonNull(helper.getHostConfig()).withNetworkMode(networkMode());
      return helper;
    }
    Map<String, String> sysctls = new TreeMap<>(task.service().task().container().sysctls());
    sysctls.keySet().removeIf(name -> !name.startsWith("net."));
    HostConfig config =
        Objects.requireNonNull(helper.getHostConfig())
            .withNetworkMode(networkMode())
            .withExtraHosts(ofTask.getExtraHosts())
            .withDns(ofTask.getDns())
            .withDnsSearch(ofTask.getDnsSearch())
            .withDnsOptions(ofTask.getDnsOptions());
    if (diverts) {
      // The kernel would not forward a packet to the tun device if it had found its socket early.
      sysctls.put("net.ipv4.ip_early_demux", "0");
      // A delayed packet can arrive on the tun device after the route for its sender is gone.
      sysctls.put("net.ipv4.conf.all.rp_filter", "0");
      sysctls.put("net.ipv4.conf.default.rp_filter", "0");
      config.withCapAdd(Capability.NET_ADMIN).withDevices(Device.parse("/dev/net/tun"));
    }
    config.withSysctls(sysctls);
    // Older engines ignore the MAC address of an endpoint.
    return helper
        .withHostName(hostname())
        .withDomainName(Objects.toString(container.getDomainName(), ""))
        .withMacAddress(Objects.toString(container.getMacAddress(), ""));
  }

  /** Makes a container join the namespace of the container with the given id. */
  void join(CreateContainerCmd container, String holder, boolean podman) {
    ContainerPlan.join(container, "container:" + holder);
    // Docker passes the holder's host name on by itself, and refuses another one.
    container.withHostName(podman ? hostname() : "");
  }

  /** Gives a container a namespace of its own, whose first network is the given one. */
  void standAlone(CreateContainerCmd container, String network) {
    Objects.requireNonNull(container.getHostConfig()).withNetworkMode(network);
    container.withHostName(hostname());
  }
}
