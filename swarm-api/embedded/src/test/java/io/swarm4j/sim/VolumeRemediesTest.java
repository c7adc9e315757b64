package io.swarm4j.sim;

import static org.assertj.core.api.Assertions.assertThat;

import io.swarm4j.Diagnosis;
import io.swarm4j.LoggedWarnings;
import io.swarm4j.agent.internal.VolumeSharing;
import io.swarm4j.compose.ComposeOptions;
import io.swarm4j.internal.leader.MissingDataLog;
import io.swarm4j.model.Dependency;
import io.swarm4j.model.Mount;
import io.swarm4j.model.Node;
import io.swarm4j.model.Placement;
import io.swarm4j.model.ServiceMode;
import io.swarm4j.model.ServiceSpec;
import io.swarm4j.model.TaskId;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Checks that each wait for data says why, and that the remedies which it names work. */
@Tag("slow")
class VolumeRemediesTest extends VolumeFixture {

  @ParameterizedTest
  @ValueSource(strings = {"accept", "delete"})
  void anUpdateThatNeedsVolumesOfTwoNodesKeepsItsTaskAndNamesRemediesThatWork(String remedy) {
    createOn("w2", APP);
    createOn("w1", ServiceSpec.of("db", "db").withVolume("log", "/log"));
    List<TaskId> old = cluster.runtime("w1").runningTasks();

    update("db", spec -> spec.withVolume("data", "/data"));

    assertThat(cluster.runtime("w1").runningTasks()).isEqualTo(old);
    assertReported(
        "db",
        "volume log is on node w1, but volume data is on node w2",
        "stop the tasks that use it",
        "swarm4j volume move --scope acme data@w2 NODE",
        "docker volume rm data@w2");

    scale("app", 0);
    if (remedy.equals("accept")) {
      copyTo("w1");
      user.volumes().accept("data@w2", "w1");
    } else {
      user.volumes().delete("data@w2");
    }
    settle();
    assertThat(cluster.runtime("w1").runningTasks()).hasSize(1).isNotEqualTo(old);
  }

  @Test
  void theFolderOfAMachineThatHasJoinedAgainMustBeAccepted() {
    actAsOperator();
    createOn("w1", mounting(DB, FOLDER));
    join("w1", removeNode("w1"));
    assertWaits("db", "swarm4j volume accept /srv/data@w1 w1");

    user.volumes().accept("/srv/data@w1", "w1");
    settle();

    assertThat(hosts("db")).containsExactly("w1");
  }

  @Test
  void aReplicaOnAShareIsNotToldOfALimitForEachNode() {
    actAsOperator();
    create(mounting(DB, SHARE).withReplicas(2));

    assertWaits("db", "runs the same server on volume data", "{{.Task.Slot}}");
    assertThat(doctor()).doesNotContain("max_replicas_per_node");
  }

  @Test
  void aVolumeThatAReplicaNoLongerMountsKeepsNoOtherReplicaAway() {
    set("m1", Node.Availability.PAUSE);
    create(onePerNode(mounting(DB, Mount.volume("old", "/data"))));
    String first = hosts("db").getFirst();
    set(first, Node.Availability.DRAIN);
    update("db", spec -> mounting(spec, Mount.volume("data", "/data")));
    set(first, Node.Availability.ACTIVE);

    scale(2);

    assertThat(hosts("db")).containsExactlyInAnyOrder("w1", "w2");
  }

  @Test
  void aReplicaThatHasUsedASharedRecordIsToldThatALimitForEachNodeCannotMoveIt() {
    createOn("w1", DB.withImage("app").withReplicas(2));

    scale(0);
    update("db", spec -> spec.withImage("db").withReplicas(2));
    assertWaits("db", "runs the same server on volume data", "{{.Task.Slot}}");
    assertThat(doctor()).doesNotContain("max_replicas_per_node");

    scale(0);
    update("db", spec -> onePerNode(spec.withImage("app").withReplicas(2)));
    assertWaits("db", "remove max_replicas_per_node, because another replica has its data there");

    update("db", spec -> CarefulOperator.withPlacement(spec, _ -> Placement.ANYWHERE));
    assertThat(hosts("db")).containsExactly("w1", "w1");
  }

  @ParameterizedTest
  @ValueSource(strings = {"machine", "disk"})
  void aDeletedVolumeThatReturnsIsNotUsedWithoutAccept(String absent) {
    createOn("w1", DB);
    scale(0);
    if (absent.equals("disk")) {
      rebootWithoutDisk();
      user.volumes().delete("data");
      settle();
      copyTo("w1");
    } else {
      cluster.powerOff("w1", false);
      user.volumes().delete("data");
      join("w1", removeNode("w1"));
    }
    settle();

    scale(1);

    assertThat(hosts("db")).hasSize(1).doesNotContain("w1");
  }

  @ParameterizedTest
  @CsvSource({"limit, false", "limit, true", "own names, false", "label, false"})
  void eachRemedyForAWaitingReplicaWorks(String remedy, boolean onFolder) {
    actAsOperator();
    createOn("w1", (onFolder ? mounting(DB, FOLDER) : DB).withReplicas(2));
    assertWaits("db", "runs the same server on");
    assertThat(waits("db").getFirst())
        .containsSubsequence(
            "max_replicas_per_node: 1",
            "{{.Task.Slot}}",
            VolumeSharing.LABEL + "=true",
            "destroys a database");

    update(
        "db",
        spec ->
            switch (remedy) {
              case "limit" -> onePerNode(spec);
              case "own names" -> mounting(spec, Mount.volume("data-{{.Task.Slot}}", "/data"));
              default -> spec.withLabel(VolumeSharing.LABEL, "true");
            });

    assertThat(hosts("db")).hasSize(2);
    assertThat(remedy.equals("own names") || hosts("db").contains("w1")).isTrue();
    assertThat(doctor()).isEmpty();
  }

  @Test
  void aDeveloperWhoHasRemovedAVolumeIsToldHowToStartEmpty() {
    actAsOperator();
    createOn("w1", DB);
    user.services().remove("db");
    settle();
    disk("w1").clear();

    create(DB);
    assertWaits(
        "db",
        "volume data is missing on node w1",
        "swarm4j volume release data@w1",
        "volumes().release");

    user.volumes().release("data@w1");
    settle();
    assertThat(hosts("db")).hasSize(1);
  }

  @Test
  void aServiceThatWasRenamedInItsStacksFileNamesPrune() {
    String file = "{services: {%s: {image: db, volumes: ['data:/data']}}, volumes: {data: {}}}";
    user.stacks().deployText(file.formatted("db"), ComposeOptions.of("shop"));
    settle();

    user.stacks().deployText(file.formatted("pg"), ComposeOptions.of("shop"));
    settle();
    assertWaits("shop_pg", "task shop_db.1 runs the same server on volume shop_data", "PRUNE");

    user.services().remove("shop_db");
    settle();
    assertThat(hosts("shop_pg")).hasSize(1);
  }

  @Test
  void aConstraintThatExcludesTheVolumeIsAcceptedAndNamedAtOnce() {
    actAsOperator();
    createOn("w1", DB);

    user.services()
        .create(READER.withConstraint("node.role==worker").withConstraint("node.hostname==w2"));
    sim.pass(Duration.ofSeconds(1));

    assertWaits("reader", "volume data is on node w1", "w2 of service reader");
    assertThat(waits("reader").getFirst()).doesNotContain("node.role");
  }

  @Test
  void constraintsThatLeaveNoNodeForANewVolumeAreAllNamed() {
    actAsOperator();
    create(READER.withReplicas(0).withConstraint("node.hostname==w2"));

    user.services().create(DB.withConstraint("node.hostname==w1"));
    sim.pass(Duration.ofSeconds(1));

    assertWaits("db", "no node for volume data", "w1 of service db", "w2 of service reader");
  }

  @Test
  void theDoctorOfTheJavaApiReportsADatabaseWhoseVolumeIsMissing() {
    createOn("w1", DB);
    assertThat(sim.swarm().doctor().check()).allMatch(Diagnosis::isHealthy);

    rebootWithoutDisk();
    sim.pass(Duration.ofMinutes(10));

    assertThat(cluster.runtime("w1").running()).isZero();
    assertThat(doctor()).contains("task acme/db.1 waits: volume data is missing on node w1");
  }

  @ParameterizedTest
  @CsvSource({"drain, volume move", "disk, volumes().release", "replica, max_replicas_per_node"})
  void aWaitIsLoggedOnceWithItsRemedy(String cause, String remedy) {
    createOn("w1", DB);
    MissingDataLog leader = new MissingDataLog(cluster.view());
    cluster.supervision().onCommit(leader);
    try (LoggedWarnings log = new LoggedWarnings()) {
      switch (cause) {
        case "drain" -> set("w1", Node.Availability.DRAIN);
        case "disk" -> rebootWithoutDisk();
        default -> scale(2);
      }
      for (int i = 0; i < 3; i++) {
        settle();
        leader.runTimers(cluster.view());
      }

      assertThat(log.warnings())
          .filteredOn(line -> line.contains(" waits: "))
          .singleElement()
          .asString()
          .contains(remedy);
    }
  }

  @Test
  void theExplanationAndThePlanOfADrainNameTheTieToANode() {
    actAsOperator();
    createOn("w1", DB);

    assertThat(user.services().explain("db").toString()).contains("tied to node w1 by volume data");
    assertThat(user.nodes().planDrain("w1", Duration.ofMinutes(1)).toString())
        .contains("db.1", "volume data");
  }

  @Test
  void theRemedyForAVolumeWithoutARecordNamesNoRecord() {
    createOn("w1", mounting(APP, Mount.volume("log", "/log")));
    copyTo("w2");
    settle();

    create(mounting(DB, Mount.volume("log", "/log"), Mount.volume("data", "/data")));
    assertWaits(
        "db", "but volume data is on node w2", "swarm4j volume accept --scope acme data NODE");
    assertThat(doctor()).doesNotContain("data@w2");

    copyTo("w1");
    user.volumes().accept("data", "w1");
    settle();
    assertThat(hosts("db")).containsExactly("w1");
  }

  @Test
  void aMissingVolumeCanBeReleasedWhileAReaderAwaitsItsWriter() {
    createOn("w1", DB);
    Dependency db = new Dependency("db", Dependency.DependencyCondition.STARTED, false);
    create(READER.withTask(READER.task().withDependsOn(List.of(db))));
    cluster.runtime("w1").runningTasks().forEach(task -> cluster.crashTask(task, 1));
    disk("w1").clear();
    settle();

    user.volumes().release("data");
    settle();

    assertThat(hosts("reader")).hasSize(1).isEqualTo(hosts("db"));
  }

  @Test
  void aWaitingReplicaFollowsAnAcceptedCopyOnceItsConstraintIsRemoved() {
    actAsOperator();
    create(DB.withMode(new ServiceMode.Global()).withName("former"));
    user.services().remove("former");
    create(DB.withReplicas(2).withConstraint("node.hostname==w2"));
    user.volumes().accept("data", "w1");
    settle();
    assertWaits("db", "change the constraints");

    update("db", spec -> CarefulOperator.withPlacement(spec, _ -> Placement.ANYWHERE));

    assertThat(hosts("db")).containsExactlyInAnyOrder("w1", "w2");
  }

  @Test
  void aTaskWithSeveralNewVolumesNamesTheOneThatHasAFormerCopy() {
    createOn("w1", DB);
    user.services().remove("db");
    settle();
    user.volumes().release("data");
    set("m1", Node.Availability.PAUSE);
    set("w2", Node.Availability.PAUSE);

    create(mounting(DB, Mount.volume("log", "/log"), Mount.volume("data", "/data")));

    assertWaits("db", "swarm4j volume accept --scope acme data NODE");
  }

  @Test
  void aSupersededRecordWhoseVolumeWasNeverCreatedKeepsNoTaskAway() {
    cluster.runtime("w1").slowDown(Duration.ofHours(1));
    createOn("w1", DB);
    cluster.powerOff("w1", false);
    moveTo("w2");
    cluster.heal();
    scale(0);
    user.volumes().release("data@w2");
    set("m1", Node.Availability.PAUSE);

    scale(1);

    assertThat(hosts("db")).containsExactly("w1");
  }
}
