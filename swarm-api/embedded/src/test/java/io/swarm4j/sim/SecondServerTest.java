package io.swarm4j.sim;

import static org.assertj.core.api.Assertions.assertThat;

import io.swarm4j.agent.internal.VolumeSharing;
import io.swarm4j.model.Mount;
import io.swarm4j.model.Node;
import io.swarm4j.model.ServiceMode;
import io.swarm4j.model.ServiceSpec;
import io.swarm4j.model.TaskId;
import io.swarm4j.model.UpdatePolicy;
import io.swarm4j.model.UpdatePolicy.UpdateOrder;
import io.swarm4j.model.UpdateStatus;
import io.swarm4j.model.internal.FenceLabels;
import io.swarm4j.volume.internal.ServerClaims;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Checks that a server never runs twice on its data, and that other sharing needs no label. */
@Tag("slow")
class SecondServerTest extends VolumeFixture {

  @ParameterizedTest
  @CsvSource({"db, 1", "app, 2"})
  void aStartFirstUpdateStopsOnlyAServerFirst(String image, int running) {
    createOn(
        "w1",
        DB.withImage(image)
            .withUpdate(UpdatePolicy.builder().order(UpdateOrder.START_FIRST).build()));

    user.services().update("db", spec -> spec.withImage(image + ":2"));
    sim.pass(Duration.ofSeconds(4));
    assertThat(cluster.runtime("w1").running()).isEqualTo(running);

    settle();
    assertThat(hosts("db")).containsExactly("w1");
    assertThat(user.services().get("db").updateStatus().state())
        .isEqualTo(UpdateStatus.State.COMPLETED);
  }

  @Test
  void aWithdrawnServerOnAFolderGetsItsGracePeriod() {
    actAsOperator();
    ConfirmedRows rows = new ConfirmedRows(sim, user);
    createOn("w1", mounting(DB, FOLDER));
    cluster.network().partition(List.of("w1"), List.of("m1"));
    settle();
    user.services().remove("db");
    create(mounting(DB, FOLDER));

    cluster.network().heal();
    settle();

    assertThat(rows.flaws).isEmpty();
    assertThat(hosts("db")).containsExactly("w1");
  }

  @ParameterizedTest
  @ValueSource(strings = {"volume", "folder", "share"})
  void onlyOneOfTwoReplicasThatStartTogetherRuns(String storage) {
    actAsOperator();
    ConfirmedRows rows = new ConfirmedRows(sim, user);

    createOn("w1", on(storage).withReplicas(2));
    assertWaits("db", "runs the same server on");
    crash("db");

    assertThat(hosts("db")).hasSize(1);
    assertThat(rows.flaws).isEmpty();
  }

  private static ServiceSpec on(String storage) {
    return switch (storage) {
      case "folder" -> mounting(DB, FOLDER);
      case "share" -> mounting(DB, SHARE);
      default -> DB;
    };
  }

  @ParameterizedTest
  @ValueSource(strings = {"volume", "folder", "share"})
  void aRenamedDatabaseStartsWhenTheFormerServiceHasStopped(String storage) {
    actAsOperator();
    ConfirmedRows rows = new ConfirmedRows(sim, user);
    createOn("w1", on(storage));

    create(on(storage).withName("pg"));
    assertWaits("pg", "task db.1 runs the same server", "docker service rm db");

    user.services().remove("db");
    settle();
    assertThat(hosts("pg")).hasSize(1);
    assertThat(rows.flaws).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(strings = {"return", "removal"})
  void theSuccessorOnAShareWaitsForANodeThatIsCutOff(String end) {
    actAsOperator();
    ConfirmedRows rows = new ConfirmedRows(sim, user);
    createOn("w1", mounting(DB, SHARE));

    cluster.network().partition(List.of("w1"), List.of("m1"));
    sim.pass(Duration.ofMinutes(5));
    cluster.deposeLeader();
    settle();
    assertWaits(
        "db",
        "may still run on volume data, on node w1",
        "docker node rm --force w1",
        "single-writer");

    if (end.equals("return")) {
      cluster.network().heal();
      settle();
    } else {
      removeNode("w1");
    }
    assertThat(hosts("db")).hasSize(1);
    assertThat(rows.flaws).isEmpty();
  }

  @Test
  void aSingleWriterFailsOverWithoutAnOperator() {
    actAsOperator();
    createOn("w1", mounting(DB, SHARE).withLabel(FenceLabels.SINGLE_WRITER, "/data"));

    cluster.powerOff("w1", false);
    sim.pass(Duration.ofMinutes(3));

    assertThat(hosts("db")).hasSize(1).doesNotContain("w1");
  }

  @ParameterizedTest
  @CsvSource({"-c, 0", "/usr/bin/db, 0", "dump, 1"})
  void theFirstArgumentDecidesWhetherAProgramIsTheServer(String argument, int running) {
    createOn("w1", DB);

    create(DB.withName("other").withArgs(argument));

    assertThat(hosts("other")).hasSize(running);
  }

  @ParameterizedTest
  @ValueSource(strings = {"undeclared folder", "read-only", "multi-writer", "own names"})
  void replicasRunTogetherUnlessTheyShareAServersData(String kind) {
    ServiceSpec spec =
        switch (kind) {
          case "undeclared folder" -> mounting(DB, Mount.volume("data", "/uploads"));
          case "read-only" -> mounting(DB, READ);
          case "multi-writer" -> DB.withLabel(VolumeSharing.LABEL, "true");
          default -> mounting(DB, Mount.volume("data-{{.Task.Slot}}", "/data"));
        };

    create(spec.withReplicas(3));

    assertThat(hosts("db")).hasSize(3);
    assertThat(doctor()).isEmpty();
  }

  @Test
  void aMountAboveTheDeclaredPathIsAServersData() {
    NODES.forEach(
        node -> cluster.runtime(node).behave("db", SLOW.withVolumes(List.of("/data/base"))));

    create(DB.withReplicas(2));

    assertWaits("db", "runs the same server on volume data");
  }

  @Test
  void multiWriterDoesNotLetATaskLeaveItsVolume() {
    createOn("w1", DB.withLabel(VolumeSharing.LABEL, "true"));

    set("w1", Node.Availability.DRAIN);
    settle();

    assertWaits("db", "volume data of db.1 is on node w1");
  }

  @Test
  void serversOfDifferentScopesDoNotWaitForEachOther() {
    createOn("w1", DB);
    actAsOperator();

    createOn("w1", DB);

    assertThat(cluster.runtime("w1").running()).isEqualTo(2);
  }

  @ParameterizedTest
  @CsvSource({"scale, 1", "remove, 1", "update, 2"})
  void aRepeatedJobWaitsOnlyForAWriterWhoseServiceHasGivenTheVolumeUp(String change, int running) {
    createOn("w1", DB);
    user.services().create(JOB);
    assertThat(runJob()).containsExactly("w1");
    switch (change) {
      case "scale" -> user.services().scale("db", 0);
      case "remove" -> user.services().remove("db");
      default -> user.services().update("db", spec -> spec.withImage("db:2"));
    }

    user.jobs().run("job", Map.of());
    sim.pass(Duration.ofSeconds(4));
    assertThat(cluster.runtime("w1").running()).isEqualTo(running);
    sim.pass(Duration.ofSeconds(6));
    assertThat(hosts("job")).containsExactly("w1");
  }

  @ParameterizedTest
  @ValueSource(strings = {"label", "own names"})
  void replicasThatAlreadyShareAServersDataKeepRunningAndPauseTheirUpdate(String remedy) {
    createOn("w1", DB.withReplicas(2).withLabel(VolumeSharing.LABEL, "true"));
    List<TaskId> running = cluster.runtime("w1").runningTasks();
    update("db", spec -> spec.withLabels(Map.of()));
    // The nodes of an upgraded swarm adopt such containers, for which the leader has no claims.
    cluster.kill("w1");
    cluster.join(
        cluster.submit(tx -> {
          running.forEach(task -> ServerClaims.end(tx, task));
          return null;
        }));
    cluster.powerOn("w1");
    settle();
    assertReported("db", "the tasks db.", "run the same server on volume data");

    update("db", spec -> spec.withImage("db:2"));
    assertThat(cluster.runtime("w1").runningTasks()).hasSize(2).isEqualTo(running);
    UpdateStatus paused = user.services().get("db").updateStatus();
    assertThat(paused.state()).isEqualTo(UpdateStatus.State.PAUSED);
    assertThat(paused.message()).contains("would wait for another replica", VolumeSharing.LABEL);

    update(
        "db",
        spec ->
            remedy.equals("label")
                ? spec.withLabel(VolumeSharing.LABEL, "true")
                : mounting(spec, Mount.volume("data-{{.Task.Slot}}", "/data")));
    assertThat(user.services().get("db").updateStatus().state())
        .isEqualTo(UpdateStatus.State.COMPLETED);
    assertThat(hosts("db")).hasSize(2);
    assertThat(doctor()).isEmpty();
  }

  @Test
  void aServerThatHasWaitedForItsRivalChecksItsVolumeAgain() {
    createOn("w1", DB);
    create(DB.withName("pg"));

    cluster.crashTask(user.tasks().get("db.1").id(), 1);
    disk("w1").clear();
    settle();

    assertThat(disk("w1")).isEmpty();
    assertWaits("pg", "volume data is missing on node w1");
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aServerWithARecordForEachNodeWaitsOnlyOnTheNodeOfItsRival(boolean isGlobal) {
    createOn("w1", DB);
    ServiceSpec pg = DB.withName("pg");

    create(isGlobal ? pg.withMode(new ServiceMode.Global()) : onePerNode(pg).withReplicas(3));
    assertWaits("pg", "task db.1 runs the same server");

    user.services().remove("db");
    settle();
    assertThat(hosts("pg")).containsExactlyInAnyOrderElementsOf(NODES);
  }

  @Test
  void aStartFirstMoveOfAServerOnAShareStopsFirst() {
    actAsOperator();
    ConfirmedRows rows = new ConfirmedRows(sim, user);
    createOn(
        "w1",
        mounting(DB, SHARE)
            .withUpdate(UpdatePolicy.builder().order(UpdateOrder.START_FIRST).build()));

    set("w1", Node.Availability.DRAIN);
    settle();

    assertThat(hosts("db")).hasSize(1).doesNotContain("w1");
    assertThat(rows.flaws).isEmpty();
  }

  @Test
  void aReplicaThatHasWaitedForAnotherServiceDoesNotWaitForItsOwnUpdate() {
    set("m1", Node.Availability.PAUSE);
    ServiceSpec db = onePerNode(DB).withReplicas(2);
    create(db.withName("former"));
    create(db);
    String first = cluster.machineOf(user.tasks().get("db.1").nodeId());
    cluster.runtime(first).slowDown(Duration.ofHours(1));
    update("db", spec -> spec.withImage("db:2"));

    user.services().remove("former");
    settle();

    assertThat(hosts("db")).hasSize(1).doesNotContain(first);
  }

  @Test
  void aWaitingReplicaKeepsItsRecordWhenItsMachineJoinsAgain() {
    createOn("w1", DB.withImage("app").withReplicas(2));
    scale(0);
    update("db", spec -> spec.withImage("db").withReplicas(2));

    join("w1", removeNode("w1"));

    assertThat(hosts("db")).containsExactly("w1");
    assertThat(user.volumes().get("data").claims()).hasSize(2);
  }
}
