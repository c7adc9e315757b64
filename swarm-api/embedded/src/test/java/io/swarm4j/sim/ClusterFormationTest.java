package io.swarm4j.sim;

import static java.time.Duration.ofMinutes;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.swarm4j.assembly.internal.AgentAssembly;
import io.swarm4j.formation.internal.MemberList;
import io.swarm4j.formation.internal.MemberReplacement;
import io.swarm4j.formation.internal.Standing.Phase;
import io.swarm4j.model.ClusterSpec;
import io.swarm4j.model.DisconnectPolicy;
import io.swarm4j.model.Node;
import io.swarm4j.model.NodeId;
import io.swarm4j.model.ServiceSpec;
import io.swarm4j.model.Task;
import io.swarm4j.model.TaskState;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Tests the critical interleavings of cluster formation. The simulation scenario "cluster" explores
 * the others at random.
 */
class ClusterFormationTest {
  private SimulatedCluster cluster;
  private SimulatedMembers members;

  private void create(int size) {
    cluster =
        SimulatedCluster.start(
            ClusterStory.swarm(SimulationOptions.builder().managers(size)).build());
    members = cluster.members();
  }

  private void form(int size) {
    create(size);
    cluster.machines().forEach(members::start);
    awaitWhole();
  }

  private void awaitWhole() {
    boolean whole = cluster.await(() -> Settled.problems(cluster).isEmpty(), ofMinutes(2));
    assertThat(whole).as(() -> Settled.problems(cluster).toString()).isTrue();
  }

  private Phase phase(String member) {
    return members.named(member).disk().phase();
  }

  @AfterEach
  void close() {
    cluster.close();
  }

  @Test
  void aMajorityOfEmptyMembersFoundsNothingWithoutTheLast() {
    create(3);
    members.start("m1");
    members.start("m2");
    cluster.pass(ofMinutes(5));

    assertThat(members.founded()).isZero();
    assertThat(members.named("m1").troubles())
        .containsExactly("waits for 10.254.0.3 (connection refused)");

    members.start("m3");
    awaitWhole();
    assertThat(members.founded()).isOne();
  }

  @Test
  void aManagerThatCrashesBeforeItHasLoadedItsStateKeepsItsDisk() {
    form(3);
    long revision = cluster.view().revision();
    SimulatedMachine machine = cluster.machine("m1");
    cluster.power().off(machine, false);
    cluster.power().pause(machine);
    cluster.power().on(machine);
    cluster.power().off(machine, false);
    cluster.power().resume(machine);

    cluster.power().on(machine);
    cluster.pass(ofMinutes(1));

    assertThat(cluster.revisions().get("m1")).isGreaterThanOrEqualTo(revision);
    awaitWhole();
  }

  @Test
  void formationStartsOverIfTheFounderLosesItsDiskBeforeItCompletes() {
    create(3);
    cluster.machines().forEach(members::start);
    assertThat(cluster.await(() -> phase("m1") == Phase.FORMING, ofMinutes(1))).isTrue();
    cluster.network().cut("m3", "m1");
    assertThat(cluster.await(() -> phase("m2") == Phase.FORMING, ofMinutes(1))).isTrue();
    cluster.pass(ofMinutes(1));
    assertThat(List.of(phase("m1"), phase("m2"))).containsOnly(Phase.FORMING);

    members.destroyDisk("m1");
    cluster.heal();

    awaitWhole();
    assertThat(members.founded()).isEqualTo(2);
  }

  @ParameterizedTest
  @ValueSource(strings = {"m1", "m2", "m3"})
  void membersThatHaveLostAMajorityOfDisksNeverFoundBesideTheLast(String survivor) {
    form(3);
    members.kill(survivor, true);
    for (String other : cluster.machines()) {
      if (!other.equals(survivor)) {
        members.destroyDisk(other);
        members.start(other);
      }
    }
    cluster.pass(ofMinutes(2));
    members.start(survivor);
    cluster.pass(ofMinutes(2));

    assertThat(members.founded()).isOne();
    assertThat(phase(survivor)).isEqualTo(Phase.FORMED);
    for (String member : cluster.machines()) {
      assertThat(members.named(member).troubles().toString())
          .contains("has no quorum", "recover " + cluster.machine(survivor).address);
    }
  }

  @Test
  void emptyCopiesBehindSwitchedNamesWaitIfTheyKnowTheClusterId() {
    form(3);
    members.switchNames(true);
    cluster.pass(ofMinutes(5));

    assertThat(members.founded()).isOne();
    assertThat(members.at("10.253.0.1").troubles().toString()).contains("configured cluster s1");
  }

  @Test
  void withoutTheClusterIdTheyFoundASecondSwarm() {
    form(3);
    members.switchNames(false);

    assertThatThrownBy(() -> cluster.pass(ofMinutes(1)))
        .hasMessageContaining("there is never a second swarm");
  }

  @Test
  void twoOfFiveMembersThatLoseTheirDisksRejoinAsNewNodes() {
    form(5);
    List<NodeId> before = cluster.machines().stream().map(cluster::node).toList();

    members.destroyDisk("m1");
    members.destroyDisk("m4");
    cluster.heal();

    awaitWhole();
    assertThat(cluster.machines().stream().filter(each -> !before.contains(cluster.node(each))))
        .containsExactly("m1", "m4");
  }

  /**
   * The simulator fails the test if the fenced task's successor starts while the task is still
   * running.
   */
  @Test
  void theFencedTaskOfAReplacedNodeThatIsOnlyCutOffKeepsItsSlotUntilItHasEnded() {
    cluster =
        SimulatedCluster.start(
            SimulationOptions.builder().managers(3).cluster(ClusterSpec.DEFAULT).build());
    Users.create(
        cluster,
        ServiceSpec.of("billing", "app")
            .withReplicas(3)
            .withDisconnect(new DisconnectPolicy.Fence(ofMinutes(2))));
    assertThat(cluster.await(() -> cluster.runningTasks() == 3, ofMinutes(1))).isTrue();
    String cut = "m1".equals(cluster.leaderName()) ? "m2" : "m1";
    NodeId old = cluster.node(cut);
    Task fenced = cluster.view().tasksOn(old).iterator().next();
    InjectedFault.isolation(cut).begin(cluster);
    cluster.join(
        cluster.submit(tx ->
            tx.put(
                tx.node(old)
                    .withManager(
                        new Node.ManagerStatus(false, false, cluster.machine(cut).address)))));

    while (claim(cut).isEmpty()) {
      cluster.pass(Duration.ofMillis(100));
    }
    cluster.pass(ofMinutes(1));

    assertThat(cluster.runtime(cut).isRunning(fenced.id())).isTrue();
    assertThat(cluster.view().node(old)).isNull();
    assertThat(cluster.view().tasksIn(fenced.serviceId(), fenced.slot()))
        .noneMatch(task -> task.desiredState() == TaskState.RUNNING);

    cluster.pass(ofMinutes(1).plus(ofSeconds(45)));

    assertThat(cluster.view().task(fenced.id()).state()).isEqualTo(TaskState.ORPHANED);
    assertThat(cluster.runningTasks()).isEqualTo(3);
  }

  private Optional<Node> claim(String machine) {
    String address = cluster.machine(machine).address;
    return cluster.join(
        cluster.submit(tx ->
            Optional.ofNullable(
                MemberReplacement.claim(
                    tx,
                    MemberList.named("app", 3),
                    address,
                    machine,
                    spec ->
                        AgentAssembly.newNode(
                            cluster.ids().node(),
                            machine,
                            spec,
                            "",
                            tx.now(),
                            new Node.ManagerStatus(false, false, address))))));
  }
}
