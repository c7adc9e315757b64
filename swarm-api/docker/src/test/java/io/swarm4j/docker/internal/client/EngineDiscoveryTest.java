package io.swarm4j.docker.internal.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.swarm4j.docker.EngineAddress;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.Properties;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class EngineDiscoveryTest {
  @TempDir Path home;
  private final Map<String, String> environment = new HashMap<>();

  private EngineAddress find() {
    Properties properties = new Properties();
    properties.setProperty("user.home", home.toString());
    return new EngineDiscovery(properties, environment).find();
  }

  private void write(String file, String text) throws IOException {
    Files.createDirectories(home.resolve(file).getParent());
    Files.writeString(home.resolve(file), text);
  }

  @Test
  void eachSettingOverridesTheOnesBeforeIt() throws IOException {
    write(".docker/config.json", "{\"currentContext\": \"colima\"}");
    write(
        ".docker/contexts/meta/f24fd3749c1368328e2b149bec149cb6795619f244c5b584e844961215dadd16/meta.json",
        "{\"Endpoints\": {\"docker\": {\"Host\": \"unix:///context.sock\"}}}");
    assertThat(find()).hasToString("unix:///context.sock");

    write(".testcontainers.properties", "docker.host=unix:///file.sock");
    assertThat(find()).hasToString("unix:///file.sock");

    environment.put("DOCKER_HOST", "npipe:////./pipe/docker_engine");
    assertThat(Transports.isPipe(find())).isTrue();

    write(".testcontainers.properties", "tc.host=tcp://127.0.0.1:4000");
    assertThat(find()).isEqualTo(EngineAddress.of("tcp://127.0.0.1:4000"));
  }

  @Test
  void certificatesAreUsedOnlyWithVerification() {
    environment.putAll(Map.of("DOCKER_HOST", "tcp://127.0.0.1:2376", "DOCKER_CERT_PATH", "certs"));
    assertThat(find().certificates()).isNull();

    environment.put("DOCKER_TLS_VERIFY", "1");
    assertThat(find().certificates()).isEqualTo(Path.of("certs"));
  }

  @Test
  void anUnsupportedAddressIsNamedWithTheSupportedForms() {
    environment.put("DOCKER_HOST", "ssh://build");
    assertThatThrownBy(this::find).hasMessageContainingAll("ssh://build", "tcp://host:port");
  }
}
