package io.swarm4j.os.internal;

import java.io.BufferedReader;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.UnknownHostException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;

/**
 * A row of one of Linux's tables of sockets, such as {@code /proc/net/tcp}. A table can have many
 * rows, so an address is decoded only when it is requested.
 */
public final class SocketRow {

  /** The tables of the TCP sockets in this process's network namespace. */
  public static final List<Path> TCP = List.of(Path.of("/proc/net/tcp"), Path.of("/proc/net/tcp6"));

  private static final int LOCAL = 1;
  private static final int REMOTE = 2;
  private static final int STATE = 3;
  private static final int INODE = 9;
  private static final int HEX = 16;
  private static final int DIGITS_PER_WORD = 8;

  private final String[] cells;

  private SocketRow(String[] cells) {
    this.cells = cells;
  }

  /** Parses a line of a table. The result is empty for the header. */
  public static Optional<SocketRow> parse(String line) {
    String[] cells = line.strip().split(" +", INODE + 2);
    return cells.length > STATE && cells[LOCAL].contains(":")
        ? Optional.of(new SocketRow(cells))
        : Optional.empty();
  }

  /** Returns all rows of the tables that can be read. This method blocks. */
  public static List<SocketRow> all(List<Path> tables) {
    return upTo(tables, _ -> false);
  }

  /**
   * Returns the rows of the tables up to and including the first match. The kernel lists the
   * listening sockets first, and takes long to find the others. This method blocks.
   */
  static List<SocketRow> upTo(List<Path> tables, Predicate<SocketRow> last) {
    List<SocketRow> rows = new ArrayList<>();
    for (Path table : tables) {
      try (BufferedReader lines = Files.newBufferedReader(table, StandardCharsets.US_ASCII)) {
        for (String line = lines.readLine(); line != null; line = lines.readLine()) {
          Optional<SocketRow> row = parse(line);
          row.ifPresent(rows::add);
          if (row.filter(last).isPresent()) {
            return rows;
          }
        }
      } catch (IOException absent) {
        // The tables exist only on Linux, and those of IPv6 only if it is enabled.
      }
    }
    return rows;
  }

  public boolean isListening() {
    return cells[STATE].equals("0A");
  }

  /** Checks whether a TCP connection is established, or only its peer has closed it. */
  public boolean isOpen() {
    return cells[STATE].equals("01") || cells[STATE].equals("08");
  }

  /** Checks whether a UDP socket has no peer, and so receives from anyone. */
  public boolean isUnconnected() {
    return cells[STATE].equals("07") && port(cells[REMOTE]) == 0;
  }

  /** Checks whether the row is from a table of IPv4, which has no mapped addresses. */
  public boolean isIpv4() {
    return cells[LOCAL].indexOf(':') == DIGITS_PER_WORD;
  }

  public int localPort() {
    return port(cells[LOCAL]);
  }

  public InetAddress localAddress() {
    return address(cells[LOCAL]);
  }

  public InetSocketAddress remote() {
    return new InetSocketAddress(address(cells[REMOTE]), port(cells[REMOTE]));
  }

  public String inode() {
    return cells.length > INODE ? cells[INODE] : "";
  }

  private static int port(String cell) {
    return Integer.parseInt(cell.substring(cell.indexOf(':') + 1), HEX);
  }

  /** Decodes the address of a cell, which consists of 32-bit words in native byte order. */
  private static InetAddress address(String cell) {
    int colon = cell.indexOf(':');
    ByteBuffer bytes = ByteBuffer.allocate(colon / 2).order(ByteOrder.nativeOrder());
    for (int at = 0; at < colon; at += DIGITS_PER_WORD) {
      bytes.putInt(Integer.parseUnsignedInt(cell, at, at + DIGITS_PER_WORD, HEX));
    }
    try {
      return InetAddress.getByAddress(bytes.array());
    } catch (UnknownHostException wrongLength) {
      throw new IllegalArgumentException(
          cell + " is not an address of a socket table", wrongLength);
    }
  }
}
