package io.swarm4j.testing;

import java.util.concurrent.ThreadFactory;
import java.util.concurrent.atomic.AtomicInteger;

/** A time whose threads cannot start during a shortage, as in a JVM at its limit of threads. */
public final class ScarceThreads extends ForwardingTime {
  private final AtomicInteger refused = new AtomicInteger();
  private volatile boolean exhausted;

  public void exhaust() {
    exhausted = true;
  }

  public void release() {
    exhausted = false;
  }

  /** Returns the number of starts that have failed. */
  public int refused() {
    return refused.get();
  }

  @Override
  public ThreadFactory newThreads(String name) {
    return newThreads(name, Thread.currentThread().getThreadGroup());
  }

  @Override
  public ThreadFactory newThreads(String name, ThreadGroup group) {
    return work -> {
      Thread thread =
          new Thread(group, work, name) {
            @Override
            public synchronized void start() {
              if (exhausted) {
                refused.incrementAndGet();
                throw new OutOfMemoryError(
                    "unable to create native thread: possibly out of memory");
              }
              super.start();
            }
          };
      thread.setDaemon(true);
      return thread;
    };
  }
}
