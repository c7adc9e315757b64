package io.swarm4j.programs.internal;

import io.swarm4j.os.internal.SocketRow;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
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

  static WildcardListeners on(int port) {
    return new WildcardListeners(
        SocketRow.all(SocketRow.TCP).stream()
            .filter(row -> row.isListening() && row.localPort() == port)
            .filter(row -> row.localAddress().isAnyLocalAddress())
            .map(row -> "socket:[" + row.inode() + "]")
            .toList());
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
