package io.swarm4j.time;

import io.swarm4j.time.internal.RealThread;
import java.time.Instant;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * The {@link Time} for production use, which is backed by the system clocks, real threads and
 * randomly seeded generators.
 *
 * <p>Each loop has a dedicated daemon thread, so runs are not reproducible as they are under {@link
 * VirtualTime}. This class is thread-safe. Its only state is the thread group in which it creates
 * threads, and the caller must close each loop that it creates.
 */
public final class RealTime implements Time {
  /**
   * The thread group of the thread that created this object. New threads are put into this group.
   * Otherwise a thread that is started on demand would inherit the group of whichever task
   * triggered its start.
   */
  private final ThreadGroup threadGroup = Thread.currentThread().getThreadGroup();

  /** The time that new threads name as their creator. */
  private final Time creator;

  /** Creates a time whose threads are in the thread group of the caller. */
  public RealTime() {
    creator = this;
  }

  /** Creates a time that starts threads on behalf of another one. */
  RealTime(Time creator) {
    this.creator = creator;
  }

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
    return RealLoop.start(task -> new RealThread(creator, threadGroup, task, name));
  }

  @Override
  public Chance newChance() {
    return Chance.unpredictable();
  }

  @Override
  public ThreadFactory newThreads(String name) {
    return newThreads(name, threadGroup);
  }

  @Override
  public ThreadFactory newThreads(String name, ThreadGroup group) {
    AtomicInteger count = new AtomicInteger();
    return task -> new RealThread(creator, group, task, name + "-" + count.incrementAndGet());
  }
}
