package io.swarm4j.internal.admission;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.swarm4j.model.Placement;
import io.swarm4j.model.ServiceSpec;
import io.swarm4j.model.internal.PlacementLabels;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class SpecLimitsTest {

  private static String names(String prefix) {
    return IntStream.range(0, 10_000).mapToObj(i -> prefix + i).collect(Collectors.joining(", "));
  }

  @Test
  void aStoredSpecBeyondALimitCanBeReadAndChangedButNotGrow() {
    Map<String, String> labels =
        Map.of(PlacementLabels.NEAR, names("near"), PlacementLabels.APART, names("apart"));
    Placement placement = PlacementLabels.read(Placement.ANYWHERE, labels);
    ServiceSpec web = ServiceSpec.of("web", "nginx");
    ServiceSpec stored = web.withTask(web.task().withPlacement(placement));

    assertThat(PlacementLabels.write(placement)).isEqualTo(labels);
    assertThatCode(() -> SpecLimits.check(stored.withReplicas(3), stored))
        .doesNotThrowAnyException();
    assertThatThrownBy(() -> SpecLimits.check(stored.withConstraint("node.role==worker"), stored))
        .hasMessageContaining("20001 placement rules");
  }
}
