package io.swarm4j.store.internal;

import java.time.Duration;

/**
 * Computes how long a write to a manager's disk may be pending before the disk is considered
 * stalled.
 */
public final class DiskTimeout {

  /**
   * The minimum timeout. An fsync on a busy disk can take a second or two, however short the
   * election timeout is.
   */
  private static final Duration MIN = Duration.ofSeconds(3);

  private DiskTimeout() {}

  /**
   * Returns the disk timeout, which is three election timeouts but at least three seconds. It is
   * longer than a leader election, because giving up on the leader's disk costs an election.
   */
  public static Duration of(Duration electionTimeout) {
    Duration timeout = electionTimeout.multipliedBy(3);
    return timeout.compareTo(MIN) < 0 ? MIN : timeout;
  }
}
