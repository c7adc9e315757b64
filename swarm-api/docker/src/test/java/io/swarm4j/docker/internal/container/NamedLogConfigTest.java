package io.swarm4j.docker.internal.container;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.github.dockerjava.api.model.HostConfig;
import com.github.dockerjava.core.DockerClientConfig;
import io.swarm4j.model.TaskSpec.LogDriver;
import java.util.Map;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class NamedLogConfigTest {

  @ParameterizedTest
  @ValueSource(strings = {"local", "loki", "loki:latest", "grafana/loki-docker-driver:latest"})
  void theEngineGetsTheNameAsItIs(String name) {
    HostConfig host =
        HostConfig.newHostConfig()
            .withLogConfig(new NamedLogConfig(new LogDriver(name, Map.of("mode", "blocking"))));

    JsonNode sent = DockerClientConfig.getDefaultObjectMapper().valueToTree(host);

    assertThat(sent.path("LogConfig").size()).isEqualTo(2);
    assertThat(sent.at("/LogConfig/Type").asText()).isEqualTo(name);
    assertThat(sent.at("/LogConfig/Config/mode").asText()).isEqualTo("blocking");
  }
}
