package io.swarm4j.time.internal;

import io.swarm4j.time.AdjustableTime;
import io.swarm4j.time.RealTime;
import io.swarm4j.time.Time;

/** Classifies the implementations of {@link Time}, and lets code that needs real time pause. */
public final class Times {
  private Times() {}

  /** Returns whether the time is known to use real threads and timers, so that I/O works. */
  public static boolean isReal(Time time) {
    return time instanceof RealTime || time instanceof AdjustableTime;
  }

  /**
   * Blocks the calling thread in real time. Only a worker thread that polls something outside the
   * JVM may do so.
   */
  public static void sleep(long millis) throws InterruptedException {
    Thread.sleep(millis);
  }
}
