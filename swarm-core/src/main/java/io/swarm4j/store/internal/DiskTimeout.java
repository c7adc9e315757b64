package io.swarm4j.store.internal;

import java.time.Duration;

/** How long a write to a manager's disk may be pending before the disk counts as stalled. */
public final class DiskTimeout {

  /** A busy disk takes a second or two for a sync, however short the election timeout is. */
  private static final Duration MIN = Duration.ofSeconds(3);

  private DiskTimeout() {}

  /** Longer than it takes to replace a leader, which is the price of giving up on its disk. */
  public static Duration of(Duration electionTimeout) {
    Duration timeout = electionTimeout.multipliedBy(3);
    return timeout.compareTo(MIN) < 0 ? MIN : timeout;
  }
}
