package io.swarm4j.engine.http;

import io.swarm4j.model.SwarmException;
import io.swarm4j.model.UnavailableException;
import java.io.IOException;
import java.net.ConnectException;
import java.net.StandardProtocolFamily;
import java.net.UnixDomainSocketAddress;
import java.nio.channels.SocketChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;

/** The file of a unix socket, and what may be in its place. */
public final class SocketFile {

  /** The bits of a file's mode that tell its kind, and their value for a unix socket. */
  private static final int FILE_KIND = 0170000;

  private static final int SOCKET = 0140000;

  /** What the address of a unix socket has room for on Linux. */
  private static final int MAX_PATH_LENGTH = 107;

  private SocketFile() {}

  /**
   * Refuses a path on which no server can listen. Changes nothing.
   *
   * @throws UnavailableException with the reason, and what to do
   */
  public static void check(Path path) {
    Path folder = path.toAbsolutePath().getParent();
    int length = path.toString().getBytes(StandardCharsets.UTF_8).length;
    if (length > MAX_PATH_LENGTH) {
      throw refused(
          path,
          "the path has " + length + " bytes; choose one of at most " + MAX_PATH_LENGTH + " bytes");
    }
    if (folder == null || !Files.isDirectory(folder)) {
      throw refused(path, folder + " is no folder; create it, or choose another path");
    }
    if (!Files.isWritable(folder)) {
      throw refused(path, "this user may not write to " + folder + "; choose another path");
    }
    var unused = isStale(path);
  }

  /** Frees the path if a process that has ended left its socket there. */
  static void removeStale(Path path) {
    if (isStale(path)) {
      try {
        Files.delete(path);
      } catch (IOException failed) {
        throw new SwarmException("cannot replace the socket file " + path, failed);
      }
    }
  }

  /** Whether there is a socket on which no process listens; refuses anything else that is there. */
  private static boolean isStale(Path path) {
    if (!Files.exists(path, LinkOption.NOFOLLOW_LINKS)) {
      return false;
    }
    if (!isSocket(path)) {
      throw refused(path, "the path is a file, not a socket; choose another path");
    }
    try (SocketChannel probe = SocketChannel.open(StandardProtocolFamily.UNIX)) {
      probe.connect(UnixDomainSocketAddress.of(path));
    } catch (ConnectException nobodyListens) {
      return true;
    } catch (IOException unclear) {
      throw new UnavailableException(
          "cannot tell whether a program listens on " + path + "; choose another path", unclear);
    }
    throw new UnavailableException(
        "another process already listens on " + path + "; stop it, or choose another path");
  }

  private static UnavailableException refused(Path path, String reason) {
    return new UnavailableException("cannot listen on " + path + ": " + reason);
  }

  static boolean isSocket(Path path) {
    try {
      int mode = (int) Files.getAttribute(path, "unix:mode", LinkOption.NOFOLLOW_LINKS);
      return (mode & FILE_KIND) == SOCKET;
    } catch (IOException | UnsupportedOperationException unknown) {
      return false;
    }
  }

  /** Lets only the user of this process connect. */
  static void restrict(Path path) {
    try {
      Files.setPosixFilePermissions(path, PosixFilePermissions.fromString("rw-------"));
    } catch (UnsupportedOperationException notPosix) {
      // The file system has no such permissions; the folder's apply.
    } catch (IOException failed) {
      throw new SwarmException("cannot restrict access to " + path, failed);
    }
  }
}
