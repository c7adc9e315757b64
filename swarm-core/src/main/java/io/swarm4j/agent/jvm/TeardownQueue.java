package io.swarm4j.agent.jvm;

import io.swarm4j.time.Loop;
import io.swarm4j.time.Timer;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * Runs a few {@linkplain Teardown teardowns} of a runtime at a time.
 *
 * <p>HotSpot scans all threads when a thread exits. While another thread is in a call such as
 * {@code interrupt} or {@code unpark}, every exiting thread repeats that scan. Thousands of
 * simultaneous teardowns can therefore occupy the JVM for minutes.
 *
 * <p>A teardown counts against the limit only for {@link #TURN}, because the task's code can block
 * it. This class is thread-safe.
 */
final class TeardownQueue implements Executor {
  static final int AT_A_TIME = 4;
  static final Duration TURN = Duration.ofMillis(50);

  private final Executor work;
  private final Loop loop;
  private final Queue<Runnable> waiting = new ArrayDeque<>();
  private int free = AT_A_TIME;

  TeardownQueue(Executor work, Loop loop) {
    this.work = work;
    this.loop = loop;
  }

  @Override
  public void execute(Runnable teardown) {
    synchronized (this) {
      if (free == 0) {
        waiting.add(teardown);
        return;
      }
      free--;
    }
    begin(teardown);
  }

  private void begin(Runnable teardown) {
    AtomicBoolean over = new AtomicBoolean();
    Timer limit = loop.schedule(TURN, () -> endTurn(over));
    work.execute(() -> {
      try {
        teardown.run();
      } finally {
        limit.cancel();
        endTurn(over);
      }
    });
  }

  private void endTurn(AtomicBoolean over) {
    if (!over.getAndSet(true)) {
      grantTurn();
    }
  }

  private void grantTurn() {
    Runnable next;
    synchronized (this) {
      next = waiting.poll();
      if (next == null) {
        free++;
        return;
      }
    }
    begin(next);
  }
}
