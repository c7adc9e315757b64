package io.swarm4j.docker;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.swarm4j.Swarm;
import io.swarm4j.agent.ExecSpec;
import io.swarm4j.agent.ExecStreams;
import io.swarm4j.agent.Interaction;
import io.swarm4j.model.ServiceSpec;
import io.swarm4j.model.UnavailableException;
import io.swarm4j.testing.DockerHosts;
import io.swarm4j.testing.DockerHosts.Host;
import io.swarm4j.testing.Polling;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Checks which processes the timeout and the closing of a command stop. The witness is the engine's
 * list of processes.
 */
@Tag("integration")
class StoppedCommandsTest {
  private static final Duration LIMIT = Duration.ofSeconds(60);
  private static final Duration TIMEOUT = Duration.ofMillis(300);

  @RegisterExtension static final DockerHosts HOSTS = DockerHosts.shared(1);

  private static Swarm swarm;
  private final Host host = HOSTS.host(0);
  private String container;

  @BeforeAll
  static void startSwarm() {
    swarm =
        Swarm.builder()
            .runtime(
                DockerRuntime.factory(
                    docker -> docker.engine(EngineAddress.of(HOSTS.host(0).uri()))))
            .start();
  }

  @AfterAll
  static void closeSwarm() {
    swarm.close();
  }

  @BeforeEach
  void startTask() {
    String image = host.docker("image", "inspect", "-f", "{{.Id}}", "swarm4j/base");
    swarm
        .services()
        .apply(ServiceSpec.of("db", image).withArgs("sleep", "3600").withStopGrace(Duration.ZERO));
    swarm.services().awaitConverged("db", LIMIT);
    container = swarm.tasks().get("db.1").status().container().id();
  }

  @AfterEach
  void theTaskStillRuns() {
    assertThat(host.docker("top", container)).contains("sleep 3600");
  }

  private long sleepers() {
    return host.docker("top", container).lines().filter(line -> line.contains("sleep 777")).count();
  }

  static Stream<Arguments> families() {
    return Stream.of(
            "exec sleep 777",
            "sleep 777 | cat",
            "(sleep 777 &); sleep 777",
            "(busybox setsid sleep 777 &); sleep 777",
            "(env -i sleep 777 &); sleep 777",
            "exec env -i /bin/sleep 777",
            "while true; do sleep 777 & sleep 0.05; done")
        .flatMap(line -> Stream.of(Arguments.of(line, true), Arguments.of(line, false)));
  }

  @ParameterizedTest
  @MethodSource("families")
  void closingKillsTheCommandWithItsChildren(String line, boolean withShell) {
    // With a shell, the command's user kills the processes. Without one, this JVM does.
    ExecSpec spec = ExecSpec.of("busybox", "sh", "-c", line).withUser("1234");
    Interaction run = swarm.tasks().exec("db.1", spec, ExecStreams.none());
    Polling.until("the command's start", () -> sleepers() > 0);
    if (!withShell) {
      host.docker("exec", container, "mv", "/bin/sh", "/bin/gone");
    }

    run.close();

    Polling.until("the end of all processes", () -> sleepers() == 0);
    if (!withShell) {
      host.docker("exec", container, "mv", "/bin/gone", "/bin/sh");
    }
  }

  @Test
  void aTimeoutThrowsAfterTheCommandHasStopped() {
    assertThatThrownBy(
            () -> swarm.tasks().exec("db.1", List.of("sh", "-c", "sleep 777 | cat"), TIMEOUT))
        .isInstanceOf(UnavailableException.class)
        .hasMessageContainingAll("did not end within", "has been stopped");

    assertThat(sleepers()).isZero();
  }

  @Test
  void closingACommandThatHasEndedStopsNothing() {
    try (Interaction run =
        swarm
            .tasks()
            .exec(
                "db.1",
                ExecSpec.of("sh", "-c", "sleep 888 > /dev/null 2>&1 &"),
                ExecStreams.none())) {
      assertThat(run.exit()).succeedsWithin(LIMIT).isEqualTo(0);
    }

    Polling.throughout(
        Duration.ofSeconds(1),
        "the daemon runs",
        () -> host.docker("top", container).contains("sleep 888"));
  }

  @Test
  void aTimeoutSaysThatACommandMayStillRunIfNothingCanKillIt(@TempDir Path folder)
      throws IOException {
    try (EngineProxy proxy = new EngineProxy(folder.resolve("proxy.sock"), host.socket());
        Swarm behind =
            Swarm.builder()
                .runtime(DockerRuntime.factory(docker -> docker.engine(proxy.address())))
                .start()) {
      behind.services().create(swarm.services().get("db").spec());
      behind.services().awaitConverged("db", LIMIT);
      proxy.rule(request ->
          request.matches("GET .*/exec/.*")
              ? new EngineProxy.Fate.Refuse("out of order")
              : EngineProxy.Fate.PASS);

      assertThatThrownBy(
              () -> behind.tasks().exec("db.1", List.of("sleep", "777"), Duration.ofSeconds(2)))
          .isInstanceOf(UnavailableException.class)
          .hasMessageContainingAll("may still be running", "out of order");
    }
  }
}
