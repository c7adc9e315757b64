package io.swarm4j.examples;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.swarm4j.Swarm;
import io.swarm4j.compose.ComposeFile;
import io.swarm4j.compose.ComposeOptions;
import io.swarm4j.compose.Stack;
import io.swarm4j.model.Affinity;
import io.swarm4j.model.ClusterSpec;
import io.swarm4j.model.Quota;
import io.swarm4j.model.ServiceSpec;
import io.swarm4j.model.Task;
import io.swarm4j.model.TopologyLimit;
import io.swarm4j.model.internal.PlacementLabels;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Runs the examples of docs/placement.md. */
@Timeout(60)
class PlacementTest {
  private static final Duration SOON = Duration.ofSeconds(20);

  @Test
  void theServiceOfTheComposeFileRuns() throws IOException {
    String page = Files.readString(Path.of("../docs/placement.md"));
    String file = page.substring(page.indexOf("```yaml") + 8, page.indexOf("```\n\nA service of"));
    Stack stack =
        ComposeFile.read(
            "placement.yml", file, ComposeOptions.builder("shop").strict(true).build());

    try (Swarm swarm = start("web", "cache", "batch")) {
      swarm.stacks().deploy(stack);

      for (String service : new String[] {"shop_web", "shop_cache", "shop_batch"}) {
        assertThat(swarm.services().await(service, SOON).isConverged()).isTrue();
      }
      assertThat(swarm.services().tasks("shop_web"))
          .extracting(Task::nodeId)
          .doesNotContain(swarm.services().tasks("shop_batch").get(0).nodeId());
    }
  }

  @Test
  void theServiceOfTheJavaApiRuns() {
    ServiceSpec web =
        ServiceSpec.of("web", "web")
            .withReplicas(4)
            .withConstraint("node.role==worker")
            .withAffinity(Affinity.near("cache").by("node.labels.zone"))
            .withAffinity(Affinity.apart("batch").wish(50))
            .withTopology(TopologyLimit.skew("node.labels.zone", 1))
            .withWish("node.labels.disk==ssd weight=20");

    assertThat(PlacementLabels.write(web.task().placement()))
        .containsEntry(PlacementLabels.NEAR, "cache by=node.labels.zone")
        .containsEntry(PlacementLabels.APART, "batch weight=50");
    try (Swarm swarm = start("web", "cache")) {
      swarm.services().create(web);
      swarm.services().create(ServiceSpec.of("cache", "cache").withReplicas(6));

      assertThat(swarm.services().await("web", SOON).isConverged()).isTrue();
    }
  }

  @Test
  void aQuotaLimitsTheServicesOfAStack() {
    ClusterSpec limited =
        ClusterSpec.DEFAULT.withQuotas(
            List.of(
                Quota.ofStack("shop").withTasks(20).withCpus(8).withMemory(16L << 30).withPorts(2),
                new Quota("team", "blue", 50, 0, 0, 0)));

    try (Swarm swarm = Swarm.builder().cluster(limited).network(false).start()) {
      ServiceSpec web = ServiceSpec.of("web", "web").withReplicas(21);
      assertThatThrownBy(
              () -> swarm.services().create(web.withLabels(Map.of(Quota.NAMESPACE, "shop"))))
          .hasMessageContaining("at most 20 tasks");
    }
  }

  private static Swarm start(String... images) {
    Swarm.Builder builder = Swarm.builder().workers(6).network(false);
    for (String image : images) {
      builder.image(image, task -> task.awaitStop());
    }
    Swarm swarm = builder.start();
    for (int i = 1; i <= 6; i++) {
      Map<String, String> labels = Map.of("zone", i % 2 == 0 ? "a" : "b");
      swarm.nodes().update("w" + i, node -> node.withLabels(labels));
    }
    return swarm;
  }
}
