package io.swarm4j.internal.stacks;

import io.swarm4j.model.ContainerSpec;
import io.swarm4j.model.EndpointSpec;
import io.swarm4j.model.EngineOptions;
import io.swarm4j.model.Placement;
import io.swarm4j.model.PortSpec;
import io.swarm4j.model.Privileges;
import io.swarm4j.model.ResourceRequirements;
import io.swarm4j.model.ServiceMode;
import io.swarm4j.model.ServiceSpec;
import io.swarm4j.model.SoftConstraint;
import io.swarm4j.model.TaskSpec;
import io.swarm4j.model.internal.ComposeProject;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.UnaryOperator;
import java.util.regex.Pattern;

/** Removes those settings from a spec with Compose's meaning that a swarm does not apply. */
final class ProjectSpecs {

  private ProjectSpecs() {}

  /** Replaces the address of each port that is open everywhere by the swarm's default. */
  static ServiceSpec withoutWildcards(ServiceSpec spec) {
    List<PortSpec> ports = new ArrayList<>(spec.endpoint().ports());
    ports.replaceAll(port ->
        port.bind().contains("0.0.0.0") || port.bind().contains("::")
            ? new PortSpec(
                port.name(),
                port.protocol(),
                port.target(),
                port.published(),
                port.publishMode(),
                List.of())
            : port);
    return spec.withEndpoint(new EndpointSpec(spec.endpoint().mode(), ports));
  }

  /**
   * Removes the settings that need one engine. A sidecar has joined the networks of the service
   * whose network it shares, so {@code localhost} in its command and variables is replaced by that
   * service's name.
   */
  static ServiceSpec withoutSharing(ServiceSpec spec, String stack) {
    ContainerSpec container = spec.task().container();
    EngineOptions options = container.effectiveEngine();
    String owner = EngineOptions.serviceOf(options.networkMode());
    if (owner != null) {
      String host = owner.replaceFirst(Pattern.quote(stack + "_"), "");
      UnaryOperator<String> replace = text -> ComposeProject.withLocalhostAs(host, text);
      Map<String, String> env = new HashMap<>(container.env());
      env.replaceAll((_, value) -> replace.apply(value));
      env.putIfAbsent(ComposeProject.NETWORK_HOST, host);
      container =
          container
              .withEnv(env)
              .withCommand(container.command().stream().map(replace).toList())
              .withArgs(container.args().stream().map(replace).toList());
    }
    return with(
        spec,
        container.withEngine(
            options
                .withNetworkMode(
                    String.valueOf(options.networkMode()).matches("host|none|bridge")
                        ? options.networkMode()
                        : null)
                .withIpc(EngineOptions.serviceOf(options.ipc()) == null ? options.ipc() : null)
                .withPid(EngineOptions.serviceOf(options.pid()) == null ? options.pid() : null)
                .withMacAddress(null)
                .withAddresses(Map.of())
                .withVolumesFrom(List.of())));
  }

  /** Removes the settings that only a container engine has. */
  static ServiceSpec withoutEngine(ServiceSpec spec) {
    ContainerSpec container = spec.task().container();
    Privileges privileges = container.privileges();
    return with(
        spec,
        container
            .withEngine(null)
            .withPlatform(null)
            .withPull(null)
            .withPrivileges(
                new Privileges(
                    privileges.privileged(),
                    privileges.capabilitiesAdd(),
                    privileges.capabilitiesDrop(),
                    privileges.devices()))
            .withMounts(
                container.mounts().stream()
                    .filter(mount -> !ComposeProject.isSharedMemory(mount))
                    .map(mount -> mount.withOptions(List.of()))
                    .toList()));
  }

  /**
   * Disarms the settings that could keep a service from starting, because Compose places nothing.
   * Constraints become preferences, and the reserved memory of a container becomes its soft limit.
   */
  static ServiceSpec withoutPlacement(
      ServiceSpec spec, boolean isContainer, boolean keepsReservations) {
    TaskSpec task = spec.task();
    Placement placement = task.placement();
    if (spec.mode() instanceof ServiceMode.Replicated
        || spec.mode() instanceof ServiceMode.ReplicatedJob) {
      List<SoftConstraint> wishes = new ArrayList<>(placement.wishes());
      placement.constraints().forEach(constraint -> wishes.add(new SoftConstraint(constraint, 1)));
      task =
          task.withPlacement(
              placement.withConstraints(List.of()).withMaxReplicasPerNode(0).withWishes(wishes));
    }
    ResourceRequirements resources = task.resources();
    if (!keepsReservations && resources.reservations() != null) {
      task =
          task.withResources(
              new ResourceRequirements(resources.limits(), null, resources.pidsLimit())
                  .withSwap(resources.swapBytes(), resources.memorySwappiness()));
      long memory = resources.reserved().memoryBytes();
      if (isContainer && memory > 0) {
        task =
            task.withContainer(
                task.container()
                    .withEngine(task.container().effectiveEngine().withMemoryReservation(memory)));
      }
    }
    return spec.withTask(task);
  }

  private static ServiceSpec with(ServiceSpec spec, ContainerSpec container) {
    return spec.withTask(spec.task().withContainer(container));
  }
}
