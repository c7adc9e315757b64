package io.swarm4j.sim;

import io.swarm4j.SimulatedSwarm;
import io.swarm4j.model.FeatureLevel;
import java.time.Duration;

/** Gives a simulated swarm the volumes of feature level 9, which stored no facts about copies. */
final class Level9 {
  private Level9() {}

  /** Stores the swarm's state as level 9 did, and lets a new leader migrate it. */
  static void migrateFrom(SimulatedSwarm sim) {
    SimulatedCluster cluster = sim.cluster();
    cluster.join(
        cluster.submit(tx -> {
          tx.records("swarm4j.volume-copy").stream().toList().forEach(each -> tx.delete(each.id()));
          return tx.put(tx.cluster().withFeatureLevel(9));
        }));
    cluster.deposeLeader();
    sim.pass(Duration.ofSeconds(10));
    if (cluster.view().cluster().featureLevel() != FeatureLevel.OLDEST) {
      throw new AssertionError("the swarm has not been migrated");
    }
  }
}
