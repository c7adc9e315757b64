package io.swarm4j.internal;

import io.swarm4j.time.Time;
import io.swarm4j.time.VirtualTime;

/**
 * Runs work to completion on a separate thread, even if the calling thread is interrupted. Because
 * the work has its own thread, it can also wait for the calling thread to exit.
 */
public final class Uninterruptibly {
  private Uninterruptibly() {}

  /**
   * Runs {@code work} on a new thread and waits for it to finish. If the caller is interrupted, it
   * keeps waiting, and its interrupt status is restored afterwards.
   *
   * <p>The work may have to stop the threads of a component. If one of those threads calls this
   * method, the method returns without waiting, which avoids a deadlock.
   *
   * @param own the prefix of the names of the component's threads
   */
  public static void run(Time time, String own, Runnable work) {
    if (time instanceof VirtualTime) {
      // Runs the work on the calling thread, because there are no other threads under virtual time.
      work.run();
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
