package io.swarm4j.sim;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.swarm4j.agent.internal.RecordedVolumes;
import io.swarm4j.compose.ComposeOptions;
import io.swarm4j.model.Mount;
import io.swarm4j.model.Node;
import io.swarm4j.model.NotFoundException;
import io.swarm4j.model.Quota;
import io.swarm4j.model.ServiceMode;
import io.swarm4j.model.ServiceSpec;
import io.swarm4j.model.TaskId;
import io.swarm4j.model.UnavailableException;
import io.swarm4j.model.UpdatePolicy;
import io.swarm4j.model.UpdatePolicy.UpdateOrder;
import io.swarm4j.model.Volume;
import io.swarm4j.store.View;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Checks on simulated disks that a tenant's database starts on its own data, or waits and says why.
 */
@Tag("slow")
class VolumeDataTest extends VolumeFixture {

  @ParameterizedTest
  @ValueSource(strings = {"disk", "release", "delete", "prefers"})
  void theSameTaskWaitsForAMissingVolumeUntilARemedyIsApplied(String remedy) {
    createOn("w1", DB);
    rebootWithoutDisk();
    TaskId waiting = user.tasks().get("db.1").id();
    cluster.deposeLeader();
    settle();
    assertWaits(
        "db", "volume data is missing on node w1", "docker volume rm data@w1", "volumes().release");
    assertThat(disk("w1")).isEmpty();

    switch (remedy) {
      case "disk" -> copyTo("w1");
      case "release" -> user.volumes().release("data");
      case "delete" -> user.volumes().delete("data");
      default -> user.services().update("db", VolumeDataTest::preferring);
    }
    settle();

    assertThat(cluster.runtime("w1").runningTasks()).containsExactly(waiting);
    assertThat(disk("w1")).containsKey(data);
    assertThat(doctor()).isEmpty();
  }

  @Test
  void aGlobalTaskWaitsOnlyOnTheNodeThatLacksItsVolume() {
    user.services().create(DB.withMode(new ServiceMode.Global()));
    settle();
    rebootWithoutDisk();
    assertThat(hosts("db")).containsExactlyInAnyOrder("m1", "w2");
  }

  @Test
  void aFirstStartThatNeverCreatedItsVolumeIsRepeated() {
    cluster.runtime("w1").failStarts(1);
    createOn("w1", DB);
    assertThat(disk("w1")).isEmpty();
    cluster.heal();
    settle();
    sim.pass(Duration.ofMinutes(10)); // The failures have lengthened the restart delay.

    assertThat(hosts("db")).hasSize(1);
  }

  @ParameterizedTest
  @CsvSource({"tmpfs, tmpfs", "nfs, :/export", "ext4, /dev/sdb"})
  void aVolumeWithADeviceIsCreatedAgain(String type, String device) {
    sim.swarm()
        .services()
        .create(
            ServiceSpec.of("db", "db")
                .withConstraint("node.hostname==w1")
                .withMount(
                    Mount.volume("data", "/data")
                        .withDriverOptions(Map.of("type", type, "device", device))));
    settle();
    rebootWithoutDisk();
    assertThat(cluster.runtime("w1").running()).isOne();
  }

  @Test
  void acceptingMovesAWaitingTaskAndKeepsTheOtherCopyUntilItIsRemoved() {
    createOn("w1", DB);
    cluster.powerOff("w1", false);
    settle();
    copyTo("w2");

    user.volumes().accept("data", "w2");
    cluster.heal();
    settle();

    assertThat(hosts("db")).containsExactly("w2");
    assertThat(doctor()).isEmpty();
    assertThat(user.volumes().list())
        .map(Volume::qualifiedName)
        .containsExactly("data@w1", "data@w2");
    assertThat(disk("w1").remove(data)).isNotNull();
    settle();
    assertThat(user.volumes().list()).map(Volume::qualifiedName).containsExactly("data@w2");
  }

  @Test
  void acceptingIsRefusedUnlessTheNodeConfirmsTheCopyAndNoTaskUsesAnother() {
    copyTo("w2");
    createOn("w1", DB);
    assertThatThrownBy(() -> user.volumes().accept("data", "w2"))
        .hasMessageContaining("in use by db.1");
    scale(0);
    List<Volume> before = user.volumes().list();
    disk("w2").clear();

    assertThatThrownBy(() -> user.volumes().accept("data", "w2"))
        .isInstanceOf(NotFoundException.class)
        .hasMessageContaining("node w2 has no volume data");
    assertThatThrownBy(() -> user.volumes().accept("data", "w9"))
        .isInstanceOf(NotFoundException.class);
    assertThatThrownBy(() -> sim.swarm().volumes().accept("data", "w1"))
        .isInstanceOf(NotFoundException.class);
    copyTo("w2");
    cluster.powerOff("w2", false);
    assertThatThrownBy(() -> user.volumes().accept("data", "w2"))
        .isInstanceOf(UnavailableException.class)
        .hasMessageContaining("has not confirmed");
    assertThat(user.volumes().list()).isEqualTo(before);
  }

  @Test
  void acceptingDoesNotMixTheVolumesOfReplicas() {
    sim.swarm().nodes().availability("m1", Node.Availability.PAUSE);
    user.services().create(onePerNode(DB).withReplicas(2));
    settle();
    scale(0);
    copyTo("m1");

    assertThatThrownBy(() -> user.volumes().accept("data", "m1"))
        .hasMessageContaining("data@w1, data@w2");
    assertThatThrownBy(() -> user.volumes().accept("data@w1", "w2"))
        .hasMessageContaining("holds the data of db.");
    user.volumes().accept("data@w1", "m1");
    assertThat(user.volumes().list())
        .map(volume -> volume.claims().size())
        .containsExactly(1, 0, 1);
  }

  @Test
  void aStackThatArrivesServiceByServiceKeepsItsVolumesTogether() {
    for (ServiceSpec spec :
        List.of(
            DB,
            ServiceSpec.of("web", "web").withVolume("uploads", "/up"),
            APP.withName("backup").withVolume("uploads", "/up"))) {
      user.services()
          .create(
              spec.withLabel(Quota.NAMESPACE, "shop").withLabel("com.docker.stack.image", "image"));
      sim.pass(Duration.ofSeconds(2));
    }
    sim.pass(Duration.ofSeconds(3));
    assertThat(hosts("backup")).hasSize(1).isEqualTo(hosts("db")).isEqualTo(hosts("web"));
  }

  @ParameterizedTest
  @CsvSource({"node.role==worker, false", "node.hostname==w1, true"})
  void aStackGoesWhereAllConstraintsHoldOrWaits(String constraint, boolean waits) {
    String file =
        """
        services:
          db: {image: db, volumes: ["data:/data"], deploy: {placement: {constraints: [%s]}}}
          web: {image: web, volumes: ["up:/up"], deploy: {placement: {constraints: [node.hostname==w2]}}}
          zip: {image: zip, volumes: ["data:/data:ro", "up:/up:ro"]}
        volumes: {data: {}, up: {}}
        """
            .formatted(constraint);
    sim.swarm().stacks().deployText(file, ComposeOptions.of("shop"));
    settle();
    assertThat(doctor().contains("no node for volume")).isEqualTo(waits);
    assertThat(cluster.runtime("w2").running() == 3).isEqualTo(!waits);
  }

  @ParameterizedTest
  @CsvSource({"successor, 1", "reader, 2", "start-first, 1", "sharing, 2"})
  void onlyASuccessorWaitsForAStoppingWriter(String kind, int running) {
    createOn("w1", DB.withImage("app"));
    if (kind.equals("sharing")) {
      user.services().update("db", spec -> spec.withImage("app:2"));
    } else {
      user.services().remove("db");
    }
    user.services()
        .create(
            ServiceSpec.of("next", "app")
                .withMount(Mount.volume("data", "/data").withReadOnly(kind.equals("reader")))
                .withUpdate(
                    UpdatePolicy.builder()
                        .order(
                            kind.equals("start-first")
                                ? UpdateOrder.START_FIRST
                                : UpdateOrder.STOP_FIRST)
                        .build()));
    sim.pass(Duration.ofSeconds(4));
    assertThat(cluster.runtime("w1").running()).isEqualTo(running);
    sim.pass(Duration.ofSeconds(6));
    assertThat(hosts("next")).containsExactly("w1");
  }

  @ParameterizedTest
  @ValueSource(strings = {"partition", "partition and update", "scale", "update", "restore"})
  void aSlotsFormerTaskStopsGracefullyBeforeTheNextOneStarts(String cause) {
    ConfirmedRows rows = new ConfirmedRows(sim, user);
    createOn("w1", DB);
    rows.tick();
    View backup = cluster.view();
    if (cause.startsWith("partition")) {
      cluster.network().partition(List.of("w1"), List.of("m1"));
      settle();
    }
    if (cause.equals("scale")) {
      user.services().scale("db", 0);
      sim.pass(Duration.ofSeconds(1));
      user.services().scale("db", 1);
    } else if (!cause.equals("partition")) {
      user.services().update("db", spec -> spec.withImage("db:2"));
    }
    cluster.network().heal();
    settle();
    if (cause.equals("restore")) {
      restore(backup);
      confirmRestore();
    }
    assertThat(rows.flaws).isEmpty();
    assertThat(rows.startsOnData).isPositive();
    assertThat(hosts("db")).containsExactly("w1");
  }

  @Test
  void aVolumeIsDeletedOnlyAfterItsWithdrawnWriterHasStopped() {
    createOn("w1", DB);
    cluster.network().partition(List.of("w1"), List.of("m1"));
    settle();
    user.services().remove("db");
    settle();
    user.volumes().delete("data");

    cluster.network().heal();
    for (int second = 0; second < 60 && disk("w1").containsKey(data); second++) {
      sim.pass(Duration.ofSeconds(1));
    }

    assertThat(disk("w1")).isEmpty();
    assertThat(cluster.runtime("w1").running()).isZero();
  }

  @Test
  void theChecksOfAnOlderVolumeBeginWithTheMigrationWhichStopsNoTask() {
    copyTo("w2");
    createOn("w1", DB);
    List<TaskId> running = cluster.runtime("w1").runningTasks();

    Level9.migrateFrom(sim);

    assertThat(cluster.runtime("w1").runningTasks()).hasSize(1).isEqualTo(running);
    rebootWithoutDisk();
    assertWaits("db", "is missing on node w1");
  }

  @Test
  void anIdleSwarmWritesNothingEvenWhileATaskWaits() {
    createOn("w1", DB);
    scale(2);
    rebootWithoutDisk();
    long revision = cluster.view().revision();
    sim.pass(Duration.ofMinutes(10));
    assertThat(cluster.view().revision()).isEqualTo(revision);
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void aWorkerKeepsRecordedVolumesFromAPrune(boolean required) {
    RecordedVolumes records = cluster.machine("w1").records;
    createOn("w1", required ? DB : preferring(DB));
    scale(0);
    assertThat(records.protects(data)).isTrue();
    user.services().remove("db");
    settle();
    assertThat(records.protects(data)).isTrue();
    user.volumes().release("data");
    settle();
    assertThat(records.protects(data)).isFalse();

    cluster.powerOff("m1", false);
    settle();
    assertThat(records.protects(data)).isTrue();
  }

  @Test
  void aTaskThatHasWaitedForItsPredecessorStillChecksItsVolumes() {
    createOn("w1", DB.withVolume("log", "/log"));
    update("db", spec -> mounting(spec, Mount.volume("data", "/data")));
    disk("w1").keySet().retainAll(Set.of(data));

    update("db", spec -> spec.withVolume("log", "/log"));

    assertWaits("db", "volume log is missing on node w1");
  }

  @Test
  void aCacheDoesNotCreateAVolumeAgainThatAnotherServiceRequires() {
    createOn("w1", DB);
    create(preferring(APP));

    rebootWithoutDisk();

    assertWaits("app", "volume data is missing on node w1");
    assertThat(disk("w1")).isEmpty();
  }
}
