package io.swarm4j.agent.internal;

import io.swarm4j.time.Loop;
import io.swarm4j.time.internal.MonotonicTime;
import java.time.Duration;

/**
 * The permission of one task to run: one deadline on the monotonic clock of its process. Once the
 * deadline has passed, nothing renews it, whether or not a timer has noticed. Thread-safe.
 */
public final class TaskLease {
  private final Loop clock;
  private MonotonicTime deadline;

  /** A container whose code can ask whether its lease is held. */
  public interface Holder {
    /** Called before the container starts, if its task is fenced. */
    void runUnder(TaskLease lease);
  }

  public TaskLease(Loop clock, MonotonicTime deadline) {
    this.clock = clock;
    this.deadline = deadline;
  }

  public boolean isHeld() {
    return remaining().compareTo(Duration.ZERO) > 0;
  }

  /** The time until the deadline; zero or negative if it has expired. */
  public synchronized Duration remaining() {
    return MonotonicTime.now(clock).until(deadline);
  }

  /** Moves the deadline, unless it has passed; returns whether it is earlier than before. */
  public synchronized boolean renew(MonotonicTime newDeadline) {
    if (!isHeld()) {
      return false;
    }
    boolean earlier = newDeadline.isBefore(deadline);
    deadline = newDeadline;
    return earlier;
  }
}
