package io.swarm4j.docker.internal.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.swarm4j.docker.EngineAddress;
import java.io.IOException;
import java.net.StandardProtocolFamily;
import java.net.URI;
import java.net.UnixDomainSocketAddress;
import java.nio.channels.ServerSocketChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class EngineDiscoveryTest {
  @TempDir Path home;
  private final Map<String, String> environment = new HashMap<>();

  private EngineAddress find() {
    return discovery().find();
  }

  private EngineDiscovery discovery() {
    Properties properties = new Properties();
    properties.setProperty("user.home", home.toString());
    return new EngineDiscovery(properties, environment);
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
  void theEngineOfTheCliIgnoresTheSettingsOfTestcontainers() throws IOException {
    write(
        ".testcontainers.properties",
        "tc.host=tcp://127.0.0.1:4000\ndocker.host=unix:///file.sock");
    write(".docker/run/docker.sock", "");
    environment.put("TESTCONTAINERS_TC_HOST", "tcp://127.0.0.1:5000");
    assertThat(discovery().findAsCli()).isEqualTo(EngineAddress.LOCAL);

    write(".docker/config.json", "{\"currentContext\": \"colima\"}");
    write(
        ".docker/contexts/meta/f24fd3749c1368328e2b149bec149cb6795619f244c5b584e844961215dadd16/meta.json",
        "{\"Endpoints\": {\"docker\": {\"Host\": \"unix:///context.sock\"}}}");
    assertThat(discovery().findAsCli()).hasToString("unix:///context.sock");

    environment.putAll(Map.of("DOCKER_HOST", "tcp://127.0.0.1", "DOCKER_TLS_VERIFY", "1"));
    assertThat(discovery().findAsCli())
        .isEqualTo(new EngineAddress(URI.create("tcp://127.0.0.1:2376"), home.resolve(".docker")));
  }

  @Test
  void certificatesAreUsedOnlyWithVerification() {
    environment.putAll(Map.of("DOCKER_HOST", "tcp://127.0.0.1:2376", "DOCKER_CERT_PATH", "certs"));
    assertThat(find().certificates()).isNull();

    environment.put("DOCKER_TLS_VERIFY", "1");
    assertThat(find().certificates()).isEqualTo(Path.of("certs"));
  }

  @Test
  void anAddressWithoutAPortGetsTheDefaultPort() {
    environment.put("DOCKER_HOST", "tcp://127.0.0.1");
    assertThat(find().uri()).hasPort(2375);

    environment.put("DOCKER_TLS_VERIFY", "1");
    assertThat(find().uri()).hasPort(2376);
  }

  @Test
  void aSocketWithoutAnEngineIsNamedWithItsSettingAndTheRemedy() throws IOException {
    write("stale.sock", "");
    environment.put("DOCKER_HOST", "unix://" + home.resolve("stale.sock"));

    assertThatThrownBy(() -> discovery().connect(Duration.ofMinutes(1)))
        .hasMessageContainingAll("stale.sock", "DOCKER_HOST", "start the engine");
  }

  @Test
  void anUnsupportedAddressIsNamedWithTheSupportedForms() {
    environment.put("DOCKER_HOST", "ssh://build");
    assertThatThrownBy(this::find).hasMessageContainingAll("ssh://build", "tcp://host:port");
  }

  @ParameterizedTest
  @CsvSource({"https, UNRELATED", "tcp, DOCKER_TLS", "tcp, DOCKER_TLS_VERIFY"})
  void eachRequestForTlsNeedsCertificates(String scheme, String variable) {
    environment.putAll(Map.of("DOCKER_HOST", scheme + "://127.0.0.1:2376", variable, "1"));

    assertThatThrownBy(() -> find().tls())
        .hasMessageContainingAll("ca.pem is missing", "DOCKER_CERT_PATH");
  }

  @Test
  void aContextThatDoesNotExistIsAnError() {
    environment.put("DOCKER_CONTEXT", "builder");

    assertThatThrownBy(this::find).hasMessageContainingAll("'builder'", "docker context use");
  }

  @Test
  @DisabledOnOs(OS.WINDOWS)
  void aStaleSocketIsChosenOnlyIfNoOtherListens() throws IOException {
    List<Path> sockets = List.of(Files.createFile(home.resolve("stale")), home.resolve("live"));
    try (ServerSocketChannel engine = ServerSocketChannel.open(StandardProtocolFamily.UNIX)) {
      engine.bind(UnixDomainSocketAddress.of(sockets.get(1)));
      assertThat(EngineDiscovery.firstListening(sockets).toString()).endsWith("live");
    }
    assertThat(EngineDiscovery.firstListening(sockets).toString()).endsWith("stale");
  }

  @Test
  void theMirrorOfTestcontainersComesFromItsVariableOrItsFile() throws IOException {
    write(".testcontainers.properties", "hub.image.name.prefix=file.example/");
    assertThat(discovery().mirrorPrefix()).isEqualTo("file.example/");

    environment.put("TESTCONTAINERS_HUB_IMAGE_NAME_PREFIX", "variable.example/");
    assertThat(discovery().mirrorPrefix()).isEqualTo("variable.example/");
  }

  @Test
  void anEmptyConfigVariableCountsAsUnset(@TempDir Path user) throws IOException {
    Files.writeString(
        Files.createDirectory(user.resolve(".docker")).resolve("config.json"),
        "{\"currentContext\":\"builder\"}");
    Properties settings = new Properties();
    settings.setProperty("user.home", user.toString());

    assertThatThrownBy(new EngineDiscovery(settings, Map.of("DOCKER_CONFIG", ""))::find)
        .hasMessageContaining("context 'builder' does not exist in " + user);
  }

  @ParameterizedTest
  @CsvSource({
    "docker:2375,             tcp://docker:2375",
    "docker,                  tcp://docker:2375",
    "tcp://:2380,             tcp://localhost:2380",
    "tcp://[::1]/,            tcp://[::1]:2375",
    "http://proxy:80/engine,  tcp://proxy:80/engine",
    "unix:///my files/d.sock, unix:///my%20files/d.sock",
    "unix://,                 unix:///var/run/docker.sock"
  })
  void theShortFormsOfTheCliAreUnderstood(String given, String meant) {
    environment.put("DOCKER_HOST", given);

    assertThat(discovery().findAsCli()).hasToString(meant);
  }

  @ParameterizedTest
  @CsvSource({"/var/run/docker.sock", "ssh://me@build", "fd://", "tcp://docker:port"})
  void otherFormsAreRefusedWithTheRemedy(String given) {
    environment.put("DOCKER_HOST", given);

    assertThatThrownBy(discovery()::findAsCli).hasMessageContainingAll(given, "set DOCKER_HOST to");
  }

  @Test
  @DisabledOnOs(OS.WINDOWS)
  void theContextBelowTheHomeVariableIsUsedOnlyIfTheUsualSocketHasNoEngine() throws IOException {
    write("job/.docker/config.json", "{\"currentContext\": \"colima\"}");
    write(
        "job/.docker/contexts/meta/f24fd3749c1368328e2b149bec149cb6795619f244c5b584e844961215dadd16/meta.json",
        "{\"Endpoints\": {\"docker\": {\"Host\": \"unix:///context.sock\"}}}");
    environment.put("HOME", home.resolve("job").toString());
    EngineAddress usual = EngineAddress.of("unix://" + home.resolve("usual"));

    assertThat(discovery().contextOr(() -> usual)).hasToString("unix:///context.sock");
    try (ServerSocketChannel engine = ServerSocketChannel.open(StandardProtocolFamily.UNIX)) {
      engine.bind(UnixDomainSocketAddress.of(home.resolve("usual")));
      assertThat(discovery().contextOr(() -> usual)).isEqualTo(usual);
    }
    environment.put("DOCKER_CONFIG", home.resolve("other").toString());
    assertThat(discovery().contextOr(() -> usual)).isEqualTo(usual);
  }

  @Test
  void loginsComeFromTheHomeVariableOnlyIfItAloneHasAConfiguration() throws IOException {
    String job = home.resolve("job").toString();
    assertThat(StoredLogins.defaultFolder(home.toString(), job)).isEqualTo(home.resolve(".docker"));

    write("job/.docker/config.json", "{}");
    assertThat(StoredLogins.defaultFolder(home.toString(), job)).isEqualTo(Path.of(job, ".docker"));

    write(".docker/config.json", "{}");
    assertThat(StoredLogins.defaultFolder(home.toString(), job)).isEqualTo(home.resolve(".docker"));
  }
}
