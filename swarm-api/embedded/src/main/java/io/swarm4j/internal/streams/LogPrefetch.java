package io.swarm4j.internal.streams;

import io.swarm4j.os.internal.HeapUse;
import io.swarm4j.stream.LogEntry;
import io.swarm4j.stream.internal.LogSubscription;
import org.jspecify.annotations.Nullable;

/**
 * Prefetches log lines for a reader. The prefetch is limited by bytes rather than lines, because a
 * single line can be a megabyte long. This class is thread-safe.
 */
final class LogPrefetch {
  private static final int MAX_BYTES = 256 << 10;

  /** The estimated memory overhead of a log line in addition to its text, in bytes. */
  private static final int LINE_BYTES = 128;

  private volatile @Nullable LogSubscription subscription;
  private long bytes;
  private boolean paused;

  void begin(LogSubscription begun) {
    subscription = begun;
    begun.request(1);
  }

  /**
   * Accounts for a line that has been buffered, and requests the next line if the buffer has room.
   */
  void arrived(LogEntry entry) {
    boolean hasRoom;
    synchronized (this) {
      bytes += LINE_BYTES + entry.bytes().length;
      hasRoom = bytes < MAX_BYTES;
      paused = !hasRoom;
    }
    if (hasRoom) {
      requestNext();
    }
  }

  /**
   * Accounts for a line that the reader has consumed, and resumes prefetching once the buffer is
   * half empty.
   */
  void taken(LogEntry entry) {
    boolean resumes;
    synchronized (this) {
      bytes -= LINE_BYTES + entry.bytes().length;
      resumes = paused && bytes <= MAX_BYTES / 2;
      paused &= !resumes;
    }
    if (resumes) {
      requestNext();
    }
  }

  private void requestNext() {
    LogSubscription open = subscription;
    if (open != null) {
      open.request(1);
    }
  }

  void close() {
    LogSubscription open = subscription;
    if (open != null) {
      open.close();
    }
  }

  /**
   * Returns the estimated heap usage, in bytes, of the prefetched lines and of the log subscription
   * that supplies them.
   */
  synchronized long heapBytes() {
    return bytes + HeapUse.of(subscription);
  }
}
