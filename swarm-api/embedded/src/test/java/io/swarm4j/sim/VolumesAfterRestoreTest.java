package io.swarm4j.sim;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.swarm4j.model.Node;
import io.swarm4j.model.PermissionDeniedException;
import io.swarm4j.model.TaskId;
import io.swarm4j.store.View;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Checks that no task starts with local data after a restore until an operator has confirmed it.
 */
class VolumesAfterRestoreTest extends VolumeFixture {
  /** Returns a backup in which w1 is down, and the database has yet to get a node. */
  private View backUpBeforeTheFirstStart() {
    cluster.powerOff("w1", false);
    set("m1", Node.Availability.PAUSE);
    set("w2", Node.Availability.PAUSE);
    settle();
    user.services().create(DB);
    View backup = cluster.view();
    cluster.powerOn("w1");
    settle();
    assertThat(hosts("db")).containsExactly("w1");
    return backup;
  }

  @ParameterizedTest
  @ValueSource(ints = {0, 2_000, 7_999, 8_000, 8_001, 12_000})
  void aTaskThatIsPendingInTheBackupNeverRunsBesideItself(int millisUntilAssigned) {
    ConfirmedRows rows = new ConfirmedRows(sim, user);
    View backup = backUpBeforeTheFirstStart();
    rows.tick();
    // The task stays pending until the confirmation, so w1 begins to stop its container.
    cluster.power().restore(backup);
    assertThat(sim.swarm().await(view -> isReady(view, "w1"), Duration.ofSeconds(20))).isTrue();
    sim.pass(Duration.ofMillis(millisUntilAssigned));
    confirmRestore();

    assertThat(rows.flaws).isEmpty();
    assertThat(hosts("db")).containsExactly("w1");
    assertThat(rows.running("w1")).hasSize(1);
  }

  private static boolean isReady(View view, String hostname) {
    return view.nodes().stream()
        .anyMatch(node ->
            node.hostname().equals(hostname) && node.status().state() == Node.NodeState.READY);
  }

  @Test
  void theCheckNamesDataThatWasCreatedAfterTheBackupOfAReleasedVolume() {
    createOn("w1", DB);
    scale(0);
    user.volumes().release("data");
    View backup = cluster.view();
    set("m1", Node.Availability.PAUSE);
    scale(1);

    restore(backup);

    assertThat(sim.swarm().volumes().checkRestore())
        .contains("node w2 has a copy of volume acme/data, which is not recorded");
  }

  @Test
  void theCheckNamesEachRecordedFolder() {
    actAsOperator();
    createOn("w1", mounting(DB, FOLDER));

    restore(cluster.view());

    assertThat(user.volumes().checkRestore())
        .singleElement()
        .asString()
        .startsWith("folder /srv/data is recorded on node w1");
  }

  @Test
  void aDatabaseDoesNotStartOnAnOutdatedCopyWhileTheNewerOneIsOff() {
    createOn("w1", DB);
    View backup = cluster.view();
    cluster.powerOff("w1", false);
    moveTo("w2");
    cluster.powerOff("w2", false);

    cluster.power().restore(backup);
    cluster.powerOn("w1");
    sim.pass(Duration.ofMinutes(6));
    assertWaits("db", "the swarm was restored", "confirm-restore", "confirmRestore()");
    assertThat(sim.swarm().volumes().checkRestore())
        .containsExactly("node w2 has not reported, and may have newer data");

    cluster.powerOn("w2");
    settle();
    assertThat(sim.swarm().volumes().checkRestore())
        .containsExactly(
            "node w2 has a further copy of volume acme/data, which is recorded on node w1");

    user.volumes().accept("data", "w2");
    settle();
    assertThat(hosts("db")).isEmpty();
    confirmRestore();
    assertThat(hosts("db")).containsExactly("w2");
    assertThat(doctor()).isEmpty();
  }

  @Test
  void runningContainersContinueButTheirSuccessorsWaitEvenUnderANewLeader() {
    createOn("w1", DB);
    List<TaskId> running = cluster.runtime("w1").runningTasks();

    restore(cluster.view());
    assertThat(cluster.runtime("w1").runningTasks()).isEqualTo(running);
    assertThat(sim.swarm().volumes().checkRestore()).isEmpty();
    assertThat(doctor()).contains("the swarm was restored");

    cluster.deposeLeader();
    crash("db");
    assertWaits("db", "the swarm was restored");
    confirmRestore();
    assertThat(hosts("db")).containsExactly("w1");
  }

  @ParameterizedTest
  @CsvSource({"new volume, 0", "cache, 0", "folder, 0", "share, 0", "no data, 1"})
  void onlyTasksWithDataWaitForTheConfirmation(String kind, int running) {
    actAsOperator();
    restore(cluster.view());

    create(
        switch (kind) {
          case "new volume" -> DB;
          case "cache" -> preferring(DB);
          case "folder" -> mounting(DB, FOLDER);
          case "share" -> mounting(DB, SHARE);
          default -> mounting(DB);
        });
    assertThat(hosts("db")).hasSize(running);

    confirmRestore();
    assertThat(hosts("db")).hasSize(1);
  }

  @Test
  void aDatabaseFindsTheVolumeThatItCreatedAfterTheBackup() {
    View backup = backUpBeforeTheFirstStart();

    restore(backup);
    set("w2", Node.Availability.ACTIVE);
    confirmRestore();

    assertThat(hosts("db")).containsExactly("w1");
    assertThat(disk("w2")).isEmpty();
  }

  @Test
  void aSecondRestoreNeedsAnotherConfirmation() {
    createOn("w1", DB);
    restore(cluster.view());
    confirmRestore();

    restore(cluster.view());
    crash("db");

    assertWaits("db", "the swarm was restored");
  }

  @Test
  void aTenantCannotCheckOrConfirmARestore() {
    restore(cluster.view());

    assertThatThrownBy(user.volumes()::checkRestore).isInstanceOf(PermissionDeniedException.class);
    assertThatThrownBy(user.volumes()::confirmRestore)
        .isInstanceOf(PermissionDeniedException.class);
  }

  /** Returns a backup without the database, which then runs on a share on w1. */
  private View backUpBeforeAServerOnAShare() {
    actAsOperator();
    View backup = cluster.view();
    createOn("w1", mounting(DB, SHARE));
    return backup;
  }

  private void createServerOnAShareBeside(String node) {
    set(node, Node.Availability.PAUSE);
    create(mounting(DB, SHARE));
  }

  @Test
  void aServerOnAShareWaitsUntilAnotherNodeHasStoppedAContainerThatTheBackupLacks() {
    View backup = backUpBeforeAServerOnAShare();
    ConfirmedRows rows = new ConfirmedRows(sim, user);

    cluster.power().restore(backup);
    assertThat(sim.swarm().await(view -> isReady(view, "w1"), Duration.ofSeconds(20))).isTrue();
    sim.pass(Duration.ofSeconds(6));
    assertThat(user.volumes().checkRestore())
        .containsExactly("node w1 has not reported, and may have newer data");
    user.volumes().confirmRestore();
    createServerOnAShareBeside("w1");

    assertThat(rows.flaws).isEmpty();
    assertThat(hosts("db")).hasSize(1);
  }

  @ParameterizedTest
  @ValueSource(strings = {"return", "removal"})
  void aServerOnAShareWaitsForANodeThatIsCutOffDuringARestore(String end) {
    View backup = backUpBeforeAServerOnAShare();
    ConfirmedRows rows = new ConfirmedRows(sim, user);
    cluster.network().partition(List.of("w1"), List.of("m1"));

    restore(backup);
    confirmRestore();
    createServerOnAShareBeside("w1");
    assertWaits("db", "node w1 has not reported", "docker node rm --force w1");

    if (end.equals("return")) {
      cluster.network().heal();
      settle();
    } else {
      removeNode("w1");
    }
    assertThat(rows.flaws).isEmpty();
    assertThat(hosts("db")).hasSize(1);
  }

  @ParameterizedTest
  @ValueSource(strings = {"volume", "folder"})
  void aServerWaitsForAContainerThatTheBackupLacks(String storage) {
    actAsOperator();
    ConfirmedRows rows = new ConfirmedRows(sim, user);
    createOn("w1", storage.equals("folder") ? mounting(DB, FOLDER) : DB);
    View backup = cluster.view();
    crash("db");

    cluster.power().restore(backup);
    assertThat(sim.swarm().await(view -> isReady(view, "w1"), Duration.ofSeconds(20))).isTrue();
    sim.pass(Duration.ofSeconds(4));
    confirmRestore();

    assertThat(rows.flaws).isEmpty();
    assertThat(hosts("db")).containsExactly("w1");
  }
}
