package io.swarm4j.engine.internal.routes;

import static org.assertj.core.api.Assertions.assertThat;

import io.swarm4j.model.ScopePolicy;
import java.lang.reflect.RecordComponent;
import java.util.List;
import org.junit.jupiter.api.Test;

class PolicyTextTest {

  @Test
  void everyComponentOfAPolicyHasASettingThatIsReadAndShown() throws ReflectiveOperationException {
    List<String> settings =
        List.of(
            "ports=7000",
            "images=registry.example.com/",
            "nodes=node.role==worker",
            "constraints=node.role",
            "local-data=prefers",
            "await-removed-nodes=true",
            "check-images=true",
            "allowed-prefixes=10.1.0.0/16, fd00:1::/64",
            "unisolated-builds=15m");

    ScopePolicy policy = PolicyText.change(null, settings);

    for (RecordComponent component : ScopePolicy.class.getRecordComponents()) {
      assertThat(component.getAccessor().invoke(policy))
          .as("give ScopePolicy.%s a setting in PolicyText and in this test", component.getName())
          .isNotEqualTo(component.getAccessor().invoke(ScopePolicy.NONE));
    }
    assertThat(PolicyText.change(null, PolicyText.write(policy).lines().toList()))
        .isEqualTo(policy);
  }
}
