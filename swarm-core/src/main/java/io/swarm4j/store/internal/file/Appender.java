package io.swarm4j.store.internal.file;

import io.swarm4j.model.UnavailableException;
import java.io.Closeable;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ThreadFactory;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Owns the log's writer thread and the queue of records that wait to be written.
 *
 * <p>Records that are queued during an fsync are written together in the next batch (group commit).
 * A record that arrives while the writer is idle is written immediately. This class is thread-safe.
 */
final class Appender {
  private static final Logger LOG = LoggerFactory.getLogger(Appender.class);

  private final Object lock = new Object();
  private final String directory;
  private final LogWriter writer;
  private final Closeable directoryLock;
  private final Thread thread;
  private List<Entry> queue = new ArrayList<>();
  private List<Entry> batch = List.of();
  private long lastIndex;
  private boolean closed;
  private boolean ended;
  private boolean released;
  private @Nullable UnavailableException rejection;

  /**
   * Creates an appender that takes ownership of the writer and the directory lock, and closes both
   * when it is closed.
   *
   * @param directory the name of the directory, for messages
   */
  Appender(String directory, LogWriter writer, Closeable directoryLock, ThreadFactory threads) {
    this.directory = directory;
    this.writer = writer;
    this.directoryLock = directoryLock;
    this.lastIndex = writer.syncedIndex();
    this.thread = threads.newThread(this::run);
  }

  void start() {
    thread.start();
  }

  long lastIndex() {
    synchronized (lock) {
      return lastIndex;
    }
  }

  void append(long term, byte[] payload, CompletableFuture<Long> done) {
    synchronized (lock) {
      if (rejection == null) {
        queue.add(new Entry(++lastIndex, term, payload, done));
        lock.notifyAll();
        return;
      }
    }
    done.completeExceptionally(rejection);
  }

  /**
   * Writes the queued records, and then closes the writer and releases the directory lock. Waits
   * for this to finish, unless it is called on the writer thread.
   */
  void close() {
    refuse(new UnavailableException("The log in " + directory + " is closed"));
    boolean interrupted = false;
    while (Thread.currentThread() != thread && thread.isAlive()) {
      try {
        thread.join();
      } catch (InterruptedException later) {
        interrupted = true;
      }
    }
    if (interrupted) {
      Thread.currentThread().interrupt();
    }
    synchronized (lock) {
      closed = true;
      releaseWhenDone();
    }
  }

  private void refuse(UnavailableException reason) {
    synchronized (lock) {
      if (rejection == null) {
        rejection = reason;
        lock.notifyAll();
      }
    }
  }

  private void run() {
    try {
      while (takeBatch()) {
        writer.write(batch);
      }
      writer.close();
    } catch (IOException | InterruptedException | RuntimeException | Error failed) {
      fail(failed);
    } finally {
      synchronized (lock) {
        ended = true;
        releaseWhenDone();
      }
    }
  }

  /**
   * Waits for queued records and moves them to the current batch. Returns false if the log is
   * closing and the queue is empty.
   */
  private boolean takeBatch() throws InterruptedException {
    synchronized (lock) {
      while (queue.isEmpty() && rejection == null) {
        lock.wait();
      }
      batch = queue;
      queue = new ArrayList<>();
      return !batch.isEmpty();
    }
  }

  /**
   * Fails all pending and future records. After a failed write, the contents of the file are
   * unknown until the log is opened and read again.
   */
  private void fail(Throwable cause) {
    StorageException failure =
        new StorageException(
            String.format(
                Locale.ROOT,
                "The log in %s cannot be written (%s); it accepts no more records until it is"
                    + " opened again",
                directory,
                cause),
            cause);
    LOG.error("the log in {} cannot be written", directory, cause);
    List<Entry> lost = new ArrayList<>(batch);
    synchronized (lock) {
      rejection = failure;
      lost.addAll(queue);
      queue = List.of();
    }
    try {
      writer.abandon();
    } catch (IOException alsoFailed) {
      failure.addSuppressed(alsoFailed);
    }
    for (Entry entry : lost) {
      // Fails the record's future. This has no effect if the record was already synced.
      entry.done().completeExceptionally(failure);
    }
  }

  private void releaseWhenDone() {
    if (closed && ended && !released) {
      released = true;
      try {
        directoryLock.close();
      } catch (IOException failed) {
        LOG.warn("the lock on the directory {} could not be released", directory, failed);
      }
    }
  }
}
