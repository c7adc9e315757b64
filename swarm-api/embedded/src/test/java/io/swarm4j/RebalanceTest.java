package io.swarm4j;

import static io.swarm4j.SimSwarm.LONG;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.swarm4j.model.ConflictException;
import io.swarm4j.model.ContainerSpec;
import io.swarm4j.model.Mount;
import io.swarm4j.model.MovePolicy;
import io.swarm4j.model.MovePolicy.Allowance;
import io.swarm4j.model.MovePolicy.LocalData;
import io.swarm4j.model.Node.Availability;
import io.swarm4j.model.Rebalancing;
import io.swarm4j.model.ServiceSpec;
import io.swarm4j.model.Task;
import io.swarm4j.model.UpdatePolicy;
import io.swarm4j.model.UpdatePolicy.UpdateOrder;
import io.swarm4j.sim.SimulatedCluster;
import io.swarm4j.sim.SimulatedImage;
import io.swarm4j.sim.SimulationOptions;
import io.swarm4j.sim.Users;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Checks that a requested rebalancing moves running tasks to nodes with fewer tasks. */
class RebalanceTest {
  private final SimSwarm sim = SimSwarm.workers(3);

  @BeforeEach
  void onlyWorkersRunTasks() {
    sim.nodes().availability("m1", Availability.DRAIN);
    sim.nodes().availability("w3", Availability.PAUSE);
  }

  @AfterEach
  void close() {
    sim.close();
  }

  @Test
  void aNodeThatHasJoinedGetsItsShareAndNothingMovesForNothing() {
    run(ServiceSpec.of("web", "web").withReplicas(9));
    assertThat(perNode("web")).isEqualTo(Map.of("w1", 5L, "w2", 4L));
    sim.nodes().availability("w3", Availability.ACTIVE);
    sim.pass(LONG);
    assertThat(perNode("web")).as("nobody asked").isEqualTo(Map.of("w1", 5L, "w2", 4L));

    Rebalancing ended = rebalanced();

    assertThat(perNode("web")).isEqualTo(Map.of("w1", 3L, "w2", 3L, "w3", 3L));
    assertThat(ended.moved()).isEqualTo(3);
    assertThat(ended.message()).isEmpty();
    assertThat(sim.running("web"))
        .filteredOn(task -> task.takeover() != null)
        .extracting(task -> task.takeover().cause() + ": " + task.takeover().detail())
        .containsOnly("REBALANCE: node w3 has fewer tasks");
    assertThat(rebalanced().moved()).isZero();
  }

  @Test
  void planListsTheMovesAndIsRefusedOnceOtherTasksWouldMove() {
    run(ServiceSpec.of("web", "web").withReplicas(6));
    assertThat(sim.swarm.rebalance().plan()).hasToString("no task would move");
    sim.nodes().availability("w3", Availability.ACTIVE);

    RebalancePlan plan = sim.swarm.rebalance().plan();

    assertThat(plan)
        .hasToString(
            """
            w1 runs 2 tasks instead of 3
            w2 runs 2 tasks instead of 3
            w3 runs 2 tasks instead of 0
            web: at least 5 of 6 keep running; web.5 moves from w1 to w3; web.6 moves from w2 to w3\
            """);
    sim.services().update("web", spec -> spec.withReplicas(9));
    sim.converged("web");
    assertThatThrownBy(() -> sim.swarm.rebalance().apply(plan))
        .isInstanceOf(ConflictException.class)
        .hasMessageContaining("other tasks would move now; make the plan again");
    assertThat(sim.swarm.rebalance().last()).isEmpty();
  }

  @Test
  void servicesOfOneTaskAreSpreadOverTheNodesTogether() {
    for (int i = 0; i < 6; i++) {
      run(ServiceSpec.of("app" + i, "web"));
    }
    sim.nodes().availability("w3", Availability.ACTIVE);

    rebalanced();

    Map<String, Long> all = new TreeMap<>();
    for (int i = 0; i < 6; i++) {
      perNode("app" + i).forEach((node, count) -> all.merge(node, count, Long::sum));
    }
    assertThat(all).isEqualTo(Map.of("w1", 2L, "w2", 2L, "w3", 2L));
  }

  @Test
  void noMoreTasksAreMissingThanTheServiceAllowsAndNoneWhereTheyStartFirst() {
    sim.behave("web", SimulatedImage.builder().startDelay(Duration.ofSeconds(5)).build());
    UpdatePolicy startFirst = UpdatePolicy.builder().order(UpdateOrder.START_FIRST).build();
    run(ServiceSpec.of("web", "web").withReplicas(12));
    run(ServiceSpec.of("shop", "web").withReplicas(12).withUpdate(startFirst));
    sim.nodes().availability("w3", Availability.ACTIVE);

    sim.swarm.rebalance().start();
    int web = 12;
    int shop = 12;
    for (int i = 0; i < 120; i++) {
      sim.pass(Duration.ofSeconds(1));
      web = Math.min(web, sim.running("web").size());
      shop = Math.min(shop, sim.running("shop").size());
    }

    assertThat(web).isEqualTo(9);
    assertThat(shop).isEqualTo(12);
    assertThat(perNode("web")).containsEntry("w3", 4L);
    assertThat(perNode("shop")).containsEntry("w3", 4L);
  }

  @Test
  void aTaskWithDataOnItsNodeStays() {
    ServiceSpec db = ServiceSpec.of("db", "db").withReplicas(4);
    ContainerSpec container = db.task().container();
    Mount data = Mount.volume("data", "/data");
    run(db.withTask(db.task().withContainer(container.withMounts(List.of(data)))));
    List<Task> before = sim.running("db");
    sim.nodes().availability("w3", Availability.ACTIVE);

    assertThat(rebalanced().moved()).isZero();
    assertThat(sim.running("db")).isEqualTo(before);
  }

  @Test
  void aTaskThatFailsOnItsNewNodeStopsTheRebalancing() {
    run(ServiceSpec.of("web", "web").withReplicas(8));
    sim.nodes().availability("w3", Availability.ACTIVE);
    sim.runtimes.get("w3").behave("web", SimulatedImage.builder().prepareFailure(1).build());

    Rebalancing ended = rebalanced();

    assertThat(ended.message()).contains("failed on w3");
    sim.pass(LONG);
    assertThat(sim.running("web")).hasSize(8);
    assertThat(perNode("web")).isEqualTo(Map.of("w1", 4L, "w2", 4L));
  }

  @Test
  void aTaskThatAnEarlierRebalancingHasMovedMayCrashMeanwhile() {
    run(ServiceSpec.of("web", "web").withReplicas(6));
    sim.nodes().availability("w3", Availability.ACTIVE);
    assertThat(rebalanced().moved()).isEqualTo(2);
    Task moved =
        sim.running("web").stream().filter(task -> task.takeover() != null).findFirst().get();
    sim.pass(LONG);
    sim.nodes().availability("m1", Availability.ACTIVE);
    sim.behave("web", SimulatedImage.builder().prepareDelay(Duration.ofSeconds(20)).build());
    sim.swarm.rebalance().start();
    sim.pass(Duration.ofSeconds(1));

    sim.crash(moved, 1);

    assertThat(sim.swarm.rebalance().await(Duration.ofMinutes(10))).isTrue();
    assertThat(sim.swarm.rebalance().last().orElseThrow().message()).isEmpty();
  }

  @Test
  void aTaskWhoseSuccessorHasJustFailedForAnotherReasonStaysAndHoldsUpNothing() {
    sim.nodes().update("w1", spec -> spec.withLabels(Map.of("zone", "a")));
    sim.nodes().update("w3", spec -> spec.withLabels(Map.of("zone", "a")));
    run(ServiceSpec.of("web", "web").withReplicas(2).withConstraint("node.labels.zone==a"));
    sim.nodes().availability("w3", Availability.ACTIVE);
    sim.runtimes.get("w3").behave("web", SimulatedImage.builder().prepareFailure(1).build());
    sim.nodes().update("w1", spec -> spec.withLabels(Map.of()));
    sim.pass(Duration.ofSeconds(1));
    sim.nodes().update("w1", spec -> spec.withLabels(Map.of("zone", "a")));

    assertThat(rebalanced().moved()).isZero();
    assertThat(perNode("web")).isEqualTo(Map.of("w1", 2L));
  }

  @Test
  void rebalancingWaitsForARollOutAndReportsTheWait() {
    run(
        ServiceSpec.of("web", "web:1")
            .withReplicas(6)
            .withUpdate(UpdatePolicy.builder().delay(Duration.ofSeconds(20)).build()));
    sim.services().update("web", spec -> spec.withImage("web:2"));
    sim.nodes().availability("w3", Availability.ACTIVE);

    sim.swarm.rebalance().start();
    sim.pass(Duration.ofSeconds(10));
    assertThat(sim.swarm.rebalance().last().orElseThrow().message())
        .isEqualTo("waits for the roll-out of web");
    assertThat(sim.swarm.rebalance().await(Duration.ofMinutes(10))).isTrue();

    assertThat(perNode("web")).isEqualTo(Map.of("w1", 2L, "w2", 2L, "w3", 2L));
    assertThat(sim.running("web")).allMatch(task -> task.specVersion() == 2);
  }

  @Test
  void cancelledRebalancingLeavesEachTaskOnItsNode() {
    sim.behave("web", SimulatedImage.builder().prepareDelay(Duration.ofSeconds(30)).build());
    run(ServiceSpec.of("web", "web").withReplicas(8));
    sim.nodes().availability("w3", Availability.ACTIVE);
    sim.swarm.rebalance().start();
    sim.pass(Duration.ofSeconds(5));

    sim.swarm.rebalance().cancel();
    sim.pass(LONG);

    assertThat(perNode("web")).isEqualTo(Map.of("w1", 4L, "w2", 4L));
    assertThat(sim.wanted("web")).hasSize(8);
    assertThatThrownBy(() -> sim.swarm.rebalance().cancel())
        .isInstanceOf(ConflictException.class)
        .hasMessageContaining("no rebalancing to cancel; the last one ended at");
  }

  @Test
  void aSwarmThatWantsItRebalancesWheneverANodeBecomesActive() {
    sim.swarm.update(
        sim.swarm.view().cluster().meta().version(),
        sim.swarm.view().cluster().spec().withRebalance(true));
    run(ServiceSpec.of("web", "web").withReplicas(6));

    sim.nodes().availability("w3", Availability.ACTIVE);
    sim.pass(LONG);

    assertThat(perNode("web")).isEqualTo(Map.of("w1", 2L, "w2", 2L, "w3", 2L));
  }

  @Test
  void aServiceThatMayMissNoTaskStaysAsItIs() {
    MovePolicy none =
        new MovePolicy(
            Allowance.tasks(0),
            0,
            MovePolicy.OnDrain.GRADUAL,
            MovePolicy.OnPlacementChange.GRADUAL,
            LocalData.PREFERS);
    run(ServiceSpec.of("web", "web").withReplicas(6).withLabels(none.addedTo(Map.of())));
    sim.nodes().availability("w3", Availability.ACTIVE);

    assertThat(rebalanced().moved()).isZero();
  }

  @Test
  void newLeaderContinuesMovesInProgress() {
    SimulatedImage slow = SimulatedImage.builder().prepareDelay(Duration.ofSeconds(20)).build();
    try (SimulatedCluster cluster =
        SimulatedCluster.start(SimulationOptions.builder().workers(2).image("web", slow).build())) {
      Users.node(cluster, "m1", spec -> spec.withAvailability(Availability.DRAIN));
      Users.node(cluster, "w2", spec -> spec.withAvailability(Availability.PAUSE));
      Users.create(cluster, ServiceSpec.of("web", "web").withReplicas(2));
      cluster.pass(LONG);
      Users.node(cluster, "w2", spec -> spec.withAvailability(Availability.ACTIVE));
      Users.rebalance(cluster);
      cluster.pass(Duration.ofSeconds(10));

      cluster.deposeLeader();
      cluster.pass(LONG);

      assertThat(cluster.view().cluster().rebalancing().moved()).isEqualTo(1);
      assertThat(cluster.view().tasksOn(cluster.node("w2"))).hasSize(1);
    }
  }

  @Test
  void aServiceIsConvergedAfterAFailedMoveHasLeftItsTaskRunning() {
    UpdatePolicy startFirst = UpdatePolicy.builder().order(UpdateOrder.START_FIRST).build();
    run(ServiceSpec.of("web", "web").withReplicas(6).withUpdate(startFirst));
    List<Task> before = sim.running("web");
    sim.behave("web", SimulatedImage.builder().startFailure(1).build());
    sim.nodes().availability("w3", Availability.ACTIVE);

    assertThat(rebalanced().message()).contains("failed on w3");
    sim.pass(LONG);

    sim.converged("web");
    assertThat(sim.running("web")).isEqualTo(before);
  }

  private void run(ServiceSpec spec) {
    sim.services().create(spec);
    sim.converged(spec.name());
  }

  private Rebalancing rebalanced() {
    sim.swarm.rebalance().start();
    assertThat(sim.swarm.rebalance().await(Duration.ofMinutes(10))).isTrue();
    return sim.swarm.rebalance().last().orElseThrow();
  }

  private Map<String, Long> perNode(String service) {
    Map<String, Long> counts = new TreeMap<>();
    sim.running(service).forEach(task -> counts.merge(sim.host(task), 1L, Long::sum));
    return counts;
  }
}
