package io.swarm4j.orchestrator.internal;

import static org.assertj.core.api.Assertions.assertThat;

import io.swarm4j.dispatcher.internal.EndpointGate;
import io.swarm4j.event.internal.Relocation;
import io.swarm4j.model.DisconnectPolicy.ReplaceAfter;
import io.swarm4j.model.DisconnectPolicy.Survivor;
import io.swarm4j.model.MovePolicy;
import io.swarm4j.model.MovePolicy.Allowance;
import io.swarm4j.model.MovePolicy.LocalData;
import io.swarm4j.model.MovePolicy.OnDrain;
import io.swarm4j.model.MovePolicy.OnPlacementChange;
import io.swarm4j.model.Node.Availability;
import io.swarm4j.model.NodeId;
import io.swarm4j.model.Placement;
import io.swarm4j.model.Reason;
import io.swarm4j.model.RestartPolicy;
import io.swarm4j.model.RestartPolicy.RestartCondition;
import io.swarm4j.model.ServiceId;
import io.swarm4j.model.ServiceSpec;
import io.swarm4j.model.Takeover;
import io.swarm4j.model.Task;
import io.swarm4j.model.TaskState;
import io.swarm4j.model.UpdatePolicy;
import io.swarm4j.model.UpdatePolicy.UpdateOrder;
import io.swarm4j.store.internal.MemoryLog;
import java.time.Duration;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Tests planned moves of tasks to other nodes. The successor must be ready before the old task
 * stops.
 */
class MovesTest {
  private static final Duration TO_PREPARE = Duration.ofSeconds(30);
  private static final UpdatePolicy START_FIRST =
      UpdatePolicy.builder().order(UpdateOrder.START_FIRST).build();

  private final TestSwarm swarm =
      new TestSwarm(1, MemoryLog.group(2), EndpointGate.OPEN).joinWorkers(3);
  private final NodeId w1 = swarm.nodeNamed("w1");
  private final NodeId w2 = swarm.nodeNamed("w2");

  @ParameterizedTest
  @EnumSource(UpdateOrder.class)
  void aDrainedTaskRunsUntilItsSuccessorIsPrepared(UpdateOrder order) {
    ServiceId web = create(web(1).withUpdate(UpdatePolicy.builder().order(order).build()));
    Task old = swarm.running(web).get(0);
    prepareTakes(TO_PREPARE);

    swarm.availability(old.nodeId(), Availability.DRAIN);
    swarm.pass(TO_PREPARE.minusSeconds(1));
    assertThat(swarm.running(web)).extracting(Task::id).containsExactly(old.id());
    swarm.pass(Duration.ofSeconds(2));

    Task next = swarm.running(web).get(0);
    assertThat(next.nodeId()).isNotEqualTo(old.nodeId());
    assertThat(next.takeover())
        .isEqualTo(
            new Takeover(
                old.nodeId(),
                Takeover.Cause.DRAIN,
                "node " + swarm.node(old.nodeId()).hostname() + " is drained",
                order));
    assertThat(swarm.slot(web, 1)).hasSize(2);
  }

  @Test
  void noMoreTasksAreMissingThanThePolicyAllowsWhateverTheReasonsAre() {
    ServiceId web = create(web(9).withLabels(policy(Allowance.tasks(2), OnDrain.GRADUAL)));
    swarm.runtimes.forEach(runtime -> runtime.stopTakes = Duration.ofSeconds(3));

    swarm.availability(w1, Availability.DRAIN);
    swarm.availability(w2, Availability.DRAIN);
    int fewest = fewestRunning(web, Duration.ofMinutes(2));

    assertThat(fewest).isEqualTo(7);
    assertThat(swarm.running(web))
        .hasSize(9)
        .allMatch(task -> task.nodeId().equals(swarm.nodeNamed("w3")));
  }

  @Test
  void aServiceThatMayMissNoTaskStaysUntilTheDrainTimesOut() {
    ServiceId web = create(web(2).withLabels(policy(Allowance.tasks(0), OnDrain.GRADUAL)));
    NodeId node = swarm.running(web).get(0).nodeId();

    swarm.availability(node, Availability.DRAIN);
    assertThat(fewestRunning(web, Duration.ofMinutes(9))).isEqualTo(2);
    swarm.pass(Duration.ofMinutes(2));

    assertThat(swarm.running(web)).hasSize(2).noneMatch(task -> task.nodeId().equals(node));
  }

  @Test
  void taskThatCannotMoveRunsUntilTheDrainTimeoutWhileItsSuccessorWaits() {
    swarm.label(w1, Map.of("zone", "a", "swarm4j.drain.timeout", "3m"));
    ServiceId web = create(inZoneA(web(1)));

    swarm.availability(w1, Availability.DRAIN);
    swarm.pass(Duration.ofMinutes(2));
    assertThat(swarm.running(web)).hasSize(1);
    assertThat(swarm.slot(web, 1).get(1).status().reason())
        .isInstanceOf(Reason.NoSuitableNode.class);

    swarm.pass(Duration.ofMinutes(2));
    assertThat(swarm.running(web)).isEmpty();
    swarm.label(w2, Map.of("zone", "a"));
    swarm.pass(Duration.ofSeconds(5));
    assertThat(swarm.running(web)).extracting(Task::nodeId).containsExactly(w2);
  }

  @Test
  void taskReplacedOnTheSameNodeIsNotDescribedAsMoved() {
    swarm.label(w1, Map.of("zone", "a", "swarm4j.drain.timeout", "1m"));
    ServiceId web = create(inZoneA(web(1)));
    swarm.availability(w1, Availability.DRAIN);
    swarm.pass(Duration.ofMinutes(2));

    swarm.availability(w1, Availability.ACTIVE);
    swarm.pass(Duration.ofSeconds(5));

    assertThat(swarm.running(web)).extracting(Task::nodeId).containsExactly(w1);
    assertThat(swarm.slot(web, 1))
        .hasSize(2)
        .noneMatch(task -> Relocation.remark(swarm.view(), task).contains("moved"));
  }

  @Test
  void aDrainThatIsTakenBackEndsTheMovesThatItHasBegun() {
    ServiceId web = create(web(1));
    Task task = swarm.running(web).get(0);
    prepareTakes(TO_PREPARE);
    swarm.availability(task.nodeId(), Availability.DRAIN);
    assertThat(swarm.node(task.nodeId()).drain()).isNotNull();
    swarm.pass(Duration.ofSeconds(5));

    swarm.availability(task.nodeId(), Availability.ACTIVE);
    swarm.pass(Duration.ofMinutes(20));

    assertThat(swarm.node(task.nodeId()).drain()).isNull();
    assertThat(swarm.slot(web, 1)).extracting(Task::id).containsExactly(task.id());
  }

  @Test
  void newLeaderContinuesADrainAndKeepsItsDeadline() {
    swarm.label(w1, Map.of("zone", "a"));
    ServiceId bound = create(inZoneA(web(1)));
    ServiceId free = create(ServiceSpec.of("free", "nginx").withUpdate(START_FIRST));
    NodeId node = swarm.running(free).get(0).nodeId();
    prepareTakes(TO_PREPARE);
    swarm.availability(w1, Availability.DRAIN);
    swarm.availability(node, Availability.DRAIN);
    swarm.pass(Duration.ofSeconds(10));

    swarm.closeLeader();

    assertThat(fewestRunning(free, Duration.ofMinutes(5))).isEqualTo(1);
    assertThat(swarm.running(free)).hasSize(1).noneMatch(task -> task.nodeId().equals(node));
    assertThat(swarm.slot(free, 1)).hasSize(2);
    assertThat(swarm.running(bound)).hasSize(1);
    swarm.pass(Duration.ofMinutes(5));
    assertThat(swarm.running(bound)).isEmpty();
  }

  @Test
  void asInDockerAllTasksOfADrainedNodeEndAtOnceIfTheServiceWantsThat() {
    ServiceId web = create(web(3).withLabels(policy(Allowance.percent(25), OnDrain.AT_ONCE)));
    prepareTakes(TO_PREPARE);

    swarm.availability(w1, Availability.DRAIN);
    swarm.availability(w2, Availability.DRAIN);

    assertThat(swarm.running(web)).hasSize(1);
  }

  @Test
  void aSuccessorThatFailsCostsNeitherTheTaskNorAnAttempt() {
    RestartPolicy none = RestartPolicy.builder().condition(RestartCondition.NONE).build();
    ServiceSpec spec = web(1);
    ServiceId web = create(spec.withTask(spec.task().withRestart(none)));
    Task old = swarm.running(web).get(0);
    swarm.runtimes.forEach(runtime -> runtime.prepareFails = new IllegalStateException("no disk"));

    swarm.availability(old.nodeId(), Availability.DRAIN);
    swarm.pass(Duration.ofMinutes(1));
    assertThat(swarm.running(web)).extracting(Task::id).containsExactly(old.id());

    swarm.runtimes.forEach(runtime -> runtime.prepareFails = null);
    swarm.pass(Duration.ofMinutes(1));
    assertThat(swarm.running(web)).hasSize(1).noneMatch(task -> task.id().equals(old.id()));
  }

  @Test
  void aTaskThatCompletesWhileItMovesWasTheLast() {
    RestartPolicy onFailure =
        RestartPolicy.builder().condition(RestartCondition.ON_FAILURE).build();
    ServiceSpec spec = web(1);
    ServiceId web = create(spec.withTask(spec.task().withRestart(onFailure)));
    Task old = swarm.running(web).get(0);
    prepareTakes(TO_PREPARE);
    swarm.availability(old.nodeId(), Availability.DRAIN);
    swarm.pass(Duration.ofSeconds(1));

    swarm.exit(old, 0);
    swarm.pass(Duration.ofMinutes(5));

    assertThat(swarm.running(web)).isEmpty();
    assertThat(swarm.slot(web, 1)).extracting(Task::state).containsExactly(TaskState.COMPLETE);
  }

  @Test
  void aLabelThatIsTakenOffMovesTasksGraduallyOrNotAtAll() {
    swarm.label(w1, Map.of("zone", "a"));
    swarm.label(w2, Map.of("zone", "a"));
    ServiceId gradual = create(inZoneA(web(4)));
    MovePolicy forNewTasks =
        new MovePolicy(
            Allowance.tasks(1), 0, OnDrain.GRADUAL, OnPlacementChange.NEW_TASKS, LocalData.PREFERS);
    ServiceId kept =
        create(
            inZoneA(ServiceSpec.of("kept", "nginx").withReplicas(2))
                .withLabels(forNewTasks.addedTo(Map.of())));
    swarm.runtimes.forEach(runtime -> runtime.stopTakes = Duration.ofSeconds(2));

    swarm.label(w1, Map.of());

    assertThat(fewestRunning(gradual, Duration.ofMinutes(1))).isEqualTo(3);
    assertThat(swarm.running(gradual)).extracting(Task::nodeId).containsOnly(w2);
    assertThat(swarm.running(kept)).extracting(Task::nodeId).contains(w1);
  }

  @Test
  void aDrainDoesNotWaitForAnUpdateThatIsPaused() {
    ServiceId web = create(web(2).withUpdate(UpdatePolicy.builder().parallelism(0).build()));
    prepareTakes(TO_PREPARE);
    swarm.runtime(w1).prepareFails = new IllegalStateException("no disk");
    swarm.update(web, spec -> spec.withImage("nginx:2"));
    swarm.pass(Duration.ofSeconds(1));
    assertThat(ServiceWrites.isPaused(swarm.view().service(web))).isTrue();
    assertThat(swarm.running(web)).extracting(Task::nodeId).contains(w1);

    swarm.availability(w1, Availability.DRAIN);
    swarm.pass(Duration.ofMinutes(2));

    assertThat(swarm.running(web))
        .hasSize(2)
        .noneMatch(task -> task.nodeId().equals(w1))
        .allMatch(task -> task.specVersion() == 1);
  }

  @Test
  void aTaskWhoseNodeWasLostDuringItsMoveEndsOnceItIsBack() {
    swarm.label(w1, Map.of("zone", "a"));
    ServiceId web =
        create(inZoneA(web(1)).withDisconnect(new ReplaceAfter(Duration.ZERO, Survivor.ORIGINAL)));
    swarm.label(w2, Map.of("zone", "a"));
    prepareTakes(TO_PREPARE);
    swarm.label(w1, Map.of());

    swarm.cut(w1, true);
    swarm.pass(Duration.ofMinutes(2));
    swarm.cut(w1, false);
    swarm.pass(Duration.ofMinutes(1));

    assertThat(swarm.running(web)).extracting(Task::nodeId).containsExactly(w2);
  }

  @ParameterizedTest
  @CsvSource({"STOP_FIRST, true", "START_FIRST, true", "STOP_FIRST, false", "START_FIRST, false"})
  void aTaskLeavesItsNodeWithTheNextOneOfAPausedUpdate(UpdateOrder order, boolean drained) {
    swarm.label(w1, Map.of("zone", "a"));
    swarm.label(w2, Map.of("zone", "a"));
    ServiceId web =
        create(
            inZoneA(web(2)).withUpdate(UpdatePolicy.builder().parallelism(0).order(order).build()));
    prepareTakes(TO_PREPARE);
    swarm.runtime(w2).prepareFails = new IllegalStateException("no disk");
    swarm.update(web, spec -> spec.withImage("nginx:2"));
    swarm.pass(Duration.ofSeconds(1));
    swarm.runtime(w2).prepareFails = null;
    assertThat(ServiceWrites.isPaused(swarm.view().service(web))).isTrue();
    assertThat(swarm.view().tasksOn(w1)).hasSize(2).allMatch(Task::isDesiredAlive);

    if (drained) {
      swarm.availability(w1, Availability.DRAIN);
    } else {
      swarm.label(w1, Map.of());
    }
    swarm.pass(Duration.ofMinutes(1));

    assertThat(swarm.running(web)).extracting(Task::nodeId).containsExactly(w2, w2);
  }

  private static ServiceSpec web(int replicas) {
    return ServiceSpec.of("web", "nginx").withReplicas(replicas);
  }

  private static ServiceSpec inZoneA(ServiceSpec spec) {
    Placement zoneA = Placement.constrained("node.labels.zone == a");
    return spec.withTask(spec.task().withPlacement(zoneA));
  }

  private static Map<String, String> policy(Allowance missing, OnDrain onDrain) {
    return new MovePolicy(missing, 0, onDrain, OnPlacementChange.GRADUAL, LocalData.PREFERS)
        .addedTo(Map.of());
  }

  private ServiceId create(ServiceSpec spec) {
    ServiceId id = swarm.create(spec);
    swarm.pass(Duration.ofSeconds(1));
    return id;
  }

  private void prepareTakes(Duration time) {
    swarm.runtimes.forEach(runtime -> runtime.prepareTakes = time);
  }

  private int fewestRunning(ServiceId service, Duration span) {
    int fewest = Integer.MAX_VALUE;
    for (int i = 0; i < span.toSeconds(); i++) {
      swarm.pass(Duration.ofSeconds(1));
      fewest = Math.min(fewest, swarm.running(service).size());
    }
    return fewest;
  }
}
