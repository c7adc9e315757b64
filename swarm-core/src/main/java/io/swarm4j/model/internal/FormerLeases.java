package io.swarm4j.model.internal;

import io.swarm4j.model.Cluster;
import java.time.Duration;
import java.time.Instant;

/**
 * Describes leases that nodes may still hold, but that the current state does not show. A lease is
 * a node's time-limited permission to run a fenced task. The leader must let these leases expire
 * before it starts fenced tasks.
 *
 * <p>Both components are encoded in the instant {@link Cluster#longerBeatsUntil}, so that every
 * version of this library can read the stored value. The encoding is as follows:
 *
 * <ul>
 *   <li>Normally, {@code remaining} is the time from the cluster's last update to that instant. The
 *       difference is reliable because one clock produced both timestamps at the same moment.
 *   <li>An instant before 1970 means that {@code recovered} is true. {@code remaining} is then the
 *       time from that instant to the last second of 1969.
 * </ul>
 *
 * @param remaining how long a node may still use an earlier, longer heartbeat period or failover
 *     time
 * @param recovered whether changes were lost in a restore or recovery, so that a node may run a
 *     task that is missing from the state
 */
public record FormerLeases(Duration remaining, boolean recovered) {
  public static final FormerLeases NONE = new FormerLeases(Duration.ZERO, false);

  private static final Instant RECOVERED = Instant.EPOCH.minusSeconds(1);

  public static FormerLeases of(Cluster cluster) {
    Instant stored = cluster.longerBeatsUntil();
    if (stored == null) {
      return NONE;
    } else if (!stored.isAfter(RECOVERED)) {
      return new FormerLeases(Duration.between(stored, RECOVERED), true);
    }
    Duration left = Duration.between(cluster.meta().updatedAt(), stored);
    return left.isNegative() ? NONE : new FormerLeases(left, false);
  }

  /**
   * Returns a copy of the cluster whose {@code longerBeatsUntil} field encodes this value. The
   * field tells a leader how long to wait for previously granted leases to expire.
   *
   * @param now the time at which the returned cluster is written to the store
   */
  public Cluster storeIn(Cluster cluster, Instant now) {
    return cluster.withLongerBeatsUntil(
        recovered
            ? RECOVERED.minus(remaining)
            : remaining.isZero() ? Instant.EPOCH : now.plus(remaining));
  }
}
