package io.swarm4j.time.internal;

import io.swarm4j.time.Loop;
import io.swarm4j.time.Time;
import java.time.Duration;

/**
 * Starts threads in a JVM that may have reached its limit of threads. The application or its
 * container sets that limit, and the JVM reports it as an {@link OutOfMemoryError} from {@link
 * Thread#start}. Such a shortage often passes, so work that needs a thread waits for one.
 */
public final class ThreadStarts {
  /** The pause between two attempts to start a thread. */
  public static final Duration RETRY = Duration.ofMillis(100);

  private ThreadStarts() {}

  /** Starts a thread, or returns false if the JVM has none. The thread may be tried again. */
  public static boolean tryStart(Thread thread) {
    try {
      thread.start();
      return true;
    } catch (OutOfMemoryError noThread) {
      return false;
    }
  }

  /** Starts a thread now, or else retries on a loop until that succeeds or the loop is closed. */
  public static void startSoon(Thread thread, Loop retries) {
    if (!tryStart(thread)) {
      retries.schedule(RETRY, () -> startSoon(thread, retries));
    }
  }

  /** Blocks until a thread has started. An interrupt is kept for later. */
  public static void startOrWait(Thread thread, Time time) {
    while (!tryStart(thread)) {
      RealThread.sleepUntil(time, MonotonicTime.now(time).plus(RETRY));
    }
  }
}
