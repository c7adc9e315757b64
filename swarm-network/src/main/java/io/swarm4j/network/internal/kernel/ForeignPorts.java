package io.swarm4j.network.internal.kernel;

import io.swarm4j.model.Ip;
import io.swarm4j.network.internal.kernel.KernelConfig.Overlay;
import io.swarm4j.network.internal.kernel.KernelConfig.PublishedPort;
import io.swarm4j.network.internal.kernel.KernelConfig.Target;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Prevents the swarm from opening a published port on which another program of the host already
 * listens. The forwarding rules would otherwise take that program's traffic. Only one thread may
 * call {@link #withoutForeignPorts}, but any thread may call {@link #held}.
 */
final class ForeignPorts {
  private static final Ip LOCALHOST = Ip.v4(127, 0, 0, 1);

  private final Supplier<HostListeners> host;

  /**
   * The published ports on which another program of the host listens at 127.0.0.1. The swarm leaves
   * that address to the program, and publishes these ports on all other addresses. The elements are
   * stored without their lists of backends.
   */
  private final Set<PublishedPort> heldAtLocalhost = new HashSet<>();

  private volatile List<PublishedPort> held = List.of();

  ForeignPorts(Supplier<HostListeners> host) {
    this.host = host;
  }

  /** Returns the published ports that are not opened because a host program listens on them. */
  List<PublishedPort> held() {
    return held;
  }

  /**
   * Returns {@code wanted} without the published ports that other programs on the host already
   * listen on. The host's listening sockets are read only if {@code wanted} publishes a port that
   * {@code present} does not.
   *
   * @param present the configuration that is currently applied, or null if there is none
   */
  KernelConfig withoutForeignPorts(KernelConfig wanted, @Nullable KernelConfig present) {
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
    HostListeners listeners = host.get().excluding(own);
    ports.stream()
        .filter(port -> port.bind() == null && listeners.conflictsWith(toLocalhost(port)))
        .forEach(port -> heldAtLocalhost.add(port.withoutTargets()));
    return ports.stream().filter(listeners::conflictsWith).toList();
  }

  /**
   * Returns a forwarding rule that sends the traffic for a port on 127.0.0.1 to that same address
   * and port. A host program that listens there thus keeps its traffic when a service publishes the
   * port on all addresses. This works because a rule for a specific address takes precedence over a
   * rule for all addresses.
   */
  private static PublishedPort toLocalhost(PublishedPort port) {
    List<Target> itself = List.of(new Target(LOCALHOST, port.port()));
    return new PublishedPort(LOCALHOST, port.protocol(), port.port(), itself);
  }

  private static Set<PublishedPort> withoutTargets(List<PublishedPort> ports) {
    return ports.stream().map(PublishedPort::withoutTargets).collect(Collectors.toSet());
  }
}
