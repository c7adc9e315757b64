package io.swarm4j.network.dataplane.kernel;

import io.swarm4j.model.Ip;
import io.swarm4j.model.PortSpec.Protocol;
import io.swarm4j.network.dataplane.kernel.KernelConfig.PublishedPort;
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
 * Binds a socket to each published port. A program or a container that asks for the port is then
 * told that it is in use, instead of waiting for clients that are led elsewhere. The sockets take
 * no traffic. Thread-safe, but {@link #follow} belongs on a thread in the host's namespace.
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

  /** For the ports that are reserved from now on. */
  void moveTo(Ip address) {
    node = address;
  }

  /** Reserves the ports of a configuration, and no others. */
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

  /** For a task on a network of its engine, the engine or the task itself opens the port. */
  private static boolean leadsIntoOverlays(PublishedPort port, KernelConfig config) {
    return port.protocol() != Protocol.SCTP
        && port.targets().stream()
            .allMatch(
                target ->
                    config.overlays().stream()
                        .anyMatch(overlay -> overlay.subnet().contains(target.address())));
  }

  /** At the node's address alone where name servers, or a program at 127.0.0.1, need the port. */
  private @Nullable NetworkChannel reserve(PublishedPort port) {
    if (port.bind() != null) {
      return bind(port, port.bind());
    }
    NetworkChannel everywhere = port.port() == NAME_SERVER_PORT ? null : bind(port, ANY);
    return everywhere != null ? everywhere : bind(port, node);
  }

  private @Nullable NetworkChannel bind(PublishedPort port, Ip at) {
    InetSocketAddress address = new InetSocketAddress(at.toInetAddress(), port.port());
    NetworkChannel socket = null;
    try {
      if (port.protocol() == Protocol.TCP) {
        socket = SocketChannel.open(StandardProtocolFamily.INET);
        socket.setOption(StandardSocketOptions.SO_REUSEADDR, true); // despite ended connections
        socket.bind(address).setOption(StandardSocketOptions.SO_REUSEADDR, false);
      } else {
        DatagramChannel datagrams = DatagramChannel.open(StandardProtocolFamily.INET);
        socket = datagrams;
        // Connected, it leaves the datagrams of all others to be refused.
        Ip peer = at.equals(ANY) ? Ip.v4(127, 0, 0, 1) : at;
        datagrams.bind(address).connect(new InetSocketAddress(peer.toInetAddress(), DISCARD_PORT));
      }
      return socket;
    } catch (IOException taken) {
      log.debug("port={} is not reserved at {}", port.port(), at, taken);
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

  /** Releases all ports for good. */
  @Override
  public synchronized void close() {
    closed = true;
    sockets.values().forEach(PortReservations::release);
    sockets.clear();
  }
}
