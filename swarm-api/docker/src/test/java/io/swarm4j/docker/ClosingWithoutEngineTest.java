package io.swarm4j.docker;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import io.swarm4j.Swarm;
import io.swarm4j.model.ServiceSpec;
import io.swarm4j.testing.DockerHosts;
import io.swarm4j.testing.DockerHosts.EngineAction;
import io.swarm4j.testing.DockerHosts.Host;
import java.time.Duration;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.slf4j.LoggerFactory;

/**
 * Closes a swarm whose engine does not answer. The swarm's limit for its tasks is far longer than
 * the test's.
 */
@Tag("integration")
@Tag("engines")
@Timeout(value = 120, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class ClosingWithoutEngineTest {
  private static final Duration LONG = Duration.ofHours(1);

  @RegisterExtension static final DockerHosts HOSTS = DockerHosts.own(1);

  private final Host host = HOSTS.host(0);

  @ParameterizedTest
  @CsvSource({"docker, FREEZE", "docker, KILL", "containers, FREEZE", "kernel, FREEZE"})
  void closingGivesUpAndNamesTheContainersThatMayRemain(String kind, EngineAction fault) {
    Logger logger = (Logger) LoggerFactory.getLogger("io.swarm4j");
    ListAppender<ILoggingEvent> log = new ListAppender<>();
    log.list = new CopyOnWriteArrayList<>();
    log.start();
    String image = HOSTS.helperImage(host);
    Swarm swarm = start(kind, image);
    swarm
        .services()
        .create(
            ServiceSpec.of(kind, image)
                .withReplicas(2)
                .withArgs("sleep", "3600")
                .withStopGrace(Duration.ZERO));
    swarm.services().awaitConverged(kind, LONG);

    HOSTS.engine(host, fault);
    logger.addAppender(log);
    try {

      swarm.close(LONG);

    } finally {
      logger.detachAppender(log);
      HOSTS.engine(host, fault == EngineAction.KILL ? EngineAction.START : EngineAction.THAW);
    }

    assertThat(log.list.toString()).contains("may remain", kind + ".1.", kind + ".2.");
  }

  private Swarm start(String kind, String image) {
    Swarm.Builder builder = Swarm.builder();
    return switch (kind) {
      case "docker" ->
          builder
              .workers(1)
              .runtime(DockerRuntime.factory(docker -> docker.engine(EngineAddress.of(host.uri()))))
              .start();
      case "kernel" -> builder.runtime("m1", HostRuntimes.on(host, host.address())).start();
      default -> {
        System.setProperty("DOCKER_HOST", host.uri());
        System.setProperty("swarm4j.helper-image", image);
        try {
          yield builder.containers().start();
        } finally {
          System.clearProperty("DOCKER_HOST");
          System.clearProperty("swarm4j.helper-image");
        }
      }
    };
  }
}
