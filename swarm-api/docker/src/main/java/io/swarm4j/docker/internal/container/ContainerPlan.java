package io.swarm4j.docker.internal.container;

import com.github.dockerjava.api.command.CreateContainerCmd;
import com.github.dockerjava.api.model.Capability;
import com.github.dockerjava.api.model.Device;
import com.github.dockerjava.api.model.ExposedPort;
import com.github.dockerjava.api.model.HostConfig;
import com.github.dockerjava.api.model.InternetProtocol;
import com.github.dockerjava.api.model.LogConfig;
import com.github.dockerjava.api.model.PortBinding;
import com.github.dockerjava.api.model.Ports;
import com.github.dockerjava.api.model.Ulimit;
import io.swarm4j.agent.TaskContext;
import io.swarm4j.docker.ContainerNetworking.Attachments;
import io.swarm4j.docker.ContainerNetworking.NetworkEndpoint;
import io.swarm4j.docker.internal.client.EngineConnection;
import io.swarm4j.docker.internal.client.EngineFailures;
import io.swarm4j.model.ContainerSpec;
import io.swarm4j.model.EngineOptions;
import io.swarm4j.model.Mount;
import io.swarm4j.model.PortSpec;
import io.swarm4j.model.ResourceRequirements;
import io.swarm4j.model.Resources;
import io.swarm4j.model.TaskSpec.LogDriver;
import io.swarm4j.model.internal.ComposeProject;
import io.swarm4j.model.internal.ContainerHostName;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;

/**
 * Translates a task's spec into the engine's request to create a container.
 *
 * @param owner the name of the node that owns the container
 * @param logDriver the log driver to use if the spec does not configure one
 * @param files the host files to mount, keyed by their path in the container. Secrets and configs
 *     are mounted read-only
 */
public record ContainerPlan(
    String owner,
    TaskContext context,
    LogDriver logDriver,
    Attachments networks,
    List<Mount> mounts,
    Map<String, Path> files,
    OtherContainers others) {

  /**
   * Returns the settings for one of the engine's networks, without name servers, hosts or ports.
   */
  public static Attachments onNetwork(String mode) {
    return new Attachments(mode, List.of(), List.of(), Map.of(), List.of());
  }

  private ContainerSpec spec() {
    return context.service().task().container();
  }

  /**
   * Returns the command that creates the task's container. This method may block. The network
   * endpoints are not included, and the caller must add them.
   */
  public CreateContainerCmd command(EngineConnection engine, String image) {
    CreateContainerCmd command = engine.create(image);
    ContainerSpec spec = spec();
    command
        .withName(ContainerNames.of(context))
        .withLabels(ContainerLabels.of(owner, context))
        .withEnv(env())
        .withTty(spec.tty())
        .withStdinOpen(spec.openStdin())
        .withStopTimeout((int) Math.min(Integer.MAX_VALUE, spec.effectiveStopGrace().toSeconds()))
        .withExposedPorts(exposedPorts())
        .withHostConfig(hostConfig(engine));
    // On the host network, a container keeps the host's name unless the spec sets a hostname.
    if (spec.hostname() != null || !networks.mode().equals("host")) {
      command.withHostName(ContainerHostName.of(context.hostname(), spec.hostname() != null));
    }
    EngineOptions options = spec.effectiveEngine();
    if (options.domainname() != null) {
      command.withDomainName(options.domainname());
    }
    if (options.macAddress() != null) {
      command.withMacAddress(options.macAddress());
    }
    if (spec.platform() != null) {
      command.withPlatform(spec.platform());
    }
    if (!spec.command().isEmpty()) {
      command.withEntrypoint(spec.command());
    } else if (options.clearsEntrypoint()) {
      command.withEntrypoint(""); // This removes the entrypoint of the image.
    }
    if (!spec.args().isEmpty()) {
      command.withCmd(spec.args());
    }
    if (spec.workingDir() != null) {
      command.withWorkingDir(spec.workingDir());
    }
    if (spec.user() != null) {
      command.withUser(spec.user());
    }
    if (spec.stopSignal() != null) {
      command.withStopSignal(spec.stopSignal());
    }
    var health = DockerHealthChecks.toEngine(spec);
    if (health != null) {
      command.withHealthcheck(health);
    }
    if (!networks.endpoints().isEmpty()) {
      NetworkEndpoint first = networks.endpoints().getFirst();
      if (first.linkAddress() != null) {
        // Older engines read the MAC address from this field instead of the endpoint.
        command.withMacAddress(first.linkAddress());
      }
    }
    if (networks.mode().startsWith("container:")) {
      join(command, networks.mode());
    }
    return command;
  }

  /**
   * Makes a container use the network of another, and removes the settings that only the owner of a
   * network namespace may have.
   *
   * @param mode the network mode, as {@code container:ID}
   */
  public static void join(CreateContainerCmd container, String mode) {
    HostConfig config = Objects.requireNonNull(container.getHostConfig());
    Map<String, String> sysctls = new TreeMap<>(Objects.requireNonNull(config.getSysctls()));
    sysctls.keySet().removeIf(name -> name.startsWith("net."));
    container.withHostName("").withDomainName("").withMacAddress("").withExposedPorts(List.of());
    config
        .withNetworkMode(mode)
        .withExtraHosts()
        .withDns(List.of())
        .withDnsSearch(List.of())
        .withDnsOptions(List.of())
        .withSysctls(sysctls);
  }

  /**
   * Returns whether a mounted file is writable in the container. Secrets and configs never are. The
   * generated {@code resolv.conf} is writable, like the file that the engine would create, unless
   * the root file system is read-only.
   */
  private boolean isWritable(String file) {
    return !spec().readOnly() && context.files().stream().noneMatch(own -> own.path().equals(file));
  }

  private List<String> env() {
    List<String> entries = new ArrayList<>(spec().hiddenEnv());
    context.env().forEach((name, value) -> entries.add(name + "=" + value));
    return entries;
  }

  private List<ExposedPort> exposedPorts() {
    List<ExposedPort> ports = new ArrayList<>();
    spec().exposedPorts().forEach(port -> ports.add(ExposedPort.tcp(port)));
    networks.ports().forEach(port -> ports.add(exposed(port)));
    return ports;
  }

  private static ExposedPort exposed(PortSpec port) {
    return new ExposedPort(
        port.target(), InternetProtocol.parse(port.protocol().name().toLowerCase(Locale.ROOT)));
  }

  private HostConfig hostConfig(EngineConnection engine) {
    ContainerSpec spec = spec();
    HostConfig config =
        HostConfig.newHostConfig()
            .withNetworkMode(networks.mode())
            .withPortBindings(portBindings())
            .withExtraHosts(hosts())
            .withReadonlyRootfs(spec.readOnly())
            .withPrivileged(spec.privileges().privileged())
            .withCapAdd(capabilities(spec.privileges().capabilitiesAdd()))
            .withCapDrop(capabilities(dropped()))
            .withDevices(
                spec.privileges().devices().stream().map(Device::parse).toArray(Device[]::new))
            .withGroupAdd(spec.groups())
            .withSecurityOpts(spec.privileges().securityOptions())
            .withSysctls(spec.sysctls())
            .withUlimits(
                spec.ulimits().stream()
                    .map(limit -> new Ulimit(limit.name(), limit.soft(), limit.hard()))
                    .toList())
            .withLogConfig(logConfig());
    if (spec.oomScoreAdj() != 0) {
      config.withOomScoreAdj(spec.oomScoreAdj());
    }
    if (spec.init() != null) {
      config.withInit(spec.init());
    }
    List<Mount> all = new ArrayList<>(mounts);
    files.forEach((target, source) ->
        all.add(Mount.bind(source.toString(), target).withReadOnly(!isWritable(target))));
    ContainerMounts.applyTo(config, all, engine, ComposeProject.includes(context.service()));
    AssignedDevices.addTo(config, context.task().assigned());
    dns(config);
    resources(config);
    engineOptions(config, spec.effectiveEngine());
    return config;
  }

  private void engineOptions(HostConfig config, EngineOptions options) {
    config
        .withIpcMode(others.namespace(context, "ipc", options.ipc()))
        .withPidMode(others.namespace(context, "pid", options.pid()))
        .withCgroupnsMode(options.cgroup())
        .withRuntime(options.runtime())
        .withCpusetCpus(options.cpuset())
        .withCpuShares(options.cpuShares() == 0 ? null : options.cpuShares())
        .withCpuQuota(options.cpuQuota() == 0 ? null : options.cpuQuota())
        .withCpuPeriod(options.cpuPeriod() == 0 ? null : options.cpuPeriod());
    if (options.memoryReservation() > 0) {
      config.withMemoryReservation(options.memoryReservation());
    }
  }

  private void dns(HostConfig config) {
    List<String> nameservers = new ArrayList<>();
    ContainerSpec.DnsConfig dns = spec().dns();
    if (dns != null) {
      nameservers.addAll(dns.nameservers());
      config.withDnsSearch(dns.search().toArray(String[]::new)).withDnsOptions(dns.options());
    }
    // Lists the swarm's DNS server first if the task is on an overlay network, and last otherwise.
    // On an overlay network, the swarm's server can identify the task. It refuses the task's
    // queries for external names, so that they go to the servers in the task's spec.
    nameservers.addAll(
        networks.endpoints().isEmpty() ? nameservers.size() : 0, networks.nameservers());
    if (!nameservers.isEmpty()) {
      config.withDns(nameservers.toArray(String[]::new));
    }
  }

  private void resources(HostConfig config) {
    ResourceRequirements wanted = context.service().task().resources();
    Resources limits = Objects.requireNonNullElse(wanted.limits(), Resources.NONE);
    if (limits.nanoCpus() > 0) {
      config.withNanoCPUs(limits.nanoCpus());
    }
    if (limits.memoryBytes() > 0) {
      config.withMemory(limits.memoryBytes());
    }
    if (wanted.swapBytes() != null) {
      config.withMemorySwap(wanted.memoryAndSwapBytes());
    } else if (context.scope() != null && limits.memoryBytes() > 0) {
      // Disables swap for a tenant's task, because the quota of the tenant's scope would not count
      // swap.
      config.withMemorySwap(limits.memoryBytes());
    }
    if (wanted.memorySwappiness() != null) {
      config.withMemorySwappiness(wanted.memorySwappiness().longValue());
    }
    if (wanted.reserved().memoryBytes() > 0) {
      config.withMemoryReservation(wanted.reserved().memoryBytes());
    }
    if (wanted.pidsLimit() > 0) {
      config.withPidsLimit(wanted.pidsLimit());
    }
  }

  private String[] hosts() {
    List<String> lines = new ArrayList<>();
    spec().hostAddresses().forEach(host -> lines.add(host.name() + ":" + host.address()));
    networks.hosts().forEach((name, address) -> lines.add(name + ":" + address));
    return lines.toArray(String[]::new);
  }

  private List<PortBinding> portBindings() {
    List<PortBinding> bindings = new ArrayList<>();
    for (PortSpec port : networks.ports()) {
      List<String> addresses = port.bind().isEmpty() ? List.of("") : port.bind();
      for (String address : addresses) {
        String published = port.published() == 0 ? "" : Integer.toString(port.published());
        bindings.add(new PortBinding(new Ports.Binding(address, published), exposed(port)));
      }
    }
    return bindings;
  }

  /**
   * Returns the capabilities to drop. A task in a named scope also loses {@code NET_RAW}, because
   * raw sockets would let it spoof the addresses of other tasks.
   */
  private List<String> dropped() {
    List<String> names = new ArrayList<>(spec().privileges().capabilitiesDrop());
    if (context.scope() != null) {
      // Drops NET_RAW by default only. If the spec adds the capability explicitly, the container
      // engine still grants it.
      names.add("NET_RAW");
    }
    return names;
  }

  private static Capability[] capabilities(List<String> names) {
    return names.stream().map(ContainerPlan::capability).distinct().toArray(Capability[]::new);
  }

  private static Capability capability(String name) {
    String bare = name.toUpperCase(Locale.ROOT).replaceFirst("^CAP_", "");
    try {
      return Capability.valueOf(bare);
    } catch (IllegalArgumentException unknown) {
      throw EngineFailures.startFailed(
          "capability " + name + " is unknown; use a name such as NET_ADMIN, or ALL");
    }
  }

  private LogConfig logConfig() {
    LogDriver wanted = context.service().task().logDriver();
    boolean unsaid = wanted == null || (wanted.name().isEmpty() && wanted.options().isEmpty());
    // If the spec has log options but no driver name, the options apply to the engine's default
    // driver.
    return new NamedLogConfig(unsaid ? logDriver : Objects.requireNonNull(wanted));
  }
}
