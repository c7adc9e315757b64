package io.swarm4j.node.internal.rpc;

import io.swarm4j.time.Loop;
import java.time.Duration;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * An executor that batches work for an event loop: waking the loop's thread, and then those of the
 * connections for the answer, costs more than the heartbeat of a node itself. Thread-safe; keeps
 * the order.
 */
final class BatchingExecutor implements Executor {
  private static final Duration MOMENT = Duration.ofMillis(20);

  private final Loop loop;
  private final Queue<Runnable> waiting = new ConcurrentLinkedQueue<>();
  private final AtomicBoolean planned = new AtomicBoolean();

  BatchingExecutor(Loop loop) {
    this.loop = loop;
  }

  @Override
  public void execute(Runnable work) {
    waiting.add(work);
    if (planned.compareAndSet(false, true)) {
      loop.schedule(MOMENT, this::hand);
    }
  }

  private void hand() {
    planned.set(false);
    for (Runnable work = waiting.poll(); work != null; work = waiting.poll()) {
      loop.execute(work); // one that throws does not harm those after it
    }
  }
}
