package io.swarm4j.compose;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.swarm4j.internal.DockerReading;
import io.swarm4j.model.NetworkAttachmentSpec;
import io.swarm4j.model.PortSpec;
import io.swarm4j.model.ServiceSpec;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Checks how a file for Compose is read for a swarm with {@code docker()}. */
class DockerReadingTest {
  private static final ComposeOptions OPTIONS =
      ComposeOptions.builder("shop").meaning(ComposeOptions.Meaning.COMPOSE).build();

  @TempDir Path folder;

  private Stack read(String text) throws IOException {
    return ComposeFile.read(Files.writeString(folder.resolve("compose.yml"), text), OPTIONS);
  }

  private Stack web(String keys) throws IOException {
    return read("services: {web: {image: app, " + keys + "}}");
  }

  private static Stack forDocker(Stack stack) {
    return DockerReading.of(stack).get().orElseThrow();
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "restart: always, ports: ['8080:80', '127.0.0.1:81:81']",
        "volumes: ['./uploads:/uploads', /cache]",
        "build: ., pull_policy: always",
        "pull_policy: missing, shm_size: '${UNSET:-}', platform: '${UNSET:-}'"
      })
  void fileWhoseKeysChangeNoContainerHasTheSameSpecs(String keys) throws IOException {
    Stack stack = web(keys);

    assertThat(forDocker(stack).services()).isEqualTo(stack.services());
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "shm_size: 1g",
        "platform: linux/amd64",
        "security_opt: [no-new-privileges]",
        "network_mode: none"
      })
  void otherSwarmsStillDropAKeyThatTakesEffect(String key) throws IOException {
    Stack stack = web(key);

    assertThat(stack.services()).isEqualTo(web("").services());
    assertThat(stack.warnings()).hasSize(1);
    assertThat(forDocker(stack).services()).isNotEqualTo(stack.services());
    assertThat(forDocker(stack).warnings()).isEmpty();
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '"',
      textBlock =
          """
          '80:80'                                           | []
          '0.0.0.0:80:80'                                   | [0.0.0.0]
          '[::]:80:80'                                      | [::]
          '0.0.0.0:80:80', '[::]:80:80'                     | [::]
          '127.0.0.1:80:80', '0.0.0.0:80:80'                | [0.0.0.0]
          {target: 80, published: 80, host_ip: '0.0.0.0'}   | [0.0.0.0]
          """)
  void explicitWildcardMeansAllAddresses(String ports, String bind) throws IOException {
    ServiceSpec spec = forDocker(web("ports: [" + ports + "]")).services().get(0);

    assertThat(spec.endpoint().ports())
        .singleElement()
        .extracting(PortSpec::bind)
        .hasToString(bind);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          shm_size: large               | large
          platform: not a platform      | linux/amd64
          build: {args: 3}              | expected a mapping
          build: {ssh: [default]}       | ssh
          network_mode: bridge          | only host, none and service:NAME work
          cpu_shares: 512               | the key cpus
          """)
  void keyThatCannotWorkGivesAWarning(String key, String remedy) throws IOException {
    assertThat(forDocker(web(key)).warnings()).singleElement().asString().contains(remedy);
  }

  @Test
  void securityOptionThatCannotBeAppliedIsAnErrorOnlyUnderDocker() throws IOException {
    Stack stack = web("security_opt: ['seccomp:missing.json']");

    assertThatThrownBy(() -> forDocker(stack))
        .isInstanceOf(ComposeException.class)
        .hasMessageContainingAll("security_opt[0]", "missing.json");
  }

  @Test
  void onlyRelativeSourcesAreCreated() throws IOException {
    Files.createDirectory(folder.resolve("part"));
    Files.writeString(
        folder.resolve("part/compose.yml"),
        "services: {db: {image: db, build: ., volumes: ['./rows:/rows', '/mnt/other:/other']}}");

    DockerReading reading =
        DockerReading.of(
            read(
                """
                include: [part/compose.yml]
                services:
                  web:
                    image: app
                    volumes:
                      - ./short:/a
                      - /mnt/disk:/b
                      - {type: bind, source: long, target: /c}
                      - {type: bind, source: ./kept, target: /d, bind: {create_host_path: false}}
                """));

    assertThat(reading.folders().stream().map(Path::of))
        .containsExactlyInAnyOrder(
            folder.resolve("short"), folder.resolve("long"), folder.resolve("part/rows"));
    assertThat(reading.images().get("shop_db").build().context())
        .isEqualTo(folder.resolve("part").toString());
  }

  @Test
  void defaultNameOfABuiltImageIsNeverPulled() throws IOException {
    Stack stack = read("services: {web: {build: ., pull_policy: always}}");

    assertThat(DockerReading.of(stack).images().get("shop_web").mayPull()).isFalse();
  }

  @Test
  void sidecarFollowsItsOwnerToTheHostNetwork() throws IOException {
    Stack stack =
        read(
            "services: {a: {image: a, network_mode: host}, b: {image: b, network_mode: 'service:a'}}");

    assertThat(forDocker(stack).services())
        .extracting(spec -> spec.task().networks())
        .containsOnly(List.of(NetworkAttachmentSpec.of("host")));
  }
}
