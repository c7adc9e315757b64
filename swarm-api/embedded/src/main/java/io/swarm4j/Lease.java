package io.swarm4j;

import io.swarm4j.agent.jvm.JvmTask;

/**
 * The right of one task to do a {@linkplain Workers worker}'s work. It ends when the task's member
 * closes or loses contact with the majority, or when the work moves to another member. Thread-safe.
 */
public interface Lease {

  /**
   * The fencing token: higher than that of every earlier holder. A store that refuses lower tokens
   * than it has seen is safe even from a holder that was paused and has not noticed its end yet.
   */
  long token();

  /**
   * Whether the work is to continue. It compares the end of the lease with the monotonic clock, so
   * it is false right after a pause that has outlasted the lease. After a kill it throws, as {@link
   * JvmTask#stopping} does.
   */
  boolean isHeld();

  /**
   * Waits until the lease ends, for work that is done by other threads.
   *
   * @throws InterruptedException if the thread is interrupted for another reason
   */
  void awaitEnd() throws InterruptedException;

  /** The task that holds it, with its output, secrets and owned resources. */
  JvmTask task();
}
