package io.swarm4j.sim;

import io.swarm4j.store.View;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/**
 * A voting member of the simulated replicated log, including the disk that outlives the manager's
 * process.
 */
final class Voter {
  final String name;

  /** The log of the manager's current process, or null while the manager is not running. */
  @Nullable SimulatedLog log;

  /** The number of log items that this voter has applied. */
  long applied;

  /** The latest term that this voter has reached in the log. */
  long term;

  /** The state on this voter's disk, from which its manager restarts. */
  View storedState = View.EMPTY;

  Duration diskDelay = Duration.ZERO;
  boolean diskFull;

  /** Whether the disk completes no writes. The process still sends and answers heartbeats. */
  boolean diskHangs;

  boolean replicating;

  Voter(String name) {
    this.name = name;
  }

  /**
   * Keeps the state of a manager that stops. A manager that stops before it has loaded the stored
   * state still has an empty state in memory, which must not replace the disk's.
   */
  void store(View state) {
    if (state.revision() >= storedState.revision()) {
      storedState = state;
    }
  }

  /** Returns whether this voter's manager is running and its disk is not full. */
  boolean isOperational() {
    return log != null && !diskFull;
  }

  /** Returns whether this voter can write an entry or a vote to its disk. */
  boolean canWrite() {
    return isOperational() && !diskHangs;
  }

  /** Returns whether a write to this voter's disk takes longer than the timeout. */
  boolean isStalledFor(Duration timeout) {
    return diskHangs || diskDelay.compareTo(timeout) > 0;
  }
}
