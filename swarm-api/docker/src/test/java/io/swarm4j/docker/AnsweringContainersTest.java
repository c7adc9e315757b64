package io.swarm4j.docker;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.swarm4j.Swarm;
import io.swarm4j.model.HealthCheck;
import io.swarm4j.model.Mount;
import io.swarm4j.model.RestartPolicy.RestartCondition;
import io.swarm4j.model.ServiceSpec;
import io.swarm4j.model.TaskState;
import io.swarm4j.testing.DockerHosts;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Checks when the wait for a container of {@code docker()} ends, and what its exception says. */
@Tag("integration")
@Timeout(180)
class AnsweringContainersTest {
  @RegisterExtension static final DockerHosts HOSTS = DockerHosts.own(1);

  private static final Duration LIMIT = Duration.ofSeconds(90);
  private static final String HELPER = "swarm4j.helper-image";

  private Swarm swarm;

  @BeforeEach
  void open() {
    System.setProperty(HELPER, HOSTS.helperImage(HOSTS.host(0)));
    EngineAddress engine = EngineAddress.of(HOSTS.host(0).uri());
    swarm =
        Swarm.builder()
            .runtime(DockerRuntime.factory(docker -> docker.engine(engine).pull(PullPolicy.NEVER)))
            .start();
  }

  @AfterEach
  void close() {
    swarm.close();
    System.clearProperty(HELPER);
  }

  /** Returns a service that publishes port 80, and runs a command when a file appears. */
  private static ServiceSpec onSignal(String command) {
    return ServiceSpec.of("web", "swarm4j/base")
        .withArgs("sh", "-c", "until [ -e /tmp/go ]; do sleep 0.1; done; " + command)
        .withStopGrace(Duration.ZERO)
        .withPort(0, 80);
  }

  /** Deploys a service, and waits until it would have converged without the probes. */
  private CompletableFuture<?> deploy(ServiceSpec service, Duration limit) {
    swarm.services().apply(service);
    assertThat(
            swarm.await(
                view -> view.tasks().stream().anyMatch(task -> task.state() == TaskState.RUNNING),
                LIMIT))
        .isTrue();
    CompletableFuture<?> wait =
        swarm.services().awaitConvergedAsync("web", limit).toCompletableFuture();
    assertThat(swarm.services().await("web", Duration.ofSeconds(2)).isConverged())
        .as("a closed port causes no timeout")
        .isTrue();
    return wait;
  }

  private void signal() {
    var _ = swarm.tasks().exec("web.1", List.of("touch", "/tmp/go"), LIMIT);
  }

  @Test
  void theWaitLastsUntilTheContainerListens() {
    CompletableFuture<?> wait = deploy(onSignal("exec httpd -f -p 80"), LIMIT);
    assertThat(wait).isNotDone();

    signal();

    assertThat(wait).succeedsWithin(LIMIT);
  }

  @Test
  void aDisabledHealthCheckSkipsThePort() {
    assertThat(deploy(onSignal("true").withHealthCheck(HealthCheck.DISABLED), LIMIT))
        .succeedsWithin(Duration.ofSeconds(20));
  }

  @Test
  void aContainerThatCrashesBeforeItListensCausesNoTimeout() {
    try (Warnings log = new Warnings()) {
      CompletableFuture<?> wait = deploy(onSignal("exit 3"), Duration.ofSeconds(6));

      signal();

      assertThat(wait).succeedsWithin(LIMIT);
      assertThat(log.containing("non-zero exit (3)")).hasSize(1);
    }
  }

  @Test
  void theExceptionNamesAMissingFolderARelativeSourceAndAMissingProgram() {
    ServiceSpec once = onSignal("true").withRestart(RestartCondition.NONE);
    swarm
        .services()
        .apply(once.withName("folder").withMount(Mount.bind("/no/such/place", "/data")));
    swarm.services().apply(once.withName("relative").withMount(Mount.bind("html", "/data")));
    swarm.services().apply(once.withName("program").withArgs("ngnix", "private-argument"));

    assertThatThrownBy(() -> swarm.services().awaitConverged("folder", LIMIT))
        .hasMessageContaining("/no/such/place");
    assertThatThrownBy(() -> swarm.services().awaitConverged("relative", LIMIT))
        .hasMessageContainingAll("'html'", "toAbsolutePath");
    assertThatThrownBy(() -> swarm.services().awaitConverged("program", LIMIT))
        .hasMessageContaining("ngnix");
    assertThat(swarm.services().explain("folder").toString()).doesNotContain("/no/such/place");
  }
}
