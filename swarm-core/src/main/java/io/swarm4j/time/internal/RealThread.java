package io.swarm4j.time.internal;

import io.swarm4j.time.Time;
import java.util.concurrent.locks.LockSupport;

/**
 * A daemon thread that knows the {@link Time} that has created it. Each swarm and node has its own
 * {@code RealTime} by default, so this tells their threads apart even if their names are alike.
 */
public final class RealThread extends Thread {
  private final Time creator;

  public RealThread(Time creator, ThreadGroup group, Runnable task, String name) {
    super(group, task, name);
    this.creator = creator;
    setDaemon(true);
  }

  /**
   * Checks whether the calling thread belongs to a component.
   *
   * @param time the component's source of threads. A user's own implementation does not mark its
   *     threads, so only the name counts then
   * @param prefix the prefix of the names of the component's threads
   */
  @SuppressWarnings("ReferenceEquality")
  public static boolean isCurrentOf(Time time, String prefix) {
    Thread current = Thread.currentThread();
    return current.getName().startsWith(prefix)
        && (!Times.isReal(time) || (current instanceof RealThread own && own.creator == time));
  }

  /** Consumes and returns the next thread id of the JVM, without starting a thread. */
  public static long drawId() {
    return new Thread(null, null, "unstarted", 0, false).threadId();
  }

  /** Blocks the calling thread until a moment of real time. An interrupt is kept for later. */
  public static void sleepUntil(Time time, MonotonicTime end) {
    boolean interrupted = false;
    while (end.isAfter(MonotonicTime.now(time))) {
      LockSupport.parkNanos(MonotonicTime.now(time).until(end).toNanos());
      interrupted |= Thread.interrupted();
    }
    if (interrupted) {
      Thread.currentThread().interrupt();
    }
  }
}
