package io.swarm4j.programs.internal;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/**
 * The TCP sockets that listen on a given port of the wildcard address, as {@code /proc/net} lists
 * them. The list is empty on systems other than Linux. Methods block on file I/O.
 *
 * @param sockets the sockets in the form {@code socket:[inode]}, as the links in {@code
 *     /proc/<pid>/fd} name them
 */
record WildcardListeners(List<String> sockets) {
  private static final int INODE = 9;

  static WildcardListeners on(int port) {
    List<String> found = new ArrayList<>();
    for (String table : List.of("/proc/net/tcp", "/proc/net/tcp6")) {
      try (Stream<String> rows = Files.lines(Path.of(table), StandardCharsets.US_ASCII)) {
        rows.map(row -> row.strip().split(" +"))
            .filter(cells -> cells.length > INODE && cells[3].equals("0A"))
            .filter(cells -> cells[1].matches("0+:.*"))
            .filter(cells -> Integer.parseInt(cells[1].split(":")[1], 16) == port)
            .forEach(cells -> found.add("socket:[" + cells[INODE] + "]"));
      } catch (IOException | UncheckedIOException absent) {
        // Skips this file. It is missing if the system is not Linux, and /proc/net/tcp6 is also
        // missing without IPv6.
      }
    }
    return new WildcardListeners(found);
  }

  /**
   * Returns whether the given process or one of its descendants owns one of the listening sockets
   * that {@link #on} found.
   */
  boolean belongTo(Process leader) {
    return Stream.concat(Stream.of(leader.toHandle()), leader.descendants())
        .anyMatch(this::belongTo);
  }

  private boolean belongTo(ProcessHandle process) {
    try (Stream<Path> links = Files.list(Path.of("/proc/" + process.pid() + "/fd"))) {
      return links.anyMatch(this::isOne);
    } catch (IOException | UncheckedIOException ended) {
      return false;
    }
  }

  private boolean isOne(Path link) {
    try {
      return sockets.contains(Files.readSymbolicLink(link).toString());
    } catch (IOException closed) {
      return false;
    }
  }
}
