package io.swarm4j.store;

import java.time.Duration;

/**
 * Counters of a manager's activity since it started.
 *
 * @param commits the number of transactions that the manager has committed as the leader
 * @param commitTime the total time from the start of those transactions until their commit
 * @param elections the number of times that the manager became the leader
 * @since 0.2.0
 */
public record StoreCounts(long commits, Duration commitTime, long elections) {
  static final StoreCounts NONE = new StoreCounts(0, Duration.ZERO, 0);

  StoreCounts committed(Duration took) {
    return new StoreCounts(commits + 1, commitTime.plus(took), elections);
  }

  StoreCounts elected() {
    return new StoreCounts(commits, commitTime, elections + 1);
  }
}
