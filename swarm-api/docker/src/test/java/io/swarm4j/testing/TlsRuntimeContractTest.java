package io.swarm4j.testing;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.swarm4j.agent.HealthCallback;
import io.swarm4j.agent.Runtime;
import io.swarm4j.docker.DockerRuntime;
import io.swarm4j.docker.DockerRuntimeContractTest;
import io.swarm4j.docker.EngineAddress;
import io.swarm4j.docker.TlsEngine;
import io.swarm4j.docker.internal.client.EngineConnection;
import io.swarm4j.model.ContainerSpec;
import io.swarm4j.time.Time;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/**
 * Runs the runtime contract tests for a server whose engine is reached by TLS. Such a server
 * refuses secrets and configs. This class is in the contract's package in order to replace their
 * tests.
 */
@Tag("integration")
@Tag("engines")
class TlsRuntimeContractTest extends RuntimeContract {
  @RegisterExtension static final TlsEngine ENGINE = new TlsEngine();

  private static final AtomicInteger COUNT = new AtomicInteger();

  @Override
  protected Runtime open(Time time, Path dir, Map<String, HealthCallback> callbacks) {
    DockerRuntime.Builder builder =
        DockerRuntime.builder(time, "tls-" + COUNT.incrementAndGet())
            .engine(ENGINE.overTls())
            .logRotation(LOG_BYTES / 2, 2);
    callbacks.forEach(builder::callback);
    return builder.build();
  }

  @Override
  protected ContainerSpec program(TestProgram program, String... args) {
    return ContainerSpec.of("swarm4j/base")
        .withCommand(DockerRuntimeContractTest.command(program))
        .withArgs(List.of(args));
  }

  @Override
  protected List<String> leftovers(Path directory) {
    return ENGINE
        .host()
        .docker("ps", "-aq", "--filter", "label=io.swarm4j.owner=tls-" + COUNT)
        .lines()
        .toList();
  }

  @Test
  @Override
  void secretIsReadableWithItsExactBytes() {
    assertThatThrownBy(super::secretIsReadableWithItsExactBytes)
        .hasMessageContaining("Unix socket");
  }

  @Test
  @Override
  void configIsReadableWithItsExactBytes() {
    assertThatThrownBy(super::configIsReadableWithItsExactBytes)
        .hasMessageContaining("Unix socket");
  }

  @Test
  @Override
  void longLineIsNotSplit() throws Exception {
    String line = "-" + "ä".repeat(20_000);

    assertThat(run(TestTask.of(program(TestProgram.ARGUMENTS, line))))
        .containsExactly("arg=" + line);
  }

  @Test
  void aRejectedClientCertificateHasItsOwnRemedy() throws Exception {
    TlsEngine.issue(dir, "127.0.0.1");
    Files.write(
        dir.resolve("ca.pem"),
        Files.readAllBytes(ENGINE.overTls().certificates().resolve("ca.pem")));

    assertThatThrownBy(() ->
            EngineConnection.open(
                new EngineAddress(ENGINE.overTls().uri(), dir), Duration.ofMinutes(1)))
        .hasMessageContainingAll("has rejected the client certificate in " + dir, "cert.pem")
        .hasMessageNotContaining("start the engine");
  }
}
