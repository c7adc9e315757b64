package io.swarm4j.store.internal.file;

import io.swarm4j.store.internal.InUseInThisProcess;
import java.io.Closeable;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.channels.FileLock;
import java.nio.channels.OverlappingFileLockException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Instant;
import org.jspecify.annotations.Nullable;

/**
 * An exclusive lock on a directory, which is effective both between processes and within this
 * process.
 *
 * <p>Other processes are excluded by an operating system lock on the file {@code lock}. That lock
 * is released when the process exits.
 *
 * <p>The operating system lock cannot exclude a second user in the same process. On many systems, a
 * failed second attempt would even release the lock when it closes the file. Each attempt therefore
 * first locks a marker file that is named after the process id and start time. The JVM remembers
 * that lock for all class loaders, so a second attempt fails without opening the lock file. A
 * marker that was merely left behind or copied has no effect.
 */
public final class DirectoryLock implements Closeable {
  static final String LOCK = "lock";
  private static final String MARKER_PREFIX = "lock-";

  /**
   * Keeps one thread from locking a marker that another thread is deleting. The monitor is a class
   * of the JDK, so that all copies of this class in an application server share it.
   */
  private static final Object MARKERS = FileLock.class;

  private final Path marker;
  private final FileChannel markerChannel;
  private final FileChannel channel;

  private DirectoryLock(Path marker, FileChannel markerChannel, FileChannel channel) {
    this.marker = marker;
    this.markerChannel = markerChannel;
    this.channel = channel;
  }

  /**
   * Acquires the lock on a directory without waiting.
   *
   * @throws StorageException if this process or another process already holds the lock
   */
  public static DirectoryLock take(Path directory) throws IOException {
    ProcessHandle self = ProcessHandle.current();
    long started = self.info().startInstant().map(Instant::toEpochMilli).orElse(0L);
    Path marker = directory.resolve(MARKER_PREFIX + self.pid() + "-" + started);
    synchronized (MARKERS) {
      FileChannel markerChannel = open(marker);
      boolean own = false;
      try {
        own = tryLock(markerChannel) != null;
        if (!own) {
          throw new OwnLockException(
              directory
                  + " is in use in this process already; close the swarm or node that uses it");
        }
        return new DirectoryLock(marker, markerChannel, lockAgainstOthers(directory, marker));
      } catch (IOException | RuntimeException refused) {
        markerChannel.close();
        if (own) {
          Files.deleteIfExists(marker);
        }
        throw refused;
      }
    }
  }

  private static FileChannel open(Path file) throws IOException {
    return FileChannel.open(file, StandardOpenOption.CREATE, StandardOpenOption.WRITE);
  }

  private static FileChannel lockAgainstOthers(Path directory, Path marker) throws IOException {
    FileChannel channel = open(directory.resolve(LOCK));
    try {
      if (tryLock(channel) == null) {
        throw new StorageException(
            directory + " is in use by another process; stop that process first");
      }
      deleteOldMarkers(directory, marker);
      return channel;
    } catch (IOException | RuntimeException refused) {
      channel.close();
      throw refused;
    }
  }

  private static @Nullable FileLock tryLock(FileChannel channel) throws IOException {
    try {
      return channel.tryLock();
    } catch (OverlappingFileLockException heldInThisProcess) {
      return null;
    }
  }

  /**
   * Deletes the marker files of processes that exited without releasing the lock. The caller holds
   * the lock, so none of those processes is still using the directory.
   */
  private static void deleteOldMarkers(Path directory, Path own) throws IOException {
    try (DirectoryStream<Path> markers = Files.newDirectoryStream(directory, MARKER_PREFIX + "*")) {
      for (Path marker : markers) {
        if (!marker.equals(own)) {
          Files.deleteIfExists(marker);
        }
      }
    }
  }

  @Override
  public void close() throws IOException {
    synchronized (MARKERS) {
      if (!markerChannel.isOpen()) {
        return; // The marker may belong to the next user of the directory by now.
      }
      try (markerChannel) {
        channel.close();
      } finally {
        Files.deleteIfExists(marker);
      }
    }
  }

  private static final class OwnLockException extends StorageException
      implements InUseInThisProcess {
    private static final long serialVersionUID = 1L;

    OwnLockException(String message) {
      super(message);
    }
  }
}
