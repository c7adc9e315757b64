package io.swarm4j.internal.api;

import io.swarm4j.time.Loop;
import io.swarm4j.time.Time;
import java.time.Duration;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;

/**
 * The lazily started event loop of watchers that take changes in batches, so that they do not delay
 * other watchers. Thread-safe.
 */
public final class BatchLoop implements AutoCloseable {
  private final Time time;
  private final String name;
  private @Nullable Loop loop;
  private boolean closed;

  public BatchLoop(Time time, String name) {
    this.time = time;
    this.name = name;
  }

  /** Runs each batch after a delay; none once the swarm is closed. */
  public synchronized Executor delaying(Duration delay) {
    if (closed) {
      return batch -> {};
    }
    if (loop == null) {
      loop = time.newLoop(name);
    }
    Loop started = loop;
    return batch -> started.schedule(delay, batch);
  }

  @Override
  public void close() {
    Loop started;
    synchronized (this) {
      closed = true;
      started = loop;
    }
    if (started != null) {
      started.close(); // waits for a watcher, which may be about to watch anew
    }
  }
}
