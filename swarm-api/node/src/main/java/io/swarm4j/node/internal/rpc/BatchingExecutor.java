package io.swarm4j.node.internal.rpc;

import io.swarm4j.time.Loop;
import java.time.Duration;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * An executor that collects work for 20 ms and then submits it to an event loop together. It is
 * used for heartbeats, because waking the loop's thread, and then the network threads for the
 * response, costs more than processing one heartbeat. This class is thread-safe and preserves the
 * order of the work.
 */
public final class BatchingExecutor implements Executor {
  private static final Duration BATCH_DELAY = Duration.ofMillis(20);

  private final Loop loop;
  private final Queue<Runnable> waiting = new ConcurrentLinkedQueue<>();
  private final AtomicBoolean planned = new AtomicBoolean();

  public BatchingExecutor(Loop loop) {
    this.loop = loop;
  }

  @Override
  public void execute(Runnable work) {
    waiting.add(work);
    if (planned.compareAndSet(false, true)) {
      loop.schedule(BATCH_DELAY, this::submitBatch);
    }
  }

  private void submitBatch() {
    planned.set(false);
    for (Runnable work = waiting.poll(); work != null; work = waiting.poll()) {
      // Submit each item separately, so that an exception does not affect the following items.
      loop.execute(work);
    }
  }
}
