package io.swarm4j.agent;

import io.swarm4j.agent.LogSink.Stream;
import io.swarm4j.agent.internal.LineSplitter;
import io.swarm4j.time.Time;
import java.io.OutputStream;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;

/**
 * Stores the output of one task and delivers it to readers. A runtime can use this class to
 * implement {@link Container#logs}.
 *
 * <p>A reader occupies a thread only while there are lines for it to read. This class is
 * thread-safe.
 */
public final class TaskLog implements AutoCloseable {
  private final LogStorage storage;
  private final Time time;
  private final Executor threads;
  private final Set<LogReader> followers = new LinkedHashSet<>();
  private boolean ended;

  /**
   * Creates the log of a task that has not written any output yet.
   *
   * @param time the clock that timestamps the lines
   * @param threads the executor on which sinks are called. Sinks may block its threads
   */
  public TaskLog(LogStorage storage, Time time, Executor threads) {
    this.storage = storage;
    this.time = time;
    this.threads = threads;
  }

  /** Appends a line with the current time. The caller must not modify {@code bytes} afterwards. */
  public void append(Stream stream, byte[] bytes) {
    storage.append(new LogLine(time.now(), stream, bytes));
    wakeFollowers();
  }

  /**
   * Returns an output stream whose content is split into lines and appended to this log. An
   * incomplete last line is appended when the stream is closed.
   */
  public OutputStream writer(Stream stream) {
    return new LineSplitter(line -> append(stream, line));
  }

  /**
   * Marks the output as complete, so that following readers end after the last line. This method is
   * idempotent.
   */
  public void end() {
    synchronized (this) {
      ended = true;
    }
    wakeFollowers();
  }

  /**
   * Starts delivering lines to a sink, and returns a handle that stops the reading. See {@link
   * Container#logs}.
   */
  public AutoCloseable read(LogOptions options, LogSink sink) {
    LogReader reader = new LogReader(this, storage, options, sink);
    synchronized (this) {
      if (options.follow()) {
        followers.add(reader);
      }
    }
    wake(reader);
    return () -> {
      reader.close();
      forget(reader);
    };
  }

  synchronized boolean hasEnded() {
    return ended;
  }

  synchronized void forget(LogReader reader) {
    followers.remove(reader);
  }

  /** Ends all readings and removes the stored lines. This method is idempotent. */
  @Override
  public void close() {
    end();
    storage.close();
  }

  private void wakeFollowers() {
    List<LogReader> all;
    synchronized (this) {
      if (followers.isEmpty()) {
        return;
      }
      all = List.copyOf(followers);
    }
    all.forEach(this::wake);
  }

  private void wake(LogReader reader) {
    if (reader.needsThread()) {
      try {
        threads.execute(reader);
      } catch (RejectedExecutionException closed) {
        reader.close();
        forget(reader);
      }
    }
  }
}
