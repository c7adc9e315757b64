package io.swarm4j.internal.calls;

import io.swarm4j.os.internal.Closeables;
import io.swarm4j.time.Time;
import io.swarm4j.time.VirtualTime;
import io.swarm4j.time.internal.RealThread;
import io.swarm4j.time.internal.ThreadStarts;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs work to completion on a separate thread, even if the calling thread is interrupted. Because
 * the work has its own thread, it can also wait for the calling thread to exit.
 */
public final class Uninterruptibly {
  private static final Logger LOG = LoggerFactory.getLogger(Uninterruptibly.class);

  private Uninterruptibly() {}

  /**
   * Runs {@code work} on a new thread and waits for it to finish. A failure of the work is thrown
   * to the caller. If the caller is interrupted, it keeps waiting, and its interrupt status is
   * restored afterwards.
   *
   * <p>The work may have to stop the threads of a component. If one of those threads calls this
   * method, the method returns without waiting, which avoids a deadlock. A failure is then logged.
   *
   * @param own the prefix of the names of the component's threads
   */
  public static void run(Time time, String own, Runnable work) {
    if (time instanceof VirtualTime) {
      // Runs the work on the calling thread, because there are no other threads under virtual time.
      work.run();
      return;
    }
    ThreadFactory threads = time.newThreads(own + "end");
    if (RealThread.isCurrentOf(time, own)) {
      ThreadStarts.startOrWait(threads.newThread(() -> logFailureOf(work)), time);
      return;
    }
    AtomicReference<@Nullable Throwable> failure = new AtomicReference<>();
    Thread thread = threads.newThread(work);
    thread.setUncaughtExceptionHandler((_, thrown) -> failure.set(thrown));
    ThreadStarts.startOrWait(thread, time);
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
    Closeables.rethrow(failure.get());
  }

  private static void logFailureOf(Runnable work) {
    try {
      work.run();
    } catch (RuntimeException | Error failed) {
      LOG.error("a step of closing has failed; the other steps were carried out", failed);
    }
  }
}
