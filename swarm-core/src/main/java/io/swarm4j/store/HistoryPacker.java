package io.swarm4j.store;

import io.swarm4j.model.Internal;
import io.swarm4j.store.history.Chronicle;
import io.swarm4j.time.Loop;
import java.time.Duration;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Packs the history of large commits beside the manager's loop, which sets the pace when thousands
 * of tasks change. What it does not come to in time, that loop packs itself, with the same result.
 */
@Internal
public final class HistoryPacker implements Consumer<Commit>, AutoCloseable {
  /** Most bursts are over by then, and their tasks need not share a processor with this. */
  private static final Duration DELAY = Duration.ofSeconds(1);

  private final Supplier<Loop> loops;
  private @Nullable Loop loop;
  private Chronicle newest = Chronicle.EMPTY;
  private boolean scheduled;
  private boolean closed;

  /**
   * For {@link Store#onCommit}.
   *
   * @param loops makes its loop when there is work for the first time; most swarms never have any
   */
  public HistoryPacker(Supplier<Loop> loops) {
    this.loops = loops;
  }

  @Override
  public synchronized void accept(Commit commit) {
    Chronicle history = commit.after().tables().chronicle();
    newest = history;
    if (closed || !history.hasBatchToPack()) {
      return;
    }
    if (loop == null) {
      loop = loops.get();
    }
    Runnable urgent = history.urgentWork(commit.after().cluster().spec().historyBytes());
    if (urgent != null) {
      loop.execute(urgent);
    }
    if (!scheduled) {
      scheduled = true;
      loop.schedule(DELAY, () -> takeNewest().packBatches());
    }
  }

  private synchronized Chronicle takeNewest() {
    scheduled = false;
    return newest;
  }

  @Override
  public void close() {
    Loop open;
    synchronized (this) {
      closed = true;
      open = loop;
    }
    if (open != null) {
      open.close(); // waits for work that takes the lock
    }
  }
}
