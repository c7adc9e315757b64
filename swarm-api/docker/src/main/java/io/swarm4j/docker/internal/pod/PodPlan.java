package io.swarm4j.docker.internal.pod;

import com.github.dockerjava.api.command.CreateContainerCmd;
import com.github.dockerjava.api.model.Capability;
import com.github.dockerjava.api.model.ContainerNetwork;
import com.github.dockerjava.api.model.Device;
import com.github.dockerjava.api.model.HostConfig;
import io.swarm4j.agent.TaskContext;
import io.swarm4j.compose.Stack;
import io.swarm4j.docker.internal.client.EngineConnection;
import io.swarm4j.docker.internal.client.EngineFailures;
import io.swarm4j.docker.internal.container.ContainerPlan;
import io.swarm4j.docker.internal.container.DockerHealthChecks;
import io.swarm4j.docker.internal.container.LogRotation;
import io.swarm4j.docker.internal.container.NamedNetworks;
import io.swarm4j.docker.internal.helper.HelperContainer;
import io.swarm4j.internal.EngineOptions;
import io.swarm4j.model.Attachment;
import io.swarm4j.model.ContainerHostName;
import io.swarm4j.model.Network;
import io.swarm4j.network.NetworkLookup;
import io.swarm4j.store.View;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Translates a task's spec into the requests that create the two containers of its {@link Pod}. The
 * helper gets the network settings, because the task's container joins the helper's namespace.
 *
 * @param settings the keys of the compose file for which the spec has no field
 */
record PodPlan(TaskContext task, EngineOptions settings) {
  private static final String SERVICE_MODE = "service:";

  /** A tenant's labels are ignored, because they would let it choose privileges. */
  static PodPlan of(TaskContext task) {
    return new PodPlan(
        task, EngineOptions.of(task.scope() == null ? task.service().labels() : Map.of()));
  }

  /**
   * Returns the task's {@code network_mode}, or an empty string if it uses the swarm's networks.
   */
  String networkMode() {
    Network builtIn = NetworkLookup.ofNode(task.task(), task.service());
    return builtIn == null ? settings.networkMode() : builtIn.name();
  }

  /** Returns the service whose network namespace the task joins, or an empty string. */
  String networkOwner() {
    return networkMode().startsWith(SERVICE_MODE)
        ? networkMode().substring(SERVICE_MODE.length())
        : "";
  }

  /**
   * Returns whether the task uses the volumes, or the process or IPC namespace, of another service.
   */
  boolean needsOtherContainers() {
    return !settings.volumesFrom().isEmpty()
        || Stream.of(settings.ipc(), settings.pid())
            .anyMatch(mode -> mode != null && mode.startsWith(SERVICE_MODE));
  }

  boolean needsHelper() {
    return !networkMode().matches("none|(service|container):.*");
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
  Map<String, ContainerNetwork> endpoints(EngineSession session, View view) {
    Map<String, ContainerNetwork> endpoints = new LinkedHashMap<>();
    if (!networkMode().isEmpty()) {
      return endpoints;
    }
    for (Attachment attachment : task.task().attachments()) {
      Network network = view.network(attachment.network());
      if (network != null && !network.spec().ingress()) {
        List<String> own = Stream.concat(Stream.of(hostname()), nameInCompose().stream()).toList();
        ContainerNetwork place =
            new ContainerNetwork()
                .withAliases(NamedNetworks.aliases(task, attachment, network, own));
        String key = EngineOptions.OfNetwork.of(network.spec().labels()).key();
        String fixed = settings.ipv4Addresses().getOrDefault(key, "");
        if (!fixed.isEmpty()) {
          place.withIpamConfig(new ContainerNetwork.Ipam().withIpv4Address(fixed));
        }
        if (endpoints.isEmpty() && !settings.macAddress().isEmpty()) {
          place.withMacAddress(settings.macAddress());
        }
        endpoints.put(session.network(network), place);
      }
    }
    if (endpoints.isEmpty()) {
      endpoints.put(session.defaultNetwork(task.task().scope()), new ContainerNetwork());
    }
    return endpoints;
  }

  /** Returns the name that Compose gives the container, by which other containers can reach it. */
  private Optional<String> nameInCompose() {
    String service = task.service().name();
    return Optional.ofNullable(task.service().labels().get(Stack.NAMESPACE_LABEL))
        .filter(stack -> service.startsWith(stack + "_"))
        .map(stack ->
            stack + "-" + service.substring(stack.length() + 1) + "-" + task.task().slot());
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
   *
   * @param mode the network mode of the container
   */
  CreateContainerCmd container(
      EngineConnection engine, EngineSession session, String image, PodMounts mounts, String mode) {
    CreateContainerCmd command =
        new ContainerPlan(
                session.name("tasks"),
                task,
                LogRotation.DEFAULT.driver(engine.isPodman()),
                ContainerPlan.onNetwork(mode),
                mounts.mounts(),
                Map.of())
            .command(engine, image)
            // The agent runs the health check, so that it works alike on every engine.
            .withHealthcheck(DockerHealthChecks.none());
    Map<String, String> labels = new LinkedHashMap<>(Objects.requireNonNull(command.getLabels()));
    labels.putAll(session.labels());
    HostConfig config = Objects.requireNonNull(command.withLabels(labels).getHostConfig());
    applySettings(config, session);
    if (settings.clearsEntrypoint()) {
      command.withEntrypoint(""); // This removes the entrypoint of the image.
    }
    return command;
  }

  /** Replaces {@code service:NAME} in the value of {@code ipc} or {@code pid} by a container. */
  private static @Nullable String namespace(
      String key, @Nullable String mode, EngineSession session) {
    if (mode == null || !mode.startsWith(SERVICE_MODE)) {
      return mode;
    }
    String service = mode.substring(SERVICE_MODE.length());
    return "container:"
        + session
            .runningContainer(service)
            .orElseThrow(() ->
                EngineFailures.startFailed(
                    key
                        + " names the service "
                        + service
                        + ", which has no running container; name a service that keeps running"));
  }

  private void applySettings(HostConfig config, EngineSession session) {
    config
        .withTmpFs(settings.tmpfs())
        .withShmSize(settings.shmSize())
        .withCpuShares(settings.cpuShares())
        .withCpusetCpus(settings.cpuset())
        .withCgroupnsMode(settings.cgroup())
        .withRuntime(settings.runtime())
        .withCpuQuota(settings.cpuQuota())
        .withCpuPeriod(settings.cpuPeriod())
        .withIpcMode(namespace("ipc", settings.ipc(), session))
        .withPidMode(namespace("pid", settings.pid(), session));
    if (settings.memReservation() != null) {
      config.withMemoryReservation(settings.memReservation());
    }
    List<String> options = new ArrayList<>(Objects.requireNonNull(config.getSecurityOpts()));
    options.addAll(settings.securityOpt());
    config.withSecurityOpts(options);
  }

  /**
   * Copies the network settings of the task's container to its helper.
   *
   * @param diverts whether the helper gets the privileges that network faults need
   */
  CreateContainerCmd configure(CreateContainerCmd helper, HostConfig ofTask, boolean diverts) {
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
    if (!settings.macAddress().isEmpty()) {
      helper.withMacAddress(settings.macAddress()); // Older engines ignore that of an endpoint.
    }
    return helper.withHostName(hostname()).withDomainName(settings.domainname());
  }

  /**
   * Makes a container join a helper's namespace, and removes the settings that conflict with that.
   */
  void join(CreateContainerCmd container, HelperContainer helper, boolean podman) {
    Map<String, String> sysctls = new TreeMap<>(task.service().task().container().sysctls());
    sysctls.keySet().removeIf(name -> name.startsWith("net."));
    // Docker passes the helper's host name on by itself, and refuses another one.
    container.withHostName(podman ? hostname() : "").withExposedPorts(List.of());
    Objects.requireNonNull(container.getHostConfig())
        .withNetworkMode("container:" + helper.id())
        .withExtraHosts()
        .withDns(List.of())
        .withDnsSearch(List.of())
        .withDnsOptions(List.of())
        .withSysctls(sysctls);
  }
}
