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
 * Looks a listening TCP socket up in the tables of Linux. Unlike a probe's connection, this goes
 * unnoticed by a server, which may serve a single client or fail on one that sends nothing.
 */
public final class ListeningSockets {
  private static final List<Path> TABLES =
      List.of(Path.of("/proc/net/tcp"), Path.of("/proc/net/tcp6"));
  private static final String LISTEN = "0A";
  private static final int INODE = 9;

  private ListeningSockets() {}

  /**
   * Whether a socket accepts connections to an address. Blocks.
   *
   * @return empty if the system has no such tables, or the address may be in another namespace
   */
  public static Optional<Boolean> include(InetSocketAddress address) {
    return address.getAddress().isLoopbackAddress() ? include(address, TABLES) : Optional.empty();
  }

  /**
   * Whether a socket listens on exactly this address of a task: not on all addresses, and not on
   * 127.0.0.1, which other programs use, too. Blocks.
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
    boolean filled = false; // some emulations of Linux have tables that stay empty
    for (Path table : tables) {
      try (BufferedReader rows = Files.newBufferedReader(table, StandardCharsets.US_ASCII)) {
        rows.readLine(); // the heading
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
        // not Linux, or no IPv6
      }
    }
    return filled ? Optional.of(false) : Optional.empty();
  }

  /** {@code local} is ADDRESS:PORT in hexadecimal, the address as words in the machine's order. */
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

  /** The ports on which sockets listen at exactly this address. Blocks. */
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
        // not Linux, or no IPv6
      }
    }
    return ports;
  }

  /** Where those of some sockets lead that were not accepted by one of them. Blocks. */
  public static Set<InetSocketAddress> calledBy(Set<String> inodes) {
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
        // not Linux, or no IPv6
      }
    }
    localPorts.values().removeIf(listening::contains);
    return localPorts.keySet();
  }
}
