package io.swarm4j.engine.internal.http;

import io.swarm4j.model.SwarmException;
import io.swarm4j.model.UnavailableException;
import io.swarm4j.os.internal.Folders;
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

/**
 * Validates the path of a Unix socket, removes stale socket files, and restricts their permissions.
 */
public final class SocketFile {

  /** The mask for the file type bits of a Unix file mode ({@code S_IFMT}). */
  private static final int FILE_KIND = 0170000;

  private static final int SOCKET = 0140000;

  /** The maximum length of a Unix socket path on Linux, in bytes. */
  private static final int MAX_PATH_LENGTH = 107;

  private SocketFile() {}

  /**
   * Checks that a server could listen on the path, without changing any file.
   *
   * @throws UnavailableException if the path cannot be used. The message gives the reason and the
   *     remedy.
   */
  public static void check(Path path) {
    Path folder = path.toAbsolutePath().getParent();
    int length = path.toString().getBytes(StandardCharsets.UTF_8).length;
    if (length > MAX_PATH_LENGTH) {
      throw refused(
          path,
          "the path is "
              + length
              + " bytes long; choose a path of at most "
              + MAX_PATH_LENGTH
              + " bytes");
    }
    Path existing = folder;
    while (existing != null && !Files.exists(existing, LinkOption.NOFOLLOW_LINKS)) {
      existing = existing.getParent();
    }
    if (existing == null || !Files.isDirectory(existing)) {
      throw refused(path, existing + " is not a directory; choose another path");
    }
    if (!Files.isWritable(existing)) {
      throw refused(
          path,
          existing.equals(folder)
              ? "this user may not write to " + folder + "; choose another path"
              : "this user may not create "
                  + folder
                  + "; create it as root and give it to this user, or choose another path");
    }
    var _ = isStale(path);
  }

  /** Creates the missing folders above a socket, so that only this user can enter them. */
  static void createFolder(Path path) {
    Path folder = path.toAbsolutePath().getParent();
    try {
      if (folder != null && !Files.isDirectory(folder)) {
        Folders.createPrivate(folder);
      }
    } catch (IOException failed) {
      throw refused(path, "its folder cannot be created (" + failed + "); choose another path");
    }
  }

  /** Deletes the socket file at the path if a process that has exited left it behind. */
  static void removeStale(Path path) {
    if (isStale(path)) {
      try {
        Files.delete(path);
      } catch (IOException failed) {
        throw new SwarmException("cannot replace the socket file " + path, failed);
      }
    }
  }

  /**
   * Returns whether the path is a socket on which no process listens, or false if the path does not
   * exist.
   *
   * @throws UnavailableException if the path is another kind of file, or a socket that may be in
   *     use
   */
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
          "cannot determine whether another process listens on " + path + "; choose another path",
          unclear);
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

  /**
   * Restricts the socket file's permissions, so that only the user who runs this process can
   * connect.
   */
  static void restrict(Path path) {
    try {
      Files.setPosixFilePermissions(path, PosixFilePermissions.fromString("rw-------"));
    } catch (UnsupportedOperationException notPosix) {
      // The file system has no POSIX permissions, so only the directory's permissions apply.
    } catch (IOException failed) {
      throw new SwarmException("cannot restrict access to " + path, failed);
    }
  }
}
