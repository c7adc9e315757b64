package io.swarm4j;

import io.swarm4j.agent.jvm.JvmTask;

/**
 * The exclusive right of one task to do the work of a {@linkplain Workers declared worker}, which
 * is a singleton, shard or job that the application declares in code. That code receives the lease
 * as its argument, and should work only while {@link #isHeld} returns true.
 *
 * <p>The lease ends when the cluster member that runs the task is closed or loses contact with the
 * majority of the members, or when the work moves to another member. Implementations are
 * thread-safe. See {@code docs/workers.md} in the manual.
 *
 * @since 0.3.0
 */
public interface Lease {

  /**
   * Returns the fencing token of this lease. Pass the token with each write to an external store,
   * and have the store reject tokens that are lower than the highest one it has seen. The store is
   * then safe even from a former holder that was paused and has not yet noticed that its lease has
   * ended.
   *
   * @return a number that is higher than the token of every earlier holder
   */
  long token();

  /**
   * Returns whether the lease is still held, so that the work may continue. This method compares
   * the lease's expiry with the monotonic clock, so it returns false immediately after a process
   * pause that has outlasted the lease. It returns false however the lease has ended, whereas
   * {@link JvmTask#stopping} throws an {@link Error} after a kill.
   *
   * @return true if the work may continue
   */
  boolean isHeld();

  /**
   * Blocks until the lease ends. Call this method if other threads do the actual work, so that the
   * code that received the lease does not return early.
   *
   * @throws InterruptedException if the thread is interrupted for a reason other than the end of
   *     the lease
   */
  void awaitEnd() throws InterruptedException;

  /**
   * {@return the task that holds this lease, which gives access to its output, secrets and owned
   * resources}
   */
  JvmTask task();
}
