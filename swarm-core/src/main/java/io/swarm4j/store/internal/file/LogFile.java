package io.swarm4j.store.internal.file;

import io.swarm4j.model.SwarmException;
import io.swarm4j.model.UnavailableException;
import io.swarm4j.os.internal.FileErrors;
import io.swarm4j.store.internal.CorruptDataException;
import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Locale;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ThreadFactory;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A write-ahead log of opaque records in a directory, together with the newest snapshot of the
 * state that they produced.
 *
 * <p>Records have consecutive indexes, and a term that the caller assigns. A record is acknowledged
 * only after an fsync, so it survives a process crash or a power failure. Only one process at a
 * time may use a directory.
 *
 * <p>This class is thread-safe. A single thread writes the records in batches. That thread also
 * runs the callbacks attached to the returned stages, so the callbacks should be short.
 */
public final class LogFile implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(LogFile.class);

  private final Object snapshotLock = new Object();
  private final String directory;
  private final Disk disk;
  private final Closeable lock;
  private final LogWriter writer;
  private final Appender appender;
  private final Opened opened;
  private long snapshotIndex;
  private boolean closed;

  private LogFile(
      String directory,
      Disk disk,
      Closeable lock,
      LogWriter writer,
      Appender appender,
      Opened opened) {
    this.directory = directory;
    this.disk = disk;
    this.lock = lock;
    this.writer = writer;
    this.appender = appender;
    this.opened = opened;
    this.snapshotIndex = opened.snapshotIndex();
  }

  /**
   * Opens the log in a directory, and replays its contents on the calling thread before returning.
   *
   * <p>The incomplete data of an interrupted write is truncated, because it was never acknowledged.
   * Any other inconsistency is treated as damage.
   *
   * @param directory the directory of the log; if it does not exist, it is created with access for
   *     its owner only
   * @param threads creates the writer thread
   * @throws CorruptDataException if the log is damaged; the message names the file, the position,
   *     the problem and the remedy
   * @throws StorageException if the directory cannot be accessed or is already in use
   */
  public static LogFile open(
      Path directory, OpenOptions options, ThreadFactory threads, Replay replay) {
    try {
      return open(directory.toString(), NioDisk.at(directory), options, threads, replay);
    } catch (IOException failed) {
      throw cannotOpen(directory.toString(), failed);
    }
  }

  static LogFile open(
      String directory, Disk disk, OpenOptions options, ThreadFactory threads, Replay replay) {
    try {
      Closeable lock = disk.lock();
      try {
        return recover(directory, disk, lock, new LogRecovery(disk, options, replay), threads);
      } catch (IOException | RuntimeException | Error failed) {
        closeAfter(failed, lock);
        throw failed;
      }
    } catch (IOException failed) {
      throw cannotOpen(directory, failed);
    }
  }

  /**
   * Opens the log again after a write has failed, without releasing the directory in between. The
   * result replaces this object, which must not be closed then.
   *
   * @throws StorageException if the log still cannot be opened
   */
  LogFile reopen(OpenOptions options, ThreadFactory threads, Replay replay) {
    synchronized (snapshotLock) {
      closed = true;
    }
    try {
      return recover(directory, disk, lock, new LogRecovery(disk, options, replay), threads);
    } catch (IOException failed) {
      throw cannotOpen(directory, failed);
    }
  }

  private static LogFile recover(
      String directory, Disk disk, Closeable lock, LogRecovery recovery, ThreadFactory threads)
      throws IOException {
    LogWriter writer = recovery.run();
    try {
      Appender appender = new Appender(directory, writer, lock, threads);
      appender.start();
      return new LogFile(directory, disk, lock, writer, appender, recovery.opened());
    } catch (RuntimeException | Error failed) {
      closeAfter(failed, writer::abandon);
      throw failed;
    }
  }

  private static void closeAfter(Throwable failed, Closeable resource) {
    try {
      resource.close();
    } catch (IOException alsoFailed) {
      failed.addSuppressed(alsoFailed);
    }
  }

  private static StorageException cannotOpen(String directory, IOException cause) {
    return new StorageException(
        "The log in " + directory + " cannot be opened: " + FileErrors.reason(cause, directory),
        cause);
  }

  /** Returns a report of the log's condition when it was opened. */
  public Opened opened() {
    return opened;
  }

  /** Returns the index of the last appended record, which may not be on disk yet. */
  public long lastIndex() {
    return appender.lastIndex();
  }

  /** Returns the index of the last record that has been synced to disk. */
  public long syncedIndex() {
    return writer.syncedIndex();
  }

  /**
   * Appends a record. Records receive their indexes in the order of the calls.
   *
   * <p>The returned stage fails with {@link UnavailableException} if the log is closed. It fails
   * with {@link StorageException} if the write fails, in which case the record may or may not be
   * present when the log is reopened.
   *
   * @param term the term that is returned with the record on replay
   * @param payload the content, which is not copied and must not be modified afterwards
   * @return a stage that completes with the record's index when the record is on disk
   * @throws SwarmException if the payload is longer than 256 MiB
   */
  public CompletionStage<Long> append(long term, byte[] payload) {
    CompletableFuture<Long> done = new CompletableFuture<>();
    append(term, payload, done);
    return done;
  }

  /**
   * Appends a record and completes the given future. Callbacks that are already attached to {@code
   * done} run on the writer thread, in record order.
   *
   * @param done completed with the record's index, or exceptionally as described for {@link
   *     #append(long, byte[])}
   * @throws SwarmException if the payload is longer than 256 MiB
   */
  void append(long term, byte[] payload, CompletableFuture<Long> done) {
    if (payload.length > Frame.MAX_LENGTH) {
      throw new SwarmException(
          String.format(
              Locale.ROOT,
              "A log record of %d bytes is too long; the limit is %d bytes",
              payload.length,
              Frame.MAX_LENGTH));
    }
    appender.append(term, payload, done);
  }

  /**
   * Writes a snapshot, and then deletes the segments that it covers. Records can be appended in the
   * meantime. Does nothing if a snapshot with the same or a higher index exists.
   *
   * @param index the index of the last record that the state includes; that record must be on disk
   * @param term the term of that record
   * @throws SwarmException if that record is not on disk yet
   * @throws StorageException if the snapshot cannot be written; the log and the previous snapshot
   *     are then unchanged
   * @throws UnavailableException if the log is closed
   */
  public void snapshot(long index, long term, SnapshotWriter state) {
    synchronized (snapshotLock) {
      if (closed) {
        throw new UnavailableException("The log in " + directory + " is closed");
      }
      if (index <= snapshotIndex) {
        return;
      }
      if (index > writer.syncedIndex()) {
        throw new SwarmException(
            String.format(
                Locale.ROOT,
                "A snapshot at index %d cannot be written yet, because the log in %s is only on"
                    + " disk up to %d",
                index,
                directory,
                writer.syncedIndex()));
      }
      long before = snapshotIndex;
      write(index, term, state);
      snapshotIndex = index;
      deleteObsoleteFiles(before);
    }
  }

  private void write(long index, long term, SnapshotWriter state) {
    try {
      Snapshots.write(disk, index, term, state);
    } catch (IOException failed) {
      discard(index, failed);
      throw new StorageException(
          "No snapshot could be written to "
              + directory
              + ": "
              + FileErrors.reason(failed, directory),
          failed);
    } catch (RuntimeException | Error failed) {
      discard(index, failed);
      throw failed;
    }
  }

  /**
   * Deletes the files that a new snapshot has made obsolete. These are the previous snapshot and
   * the log segments whose entries are all included in the new snapshot. Files that cannot be
   * deleted now are deleted when the log is next opened.
   */
  private void deleteObsoleteFiles(long snapshotBefore) {
    try {
      disk.delete(FileNames.snapshot(snapshotBefore));
      writer.dropThrough(snapshotIndex);
    } catch (IOException failed) {
      LOG.warn(
          "obsolete log files in {} could not be deleted; they are deleted when the log is next"
              + " opened",
          directory,
          failed);
    }
  }

  /** Deletes the temporary file of a failed snapshot, because the disk may be full. */
  private void discard(long index, Throwable failed) {
    try {
      disk.delete(FileNames.snapshot(index) + FileNames.UNFINISHED);
    } catch (IOException alsoFailed) {
      failed.addSuppressed(alsoFailed);
    }
  }

  /**
   * Writes all appended records and closes the log. Waits for this to finish, unless it is called
   * on the writer thread. This method is idempotent.
   */
  @Override
  public void close() {
    synchronized (snapshotLock) {
      closed = true;
    }
    appender.close();
  }
}
