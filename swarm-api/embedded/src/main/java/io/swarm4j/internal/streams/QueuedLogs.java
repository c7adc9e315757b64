package io.swarm4j.internal.streams;

import io.swarm4j.Logs;
import io.swarm4j.internal.calls.Waiting;
import io.swarm4j.model.UnavailableException;
import io.swarm4j.model.internal.Durations;
import io.swarm4j.stream.LogEntry;
import io.swarm4j.stream.LogGap;
import io.swarm4j.stream.LogReceiver;
import io.swarm4j.stream.internal.LogSubscription;
import io.swarm4j.time.VirtualTime;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.NoSuchElementException;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;

/**
 * A pull subscription to task logs, which buffers a bounded amount of lines in a queue until the
 * reader takes them.
 */
final class QueuedLogs implements Logs, LogReceiver {

  /** How much virtual time a reader waits for the next line before it gives up. */
  private static final Duration VIRTUAL_LIMIT = Duration.ofDays(1);

  private final Waiting waiting;

  private final ReentrantLock lock = new ReentrantLock();
  private final Condition arrived = lock.newCondition();
  private ArrayDeque<LogEntry> entries = new ArrayDeque<>();

  /**
   * A queue of log lines that only the reader's thread accesses. When this queue is empty, the
   * reader takes all pending lines at once under the lock.
   */
  private ArrayDeque<LogEntry> readerQueue = new ArrayDeque<>();

  private final List<LogGap> gaps = new ArrayList<>();
  private final LogPrefetch prefetch = new LogPrefetch();
  private boolean over;

  QueuedLogs(Waiting waiting) {
    this.waiting = waiting;
  }

  void begin(LogSubscription begun) {
    prefetch.begin(begun);
  }

  @Override
  public void entry(LogEntry entry) {
    prefetch.arrived(entry);
    lock.lock();
    try {
      if (entries.isEmpty()) {
        arrived.signal();
      }
      entries.add(entry);
    } finally {
      lock.unlock();
    }
  }

  @Override
  public void gap(LogGap gap) {
    lock.lock();
    try {
      gaps.add(gap);
    } finally {
      lock.unlock();
    }
  }

  @Override
  public void end(List<LogGap> all) {
    finish();
  }

  private void finish() {
    lock.lock();
    try {
      over = true;
      arrived.signal();
    } finally {
      lock.unlock();
    }
  }

  @Override
  public boolean hasNext() {
    if (!readerQueue.isEmpty()) {
      return true;
    }
    if (waiting.time() instanceof VirtualTime virtual
        && !virtual.runUntil(this::isReady, VIRTUAL_LIMIT)) {
      throw new UnavailableException(
          "no line came within " + Durations.rounded(VIRTUAL_LIMIT) + " of virtual time");
    }
    lock.lock();
    try {
      while (entries.isEmpty() && !over) {
        arrived.await();
      }
      ArrayDeque<LogEntry> read = readerQueue;
      readerQueue = entries;
      entries = read;
      return !readerQueue.isEmpty();
    } catch (InterruptedException interrupted) {
      Thread.currentThread().interrupt();
      throw new UnavailableException("interrupted while waiting for output", interrupted);
    } finally {
      lock.unlock();
    }
  }

  private boolean isReady() {
    lock.lock();
    try {
      return over || !entries.isEmpty();
    } finally {
      lock.unlock();
    }
  }

  @Override
  public LogEntry next() {
    if (!hasNext()) {
      throw new NoSuchElementException("there are no more lines");
    }
    LogEntry entry = readerQueue.remove();
    prefetch.taken(entry);
    return entry;
  }

  @Override
  public List<LogGap> gaps() {
    lock.lock();
    try {
      return List.copyOf(gaps);
    } finally {
      lock.unlock();
    }
  }

  @Override
  public void close() {
    prefetch.close();
    finish();
  }
}
