package io.swarm4j.docker.internal.helper;

import io.swarm4j.agent.internal.BlockingWork;
import io.swarm4j.internal.runtime.PacketFaults.Connection;
import io.swarm4j.model.Ip;
import io.swarm4j.time.internal.Callbacks;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Opens a port on 127.0.0.1 for each port of a container's network namespace, and forwards TCP and
 * UDP to it. This class is thread-safe, and closes its ports when the access to the namespace ends.
 */
public final class PortBridge {

  private static final int FIRST_EPHEMERAL_PORT = 32_768;

  private final NamespaceAccess namespace;
  private final ForwardedPorts ports;

  /** The address to which the container has bound a port, unless that is the wildcard address. */
  private final Map<Integer, InetAddress> bound = new ConcurrentHashMap<>();

  /**
   * Creates a bridge without ports.
   *
   * @param advertised the replacements for {@link KafkaAddresses}
   */
  public PortBridge(
      NamespaceAccess namespace, BlockingWork work, Map<Integer, Integer> advertised) {
    this.namespace = namespace;
    this.ports = new ForwardedPorts(namespace, work, this::target, advertised);
    Callbacks.thenAccept(namespace.ended(), _ -> ports.close());
  }

  /**
   * Returns whether the namespace is that of the engine's host, where other programs listen too.
   */
  public boolean isOnHost() {
    return namespace.addresses().isEmpty();
  }

  /** Returns the TCP ports on which other containers could reach this one. This method blocks. */
  public Set<Integer> streamPorts() throws IOException {
    return reachable(namespace.sockets("tcp", "0A"));
  }

  /** Returns the UDP ports that are bound, except those of clients. This method blocks. */
  public Set<Integer> datagramPorts() throws IOException {
    Set<Integer> found = reachable(namespace.sockets("udp", "07"));
    found.removeIf(port -> port >= FIRST_EPHEMERAL_PORT);
    return found;
  }

  private Set<Integer> reachable(List<Connection> listeners) {
    Set<Integer> found = new TreeSet<>();
    for (Connection listener : listeners) {
      InetAddress address = listener.local().getAddress();
      if (address.isAnyLocalAddress()) {
        found.add(listener.local().getPort());
        bound.remove(listener.local().getPort());
      } else if (!address.isLoopbackAddress() || isOnHost()) {
        found.add(listener.local().getPort());
        bound.put(listener.local().getPort(), address);
      }
    }
    return found;
  }

  /**
   * Returns the address on this machine that leads to a port of the container, for TCP and UDP
   * alike. The first call for a port opens it.
   */
  public InetSocketAddress open(int port) throws IOException {
    return ports.open(port);
  }

  /**
   * Returns the address to connect to. That is a loopback address only on the network of the
   * engine's host, because servers trust such clients more than the clients of a published port.
   */
  private InetSocketAddress target(int port) {
    InetAddress own =
        namespace.addresses().values().stream()
            .findFirst()
            .map(Ip::toInetAddress)
            .orElse(ForwardedPorts.LOCALHOST);
    return new InetSocketAddress(bound.getOrDefault(port, own), port);
  }
}
