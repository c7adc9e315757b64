package io.swarm4j.store.file;

import java.io.Closeable;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.channels.FileLock;
import java.nio.channels.OverlappingFileLockException;
import java.nio.file.DirectoryStream;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Instant;
import java.util.Locale;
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
 * first creates a marker file that is named after the process id and start time. If the marker
 * already exists, the attempt fails without opening the lock file.
 */
public final class DirectoryLock implements Closeable {
  static final String LOCK = "lock";
  private static final String MARKER_PREFIX = "lock-";

  private final Path marker;
  private final FileChannel channel;

  private DirectoryLock(Path marker, FileChannel channel) {
    this.marker = marker;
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
    try {
      Files.createFile(marker);
    } catch (FileAlreadyExistsException inUse) {
      throw new StorageException(
          String.format(
              Locale.ROOT,
              "%s is in use in this process already; close the swarm or node that uses it, or use"
                  + " another directory",
              directory),
          inUse);
    }
    try {
      return lockAgainstOthers(directory, marker);
    } catch (IOException | RuntimeException refused) {
      Files.deleteIfExists(marker);
      throw refused;
    }
  }

  private static DirectoryLock lockAgainstOthers(Path directory, Path marker) throws IOException {
    FileChannel channel =
        FileChannel.open(
            directory.resolve(LOCK), StandardOpenOption.CREATE, StandardOpenOption.WRITE);
    try {
      if (tryLock(channel) == null) {
        throw new StorageException(
            directory + " is in use by another process; stop it, or use another directory");
      }
      deleteOldMarkers(directory, marker);
      return new DirectoryLock(marker, channel);
    } catch (IOException | RuntimeException refused) {
      channel.close();
      throw refused;
    }
  }

  private static @Nullable FileLock tryLock(FileChannel channel) throws IOException {
    try {
      return channel.tryLock();
    } catch (OverlappingFileLockException heldByAnotherClassLoader) {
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
    try {
      channel.close();
    } finally {
      Files.deleteIfExists(marker);
    }
  }
}
