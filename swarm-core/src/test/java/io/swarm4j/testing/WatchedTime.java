package io.swarm4j.testing;

import io.swarm4j.time.Loop;
import java.util.List;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.atomic.AtomicInteger;

/** Real time that tracks the threads that it creates, so that a test can detect leaked threads. */
public final class WatchedTime extends ForwardingTime {
  private static final AtomicInteger COUNT = new AtomicInteger();

  private final String prefix = "watched" + COUNT.incrementAndGet() + "-";

  @Override
  public Loop newLoop(String name) {
    return super.newLoop(prefix + name);
  }

  @Override
  public ThreadFactory newThreads(String name) {
    return super.newThreads(prefix + name);
  }

  /** Returns the names of the threads that are still alive after a short grace period. */
  public List<String> threadsLeft() throws InterruptedException {
    for (Thread thread : alive()) {
      thread.join(2_000);
    }
    return alive().stream().map(Thread::getName).sorted().toList();
  }

  private List<Thread> alive() {
    return Thread.getAllStackTraces().keySet().stream()
        .filter(thread -> thread.getName().startsWith(prefix))
        .toList();
  }
}
