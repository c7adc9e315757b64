package io.swarm4j.examples;

import static org.assertj.core.api.Assertions.assertThat;

import io.swarm4j.Swarm;
import io.swarm4j.model.Node;
import io.swarm4j.model.ServiceSpec;
import io.swarm4j.scheduler.Filter;
import io.swarm4j.scheduler.PlacementOptions;
import java.time.Duration;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Runs the code examples of docs/extending.md. */
@Timeout(60)
class ExtendingTest {

  static final class LicenceFilter implements Filter {
    @Override
    public String name() {
      return "licence";
    }

    @Override
    public boolean appliesTo(ServiceSpec spec) {
      return spec.labels().containsKey("licence");
    }

    @Override
    public boolean accepts(ServiceSpec spec, Node node) {
      return spec.labels().get("licence").equals(node.spec().labels().get("licence"));
    }
  }

  @Test
  void aFilterAndAScorerChooseTheNode() {
    PlacementOptions placement =
        PlacementOptions.builder()
            .filter(new LicenceFilter())
            .scorer((spec, usage) -> usage.freeMemoryBytes(), 1)
            .build();
    try (Swarm swarm =
        Swarm.builder()
            .workers(2)
            .network(false)
            .placement(placement)
            .image("report", task -> task.awaitStop())
            .start()) {
      swarm.nodes().update("w2", node -> node.withLabels(Map.of("licence", "pdf")));
      swarm
          .services()
          .create(ServiceSpec.of("report", "report").withLabels(Map.of("licence", "pdf")));

      assertThat(swarm.services().await("report", Duration.ofSeconds(20)).isConverged()).isTrue();
      assertThat(swarm.services().tasks("report").get(0).nodeId())
          .isEqualTo(swarm.nodes().get("w2").id());

      swarm
          .services()
          .create(ServiceSpec.of("chart", "report").withLabels(Map.of("licence", "cad")));
      assertThat(swarm.services().await("chart", Duration.ofMillis(500)))
          .asString()
          .contains("licence not satisfied on 3 nodes");
    }
  }
}
