package io.swarm4j.time;

import java.time.Instant;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.atomic.AtomicInteger;

/** The machine's clock, real threads, unpredictable chance. */
public final class RealTime implements Time {
  /** A thread that starts on demand does not join the group of the task whose call needs it. */
  private final ThreadGroup home = Thread.currentThread().getThreadGroup();

  @Override
  public Instant now() {
    return Instant.now();
  }

  @Override
  public long nanoTime() {
    return System.nanoTime();
  }

  @Override
  public Loop newLoop(String name) {
    return RealLoop.start(home, name);
  }

  @Override
  public Chance newChance() {
    return Chance.unpredictable();
  }

  @Override
  public ThreadFactory newThreads(String name) {
    return newThreads(name, home);
  }

  @Override
  public ThreadFactory newThreads(String name, ThreadGroup group) {
    AtomicInteger count = new AtomicInteger();
    return task -> daemon(group, task, name + "-" + count.incrementAndGet());
  }

  static Thread daemon(ThreadGroup group, Runnable task, String name) {
    Thread thread = new Thread(group, task, name);
    thread.setDaemon(true);
    return thread;
  }
}
