package io.swarm4j.time;

/** A handle for cancelling a task that is scheduled on a {@link Loop}. */
@FunctionalInterface
public interface Timer {

  /**
   * Prevents the scheduled task from running, if it has not run yet. This method is idempotent and
   * may be called from any thread.
   */
  void cancel();

  /** A timer whose {@link #cancel} method does nothing, for use when no task is scheduled. */
  Timer NONE = () -> {};
}
