package io.swarm4j.store;

import java.time.Duration;
import java.util.Map;

/**
 * Counters of a manager's activity since it started.
 *
 * @param commits the number of transactions that the manager has committed as the leader
 * @param commitTime the total time from the start of those transactions until their commit
 * @param elections the number of times that the manager became the leader
 * @param refusedWrites the number of writes that the manager has forwarded as a follower and that
 *     the leader has refused, by the name of the check. The manager retries such a write. This
 *     component exists since 0.6.0
 * @param differingManagers the number of other managers whose state differed from this manager's
 *     when they were last compared. This component exists since 0.10.0
 * @since 0.2.0
 */
public record StoreCounts(
    long commits,
    Duration commitTime,
    long elections,
    Map<String, Long> refusedWrites,
    int differingManagers) {

  /** Creates the counters with a copy of {@code refusedWrites}. */
  public StoreCounts {
    refusedWrites = Map.copyOf(refusedWrites);
  }
}
