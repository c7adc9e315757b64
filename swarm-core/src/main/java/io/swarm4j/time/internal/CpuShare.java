package io.swarm4j.time.internal;

/**
 * Measures how much CPU time a thread of this JVM gets, so that a watch can tell a blocked thread
 * from a starved one. The measurement keeps a core busy for a moment, so a watch makes it only
 * while it sees no progress.
 */
public final class CpuShare {
  private static final long SAMPLE_NANOS = 20_000_000;

  /** A longer gap between two readings of the clock means that the thread was not running. */
  private static final long GAP_NANOS = 200_000;

  /** The share of a core that is enough for a manager's work. */
  private static final double ENOUGH = 0.25;

  private CpuShare() {}

  /**
   * Returns the part of a period without progress that counts towards a time limit. The result is 1
   * if the JVM gets enough CPU time, and falls towards 0 with the share that it gets.
   */
  public static double weight() {
    long begin = System.nanoTime();
    long last = begin;
    long running = 0;
    while (running < SAMPLE_NANOS) {
      long now = System.nanoTime();
      running += Math.min(now - last, GAP_NANOS);
      last = now;
    }
    return Math.min(1, running / (ENOUGH * (last - begin)));
  }
}
