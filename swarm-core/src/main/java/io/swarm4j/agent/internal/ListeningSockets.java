package io.swarm4j.agent.internal;

import java.io.BufferedReader;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * Finds listening TCP sockets in Linux's {@code /proc/net} tables. Unlike a probe's connection,
 * this lookup is invisible to the server. That matters for servers that accept only one client, or
 * that fail when a client sends nothing.
 */
public final class ListeningSockets {
  private static final List<Path> TABLES =
      List.of(Path.of("/proc/net/tcp"), Path.of("/proc/net/tcp6"));
  private static final String LISTEN = "0A";
  private static final int INODE = 9;

  private ListeningSockets() {}

  /**
   * Checks whether a socket listens on the address, either directly or through a wildcard address.
   * This method blocks.
   *
   * @return the answer, or an empty result if the system has no socket tables. The result is also
   *     empty for a non-loopback address, which may be in another network namespace
   */
  public static Optional<Boolean> include(InetSocketAddress address) {
    return address.getAddress().isLoopbackAddress() ? include(address, TABLES) : Optional.empty();
  }

  /**
   * Returns whether a socket listens on exactly the given address of a task. A socket on a wildcard
   * address or on 127.0.0.1 is ignored, because it may belong to another program. This method
   * blocks.
   */
  static boolean includeOwn(InetSocketAddress address) {
    return !address.getAddress().getHostAddress().equals("127.0.0.1")
        && include(address, TABLES, false).orElse(false);
  }

  static Optional<Boolean> include(InetSocketAddress address, List<Path> tables) {
    return include(address, tables, true);
  }

  private static Optional<Boolean> include(
      InetSocketAddress address, List<Path> tables, boolean wildcards) {
    // Tracks whether any of the kernel's socket tables has a row. If none has, the result is
    // unknown instead of false, because some Linux emulations always show empty tables.
    boolean filled = false;
    for (Path table : tables) {
      try (BufferedReader rows = Files.newBufferedReader(table, StandardCharsets.US_ASCII)) {
        rows.readLine(); // Skip the header line.
        for (String row = rows.readLine(); row != null; row = rows.readLine()) {
          filled = true;
          String[] cells = row.strip().split(" +", 5);
          if (cells.length > 3
              && cells[3].equals(LISTEN)
              && accepts(cells[1], address, wildcards)) {
            return Optional.of(true);
          }
        }
      } catch (IOException absent) {
        // Skips a socket table in /proc/net that cannot be read. The files exist only on Linux, and
        // the IPv6 file exists only if IPv6 is enabled.
      }
    }
    return filled ? Optional.of(false) : Optional.empty();
  }

  /**
   * Returns whether a socket that is bound to {@code local} accepts connections to {@code wanted}.
   * {@code local} has the form ADDRESS:PORT in hexadecimal, with the address as 32-bit words in
   * native byte order.
   */
  private static boolean accepts(String local, InetSocketAddress wanted, boolean wildcards)
      throws IOException {
    int colon = local.indexOf(':');
    if (Integer.parseInt(local.substring(colon + 1), 16) != wanted.getPort()) {
      return false;
    }
    InetAddress bound = parse(local).getAddress();
    return (wildcards && bound.isAnyLocalAddress()) || bound.equals(wanted.getAddress());
  }

  private static InetSocketAddress parse(String cell) throws IOException {
    int colon = cell.indexOf(':');
    ByteBuffer bytes = ByteBuffer.allocate(colon / 2).order(ByteOrder.nativeOrder());
    for (int at = 0; at < colon; at += 8) {
      bytes.putInt(Integer.parseUnsignedInt(cell.substring(at, at + 8), 16));
    }
    return new InetSocketAddress(
        InetAddress.getByAddress(bytes.array()), Integer.parseInt(cell.substring(colon + 1), 16));
  }

  /** Returns the ports on which sockets listen at exactly this address. This method blocks. */
  public static Set<Integer> portsAt(InetAddress address) {
    Set<Integer> ports = new HashSet<>();
    for (Path table : TABLES) {
      try {
        for (String row : Files.readAllLines(table, StandardCharsets.US_ASCII)) {
          String[] cells = row.strip().split(" +", 5);
          InetSocketAddress local =
              cells.length > 3 && cells[3].equals(LISTEN) ? parse(cells[1]) : null;
          if (local != null && local.getAddress().equals(address)) {
            ports.add(local.getPort());
          }
        }
      } catch (IOException absent) {
        // Skips this socket table of the kernel. It does not exist on other operating systems, or
        // without IPv6.
      }
    }
    return ports;
  }

  /**
   * Returns the remote addresses of the outgoing connections among the sockets with the given
   * inodes. Connections that one of these sockets has accepted are excluded. This method blocks.
   */
  public static Set<InetSocketAddress> outgoingDestinations(Set<String> inodes) {
    Set<Integer> listening = new HashSet<>();
    Map<InetSocketAddress, Integer> localPorts = new HashMap<>();
    for (Path table : TABLES) {
      try {
        for (String row : Files.readAllLines(table, StandardCharsets.US_ASCII)) {
          String[] cells = row.strip().split(" +", INODE + 2);
          if (cells.length > INODE && inodes.contains(cells[INODE])) {
            if (cells[3].equals(LISTEN)) {
              listening.add(parse(cells[1]).getPort());
            } else {
              localPorts.put(parse(cells[2]), parse(cells[1]).getPort());
            }
          }
        }
      } catch (IOException absent) {
        // Skips this socket table of the kernel. It does not exist on other operating systems, or
        // without IPv6.
      }
    }
    localPorts.values().removeIf(listening::contains);
    return localPorts.keySet();
  }
}
