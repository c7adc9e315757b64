package io.swarm4j.network.internal.kernel;

import io.swarm4j.model.Ip;
import io.swarm4j.model.PortSpec.Protocol;
import io.swarm4j.network.internal.kernel.KernelConfig.PublishedPort;
import io.swarm4j.os.internal.SocketRow;
import java.net.InetAddress;
import java.util.HashSet;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The sockets on which programs listen in a network namespace. The data plane does not open a
 * published port that a host program uses, because that would silently divert the program's
 * clients.
 *
 * @param sockets the listening TCP sockets and the unconnected UDP sockets
 */
record HostListeners(Set<Socket> sockets) {
  /**
   * A listening socket.
   *
   * @param address the IPv4 address to which the socket is bound; null for the wildcard address
   */
  record Socket(Protocol protocol, @Nullable Ip address, int port) {}

  /**
   * Parses the concatenated contents of {@code /proc/net/tcp}, {@code tcp6}, {@code udp} and {@code
   * udp6}.
   */
  static HostListeners parse(String tables) {
    Set<Socket> found = new HashSet<>();
    Protocol protocol = Protocol.TCP;
    for (String line : tables.lines().toList()) {
      SocketRow row = SocketRow.parse(line).orElse(null);
      if (line.contains("local_address")) {
        protocol = line.contains("drops") ? Protocol.UDP : Protocol.TCP;
      } else if (row != null
          && (protocol == Protocol.TCP ? row.isListening() : row.isUnconnected())) {
        add(protocol, row, found);
      }
    }
    return new HostListeners(found);
  }

  private static void add(Protocol protocol, SocketRow row, Set<Socket> found) {
    InetAddress address = row.localAddress();
    if (address.isAnyLocalAddress()) {
      found.add(new Socket(protocol, null, row.localPort()));
    } else if (row.isIpv4()) {
      found.add(new Socket(protocol, Ip.parse(address.getHostAddress()), row.localPort()));
    }
  }

  /**
   * Returns a copy without the sockets that are bound to one of the given addresses, on which the
   * swarm itself listens.
   */
  HostListeners excluding(Set<Ip> addresses) {
    Set<Socket> others = new HashSet<>(sockets);
    others.removeIf(socket -> socket.address() != null && addresses.contains(socket.address()));
    return new HostListeners(others);
  }

  /**
   * Returns whether a program listens on an address and port that the published port would take
   * over. A socket that is bound to a loopback address does not conflict with a port that is
   * published on all addresses.
   */
  boolean conflictsWith(PublishedPort port) {
    for (Socket socket : sockets) {
      if (socket.port() == port.port() && socket.protocol() == port.protocol()) {
        Ip at = socket.address();
        boolean overlaps =
            at == null
                || (port.bind() == null
                    ? !at.toString().startsWith("127.")
                    : at.equals(port.bind()));
        if (overlaps) {
          return true;
        }
      }
    }
    return false;
  }
}
