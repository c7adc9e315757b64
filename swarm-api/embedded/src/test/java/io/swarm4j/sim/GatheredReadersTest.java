package io.swarm4j.sim;

import static org.assertj.core.api.Assertions.assertThat;

import io.swarm4j.model.Node;
import io.swarm4j.model.Notice;
import io.swarm4j.model.Placement;
import io.swarm4j.model.ServiceMode;
import io.swarm4j.model.ServiceSpec;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Checks the notice about tasks that follow a writer although they ask to be spread. */
class GatheredReadersTest extends VolumeFixture {
  private static final Notice.Kind GATHERED = Notice.Kind.GATHERED_AT_WRITER;
  private static final ServiceSpec SPREAD = spread(READER.withReplicas(3), "zone");

  private static ServiceSpec placed(ServiceSpec spec, UnaryOperator<Placement> change) {
    return spec.withTask(spec.task().withPlacement(change.apply(spec.task().placement())));
  }

  private static ServiceSpec spread(ServiceSpec spec, String... labels) {
    List<Placement.SpreadPreference> preferences =
        Stream.of(labels).map(key -> new Placement.SpreadPreference("node.labels." + key)).toList();
    return placed(spec, placement -> placement.withPreferences(preferences));
  }

  @BeforeEach
  void createZonesAndWriter() {
    for (String node : NODES) {
      sim.swarm()
          .nodes()
          .update(node, spec -> spec.withLabels(Map.of("region", "eu", "zone", node)));
    }
    createOn("w1", DB);
  }

  @ParameterizedTest
  @ValueSource(strings = {"requires", "prefers"})
  void readersStayWithTheirWriterAndAreReported(String policy) {
    acme.services().create(with(policy, SPREAD));
    settle();

    assertThat(hosts("reader")).containsExactly("w1", "w1", "w1");
    assertNotice(
        GATHERED, "reader", "3 tasks run on node w1", "node.labels.zone", "max_replicas_per_node");
  }

  @Test
  void theRemedySpreadsTheReadersAndEndsTheNotice() {
    acme.services().create(SPREAD);
    settle();

    acme.services().update("reader", spec -> placed(spec, old -> old.withMaxReplicasPerNode(1)));
    settle();

    assertThat(hosts("reader")).containsExactlyInAnyOrderElementsOf(NODES);
    assertThat(notices(GATHERED)).isEmpty();
  }

  @Test
  void theNoticeNamesThePreferenceThatIsMissed() {
    acme.services().create(spread(SPREAD, "region", "zone"));
    settle();

    assertNotice(GATHERED, "reader", "spread over node.labels.zone");
  }

  @Test
  void theTasksOfAParallelJobAreReportedWhileTheyRun() {
    acme.services().create(spread(JOB.withMode(new ServiceMode.ReplicatedJob(3, 3)), "zone"));
    acme.jobs().run("job", Map.of());
    sim.pass(Duration.ofSeconds(10));

    assertNotice(GATHERED, "job", "3 tasks run on node w1");
    settle();
    assertThat(notices(GATHERED)).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "no preference",
        "one value",
        "one replica",
        "constrained",
        "paused",
        "three writers"
      })
  void readersThatCouldNotBeSpreadFurtherGetNoNotice(String why) {
    if (why.equals("paused")) {
      List.of("m1", "w2").forEach(node -> set(node, Node.Availability.PAUSE));
    } else if (why.equals("three writers")) {
      scale(3);
    }
    acme.services()
        .create(
            switch (why) {
              case "no preference" -> READER.withReplicas(3);
              case "one value" -> spread(SPREAD, "region");
              case "one replica" -> SPREAD.withReplicas(1);
              case "constrained" -> SPREAD.withConstraint("node.hostname==w1");
              default -> SPREAD;
            });
    settle();

    assertThat(hosts("reader")).isNotEmpty();
    assertThat(notices(GATHERED)).isEmpty();
  }
}
