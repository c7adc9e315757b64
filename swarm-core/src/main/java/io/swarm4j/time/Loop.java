package io.swarm4j.time;

import java.time.Duration;
import java.time.Instant;
import java.util.concurrent.Executor;

/**
 * An event loop that runs tasks one at a time in submission order, and supports timers.
 *
 * <p>Most mutable state in Swarm4J is confined to one loop, and other threads submit tasks to that
 * loop instead of taking locks. In return, a task that blocks delays all other tasks and timers of
 * its loop.
 *
 * <p>On a real-time loop, all methods may be called from any thread, and an exception from a task
 * is logged without affecting later tasks. A loop of {@link VirtualTime} must be used on the thread
 * that drives the time, and propagates exceptions to that thread.
 */
public interface Loop extends Executor, AutoCloseable {

  /**
   * Runs the task on this loop after all previously submitted tasks. The call has no effect once
   * the loop is closed.
   */
  @Override
  void execute(Runnable task);

  /**
   * Runs the task on this loop after a delay.
   *
   * @param delay the time to wait; a zero or negative delay runs the task as soon as possible
   * @return a handle that can cancel the task
   */
  Timer schedule(Duration delay, Runnable task);

  /** Returns the current wall-clock time, which is used for the timestamps of objects. */
  Instant now();

  /**
   * Returns the value of the monotonic clock that drives this loop's timers. As with {@link
   * System#nanoTime}, only the difference between two values is meaningful, and adjustments of the
   * wall clock have no effect.
   *
   * <p>The default implementation derives the value from {@link #now}, so a loop that wraps another
   * loop should override this method and delegate.
   *
   * @since 0.4.0
   */
  default long nanoTime() {
    Instant now = now();
    return now.getEpochSecond() * 1_000_000_000L + now.getNano();
  }

  /** Returns whether the calling code is running on this loop. */
  boolean isCurrent();

  /**
   * Stops this loop after the currently running task, and discards all pending tasks and timers.
   * This method is idempotent, and waits only for a bounded time.
   */
  @Override
  void close();
}
