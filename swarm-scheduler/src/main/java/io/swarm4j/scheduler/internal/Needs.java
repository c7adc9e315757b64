package io.swarm4j.scheduler.internal;

import io.swarm4j.model.Constraint;
import io.swarm4j.model.ContainerSpec;
import io.swarm4j.model.Mount;
import io.swarm4j.model.Mount.MountType;
import io.swarm4j.model.Network;
import io.swarm4j.model.NetworkAttachmentSpec;
import io.swarm4j.model.NetworkId;
import io.swarm4j.model.Node;
import io.swarm4j.model.NodeDescription.Plugin;
import io.swarm4j.model.Placement.Platform;
import io.swarm4j.model.ServiceSpec;
import io.swarm4j.model.TaskSpec;
import io.swarm4j.model.internal.FenceLabels;
import io.swarm4j.model.internal.ImageSupport;
import io.swarm4j.model.internal.Macvlan;
import io.swarm4j.model.internal.NodeLabels;
import io.swarm4j.store.State;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * The requirements that a service's tasks place on a node, regardless of the node's load. The
 * scheduler caches the set of matching nodes, and services with equal requirements share one set.
 *
 * @param constraints the placement constraints, all of which must hold
 * @param platforms the supported platforms, one of which must match; empty for any platform
 * @param image the normalized image reference
 * @param networkDrivers the drivers of the tasks' networks
 * @param lanAccess the interfaces and config-only networks that the tasks' macvlan networks need
 * @param volumeDrivers the drivers of the tasks' volumes
 * @param logDriver the log driver, or an empty string if no particular driver is needed
 * @param guard whether the node must be able to stop a fenced task without its JVM
 * @param owner null unless custom node filters apply. Custom filters can inspect the whole spec, so
 *     their results must not be shared. This key then makes the record unequal to the records of
 *     other services
 */
record Needs(
    List<Constraint> constraints,
    List<Platform> platforms,
    String image,
    List<String> networkDrivers,
    List<Plugin> lanAccess,
    List<String> volumeDrivers,
    String logDriver,
    boolean guard,
    @Nullable Object owner) {

  private static final String NETWORK = "Network";
  private static final String VOLUME = "Volume";
  private static final String LOG = "Log";
  private static final String LATEST = ":latest";

  static Needs of(ServiceSpec service, State state, @Nullable Object owner) {
    TaskSpec spec = service.task();
    TreeSet<String> networks = new TreeSet<>();
    List<Plugin> lanAccess = new ArrayList<>();
    for (NetworkAttachmentSpec attachment : spec.networks()) {
      Network network = find(state, attachment.network());
      if (network != null) {
        networks.add(network.spec().driver());
        if (network.onLan()) {
          lanAccess.add(Macvlan.access(network.spec()));
        }
      }
    }
    TreeSet<String> volumes = new TreeSet<>();
    ContainerSpec container = spec.container();
    for (Mount mount : container.mounts()) {
      String driver = mount.driver();
      if (mount.type() == MountType.VOLUME && driver != null && !driver.isEmpty()) {
        volumes.add(driver);
      }
    }
    volumes.remove("local");
    String log = spec.logDriver() == null ? "" : spec.logDriver().name();
    return new Needs(
        spec.placement().constraints(),
        spec.placement().platforms().stream().map(Platform::ofImages).toList(),
        ImageSupport.normalized(container.image()),
        List.copyOf(networks),
        List.copyOf(lanAccess),
        List.copyOf(volumes),
        log.equals("none") ? "" : log,
        FenceLabels.isSingleWriter(service),
        owner);
  }

  private static @Nullable Network find(State state, String idOrName) {
    Network named = state.networkNamed(idOrName);
    if (named != null || !idOrName.matches("[0-9a-z]{25}")) {
      return named;
    }
    return state.network(NetworkId.parse(idOrName));
  }

  /**
   * Checks whether a node has the required plugins and satisfies the constraints and platforms. The
   * image is not checked.
   */
  boolean allow(Node node) {
    return pluginsPresent(node)
        && constraintsHold(node)
        && platformFits(node)
        && missingLanAccess(node) == null;
  }

  /** Returns an interface or a config-only network that the node lacks, or null if it has all. */
  @Nullable Plugin missingLanAccess(Node node) {
    for (Plugin access : lanAccess) {
      if (!Macvlan.provides(node.description().plugins(), access)) {
        return access;
      }
    }
    return null;
  }

  boolean constraintsHold(Node node) {
    for (Constraint constraint : constraints) {
      if (!constraint.matches(node)) {
        return false;
      }
    }
    return NodeLabels.admits(node, constraints);
  }

  boolean platformFits(Node node) {
    if (platforms.isEmpty()) {
      return true;
    }
    Platform actual = node.description().platform().ofImages();
    for (Platform wanted : platforms) {
      if ((wanted.os().isEmpty() || wanted.os().equals(actual.os()))
          && (wanted.architecture().isEmpty()
              || wanted.architecture().equals(actual.architecture()))) {
        return true;
      }
    }
    return false;
  }

  /**
   * Checks whether a node has the required network, volume and log plugins. A node that reports no
   * plugins is assumed to have all of them. The guard of a single writer counts as a plugin that
   * the node must report.
   */
  boolean pluginsPresent(Node node) {
    if (lacksGuard(node)) {
      return false;
    }
    List<Plugin> plugins = node.description().plugins();
    if (plugins.isEmpty()) {
      return true;
    }
    for (String driver : networkDrivers) {
      if (!has(plugins, NETWORK, driver)) {
        return false;
      }
    }
    for (String driver : volumeDrivers) {
      if (!has(plugins, VOLUME, driver)) {
        return false;
      }
    }
    return logDriver.isEmpty()
        || plugins.stream().noneMatch(plugin -> plugin.type().equals(LOG))
        || has(plugins, LOG, logDriver);
  }

  boolean lacksGuard(Node node) {
    return guard && !FenceLabels.hasGuard(node.description());
  }

  private static boolean has(List<Plugin> plugins, String type, String name) {
    for (Plugin plugin : plugins) {
      if (plugin.type().equals(type)
          && (plugin.name().equals(name) || plugin.name().equals(name + LATEST))) {
        return true;
      }
    }
    return false;
  }

  @Override
  public boolean equals(@Nullable Object other) {
    return this == other
        || (other instanceof Needs that
            && Objects.equals(constraints, that.constraints)
            && Objects.equals(platforms, that.platforms)
            && Objects.equals(image, that.image)
            && Objects.equals(networkDrivers, that.networkDrivers)
            && Objects.equals(volumeDrivers, that.volumeDrivers)
            && Objects.equals(logDriver, that.logDriver)
            && Objects.equals(lanAccess, that.lanAccess)
            && guard == that.guard
            && Objects.equals(owner, that.owner));
  }

  @Override
  public int hashCode() {
    return Objects.hash(
        constraints,
        platforms,
        image,
        networkDrivers,
        lanAccess,
        volumeDrivers,
        logDriver,
        guard,
        owner);
  }
}
