package io.swarm4j.server.internal;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.Map;
import org.junit.jupiter.api.Test;

class SecretArgumentTest {

  @Test
  void aDashStandsForTheVariable() {
    Map<String, String> environment = Map.of("SWARM_JOIN_TOKEN", "SWMTKN-1-a-b\n");

    assertThat(SecretArgument.read("-", "SWARM_JOIN_TOKEN", environment)).isEqualTo("SWMTKN-1-a-b");
    assertThat(SecretArgument.read("SWMTKN-1-c-d", "SWARM_JOIN_TOKEN", environment))
        .isEqualTo("SWMTKN-1-c-d");
  }

  @Test
  void aVariableThatIsNotSetIsNamed() {
    assertThatThrownBy(() -> SecretArgument.read("-", "SWARM_UNLOCK_KEY", Map.of()))
        .hasMessageContaining("SWARM_UNLOCK_KEY, which is not set; set it");
  }
}
