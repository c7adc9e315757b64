package io.swarm4j.internal;

import io.swarm4j.time.Time;
import io.swarm4j.time.VirtualTime;

/**
 * Runs work to completion on a thread of its own, even if the caller is interrupted; the work may
 * wait for the caller's thread to become free.
 */
public final class Uninterruptibly {
  private Uninterruptibly() {}

  /**
   * Does the work and waits for its end; a caller that is interrupted waits, too, and keeps the
   * mark. On a thread whose name begins with {@code own}, which the work may have to end, it
   * returns at once.
   *
   * @param own how the names of the threads begin that belong to what is worked on
   */
  public static void run(Time time, String own, Runnable work) {
    if (time instanceof VirtualTime) {
      work.run(); // there are no threads
      return;
    }
    Thread thread = time.newThreads(own + "end").newThread(work);
    thread.start();
    if (Thread.currentThread().getName().startsWith(own)) {
      return;
    }
    boolean interrupted = false;
    while (thread.isAlive()) {
      try {
        thread.join();
      } catch (InterruptedException later) {
        interrupted = true;
      }
    }
    if (interrupted) {
      Thread.currentThread().interrupt();
    }
  }
}
