package io.swarm4j.network.dataplane.kernel;

import io.swarm4j.model.Ip;
import io.swarm4j.network.dataplane.kernel.KernelConfig.Overlay;
import io.swarm4j.network.dataplane.kernel.KernelConfig.PublishedPort;
import io.swarm4j.network.dataplane.kernel.KernelConfig.Target;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Leaves to programs of the host the ports on which they listen. One thread calls {@link #spare},
 * any may call {@link #held}.
 */
final class ForeignPorts {
  private static final Ip LOCALHOST = Ip.v4(127, 0, 0, 1);

  private final Supplier<HostListeners> host;

  /** Published ports, without their targets, that are open everywhere but at 127.0.0.1. */
  private final Set<PublishedPort> heldAtLocalhost = new HashSet<>();

  private volatile List<PublishedPort> held = List.of();

  ForeignPorts(Supplier<HostListeners> host) {
    this.host = host;
  }

  /** The published ports that are open nowhere. */
  List<PublishedPort> held() {
    return held;
  }

  /**
   * What can be had of a configuration. Looks at the host only if a port is to be opened.
   *
   * @param present the one in force
   */
  KernelConfig spare(KernelConfig wanted, @Nullable KernelConfig present) {
    ListDifference<PublishedPort> ports =
        ListDifference.of(present == null ? List.of() : present.published(), wanted.published());
    Set<PublishedPort> open = withoutTargets(ports.gone());
    List<PublishedPort> fresh =
        ports.added().stream().filter(port -> !open.contains(port.withoutTargets())).toList();
    held = fresh.isEmpty() ? List.of() : lookUp(fresh, wanted.overlays());
    if (held.isEmpty() && heldAtLocalhost.isEmpty()) {
      return wanted;
    }
    List<PublishedPort> possible = new ArrayList<>(wanted.published());
    possible.removeAll(new HashSet<>(held));
    heldAtLocalhost.retainAll(withoutTargets(possible));
    heldAtLocalhost.forEach(port -> possible.add(toLocalhost(port)));
    return wanted.withPublished(possible);
  }

  private List<PublishedPort> lookUp(List<PublishedPort> ports, List<Overlay> overlays) {
    Set<Ip> own = overlays.stream().map(Overlay::address).collect(Collectors.toSet());
    HostListeners listeners = host.get().awayFrom(own);
    ports.stream()
        .filter(port -> port.bind() == null && listeners.hold(toLocalhost(port)))
        .forEach(port -> heldAtLocalhost.add(port.withoutTargets()));
    return ports.stream().filter(listeners::hold).toList();
  }

  /** Leads back to the host's program; a port that is bound to an address goes first. */
  private static PublishedPort toLocalhost(PublishedPort port) {
    List<Target> itself = List.of(new Target(LOCALHOST, port.port()));
    return new PublishedPort(LOCALHOST, port.protocol(), port.port(), itself);
  }

  private static Set<PublishedPort> withoutTargets(List<PublishedPort> ports) {
    return ports.stream().map(PublishedPort::withoutTargets).collect(Collectors.toSet());
  }
}
