package io.swarm4j.docker.internal.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.swarm4j.agent.Container;
import io.swarm4j.docker.DockerRuntime;
import io.swarm4j.docker.EngineAddress;
import io.swarm4j.docker.internal.container.ContainerLabels;
import io.swarm4j.model.ContainerSpec;
import io.swarm4j.model.Ip;
import io.swarm4j.model.internal.GuestServices;
import io.swarm4j.testing.DockerHosts;
import io.swarm4j.testing.DockerHosts.Host;
import io.swarm4j.testing.ForwardingTime;
import io.swarm4j.testing.TestTask;
import io.swarm4j.time.Loop;
import io.swarm4j.time.Timer;
import io.swarm4j.time.internal.ForwardingLoop;
import java.time.Duration;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;

/**
 * Checks that the placeholder task for a standalone container waits for the container to be
 * created, and not for it to be started.
 */
@Tag("integration")
@Timeout(120)
class StandaloneContainerTest {
  @RegisterExtension static final DockerHosts HOSTS = DockerHosts.shared(1);

  private final Host host = HOSTS.host(0);
  private final ImpatientTime time = new ImpatientTime();

  /**
   * Real time, except that timers with a delay of a minute fire only when the test triggers them.
   */
  private static final class ImpatientTime extends ForwardingTime {
    private final Queue<Runnable> later = new ConcurrentLinkedQueue<>();

    @Override
    public Loop newLoop(String name) {
      return new ForwardingLoop(super.newLoop(name)) {
        @Override
        public Timer schedule(Duration delay, Runnable task) {
          if (!delay.equals(Duration.ofMinutes(1))) {
            return super.schedule(delay, task);
          }
          later.add(task);
          return Timer.NONE;
        }
      };
    }
  }

  private static Container started(DockerRuntime runtime) {
    Container guest =
        runtime.create(
            TestTask.of(ContainerSpec.of("swarm4j/base"))
                .labels(Map.of(GuestServices.LABEL, ""))
                .context());
    guest.prepare().thenCompose(done -> guest.start()).toCompletableFuture().join();
    return guest;
  }

  @Test
  void afterAMinuteOnlyTheTaskEndsWhoseContainerWasNeverCreated() {
    try (DockerRuntime runtime =
        DockerRuntime.builder(time, "guests").engine(EngineAddress.of(host.uri())).build()) {
      Container created = started(runtime);
      Container forgotten = started(runtime);
      String id =
          host.docker(
                  "create",
                  "-l",
                  ContainerLabels.OWNER + "=guests",
                  "-l",
                  GuestServices.LABEL + "=" + created.task(),
                  "swarm4j/base",
                  "sleep",
                  "1000")
              .strip();

      time.later.forEach(Runnable::run);

      assertThat(forgotten.exit().toCompletableFuture().join().message())
          .isEqualTo("the client did not create the standalone container in time");
      CompletableFuture<Ip> runs = new CompletableFuture<>();
      created.onAddress(runs::complete);
      host.docker("start", id);
      runs.join();
      assertThat(created.exit().toCompletableFuture()).isNotDone();
      host.docker("rm", "-f", id);
      assertThat(created.exit().toCompletableFuture().join().message()).isEmpty();
    }
  }
}
