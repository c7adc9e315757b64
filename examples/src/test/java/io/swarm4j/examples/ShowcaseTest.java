package io.swarm4j.examples;

import static org.assertj.core.api.Assertions.assertThat;

import io.swarm4j.Swarm;
import io.swarm4j.compose.ComposeFile;
import io.swarm4j.compose.ComposeOptions;
import io.swarm4j.examples.terminal.PlainProgress;
import io.swarm4j.model.RestartPolicy;
import io.swarm4j.model.ServiceSpec;
import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Tests the output that a user sees after starting a stack file. */
@Timeout(60)
class ShowcaseTest {
  private final ByteArrayOutputStream output = new ByteArrayOutputStream();
  private final PrintStream out = new PrintStream(output, true, StandardCharsets.UTF_8);
  private final Swarm swarm =
      Swarm.builder().name("shown").image("example/clock", task -> task.awaitStop()).start();

  @AfterEach
  void close() {
    swarm.close();
  }

  private List<String> lines() {
    return output.toString(StandardCharsets.UTF_8).lines().toList();
  }

  @Test
  void everyServiceHasASentenceAndEveryWarningALine() {
    String file =
        """
        services:
          clock: {image: "example/clock", container_name: clock}
          bell: {image: "example/bell:2", deploy: {restart_policy: {condition: none}}}
        networks:
          default: {ipam: {config: [{subnet: 10.9.8.0/24}]}}
        """;

    new Showcase(out, new Apis.Endpoints(null, null), null)
        .deploy(swarm, ComposeFile.read("tower.yml", file, ComposeOptions.of("tower")));

    assertThat(lines())
        .filteredOn(line -> line.startsWith("warning: "))
        .satisfiesExactly(
            line -> assertThat(line).startsWith("warning: tower.yml:2:35: services.clock."),
            line -> assertThat(line).contains("tower_default", "10.9.8.0/24"));
    assertThat(lines())
        .contains("clock: 1 of 1 running")
        .filteredOn(line -> line.startsWith("bell: "))
        .singleElement()
        .asString()
        .endsWith("no such image: example/bell:2; to run container images, add --runtime docker");
  }

  @Test
  void aReasonThatComesAgainAndAgainIsCounted() throws Exception {
    RestartPolicy often =
        RestartPolicy.builder().delay(Duration.ofMillis(1)).maxAttempts(11).build();
    ServiceSpec bell = ServiceSpec.of("bell", "example/bell:2");

    try (AutoCloseable progress = PlainProgress.of(swarm, out)) {
      swarm.services().create(bell.withTask(bell.task().withRestart(often)));
      assertThat(swarm.services().await("bell", Duration.ofSeconds(40)).isConverged()).isFalse();
    }

    assertThat(lines())
        .filteredOn(line -> line.contains("no such image"))
        .satisfiesExactly(
            first -> assertThat(first).contains("bell.1").endsWith("no such image: example/bell:2"),
            again -> assertThat(again).endsWith("bell: 10 times: no such image: example/bell:2"));
  }
}
