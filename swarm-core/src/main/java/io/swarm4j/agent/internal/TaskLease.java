package io.swarm4j.agent.internal;

import io.swarm4j.time.Loop;
import io.swarm4j.time.internal.MonotonicTime;
import java.time.Duration;

/**
 * The permission for one task to run until a deadline on this process's monotonic clock.
 *
 * <p>Expiry is final. Once the deadline has passed, the lease cannot be renewed, even if no timer
 * has noticed the expiry yet. A renewal that arrives slightly late therefore costs the task, but
 * can never revive a task that the leader has already replaced. This class is thread-safe, so that
 * the task's own threads can check the lease.
 */
public final class TaskLease {
  private final Loop clock;
  private MonotonicTime deadline;
  private volatile Duration grace = Duration.ZERO;
  private volatile Runnable follower = () -> {};

  /**
   * Implemented by containers whose task code can check whether the task's lease, its time-limited
   * permission to run, is still valid.
   */
  public interface Holder {
    /**
     * Passes the task's lease to the container before the container starts. The lease is the task's
     * time-limited permission to run.
     */
    void runUnder(TaskLease lease);
  }

  public TaskLease(Loop clock, MonotonicTime deadline) {
    this.clock = clock;
    this.deadline = deadline;
  }

  public boolean isHeld() {
    return remaining().compareTo(Duration.ZERO) > 0;
  }

  /** Returns the time until the deadline, which is zero or negative if the lease has expired. */
  public synchronized Duration remaining() {
    return MonotonicTime.now(clock).until(deadline);
  }

  /**
   * Sets a new deadline, unless the lease has already expired. Returns whether the deadline has
   * moved to an earlier time, in which case the caller must reschedule its timer.
   */
  public synchronized boolean renew(MonotonicTime newDeadline) {
    if (!isHeld()) {
      return false;
    }
    boolean earlier = newDeadline.isBefore(deadline);
    deadline = newDeadline;
    return earlier;
  }

  /**
   * Returns the time until the task must be killed, which is the rest of the lease plus the grace
   * period.
   */
  public Duration untilKill() {
    return remaining().plus(grace);
  }

  /** Sets the listener that {@link #publish} calls. The listener must not block. */
  public void follow(Runnable listener) {
    follower = listener;
  }

  /**
   * Sets the grace period that follows the lease, and notifies the listener, unless the lease has
   * expired.
   */
  public void publish(Duration newGrace) {
    if (isHeld()) {
      grace = newGrace;
      follower.run();
    }
  }
}
