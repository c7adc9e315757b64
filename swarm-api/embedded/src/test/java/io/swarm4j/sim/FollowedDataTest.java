package io.swarm4j.sim;

import static org.assertj.core.api.Assertions.assertThat;

import io.swarm4j.Swarm;
import io.swarm4j.compose.ComposeOptions;
import io.swarm4j.model.Node.Availability;
import io.swarm4j.model.ServiceMode;
import io.swarm4j.model.ServiceSpec;
import io.swarm4j.model.Task;
import io.swarm4j.model.TaskState;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Checks that readers and jobs follow the service that writes, without any new wait. */
@Tag("slow")
class FollowedDataTest extends VolumeFixture {
  @ParameterizedTest
  @CsvSource({
    "requires, running",
    "prefers, running",
    "requires, scaled",
    "prefers, removed",
    "requires, removed"
  })
  void followersUseTheSlotThatTheWriterHasOrHadLast(String policy, String writer) {
    keepOnlySecondSlot(DB);
    if (writer.equals("scaled")) {
      scale(0);
    } else if (writer.equals("removed")) {
      user.services().remove("db");
    }
    user.services().create(with(policy, READER.withReplicas(3)));
    user.services().create(with(policy, JOB));
    settle();

    assertThat(hosts("reader")).containsExactly("w2", "w2", "w2");
    assertThat(user.services().explain("reader").problems()).isEmpty();
    assertThat(List.of(runJob(), runJob())).containsOnly(List.of("w2"));
  }

  @ParameterizedTest
  @CsvSource({
    "requires, alpha, 1",
    "prefers, alpha, 1",
    "requires, zeta, 1",
    "requires, alpha, 2",
    "prefers, zeta, 2"
  })
  void theReadersOfAStackStartBesideTheirWriter(String policy, String reader, int writers) {

    user.stacks()
        .deployText(
            """
            x-policy: &policy {swarm4j.moves.local-data: %s}
            services:
              %s: {image: web, volumes: ["data:/data:ro"], deploy: {replicas: 4, labels: *policy}}
              db: {image: db, volumes: ["data:/data"], deploy: {replicas: %s, labels: *policy}}
            volumes: {data: {}}
            """
                .formatted(policy, reader, writers),
            ComposeOptions.of("shop"));
    settle();

    assertThat(hosts("shop_db")).hasSize(writers).doesNotHaveDuplicates();
    assertThat(hosts("shop_" + reader)).hasSize(4).hasSameElementsAs(hosts("shop_db"));
  }

  @ParameterizedTest
  @CsvSource({
    "requires, limit",
    "prefers, limit",
    "requires, paused",
    "requires, down",
    "prefers, down"
  })
  void aFurtherReplicaStartsElsewhereAndIsReportedIfTheWritersNodeCannotTakeIt(
      String policy, String obstacle) {
    createOn("w1", DB);
    ServiceSpec spec = with(policy, READER);
    user.services()
        .create(
            obstacle.equals("limit")
                ? spec.withTask(
                    spec.task().withPlacement(spec.task().placement().withMaxReplicasPerNode(1)))
                : spec);
    settle();
    if (obstacle.equals("paused")) {
      set("w1", Availability.PAUSE);
    }
    scale("reader", 2);
    if (obstacle.equals("down")) {
      assertThat(hosts("reader")).containsExactly("w1", "w1");
      cluster.powerOff("w1", false);
      settle();
    }

    Task second = user.tasks().get("reader.2");
    assertThat(second.state()).isEqualTo(TaskState.RUNNING);
    assertThat(cluster.machineOf(second.nodeId())).isNotEqualTo("w1");
    assertThat(hosts("reader"))
        .hasSize(policy.equals("requires") && obstacle.equals("down") ? 1 : 2);

    cluster.heal();
    set("w1", Availability.ACTIVE);
    settle();
    assertThat(user.tasks().get("reader.2").id()).isEqualTo(second.id());
    crash("reader");
    assertThat(hosts("reader")).hasSize(2);
  }

  @Test
  void aReaderThatWaitsForARemovedSlotJoinsTheSlotThatIsLeft() {
    createOn("w1", DB);
    user.services().create(READER);
    set("m1", Availability.PAUSE);
    scale(2);
    cluster.powerOff("w1", false);
    settle();
    assertThat(hosts("reader")).isEmpty();

    scale(1);

    assertThat(hosts("reader")).containsExactly("w2");
  }

  @Test
  void aReaderDoesNotLeaveOneVolumeToFollowAnother() {
    createOn("w1", DB);
    createOn(
        "w2", ServiceSpec.of("reader", "reader").withVolume("cache", "/cache").withReplicas(2));
    user.services().scale("reader", 0);
    user.services().update("reader", spec -> spec.withMount(READ).withReplicas(2));
    settle();
    assertThat(hosts("reader")).containsExactly("w2");
    assertThat(user.tasks().get("reader.2").state()).isEqualTo(TaskState.RUNNING);
  }

  @Test
  void globalServicesNeitherFollowNorAreReported() {
    createOn("w1", DB);
    user.services().create(READER.withMode(new ServiceMode.Global()));
    settle();
    assertThat(hosts("reader")).hasSameElementsAs(NODES);
  }

  @ParameterizedTest
  @CsvSource({"started away, w1", "ran first, w2", "constrained, w2"})
  void aJobsCopyYieldsOnlyIfTheJobStartedAwayAndMayMove(String history, String expected) {
    Swarm operator = sim.swarm();
    ServiceSpec db = with("requires", DB.withConstraint("node.hostname==w1"));
    set("m1", Availability.PAUSE);
    if (!history.equals("ran first")) {
      operator.services().create(db);
      settle();
    }
    set("w1", Availability.PAUSE);
    operator
        .services()
        .create(history.equals("constrained") ? JOB.withConstraint("node.hostname==w2") : JOB);
    operator.jobs().run("job", Map.of());
    settle();
    set("w1", Availability.ACTIVE);
    operator.services().apply(history.equals("ran first") ? preferring(db) : db);
    settle();

    for (int run = 0; run < 2; run++) {
      int iteration = operator.jobs().run("job", Map.of()).iteration();
      settle();
      assertThat(operator.services().tasks("job"))
          .filteredOn(task -> task.iteration() == iteration)
          .map(task -> task.state() + " " + cluster.machineOf(task.nodeId()))
          .containsExactly("COMPLETE " + expected);
    }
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

  @Test
  void aJobDoesNotKeepAnOutdatedCopyCurrentForARecreatedWriter() {
    createOn("w1", DB);
    user.services().create(JOB);
    runJob();
    user.services().remove("db");
    createOn("w2", preferring(DB.withName("renamed")));
    assertThat(runJob()).containsExactly("w1");
    user.services().remove("renamed");
    user.services().create(DB);
    settle();

    assertThat(hosts("db")).isEmpty();
    assertThat(doctor()).contains("on node w1 is outdated");
  }
}
