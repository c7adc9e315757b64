package io.swarm4j.model.internal;

import io.swarm4j.model.Cluster;
import java.time.Duration;
import java.time.Instant;

/**
 * What a leader has to know of leases that the current state does not account for. It is stored in
 * {@link Cluster#longerBeatsUntil}, in a way that every version can read.
 *
 * <p>The remaining time is the distance from the cluster's last update to that instant; one clock
 * has stamped both, at one moment. An instant before 1970 marks a recovered state, and the
 * remaining time is its distance from 1970.
 *
 * @param remaining how long a node may still go by a longer heartbeat period or failover time
 * @param recovered whether changes were lost in a restore or recovery, so that a node may hold a
 *     task that the state does not have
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

  /** The cluster with this in it, for a write at {@code now}. */
  public Cluster storeIn(Cluster cluster, Instant now) {
    return cluster.withLongerBeatsUntil(
        recovered
            ? RECOVERED.minus(remaining)
            : remaining.isZero() ? Instant.EPOCH : now.plus(remaining));
  }
}
