package io.swarm4j;

import static org.assertj.core.api.Assertions.assertThat;

import io.swarm4j.model.Affinity;
import io.swarm4j.model.Dependency;
import io.swarm4j.model.Dependency.DependencyCondition;
import io.swarm4j.model.DisconnectPolicy;
import io.swarm4j.model.DisconnectPolicy.Survivor;
import io.swarm4j.model.Drain;
import io.swarm4j.model.EndpointSpec;
import io.swarm4j.model.Node.Availability;
import io.swarm4j.model.PortSpec;
import io.swarm4j.model.Service;
import io.swarm4j.model.ServiceMode;
import io.swarm4j.model.ServiceSpec;
import io.swarm4j.model.SlotKey;
import io.swarm4j.model.Task;
import io.swarm4j.model.TaskState;
import io.swarm4j.model.UpdateStatus;
import io.swarm4j.sim.SimulatedCluster;
import io.swarm4j.sim.SimulatedImage;
import io.swarm4j.sim.SimulationOptions;
import io.swarm4j.sim.Users;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Tests updates and moves whose replacement task must wait for capacity, a port or another service.
 */
class ScarcePlacesTest {
  private static final Duration WHILE = Duration.ofMinutes(2);
  private static final ServiceSpec WEB = ServiceSpec.of("web", "web:1");

  private final SimulatedCluster cluster =
      SimulatedCluster.start(
          SimulationOptions.builder()
              .workers(2)
              .image("stubborn", SimulatedImage.builder().ignoresStop(true).build())
              .build());

  @AfterEach
  void close() {
    cluster.close();
  }

  @ParameterizedTest
  @ValueSource(strings = {"update", "drain"})
  void aTaskRunsOnWhileItsSuccessorLacksAService(String why) {
    create(ServiceSpec.of("db", "db"));
    Dependency db = new Dependency("db", DependencyCondition.HEALTHY, false);
    create(WEB.withTask(WEB.task().withDependsOn(List.of(db))));
    Task first = running().get(0);
    Users.remove(cluster, "db");
    cluster.pass(WHILE);

    if (why.equals("update")) {
      update(spec -> spec.withImage("web:2"));
    } else {
      availability(cluster.machineOf(first.nodeId()), Availability.DRAIN);
    }

    assertThat(running()).extracting(Task::id).containsExactly(first.id());
    assertThat(living())
        .extracting(task -> task.status().err())
        .containsExactlyInAnyOrder("", "waiting until service db is healthy");
    create(ServiceSpec.of("db", "db"));
    assertThat(running()).singleElement().matches(task -> !task.id().equals(first.id()));
    assertThat(running().get(0).status().err()).isEmpty();
  }

  @Test
  void aRebalancingLeavesTasksWhereTheyAreWhoseSuccessorsLackAService() {
    create(ServiceSpec.of("db", "db"));
    availability("w1", Availability.PAUSE);
    availability("w2", Availability.PAUSE);
    Dependency db = new Dependency("db", DependencyCondition.HEALTHY, false);
    create(WEB.withReplicas(3).withTask(WEB.task().withDependsOn(List.of(db))));
    availability("w1", Availability.ACTIVE);
    Users.remove(cluster, "db");
    cluster.pass(WHILE);

    Users.rebalance(cluster);
    cluster.pass(Drain.USUAL_TIMEOUT.plus(WHILE));

    assertThat(cluster.view().cluster().rebalancing().isUnderWay()).isFalse();
    assertThat(cluster.view().cluster().rebalancing().message())
        .endsWith("could not move in time: waiting until service db is healthy");
    assertThat(living()).isEqualTo(running()).hasSize(3);
  }

  @Test
  void aRuleEndsWithItsLastTaskEvenIfSomeOfThemFailed() {
    create(ServiceSpec.of("db", "db").withConstraint("node.hostname==m1"));
    ServiceSpec everywhere = WEB.withReplicas(3).withAffinity(Affinity.apart("web"));
    create(everywhere.withAffinity(Affinity.apart("db")));
    cluster.crashTask(running().get(0).id(), 1);
    cluster.pass(WHILE);

    update(spec -> everywhere.withImage("web:2"));
    Users.update(cluster, "db", spec -> spec.withReplicas(2));
    cluster.pass(WHILE);

    assertThat(running()).hasSize(3);
    assertThat(cluster.view().tasksOf(cluster.view().serviceNamed("db").id()))
        .extracting(Task::state)
        .containsExactly(TaskState.RUNNING, TaskState.RUNNING);
  }

  @Test
  void blockedUpdateResumesWhenTheServiceOfItsAffinityIsCreated() {
    create(WEB.withReplicas(2));
    update(spec -> spec.withAffinity(Affinity.near("cache")).withImage("web:2"));
    assertThat(web().updateStatus().message()).contains("no node has room");

    create(ServiceSpec.of("cache", "cache"));

    assertThat(web().updateStatus().state()).isEqualTo(UpdateStatus.State.COMPLETED);
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void aTaskLeavesANodeThatNoLongerSuitsItInTimeEvenWithoutAPlace(boolean leaderChanges) {
    zone("w1", "a");
    create(WEB.withConstraint("node.labels.zone==a"));
    zone("w1", "b");
    assertThat(running()).hasSize(1);

    if (leaderChanges) {
      cluster.deposeLeader();
    }
    cluster.pass(Drain.USUAL_TIMEOUT);

    assertThat(running()).isEmpty();
  }

  @Test
  void anUpdateWithoutRoomDoesNotPutThatOff() {
    zone("w1", "a");
    zone("w2", "a");
    create(WEB.withReplicas(2).withConstraint("node.labels.zone==a"));
    update(spec -> spec.withAffinity(Affinity.near("cache")).withImage("web:2"));
    zone("w1", "b");

    for (int i = 0; i < 6; i++) {
      zone("m1", "c" + i); // Each node change makes the updater try again.
    }

    assertThat(running()).extracting(task -> cluster.machineOf(task.nodeId())).containsOnly("w2");
  }

  @Test
  void aSuccessorOnALostNodeStillWaitsForThePortOfItsPredecessor() {
    create(
        WEB.withMode(new ServiceMode.Global())
            .withConstraint("node.hostname==w1")
            .withEndpoint(EndpointSpec.publish(PortSpec.host(9000, 80)))
            .withDisconnect(new DisconnectPolicy.Keep()));
    cluster.kill("w1");

    update(spec -> spec.withImage("web:2"));

    assertThat(living())
        .extracting(Task::desiredState)
        .containsExactlyInAnyOrder(TaskState.RUNNING, TaskState.READY);
    cluster.powerOn("w1");
    cluster.pass(WHILE);
    assertThat(web().updateStatus().state()).isEqualTo(UpdateStatus.State.COMPLETED);
    assertThat(running()).hasSize(1);
  }

  @Test
  void andSoItDoesIfThatWasEndingAlready() {
    create(
        ServiceSpec.of("web", "stubborn:1")
            .withMode(new ServiceMode.Global())
            .withConstraint("node.hostname==w1")
            .withEndpoint(EndpointSpec.publish(PortSpec.host(9000, 80)))
            .withDisconnect(new DisconnectPolicy.Keep()));
    Users.update(cluster, "web", spec -> spec.withImage("web:2"));
    cluster.pass(Duration.ofSeconds(2));

    cluster.kill("w1");
    cluster.pass(WHILE.multipliedBy(2));

    assertThat(living()).extracting(Task::desiredState).containsExactly(TaskState.READY);
    cluster.powerOn("w1");
    cluster.pass(WHILE);
    assertThat(running()).hasSize(1);
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void ofATaskAndItsStandInOneStaysAlsoWhileAnUpdateWaits(boolean updateFirst) {
    Dependency db = new Dependency("db", DependencyCondition.HEALTHY, false);
    create(
        WEB.withReplicas(3)
            .withTask(WEB.task().withDependsOn(List.of(db)))
            .withDisconnect(new DisconnectPolicy.ReplaceAfter(Duration.ZERO, Survivor.ORIGINAL)));
    String last = cluster.machineOf(inSlot(3).get(0).nodeId());
    Runnable update = () -> update(spec -> spec.withImage("web:2"));
    Runnable loss =
        () -> {
          cluster.kill(last);
          cluster.pass(WHILE);
        };
    (updateFirst ? update : loss).run();
    (updateFirst ? loss : update).run();
    assertThat(inSlot(3)).hasSize(2);

    cluster.powerOn(last);
    cluster.pass(WHILE);

    assertThat(inSlot(3)).hasSize(1);
  }

  private List<Task> inSlot(int number) {
    return living().stream()
        .filter(task -> task.slot().equals(new SlotKey.Numbered(number)))
        .toList();
  }

  private void create(ServiceSpec spec) {
    Users.create(cluster, spec);
    cluster.pass(WHILE);
  }

  private void update(UnaryOperator<ServiceSpec> change) {
    Users.update(cluster, "web", change);
    cluster.pass(WHILE);
  }

  private void zone(String machine, String zone) {
    Users.node(cluster, machine, spec -> spec.withLabels(Map.of("zone", zone)));
    cluster.pass(WHILE);
  }

  private void availability(String machine, Availability wanted) {
    Users.node(cluster, machine, spec -> spec.withAvailability(wanted));
    cluster.pass(WHILE);
  }

  private Service web() {
    return cluster.view().serviceNamed("web");
  }

  private List<Task> living() {
    return cluster.view().tasksOf(web().id()).stream().filter(Task::isDesiredAlive).toList();
  }

  private List<Task> running() {
    return living().stream().filter(task -> task.state() == TaskState.RUNNING).toList();
  }
}
