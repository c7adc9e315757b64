package io.swarm4j;

import static java.time.Duration.ofMinutes;
import static org.assertj.core.api.Assertions.assertThat;

import io.swarm4j.agent.Volumes;
import io.swarm4j.assembly.internal.AgentAssembly;
import io.swarm4j.model.Mount;
import io.swarm4j.model.Node.NodeRole;
import io.swarm4j.model.NodeId;
import io.swarm4j.model.NodeSpec;
import io.swarm4j.model.ServiceSpec;
import io.swarm4j.sim.SimulatedCluster;
import io.swarm4j.volume.internal.UnrecordedVolumes;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** A step of the leader's clock does not change which node may take over a volume. */
class RejoiningAfterClockStepTest {
  private final SimulatedSwarm sim = SimulatedSwarm.builder().workers(1).start();
  private final SimulatedCluster cluster = sim.cluster();
  private final NodeId namesake = cluster.ids().node();

  @AfterEach
  void close() {
    sim.close();
  }

  @Test
  void aMachineThatJoinedAfterTheVolumeWasRecordedBecomesItsHome() {
    startDatabase();
    setClockBack();
    addNamesake();

    assertThat(homeAfterLoss()).isEqualTo(namesake);
  }

  @Test
  void aNamesakeThatJoinedEarlierDoesNot() {
    addNamesake();
    setClockBack();
    startDatabase();

    assertThat(homeAfterLoss()).isEqualTo(cluster.node("w1"));
  }

  private void startDatabase() {
    ServiceSpec db = ServiceSpec.of("db", "db").withConstraint("node.role==worker");
    sim.swarm()
        .services()
        .create(
            db.withTask(
                db.task()
                    .withContainer(
                        db.task().container().withMounts(List.of(Mount.volume("data", "/data"))))));
    sim.pass(ofMinutes(1));
  }

  private void setClockBack() {
    cluster.skewClock("m1", Duration.ofHours(-1));
    sim.pass(ofMinutes(1));
  }

  private void addNamesake() {
    cluster.join(
        cluster.submit(tx ->
            tx.put(
                AgentAssembly.newNode(
                    namesake, "w1", NodeSpec.of(NodeRole.WORKER), "10.254.9.9", tx.now(), null))));
  }

  private NodeId homeAfterLoss() {
    cluster.halt("w1");
    sim.pass(ofMinutes(2));
    return cluster.join(
        cluster.submit(tx -> {
          UnrecordedVolumes.report(tx, namesake, List.of(new Volumes.Held(null, "data")));
          return tx.volumes().get(0).home();
        }));
  }
}
