package io.swarm4j.store.internal;

import io.swarm4j.store.Commit;
import io.swarm4j.store.internal.history.Chronicle;
import io.swarm4j.time.Loop;
import java.time.Duration;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Compacts the change history of large commits on a background loop. This takes work off the
 * manager's loop, which is the bottleneck when thousands of tasks change. The manager's loop
 * compacts any batch that this class has not processed in time, with the same result.
 *
 * @since 0.2.0
 */
public final class HistoryPacker implements Consumer<Commit>, AutoCloseable {
  /**
   * Delay before the history is compacted. Most bursts of changes are over by then, so compaction
   * does not compete with them for the processor.
   */
  private static final Duration DELAY = Duration.ofSeconds(1);

  private final Supplier<Loop> loops;
  private @Nullable Loop loop;
  private Chronicle newest = Chronicle.EMPTY;
  private boolean scheduled;
  private boolean closed;

  /**
   * Creates a packer, which encodes the change history compactly in the background. Register it
   * with {@link Store#onCommit}.
   *
   * @param loops creates the background loop when it is first needed; most swarms never need it
   */
  public HistoryPacker(Supplier<Loop> loops) {
    this.loops = loops;
  }

  @Override
  public synchronized void accept(Commit commit) {
    Chronicle history = TableView.inside(commit.after()).tables().chronicle();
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
      open.close(); // Must not hold the lock, because this waits for tasks that acquire it.
    }
  }
}
