package io.swarm4j.time;

import io.swarm4j.time.internal.RealThread;
import java.time.Instant;
import java.util.concurrent.ThreadFactory;

/**
 * The source of a swarm's clocks, threads and random numbers. Production code uses {@link
 * RealTime}, and simulations use {@link VirtualTime}.
 *
 * <p>Components obtain all of these from this interface rather than from the JDK, which is what
 * makes a simulation reproducible. {@code RealTime} is thread-safe, whereas {@code VirtualTime}
 * must be used by a single thread.
 */
public interface Time {

  /** Returns the current wall-clock time. */
  Instant now();

  /**
   * Returns the value of the monotonic clock, as described for {@link Loop#nanoTime}. The default
   * implementation derives the value from {@link #now}.
   *
   * @since 0.4.0
   */
  default long nanoTime() {
    Instant now = now();
    return now.getEpochSecond() * 1_000_000_000L + now.getNano();
  }

  /**
   * Creates and starts a new event loop.
   *
   * @param name the name of the loop's thread, if the loop has a dedicated thread
   */
  Loop newLoop(String name);

  /**
   * Returns a new random number generator for use by a single component. Under virtual time, its
   * numbers are determined by the seed and by the order of calls to this method.
   */
  Chance newChance();

  /**
   * Returns a factory of daemon threads for blocking work. The threads are named {@code name-1},
   * {@code name-2} and so on.
   *
   * @throws UnsupportedOperationException if this is virtual time, under which nothing may block
   */
  ThreadFactory newThreads(String name);

  /**
   * Returns a factory of virtual threads, which are named like those of {@link
   * #newThreads(String)}. They suit work that mostly waits for sockets, and that may be late: the
   * application's own virtual threads can occupy all carrier threads.
   *
   * @throws UnsupportedOperationException if this is virtual time, under which nothing may block
   * @since 0.13.0
   */
  default ThreadFactory newVirtualThreads(String name) {
    return Thread.ofVirtual().name(name + "-", 1).factory();
  }

  /**
   * Returns a factory of daemon threads for blocking work that belong to the given thread group.
   * Threads that they start inherit the group.
   *
   * @throws UnsupportedOperationException if this is virtual time, under which nothing may block
   * @since 0.3.0
   */
  default ThreadFactory newThreads(String name, ThreadGroup group) {
    ThreadFactory named = newThreads(name);
    return task -> new RealThread(this, group, task, named.newThread(task).getName());
  }
}
