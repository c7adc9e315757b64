package io.swarm4j.store;

import io.swarm4j.model.Internal;
import io.swarm4j.store.history.Chronicle;
import io.swarm4j.time.Loop;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Packs the history of large commits beside the manager's loop, which sets the pace when thousands
 * of tasks change. What it does not come to in time, that loop packs itself, with the same result.
 */
@Internal
public final class HistoryPacker implements Consumer<Commit>, AutoCloseable {
  private final Supplier<Loop> loops;
  private @Nullable Loop loop;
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
  public void accept(Commit commit) {
    Chronicle history = commit.after().tables().chronicle();
    if (history.hasBatchToPack()) {
      execute(history::packBatch);
    }
  }

  private synchronized void execute(Runnable work) {
    if (closed) {
      return;
    }
    if (loop == null) {
      loop = loops.get();
    }
    loop.execute(work);
  }

  @Override
  public synchronized void close() {
    closed = true;
    if (loop != null) {
      loop.close();
    }
  }
}
