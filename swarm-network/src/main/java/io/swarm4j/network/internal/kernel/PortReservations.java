package io.swarm4j.network.internal.kernel;

import io.swarm4j.model.Ip;
import io.swarm4j.model.PortSpec.Protocol;
import io.swarm4j.network.internal.kernel.KernelConfig.PublishedPort;
import io.swarm4j.os.internal.OpenFiles;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.StandardProtocolFamily;
import java.net.StandardSocketOptions;
import java.nio.channels.DatagramChannel;
import java.nio.channels.NetworkChannel;
import java.nio.channels.SocketChannel;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Binds a socket to each published port to reserve it. A program or container that tries to bind
 * the port then gets "address already in use", instead of waiting for clients that nftables sends
 * elsewhere. The sockets accept no traffic.
 *
 * <p>This class is thread-safe, but {@link #follow} must be called on a thread in the host's
 * network namespace.
 */
final class PortReservations implements AutoCloseable {
  private static final Logger log = LoggerFactory.getLogger(PortReservations.class);
  private static final Ip ANY = Ip.v4(0, 0, 0, 0);
  private static final int NAME_SERVER_PORT = 53;
  private static final int DISCARD_PORT = 9;

  private Ip node;
  private final Map<PublishedPort, NetworkChannel> sockets = new HashMap<>();
  private List<PublishedPort> followed = List.of();
  private boolean closed;

  PortReservations(Ip node) {
    this.node = node;
  }

  /** Sets the node's address for future reservations. Existing reservations keep their address. */
  void moveTo(Ip address) {
    node = address;
  }

  /** Reserves the published ports of a configuration, and releases all other ports. */
  synchronized void follow(KernelConfig config) {
    ListDifference<PublishedPort> ports = ListDifference.of(followed, config.published());
    followed = config.published();
    Set<PublishedPort> wanted =
        ports.added().stream()
            .filter(port -> !closed && leadsIntoOverlays(port, config))
            .map(PublishedPort::withoutTargets)
            .collect(Collectors.toSet());
    for (PublishedPort port : ports.gone()) {
      if (!wanted.contains(port.withoutTargets())) {
        release(sockets.remove(port.withoutTargets()));
      }
    }
    wanted.forEach(port -> sockets.computeIfAbsent(port, this::reserve));
  }

  /**
   * Returns whether the node should bind a published port to keep other programs from using it.
   * This is the case for a TCP or UDP port whose target tasks are all on overlay networks. If a
   * task is on a network of the Docker Engine, the engine or the task binds the port itself.
   */
  private static boolean leadsIntoOverlays(PublishedPort port, KernelConfig config) {
    return port.protocol() != Protocol.SCTP
        && port.targets().stream()
            .allMatch(target ->
                config.overlays().stream()
                    .anyMatch(overlay -> overlay.subnet().contains(target.address())));
  }

  /**
   * Reserves a published port by binding a socket to it, or returns null if that fails.
   *
   * <p>A port that is published on all addresses is normally bound to the wildcard address. In two
   * cases it is bound to the node's address instead. The first is the DNS port. The second is a
   * port that cannot be bound to the wildcard address, for example because a program listens on it
   * at 127.0.0.1.
   */
  private @Nullable NetworkChannel reserve(PublishedPort port) {
    if (sockets.size() >= OpenFiles.UNCHECKED && sockets.size() >= OpenFiles.limit() / 2) {
      return null; // The port works without a reservation, but the node needs descriptors.
    } else if (port.bind() != null) {
      return bind(port, port.bind());
    }
    NetworkChannel everywhere = port.port() == NAME_SERVER_PORT ? null : bind(port, ANY);
    return everywhere != null || !node.isV4() ? everywhere : bind(port, node);
  }

  private @Nullable NetworkChannel bind(PublishedPort port, Ip at) {
    InetSocketAddress address = new InetSocketAddress(at.toInetAddress(), port.port());
    NetworkChannel socket = null;
    try {
      if (port.protocol() == Protocol.TCP) {
        socket = SocketChannel.open(StandardProtocolFamily.INET);
        // Allow the bind even if closed connections still linger on the port.
        socket.setOption(StandardSocketOptions.SO_REUSEADDR, true);
        socket.bind(address).setOption(StandardSocketOptions.SO_REUSEADDR, false);
      } else {
        DatagramChannel datagrams = DatagramChannel.open(StandardProtocolFamily.INET);
        socket = datagrams;
        // This socket only reserves the port and must not receive traffic. Connect it to the local
        // discard port, so that the kernel rejects datagrams from all other senders.
        Ip peer = at.equals(ANY) ? Ip.v4(127, 0, 0, 1) : at;
        datagrams.bind(address).connect(new InetSocketAddress(peer.toInetAddress(), DISCARD_PORT));
      }
      return socket;
    } catch (IOException taken) {
      log.debug("cannot reserve port={} at {}", port.port(), at, taken);
      release(socket);
      return null;
    }
  }

  private static void release(@Nullable NetworkChannel socket) {
    try {
      if (socket != null) {
        socket.close();
      }
    } catch (IOException failure) {
      log.debug("a reserved port could not be released", failure);
    }
  }

  /** Releases all ports, and prevents further reservations. */
  @Override
  public synchronized void close() {
    closed = true;
    sockets.values().forEach(PortReservations::release);
    sockets.clear();
  }
}
