package io.swarm4j.internal.admission;

import static org.assertj.core.api.Assertions.assertThat;

import io.swarm4j.model.ServiceSpec;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;

class RestrictedFieldsTest {
  @Test
  void everyComponentOfEverySpecHasADecision() {
    List<String> components =
        FieldRules.paths().values().stream()
            .flatMap(List::stream)
            .map(FieldRules::key)
            .distinct()
            .toList();
    var decided = RestrictedFields.RULES.decided();

    assertThat(components.stream().filter(key -> !decided.contains(key)))
        .as("each component needs a rule in RestrictedFields; open it only if it is harmless")
        .isEmpty();
    assertThat(decided.stream().filter(key -> !components.contains(key)))
        .as("remove the rules of components that do not exist")
        .isEmpty();
  }

  @Test
  void aComponentWithoutADecisionMustNotBeSet() {
    List<String> refused = new ArrayList<>();

    new FieldRules<String>()
        .allow(ServiceSpec.class, "name mode endpoint")
        .check("", ServiceSpec.of("web", "a"), Set.of(), (path, value, why) -> refused.add(path));

    assertThat(refused).containsExactly("task", "mode.replicas", "endpoint.mode");
  }
}
