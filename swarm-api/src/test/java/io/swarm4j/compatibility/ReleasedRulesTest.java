package io.swarm4j.compatibility;

import static org.assertj.core.api.Assertions.assertThat;

import io.swarm4j.HistoryEntry;
import io.swarm4j.Swarm;
import io.swarm4j.model.Affinity;
import io.swarm4j.model.Node.Availability;
import io.swarm4j.model.Quota;
import io.swarm4j.model.ServiceSpec;
import io.swarm4j.model.TopologyLimit;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.Parameter;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Checks that the data of feature level 2 can be opened as each release stored it. This covers
 * placement rules, quotas, drains and the history.
 */
@ParameterizedClass
@MethodSource("io.swarm4j.compatibility.Released#sinceLevel2")
@Tag("slow")
class ReleasedRulesTest {
  private static final ServiceSpec WEB =
      ServiceSpec.of("web", "web")
          .withConstraint("node.role==worker")
          .withAffinity(Affinity.apart("batch").wish(50))
          .withTopology(TopologyLimit.skew("node.labels.zone", 1))
          .withWish("node.labels.disk==ssd weight=20")
          .withPriority(10);

  @Parameter Released released;

  @ParameterizedTest
  @ValueSource(ints = {1, 3})
  void rulesQuotasAndTheirHistoryAreKept(int managers, @TempDir Path directory) throws Exception {
    released.unpack("rules-" + managers, directory);
    try (Swarm swarm =
        Swarm.builder()
            .name("rules")
            .managers(managers)
            .workers(3)
            .dataDirectory(directory)
            .image("web", task -> task.awaitStop())
            .start()) {
      assertThat(swarm.view().cluster().spec().quotas())
          .containsExactly(Quota.ofStack("shop").withTasks(20).withPorts(2));
      assertThat(swarm.services().get("web").spec().task().placement())
          .isEqualTo(WEB.task().placement());
      assertThat(swarm.services().await("web", Duration.ofSeconds(60), Duration.ZERO).isConverged())
          .isTrue();
      assertThat(swarm.nodes().get("w1").spec().availability()).isEqualTo(Availability.DRAIN);
      assertThat(actors(swarm.history().ofService("web"))).contains("deployer");
      assertThat(actors(swarm.history().ofNode("w1"))).contains("operator");
      assertThat(swarm.history().at(swarm.history().firstRevision()).services()).isEmpty();
    }
  }

  private static String actors(List<HistoryEntry> entries) {
    return entries.stream().map(HistoryEntry::actor).toList().toString();
  }
}
