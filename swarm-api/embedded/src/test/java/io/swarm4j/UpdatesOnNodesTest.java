package io.swarm4j;

import static io.swarm4j.SimSwarm.LONG;
import static org.assertj.core.api.Assertions.assertThat;

import io.swarm4j.model.EndpointSpec;
import io.swarm4j.model.Node.Availability;
import io.swarm4j.model.Placement;
import io.swarm4j.model.PortSpec;
import io.swarm4j.model.Reason;
import io.swarm4j.model.ResourceRequirements;
import io.swarm4j.model.Resources;
import io.swarm4j.model.RestartPolicy;
import io.swarm4j.model.RolloutRecord;
import io.swarm4j.model.ServiceMode;
import io.swarm4j.model.ServiceSpec;
import io.swarm4j.model.Task;
import io.swarm4j.model.UpdatePolicy;
import io.swarm4j.model.UpdatePolicy.FailureAction;
import io.swarm4j.model.UpdatePolicy.UpdateOrder;
import io.swarm4j.model.UpdateStatus.State;
import io.swarm4j.sim.SimulatedImage;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** Tests how the availability and capacity of nodes affect a rolling update. */
class UpdatesOnNodesTest extends Payroll {
  @Test
  void aGlobalServiceIsUpdatedNodeByNodeAndOnAPausedNodeOnceItIsActive() {
    services.create(
        ServiceSpec.of("pay", "payroll:1")
            .withMode(new ServiceMode.Global())
            .withUpdate(policy(it -> it.delay(Duration.ofSeconds(10)))));
    sim.converged("pay");
    sim.nodes().availability("w2", Availability.PAUSE);

    image("payroll:2");
    assertThat(on("payroll:2")).isEqualTo(1);
    sim.pass(Duration.ofSeconds(10));
    assertThat(on("payroll:2")).isEqualTo(2);
    sim.pass(LONG);
    assertThat(on("payroll:2")).isEqualTo(4);

    sim.nodes().availability("w2", Availability.ACTIVE);
    sim.converged("pay");
    assertThat(on("payroll:2")).isEqualTo(5);
  }

  @Test
  void aNodeThatFailsAfterAnUpdateWasCompletedRollsNothingBackOnOthers() {
    sim.behave("payroll:2", SimulatedImage.builder().build());
    services.create(
        ServiceSpec.of("pay", "payroll:1")
            .withMode(new ServiceMode.Global())
            .withUpdate(policy(it -> it.failureAction(FailureAction.ROLLBACK))));
    sim.converged("pay");
    sim.nodes().availability("w2", Availability.PAUSE);
    image("payroll:2");
    sim.pass(LONG);
    assertThat(status().state()).isEqualTo(State.COMPLETED);

    sim.behave("payroll:2", SimulatedImage.exits(Duration.ofSeconds(1), 1));
    sim.nodes().availability("w2", Availability.ACTIVE);
    sim.pass(Duration.ofSeconds(20));

    assertThat(status().state()).isEqualTo(State.PAUSED);
    assertThat(on("payroll:2")).isEqualTo(4);
    assertThat(services.get("pay").rollouts())
        .extracting(RolloutRecord::outcome)
        .containsExactly(RolloutRecord.Outcome.PAUSED, RolloutRecord.Outcome.COMPLETED);
  }

  @Test
  void crashingTaskThatWaitedForRoomReportsItsRestartDelay() {
    sim.behave("crash", SimulatedImage.exits(Duration.ofSeconds(3), 1));
    ServiceSpec spec = reserving(ServiceSpec.of("crash", "crash"), Resources.of(3, 0));
    services.create(
        spec.withReplicas(6)
            .withTask(
                spec.task()
                    .withRestart(RestartPolicy.builder().delay(Duration.ofMinutes(1)).build())));
    sim.pass(Duration.ofSeconds(10));

    assertThat(sim.wanted("crash"))
        .filteredOn(task -> task.nodeId() != null)
        .isNotEmpty()
        .extracting(task -> task.status().reason())
        .hasOnlyElementsOfType(Reason.RestartDelay.class);
  }

  @Test
  void anUpdateWhoseRoomTheNextTaskOfAnotherServiceHasWaitsUntilThatHasLeft() {
    sim.time.limitActivity(10_000);
    for (String name : List.of("mail", "pay")) {
      services.create(ServiceSpec.of(name, name).withMode(new ServiceMode.Global()));
      sim.converged(name);
    }
    sim.behave("mail", SimulatedImage.builder().prepareDelay(Duration.ofMinutes(1)).build());

    services.update("mail", spec -> reserving(spec, Resources.of(2, 0)));
    services.update("pay", spec -> reserving(spec, Resources.of(3, 0)));
    sim.pass(LONG);

    assertThat(sim.running("pay")).hasSize(5);
    assertThat(status().message())
        .startsWith("update in progress, waits: no node has room for pay on ");
    services.remove("mail");
    sim.converged("pay");
    assertThat(status().state()).isEqualTo(State.COMPLETED);
  }

  @Test
  void aLongerStopGracePeriodHoldsForTheTasksThatTheUpdateEnds() {
    Duration needed = Duration.ofMinutes(2);
    sim.behave("payroll:1", SimulatedImage.builder().stopDelay(needed).build());
    create(1, UpdatePolicy.DEFAULT);
    Task old = sim.running("pay").get(0);

    services.update(
        "pay", spec -> container(forced(spec), it -> it.stopGracePeriod(needed.multipliedBy(2))));
    sim.pass(needed.minusSeconds(1));
    assertThat(sim.running("pay")).isEmpty();
    sim.converged("pay");

    assertThat(sim.swarm.tasks().get(old.id().toString()).status().container().exitCode()).isZero();
  }

  @Test
  void anUpdateThatNoNodeCanTakeTouchesNothingUntilOneCan() {
    create(3, UpdatePolicy.DEFAULT);
    List<Task> before = sim.running("pay");

    services.update(
        "pay",
        spec ->
            spec.withTask(
                spec.task().withPlacement(Placement.constrained("node.labels.disk==ssd"))));
    sim.pass(LONG);

    assertThat(sim.running("pay")).isEqualTo(before);
    assertThat(status().state()).isEqualTo(State.UPDATING);
    assertThat(status().message())
        .isEqualTo(
            "update in progress, waits: no active node satisfies the placement of the new spec");
    sim.nodes().update("w3", spec -> spec.withLabels(Map.of("disk", "ssd")));
    sim.converged("pay");
    assertThat(sim.hosts("pay")).containsExactly("w3");
    assertThat(status().message()).isEqualTo("update completed");
  }

  @Test
  void anUpdateThatReservesMoreThanAnyNodeHasTouchesNothing() {
    create(3, UpdatePolicy.DEFAULT);
    List<Task> before = sim.running("pay");

    services.update("pay", spec -> reserving(spec, Resources.of(64, 0)));
    sim.pass(LONG);

    assertThat(sim.running("pay")).isEqualTo(before);
    assertThat(status().message())
        .isEqualTo(
            "update in progress, waits: no active node that satisfies the placement has the"
                + " resources that the new spec reserves");
    services.update("pay", spec -> reserving(spec, Resources.of(0.5, 0)));
    sim.converged("pay");
    assertThat(sim.running("pay")).hasSize(3).doesNotContainAnyElementsOf(before);
  }

  private static ServiceSpec reserving(ServiceSpec spec, Resources reserved) {
    return spec.withTask(spec.task().withResources(new ResourceRequirements(null, reserved, 0)));
  }

  @Test
  void anUpdateThatNoNodeCanTakeFailsAtItsProgressDeadline() {
    create(
        3,
        policy(it ->
            it.progressDeadline(Duration.ofMinutes(2)).failureAction(FailureAction.ROLLBACK)));
    List<Task> before = sim.running("pay");

    services.update(
        "pay",
        spec ->
            spec.withTask(
                spec.task().withPlacement(Placement.constrained("node.labels.disk==ssd"))));
    sim.pass(Duration.ofSeconds(119));
    assertThat(status().state()).isEqualTo(State.UPDATING);
    sim.nodes().update("w3", spec -> spec.withLabels(Map.of("disk", "none")));
    sim.pass(Duration.ofSeconds(1));

    sim.pass(LONG);
    assertThat(status().state()).isEqualTo(State.ROLLBACK_COMPLETED);
    assertThat(services.get("pay").rollouts())
        .extracting(RolloutRecord::cause)
        .contains("update rolled back due to no progress for 2m");
    assertThat(sim.running("pay")).isEqualTo(before);
  }

  @Test
  void startFirstGivesWayToStopFirstWhereTheNodesHaveNoRoom() {
    services.create(
        ServiceSpec.of("pay", "payroll:1")
            .withMode(new ServiceMode.Global())
            .withEndpoint(EndpointSpec.publish(PortSpec.host(8080, 80)))
            .withUpdate(policy(it -> it.order(UpdateOrder.START_FIRST))));
    sim.converged("pay");

    image("payroll:2");

    assertThat(status().message())
        .isEqualTo(
            "update in progress, stop-first, because the old task on each node occupies the host"
                + " ports that the new task needs");
    sim.converged("pay");
    assertThat(on("payroll:2")).isEqualTo(5);
    ServiceSpec full = ServiceSpec.of("full", "payroll:1").withReplicas(5);
    services.create(
        full.withTask(full.task().withPlacement(Placement.ANYWHERE.withMaxReplicasPerNode(1)))
            .withUpdate(policy(it -> it.order(UpdateOrder.START_FIRST))));
    sim.converged("full");
    services.update("full", Payroll::forced);
    sim.converged("full");
  }

  @Test
  void aNewTaskWhoseNodeIsDrainedBeforeItRunsIsNoFailureAndItsSuccessorCounts() {
    sim.behave("payroll:2", SimulatedImage.builder().startDelay(Duration.ofSeconds(10)).build());
    create(2, UpdatePolicy.DEFAULT);
    image("payroll:2");
    sim.pass(Duration.ofSeconds(5));

    sim.nodes().availability(sim.host(slot(1).get(0)), Availability.DRAIN);
    sim.pass(Duration.ofSeconds(9));
    assertThat(slot(2)).as("the second slot waits for the first").hasSize(1);
    sim.converged("pay");

    assertThat(status().state()).isEqualTo(State.COMPLETED);
    assertThat(on("payroll:2")).isEqualTo(2);
  }

  @Test
  void theOrderOfAPolicyThatIsChangedMeanwhileHoldsForTheSlotsThatAreLeft() {
    sim.behave("payroll:2", SimulatedImage.builder().startDelay(Duration.ofSeconds(10)).build());
    create(2, policy(it -> it.order(UpdateOrder.START_FIRST)));
    image("payroll:2");
    sim.pass(Duration.ofSeconds(5));
    assertThat(sim.running("pay")).hasSize(2);

    services.update("pay", spec -> spec.withUpdate(policy(it -> it.order(UpdateOrder.STOP_FIRST))));
    sim.pass(Duration.ofSeconds(10));

    assertThat(sim.running("pay")).hasSize(1);
    sim.converged("pay");
    assertThat(on("payroll:2")).isEqualTo(2);
  }

  @Test
  void startFirstPutsNoTaskBesideOneThatHasNeverRun() {
    services.create(
        reserving(ServiceSpec.of("pay", "payroll:1").withReplicas(6), Resources.of(4, 0))
            .withUpdate(policy(it -> it.order(UpdateOrder.START_FIRST))));
    assertThat(sim.running("pay")).hasSize(5);

    image("payroll:2");
    sim.pass(LONG);
    image("payroll:3");
    sim.pass(LONG);

    assertThat(sim.wanted("pay")).hasSize(6);
    assertThat(on("payroll:3")).isEqualTo(5);
  }

  @Test
  void aSuccessorThatHasNoPlaceBesideTheOldTaskStartsWhenThatHasEnded() {
    sim.behave("payroll:1", SimulatedImage.builder().stopDelay(Duration.ofSeconds(5)).build());
    ServiceSpec spec = ServiceSpec.of("pay", "payroll:1").withReplicas(4);
    services.create(
        spec.withTask(spec.task().withPlacement(Placement.ANYWHERE.withMaxReplicasPerNode(1)))
            .withUpdate(policy(it -> it.order(UpdateOrder.START_FIRST).parallelism(0))));
    sim.converged("pay");

    image("payroll:2");

    assertThat(on("payroll:2")).as("on the fifth node").isEqualTo(1);
    sim.pass(Duration.ofSeconds(5));
    assertThat(on("payroll:2")).isEqualTo(4);
  }

  @Test
  void aNodeThatWasPausedTakesPartThoughOthersHaveNoRoom() {
    services.create(
        reserving(ServiceSpec.of("pay", "payroll:1"), Resources.of(1, 0))
            .withMode(new ServiceMode.Global()));
    sim.converged("pay");
    ServiceSpec other = reserving(ServiceSpec.of("other", "payroll:1"), Resources.of(2, 0));
    services.create(
        other.withTask(other.task().withPlacement(Placement.constrained("node.hostname==w1"))));
    sim.nodes().availability("w2", Availability.PAUSE);

    services.update("pay", spec -> reserving(spec, Resources.of(3, 0)));
    sim.pass(LONG);
    assertThat(status().message())
        .isEqualTo("update in progress, waits: no node has room for pay on w1");
    sim.nodes().availability("w2", Availability.ACTIVE);
    sim.pass(LONG);

    assertThat(sim.running("pay"))
        .filteredOn(task -> task.specVersion() == services.get("pay").specVersion())
        .extracting(sim::host)
        .containsExactlyInAnyOrder("m1", "w2", "w3", "w4");
  }

  @Test
  void aTaskThatIsReplacedKeepsItsRoomFromOthersThatWaitForIt() {
    services.create(
        reserving(ServiceSpec.of("pay", "payroll:1").withReplicas(2), Resources.of(3, 0)));
    sim.converged("pay");
    services.create(
        reserving(ServiceSpec.of("other", "payroll:1"), Resources.of(2, 0))
            .withMode(new ServiceMode.Global()));
    sim.pass(LONG);

    image("payroll:2");
    sim.pass(LONG);

    assertThat(on("payroll:2")).isEqualTo(2);
    assertThat(sim.running("other")).hasSize(3);
  }
}
