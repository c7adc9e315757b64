package io.swarm4j.os.internal;

import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/**
 * Finds listening TCP sockets in Linux's {@code /proc/net} tables. Unlike a probe's connection,
 * this lookup is invisible to the server. That matters for servers that accept only one client, or
 * that fail when a client sends nothing.
 */
public final class ListeningSockets {

  private ListeningSockets() {}

  /**
   * Checks whether a socket listens on the address, either directly or through a wildcard address.
   * This method blocks.
   *
   * @return the answer, or an empty result if the system has no socket tables. The result is also
   *     empty for a non-loopback address, which may be in another network namespace
   */
  public static Optional<Boolean> include(InetSocketAddress address) {
    return address.getAddress().isLoopbackAddress()
        ? include(address, SocketRow.TCP)
        : Optional.empty();
  }

  /**
   * Returns whether a socket listens on exactly the given address of a task. A socket on a wildcard
   * address or on 127.0.0.1 is ignored, because it may belong to another program. This method
   * blocks.
   */
  public static boolean includeOwn(InetSocketAddress address) {
    return !address.getAddress().getHostAddress().equals("127.0.0.1")
        && include(address, SocketRow.TCP, false).orElse(false);
  }

  static Optional<Boolean> include(InetSocketAddress address, List<Path> tables) {
    return include(address, tables, true);
  }

  private static Optional<Boolean> include(
      InetSocketAddress address, List<Path> tables, boolean wildcards) {
    Predicate<SocketRow> accepts =
        row ->
            row.isListening()
                && row.localPort() == address.getPort()
                && ((wildcards && row.localAddress().isAnyLocalAddress())
                    || row.localAddress().equals(address.getAddress()));
    List<SocketRow> rows = SocketRow.upTo(tables, accepts);
    // Some emulations of Linux always show empty tables, so the answer is then unknown.
    return rows.isEmpty() ? Optional.empty() : Optional.of(accepts.test(rows.getLast()));
  }

  /** Returns the ports on which sockets listen at exactly this address. This method blocks. */
  public static Set<Integer> portsAt(InetAddress address) {
    return SocketRow.all(SocketRow.TCP).stream()
        .filter(row -> row.isListening() && row.localAddress().equals(address))
        .map(SocketRow::localPort)
        .collect(Collectors.toCollection(HashSet::new));
  }

  /**
   * Returns the remote addresses of the outgoing connections among the sockets with the given
   * inodes. Connections that one of these sockets has accepted are excluded. This method blocks.
   */
  public static Set<InetSocketAddress> outgoingDestinations(Set<String> inodes) {
    Set<Integer> listening = new HashSet<>();
    Map<InetSocketAddress, Integer> localPorts = new HashMap<>();
    for (SocketRow row : SocketRow.all(SocketRow.TCP)) {
      if (inodes.contains(row.inode()) && row.isListening()) {
        listening.add(row.localPort());
      } else if (inodes.contains(row.inode())) {
        localPorts.put(row.remote(), row.localPort());
      }
    }
    localPorts.values().removeIf(listening::contains);
    return localPorts.keySet();
  }
}
