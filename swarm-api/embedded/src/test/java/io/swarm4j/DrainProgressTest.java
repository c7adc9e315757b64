package io.swarm4j;

import static org.assertj.core.api.Assertions.assertThat;

import io.swarm4j.LeavingTask.Stage;
import io.swarm4j.model.Mount;
import io.swarm4j.model.Node.Availability;
import io.swarm4j.model.Placement;
import io.swarm4j.model.ServiceMode;
import io.swarm4j.model.ServiceSpec;
import io.swarm4j.model.UpdatePolicy;
import io.swarm4j.model.UpdatePolicy.FailureAction;
import io.swarm4j.sim.SimulatedImage;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Checks that a drain reports its progress, and why the remaining tasks have not moved. */
class DrainProgressTest {
  private static final Duration TIMEOUT = Duration.ofMinutes(5);

  private final SimSwarm sim = SimSwarm.workers(2);
  private final Nodes nodes = sim.nodes();

  @AfterEach
  void close() {
    sim.close();
  }

  @Test
  void progressCountsMovedTasksAndNamesTheTargetNodesOfTheRest() {
    sim.behave("slow", SimulatedImage.builder().prepareDelay(Duration.ofSeconds(30)).build());
    started(ServiceSpec.of("quick", "quick").withReplicas(3));
    started(ServiceSpec.of("slow", "slow").withReplicas(3));
    assertThat(nodes.drainProgress("w1")).isEmpty();

    nodes.drain("w1", TIMEOUT);
    sim.pass(Duration.ofSeconds(5));

    DrainProgress progress = progress("w1");
    assertThat(progress.tasks()).isEqualTo(2);
    assertThat(progress.left()).isEqualTo(1);
    assertThat(progress.until()).isEqualTo(progress.since().plus(TIMEOUT));
    assertThat(progress.remaining())
        .singleElement()
        .satisfies(task -> {
          assertThat(task.name()).startsWith("slow.");
          assertThat(task.stage()).isEqualTo(Stage.MOVING);
          assertThat(task.to()).isIn("m1", "w2");
          assertThat(task.text()).isEqualTo("its successor is preparing");
        });

    assertThat(nodes.awaitDrained("w1", TIMEOUT)).isTrue();
    assertThat(progress("w1")).hasToString("w1: 2 of 2 tasks have left");
  }

  @Test
  void aTaskThatFindsNoPlaceStaysWithTheReasonUntilTheDrainTimesOut() {
    nodes.update("w1", spec -> spec.withLabels(Map.of("zone", "a")));
    started(inZoneA(ServiceSpec.of("db", "db")));

    nodes.drain("w1", TIMEOUT);
    assertThat(nodes.awaitDrained("w1", Duration.ofMinutes(4))).isFalse();

    assertThat(only("w1").text())
        .startsWith("no node can run it: ")
        .contains("m1, w2 do not satisfy the scheduling constraints node.labels.zone==a")
        .contains("w1 is drained");
    assertThat(sim.running("db")).hasSize(1);
    assertThat(nodes.awaitDrained("w1", Duration.ofMinutes(2))).isTrue();
    assertThat(sim.running("db")).isEmpty();
  }

  @Test
  void aTaskThatHasToStayWithItsDataNamesVolumeAndNode() {
    ServiceSpec db = ServiceSpec.of("db", "db");
    started(
        db.withTask(
                db.task()
                    .withContainer(
                        db.task().container().withMounts(List.of(Mount.volume("data", "/data")))))
            .withLabels(Map.of("swarm4j.moves.local-data", "requires")));
    String home = sim.hosts("db").iterator().next();

    nodes.drain(home, TIMEOUT);
    sim.pass(Duration.ofMinutes(1));

    assertThat(only(home).stage()).isEqualTo(Stage.WAITING);
    assertThat(only(home).text()).startsWith("volume data of db.1 is on node " + home);
  }

  @Test
  void twoDrainsThatNeedEachOthersNodesWaitUntilOneIsTakenBack() {
    nodes.update("w1", spec -> spec.withLabels(Map.of("zone", "a")));
    nodes.update("w2", spec -> spec.withLabels(Map.of("zone", "a")));
    sim.behave("db", SimulatedImage.builder().prepareDelay(Duration.ofSeconds(30)).build());
    started(inZoneA(ServiceSpec.of("db", "db").withReplicas(2)));

    nodes.drain("w1", TIMEOUT);
    nodes.drain("w2", TIMEOUT);
    sim.pass(Duration.ofMinutes(1));
    assertThat(sim.running("db")).hasSize(2);
    for (String node : List.of("w1", "w2")) {
      assertThat(progress(node).remaining())
          .allMatch(task -> task.stage() == Stage.WAITING)
          .anyMatch(task -> task.text().contains("w1 is drained, w2 is drained"));
    }

    nodes.availability("w2", Availability.ACTIVE);
    assertThat(nodes.awaitDrained("w1", Duration.ofMinutes(1))).isTrue();
    assertThat(sim.hosts("db")).containsExactly("w2");
    assertThat(sim.running("db")).hasSize(2);
  }

  @Test
  void theLastNodeKeepsItsTasksUntilItsDrainTimesOut() {
    started(ServiceSpec.of("web", "web"));
    nodes.drain("w1", TIMEOUT);
    nodes.drain("w2", TIMEOUT);
    sim.pass(Duration.ofMinutes(1));

    MovePlan plan = nodes.planDrain("m1", TIMEOUT);
    nodes.apply(plan);
    sim.pass(Duration.ofMinutes(4));

    assertThat(plan.remark()).isEqualTo("one task cannot leave and would be stopped after 5 min");
    assertThat(plan.waiting()).hasSize(1);
    assertThat(plan.services().get(0).fewestRunning()).isZero();
    assertThat(only("m1").text()).isEqualTo(plan.waiting().get(0).text()).contains("is drained");
    assertThat(sim.running("web")).hasSize(1);
    assertThat(nodes.awaitDrained("m1", Duration.ofMinutes(2))).isTrue();

    nodes.availability("w1", Availability.ACTIVE);
    sim.converged("web");
    assertThat(sim.hosts("web")).containsExactly("w1");
  }

  @Test
  void aDrainThatIsTakenBackAfterItsEndMovesNothingBack() {
    started(ServiceSpec.of("web", "web").withReplicas(3));
    nodes.drain("w1", TIMEOUT);
    assertThat(nodes.awaitDrained("w1", TIMEOUT)).isTrue();

    nodes.availability("w1", Availability.ACTIVE);
    sim.pass(Duration.ofMinutes(10));

    assertThat(nodes.drainProgress("w1")).isEmpty();
    assertThat(nodes.awaitDrained("w1", Duration.ofSeconds(1))).isFalse();
    assertThat(sim.hosts("web")).containsExactly("m1", "w2");
    assertThat(sim.running("web")).hasSize(3);
  }

  @Test
  void aDrainWithoutAnyTimeEndsAllTasksAtOnce() {
    sim.behave("web", SimulatedImage.builder().prepareDelay(Duration.ofSeconds(30)).build());
    started(ServiceSpec.of("web", "web").withReplicas(3));

    nodes.drain("w1", Duration.ZERO);
    var drained = nodes.awaitDrainedAsync("w1", Duration.ofMinutes(1)).toCompletableFuture();
    sim.pass(Duration.ofSeconds(1));

    assertThat(drained).isCompletedWithValue(true);
    assertThat(sim.running("web")).hasSize(2);
    assertThat(progress("w1").isDone()).isTrue();
  }

  @Test
  void tasksOfGlobalServicesAndJobsEndAtOnce() {
    sim.behave("slow", SimulatedImage.builder().prepareDelay(Duration.ofSeconds(30)).build());
    started(ServiceSpec.of("agent", "slow").withMode(new ServiceMode.Global()));
    sim.services()
        .create(ServiceSpec.of("job", "slow").withMode(new ServiceMode.ReplicatedJob(3, 3)));
    sim.pass(Duration.ofMinutes(1));
    assertThat(sim.running("job")).hasSize(3);

    nodes.drain("w1", TIMEOUT);
    sim.pass(Duration.ofSeconds(1));

    assertThat(progress("w1").isDone()).isTrue();
    assertThat(sim.hosts("agent")).containsExactly("m1", "w2");
    assertThat(sim.running("job")).hasSize(2);
    sim.pass(Duration.ofMinutes(1));
    assertThat(sim.running("job")).hasSize(3);
  }

  @Test
  void tasksOfOneServiceWaitForEachOther() {
    sim.behave("web", SimulatedImage.builder().prepareDelay(Duration.ofSeconds(30)).build());
    started(ServiceSpec.of("web", "web").withReplicas(6));

    nodes.drain("w1", TIMEOUT);
    sim.pass(Duration.ofSeconds(5));

    assertThat(progress("w1").remaining())
        .hasSize(2)
        .extracting(LeavingTask::stage)
        .containsExactlyInAnyOrder(Stage.MOVING, Stage.WAITING);
    assertThat(progress("w1").remaining())
        .anyMatch(task ->
            task.text()
                .endsWith(
                    "has to leave w1 first" + " (would help: a higher swarm4j.moves.parallelism)"));
  }

  @Test
  void aPausedUpdateDoesNotKeepATaskOnItsNode() {
    sim.behave("web:2", SimulatedImage.builder().prepareFailure(1).build());
    started(
        ServiceSpec.of("web", "web:1")
            .withReplicas(3)
            .withUpdate(UpdatePolicy.builder().failureAction(FailureAction.PAUSE).build()));
    sim.services().update("web", spec -> spec.withImage("web:2"));
    sim.pass(Duration.ofMinutes(1));

    nodes.drain("w1", TIMEOUT);

    assertThat(nodes.awaitDrained("w1", Duration.ofMinutes(4))).isTrue();
  }

  private DrainProgress progress(String node) {
    return nodes.drainProgress(node).orElseThrow();
  }

  private LeavingTask only(String node) {
    List<LeavingTask> remaining = progress(node).remaining();
    assertThat(remaining).hasSize(1);
    return remaining.get(0);
  }

  private void started(ServiceSpec spec) {
    sim.services().create(spec);
    sim.converged(spec.name());
    sim.pass(Duration.ofSeconds(1));
  }

  private static ServiceSpec inZoneA(ServiceSpec spec) {
    Placement zoneA = Placement.constrained("node.labels.zone == a");
    return spec.withTask(spec.task().withPlacement(zoneA));
  }
}
