package io.swarm4j.raft.internal;

import io.swarm4j.model.Check;
import io.swarm4j.store.internal.DiskTimeout;
import java.time.Duration;

/**
 * The election timeouts of the managers. Both must be at least 10 ms.
 *
 * @param electionAfter the minimum time without a message from the leader before a follower starts
 *     an election. Each follower picks a random timeout between this value and twice this value,
 *     and Ratis checks it once per timeout, so a silent leader is replaced after about twice this
 *     value. The leader sends a heartbeat after half of this value. A leader whose process exits is
 *     replaced immediately
 * @param firstElectionAfter the minimum election timeout right after startup, when no leader is
 *     known yet
 */
public record RaftTiming(Duration electionAfter, Duration firstElectionAfter) {

  private static final Duration MIN_DURATION = Duration.ofMillis(10);

  /** The timing for managers on separate machines, with an election timeout of 1 s as in etcd. */
  public static final RaftTiming LAN =
      new RaftTiming(Duration.ofSeconds(1), Duration.ofMillis(150));

  /**
   * The timing for a manager that is the only member of its group, and can therefore hold its first
   * election immediately.
   *
   * @since 0.2.0
   */
  public static final RaftTiming ALONE = new RaftTiming(LAN.electionAfter, MIN_DURATION);

  /**
   * The timing for managers in one JVM, which start together and can therefore hold their first
   * election sooner.
   */
  public static final RaftTiming IN_PROCESS =
      new RaftTiming(LAN.electionAfter, Duration.ofMillis(50));

  public RaftTiming {
    Check.of("RaftTiming")
        .that(
            electionAfter.compareTo(MIN_DURATION) >= 0,
            "electionAfter",
            electionAfter,
            "at least " + MIN_DURATION.toMillis() + "ms")
        .that(
            firstElectionAfter.compareTo(MIN_DURATION) >= 0,
            "firstElectionAfter",
            firstElectionAfter,
            "at least " + MIN_DURATION.toMillis() + "ms")
        .orThrow();
  }

  /**
   * Returns the maximum election timeout. A member that is silent for longer is considered
   * unreachable, and a leader steps down if it has no response from a majority for that long.
   */
  Duration longestSilence() {
    return electionAfter.multipliedBy(2);
  }

  /** Returns how long a disk write may be pending before the disk is considered stalled. */
  Duration diskTimeout() {
    return DiskTimeout.of(electionAfter);
  }
}
