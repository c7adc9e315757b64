package io.swarm4j.internal.api;

import io.swarm4j.stream.LogEntry;
import io.swarm4j.stream.LogSubscription;
import org.jspecify.annotations.Nullable;

/**
 * Requests log lines ahead of a reader, bounded by bytes because a line can have a megabyte.
 * Thread-safe.
 */
final class LogPrefetch {
  private static final int MAX_BYTES = 256 << 10;

  /** What a line takes beside its text. */
  private static final int LINE_BYTES = 96;

  private volatile @Nullable LogSubscription subscription;
  private long bytes;
  private boolean paused;

  void begin(LogSubscription begun) {
    subscription = begun;
    begun.request(1);
  }

  /** A line has arrived, and waits for the reader. */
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

  /** The reader has taken a line. */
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
}
