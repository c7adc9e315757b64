package io.swarm4j.time.internal;

import io.swarm4j.time.Loop;
import io.swarm4j.time.Timer;
import java.time.Duration;

/** A loop of {@link io.swarm4j.time.AdjustableTime}, whose wall clock a test can move forward. */
public interface AdvancingLoop extends Loop {

  /** Returns how far the wall clock has been moved forward in total. */
  Duration advanced();

  /**
   * Runs a task on this loop after each move of the wall clock, until the result is cancelled or
   * the loop is closed.
   */
  Timer onAdvance(Runnable task);
}
