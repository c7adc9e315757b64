package io.swarm4j.sim;

import static org.assertj.core.api.Assertions.assertThat;

import io.swarm4j.LoggedWarnings;
import io.swarm4j.internal.assembly.MissingDataLog;
import io.swarm4j.model.Node;
import io.swarm4j.model.NodeId;
import io.swarm4j.model.ServiceSpec;
import io.swarm4j.store.View;
import io.swarm4j.store.internal.OtherGroupCalls;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Checks that tasks find their data although the restored state is behind what the nodes know. */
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
  @ValueSource(ints = {0, 5, 20})
  void aRestoredSwarmWaitsForANodeThatWasDownAtTheBackup(int secondsAway) {
    View backup = backUpBeforeTheFirstStart();
    cluster.powerOff("w1", false);

    cluster.power().restore(backup);
    sim.pass(Duration.ofSeconds(3));
    set("w2", Node.Availability.ACTIVE);
    sim.pass(Duration.ofSeconds(secondsAway));
    cluster.powerOn("w1");
    settle();

    assertThat(hosts("db")).containsExactly("w1");

    assertThat(disk("w2")).isEmpty();
  }

  @Test
  void aRestoredSwarmWaitsLongerForSuchANodeWhileItCallsFromItsFormerGroup() {
    View backup = backUpBeforeTheFirstStart();
    NodeId holder = sim.swarm().nodes().get("w1").id();
    cluster.powerOff("w1", false);

    cluster.power().restore(backup);
    sim.pass(Duration.ofSeconds(3));
    set("w2", Node.Availability.ACTIVE);
    for (int second = 0; second < 55; second += 5) {
      OtherGroupCalls.report(cluster.machine("m1").manager.dispatcher(), holder);
      sim.pass(Duration.ofSeconds(5));
    }
    cluster.powerOn("w1");
    settle();

    assertThat(hosts("db")).containsExactly("w1");
  }

  @Test
  void aRestoredSwarmStopsWaitingForANodeThatStaysDown() {
    createOn("w1", DB);
    scale(0);
    cluster.powerOff("w2", false);
    settle();

    cluster.power().restore(cluster.view());
    sim.pass(Duration.ofSeconds(3));
    user.services().scale("db", 1);
    sim.pass(Duration.ofSeconds(35));

    assertThat(hosts("db")).containsExactly("w1");
  }

  @ParameterizedTest
  @ValueSource(ints = {0, 2_000, 7_999, 8_000, 8_001, 12_000})
  void aTaskThatIsPendingInTheBackupNeverRunsBesideItself(int millisUntilAssigned) {
    ConfirmedRows rows = new ConfirmedRows(sim, user);
    View backup = backUpBeforeTheFirstStart();
    rows.tick();
    cluster.powerOff("w2", false);

    // The task stays pending until w2 registers, so w1 begins to stop its container.
    cluster.power().restore(backup);
    assertThat(sim.swarm().await(view -> isReady(view, "w1"), Duration.ofSeconds(20))).isTrue();
    sim.pass(Duration.ofMillis(millisUntilAssigned));
    cluster.powerOn("w2");
    settle();

    assertThat(rows.flaws).isEmpty();
    assertThat(hosts("db")).containsExactly("w1");
    assertThat(rows.running("w1")).hasSize(1);
  }

  @Test
  void theCopyOfAServiceThatARestoreHasLostGetsANotice() {
    createOn("w1", preferring(DB));
    View backup = cluster.view();
    cluster.powerOff("w1", false);
    user.services().remove("db");
    createOn("w2", preferring(ServiceSpec.of("pg", "db").withVolume("data", "/data")));
    cluster.powerOff("w2", false);
    cluster.powerOn("w1");
    restore(backup);
    cluster.heal();
    settle();

    assertThat(hosts("db")).containsExactly("w1");
  }

  @ParameterizedTest
  @CsvSource({"w1, false", "w1, true", "w2, false", "w2, true"})
  void aCopyThatAJobHasCreatedAgainIsNotTakenForTheData(String registersLast, boolean jobInBackup) {
    createOn("w1", DB);
    user.services().create(preferring(JOB));
    if (jobInBackup) {
      runJob();
    }
    View backup = cluster.view();
    scale(0);
    user.volumes().delete("data@w1");
    set("m1", Node.Availability.PAUSE);
    set("w1", Node.Availability.PAUSE);
    scale(1);
    set("w2", Node.Availability.PAUSE);
    set("w1", Node.Availability.ACTIVE);
    assertThat(runJob()).containsExactly("w1");

    cluster.powerOff(registersLast, false);
    cluster.power().restore(backup);
    sim.pass(Duration.ofSeconds(8));
    cluster.powerOn(registersLast);
    settle();

    assertThat(hosts("db")).containsExactly("w2");
  }

  @ParameterizedTest
  @CsvSource({"w1, false", "w1, true", "w2, false", "w2, true"})
  void aJobThatHasMovedDoesNotOutdateTheDataOfARemovedService(String registersLast, boolean off) {
    createOn("w1", DB);
    user.services().create(preferring(JOB));
    runJob();
    createOn("w1", READER);
    user.services().remove("db");
    scale("reader", 0);
    View backup = cluster.view();
    set("m1", Node.Availability.PAUSE);
    set("w1", Node.Availability.DRAIN);
    if (off) {
      cluster.powerOff("w1", false);
    }
    assertThat(runJob()).containsExactly("w2");
    cluster.powerOn("w1");

    cluster.powerOff(registersLast, false);
    cluster.power().restore(backup);
    sim.pass(Duration.ofSeconds(8));
    cluster.powerOn(registersLast);
    settle();
    scale("reader", 1);

    assertThat(doctor()).doesNotContain("outdated");
    assertThat(hosts("reader")).containsExactly("w1");
  }

  @ParameterizedTest
  @ValueSource(strings = {"w1", "w2"})
  void aTaskThatRunsOnlyInTheBackupIsNotLoggedAsLackingItsData(String registersLast) {
    createOn("w1", DB);
    View backup = cluster.view();
    moveTo("w2");
    cluster.powerOff(registersLast, false);
    cluster.supervision().onCommit(new MissingDataLog());

    try (LoggedWarnings log = new LoggedWarnings()) {
      cluster.power().restore(backup);
      sim.pass(Duration.ofSeconds(8));
      cluster.powerOn(registersLast);
      settle();

      assertThat(hosts("db")).containsExactly("w2");
      assertThat(log.warnings()).noneMatch(line -> line.contains("without its data"));
    }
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
}
