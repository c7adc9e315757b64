package io.swarm4j.agent.internal;

/**
 * Reports the end of a Java task without unwinding the calling thread. The corresponding methods of
 * {@code JvmTask} throw an error after a kill, but the lease of a worker must end in the same way
 * whatever the cause.
 */
public interface StopState {

  /** Checks whether the task was stopped or killed, has returned, or has lost its lease. */
  boolean mustEnd();

  /**
   * Checks whether the task's code has learned of its stop from {@code JvmTask.stopping} or {@code
   * JvmTask.awaitStop}.
   */
  boolean isStopObserved();

  /** Blocks until the task is stopped or killed, or has returned. */
  void awaitMustEnd() throws InterruptedException;
}
