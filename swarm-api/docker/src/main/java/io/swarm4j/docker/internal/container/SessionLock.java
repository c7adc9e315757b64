package io.swarm4j.docker.internal.container;

import io.swarm4j.os.internal.Closeables;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.channels.FileChannel;
import java.nio.channels.OverlappingFileLockException;
import java.nio.file.DirectoryIteratorException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Instant;
import java.util.Map;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A locked file by which the swarms on one machine know whether the owner of a session is alive. A
 * session is a set of objects on an engine that must not outlast their JVM. The operating system
 * releases the lock when the process ends, so unlike a process id, the lock cannot be mistaken for
 * that of another process or machine.
 *
 * <p>The file's name identifies the JVM too. A JVM must not open its own files a second time,
 * because closing any descriptor of a file releases the lock. The file is empty while its session
 * is open.
 */
public final class SessionLock {
  private static final Logger LOG = LoggerFactory.getLogger(SessionLock.class);
  private static final String PREFIX = "swarm4j-session-";
  private static final String OWN_SUFFIX =
      "."
          + ProcessHandle.current().pid()
          + "-"
          + ProcessHandle.current().info().startInstant().map(Instant::toEpochMilli).orElse(0L)
          + ".lock";

  private final String session;
  private final @Nullable RandomAccessFile file;

  /** What this machine knows of the owner of a session. */
  public enum Owner {
    ALIVE,
    GONE,
    UNKNOWN
  }

  private SessionLock(String session, @Nullable RandomAccessFile file) {
    this.session = session;
    this.file = file;
  }

  /** Build tools give each JVM a temporary folder of its own, so {@code /tmp} is preferred. */
  private static Path folder() {
    Path common = Path.of("/tmp");
    return Files.isDirectory(common) ? common : Path.of(System.getProperty("java.io.tmpdir"));
  }

  /** Locks the file of a new session. If that fails, the session's owner is unknown to others. */
  public static SessionLock acquire(String session) {
    Path path = folder().resolve(PREFIX + session + OWN_SUFFIX);
    RandomAccessFile file = null;
    try {
      file = new RandomAccessFile(Files.createFile(path).toFile(), "rw");
      if (file.getChannel().tryLock() != null) {
        return new SessionLock(session, file);
      }
    } catch (IOException failure) {
      LOG.debug("{} could not be locked", path, failure);
    }
    Closeables.quietly(file);
    delete(session); // A file without a lock would declare the owner dead.
    return new SessionLock(session, null);
  }

  /** Checks whether the labels of an object name a session whose owner is alive. */
  public static boolean isAnyAlive(Map<String, String> labels) {
    return Stream.of(ContainerLabels.TEST_SESSION, ContainerLabels.TRANSIENT_SESSION)
        .map(label -> labels.getOrDefault(label, ""))
        .anyMatch(session -> !session.isEmpty() && ownerOf(session) == Owner.ALIVE);
  }

  public static Owner ownerOf(String session) {
    try {
      Path path = find(session);
      if (path == null) {
        return Owner.UNKNOWN;
      } else if (path.toString().endsWith(OWN_SUFFIX)) {
        return Files.size(path) == 0 ? Owner.ALIVE : Owner.GONE;
      }
      try (FileChannel channel =
          FileChannel.open(path, StandardOpenOption.READ, LinkOption.NOFOLLOW_LINKS)) {
        return channel.tryLock(0, Long.MAX_VALUE, true) == null ? Owner.ALIVE : Owner.GONE;
      }
    } catch (IOException | OverlappingFileLockException failure) {
      LOG.debug("the lock of session {} could not be checked", session, failure);
      return Owner.UNKNOWN;
    }
  }

  private static @Nullable Path find(String session) throws IOException {
    try (DirectoryStream<Path> files =
        Files.newDirectoryStream(
            folder(),
            file -> String.valueOf(file.getFileName()).startsWith(PREFIX + session + "."))) {
      for (Path file : files) {
        if (Files.isRegularFile(file, LinkOption.NOFOLLOW_LINKS)) {
          return file;
        }
      }
      return null;
    } catch (DirectoryIteratorException unreadable) {
      throw new IOException(unreadable);
    }
  }

  /** Deletes the file of a session that has nothing left on the engine. */
  public static void delete(String session) {
    Closeables.quietly(() -> {
      Path path = find(session);
      if (path != null) {
        Files.delete(path);
      }
    });
  }

  /**
   * Releases the lock.
   *
   * @param hasLeftovers whether the file must stay, so that the next swarm removes them at once
   */
  public void release(boolean hasLeftovers) {
    RandomAccessFile open = file;
    if (open != null) {
      Closeables.quietly(() -> open.write(1));
      Closeables.quietly(open);
      if (!hasLeftovers) {
        delete(session);
      }
    }
  }
}
