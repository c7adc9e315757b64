package io.swarm4j.internal.nodes;

import io.swarm4j.internal.host.Host;
import io.swarm4j.model.Check;
import io.swarm4j.model.Cluster;
import io.swarm4j.model.ClusterSpec;
import io.swarm4j.model.ConflictException;
import io.swarm4j.store.internal.FeatureGate;
import io.swarm4j.store.internal.seal.UnlockKey;
import io.swarm4j.time.Chance;
import java.util.concurrent.CompletionStage;
import java.util.function.UnaryOperator;

/** Implements changes to the cluster-wide settings. */
public record ClusterApi(Host host) {
  /**
   * Replaces the cluster's settings. The stage fails if the cluster's version is no longer {@code
   * version}.
   */
  public CompletionStage<Cluster> update(long version, ClusterSpec spec) {
    return update(version, spec, same -> same);
  }

  /**
   * Replaces the cluster's settings and applies {@code change} to the cluster in one transaction.
   * The stage fails if the cluster's version is no longer {@code version}.
   */
  public CompletionStage<Cluster> update(
      long version, ClusterSpec spec, UnaryOperator<Cluster> change) {
    return host.submit(tx -> {
      Cluster present = tx.cluster();
      if (present.meta().version() != version) {
        throw ConflictException.outOfSequence(
            "cluster", present.spec().name(), version, present.meta().version());
      }
      Check.of("ClusterSpec")
          .that(
              spec.dataPathPort() == present.spec().dataPathPort(),
              "dataPathPort",
              spec.effectiveDataPathPort(),
              present.spec().effectiveDataPathPort()
                  + ", because the port cannot be changed after the swarm has been created")
          .orThrow();
      Cluster next =
          change.apply(
              spec.equals(present.spec())
                  ? present
                  : syncUnlockKey(present.withSpec(spec), host.nodes().areProcesses()));
      return next.equals(present) ? present : tx.put(next);
    });
  }

  /**
   * Raises the swarm's feature level, which determines the kinds of data that nodes may store and
   * send, to the level of this Swarm4J version. All nodes must support that level.
   */
  public CompletionStage<Cluster> finishUpgrade() {
    return host.submit(tx -> {
      FeatureGate.finishUpgrade(tx);
      return tx.cluster();
    });
  }

  /**
   * Returns a copy of the cluster whose unlock key matches its auto-lock setting. A key is
   * generated if auto-lock is on and there is no key yet. The key is removed if auto-lock is off.
   *
   * @throws ConflictException if auto-lock is enabled but the managers are not separate processes
   */
  public static Cluster syncUnlockKey(Cluster cluster, boolean processes) {
    boolean wanted = cluster.spec().autoLock();
    if (wanted && !processes) {
      throw new ConflictException(
          "autoLock requires managers that run as separate processes, but the managers of an"
              + " embedded swarm start and stop with the application; turn autoLock off");
    }
    return wanted == (cluster.unlockKey() != null)
        ? cluster
        : cluster.withUnlockKey(wanted ? UnlockKey.create(Chance.secure()).payload() : null);
  }
}
