package io.swarm4j.raft;

import io.swarm4j.model.Check;
import io.swarm4j.store.internal.DiskTimeout;
import java.time.Duration;

/**
 * When managers hold elections.
 *
 * @param electionAfter the election timeout: how long a follower hears nothing of the leader before
 *     it stands for election, at least. Each follower draws its timeout between this and twice
 *     this, and Ratis checks it once per timeout, so a silent leader is replaced after about twice
 *     this. The leader sends a heartbeat after half of it. A leader whose process ends is replaced
 *     at once
 * @param firstElectionAfter the same right after the start, when no leader is known yet
 */
public record RaftTiming(Duration electionAfter, Duration firstElectionAfter) {

  private static final Duration MIN_DURATION = Duration.ofMillis(10);

  /** For managers on machines of their own: an election timeout of 1 s, as in etcd. */
  public static final RaftTiming LAN =
      new RaftTiming(Duration.ofSeconds(1), Duration.ofMillis(150));

  /** For a manager that has no others yet, and therefore none to wait for. */
  public static final RaftTiming ALONE = new RaftTiming(LAN.electionAfter, MIN_DURATION);

  /** For managers in one JVM, which start together and so can hold their first election sooner. */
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
   * The longest election timeout that a follower draws. A member that is silent for longer counts
   * as unreachable, and a leader that hears no majority for that long steps down.
   */
  Duration longestSilence() {
    return electionAfter.multipliedBy(2);
  }

  /** How long a write to the disk may be pending before the disk counts as stalled. */
  Duration diskTimeout() {
    return DiskTimeout.of(electionAfter);
  }
}
