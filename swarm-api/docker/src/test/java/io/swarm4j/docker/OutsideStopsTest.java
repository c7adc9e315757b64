package io.swarm4j.docker;

import static org.assertj.core.api.Assertions.assertThat;

import io.swarm4j.Swarm;
import io.swarm4j.agent.Container;
import io.swarm4j.agent.internal.ContainerAbilities;
import io.swarm4j.agent.internal.EndFacts;
import io.swarm4j.docker.internal.client.EngineConnection;
import io.swarm4j.model.ContainerSpec;
import io.swarm4j.model.RestartPolicy;
import io.swarm4j.model.RestartPolicy.RestartCondition;
import io.swarm4j.model.ServiceMode;
import io.swarm4j.model.ServiceSpec;
import io.swarm4j.model.Task;
import io.swarm4j.model.TaskState;
import io.swarm4j.model.TaskStatus.EndCause;
import io.swarm4j.model.internal.TaskEnds;
import io.swarm4j.testing.DockerHosts;
import io.swarm4j.testing.DockerHosts.EngineAction;
import io.swarm4j.testing.TestTask;
import io.swarm4j.time.RealTime;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Checks which cause a real container's end gets, when others stop it or its engine. */
@Tag("integration")
@Timeout(180)
class OutsideStopsTest {
  @RegisterExtension static final DockerHosts HOSTS = DockerHosts.own(1);

  private static final Duration LIMIT = Duration.ofSeconds(90);

  /** Exits with 0 on SIGTERM, survives SIGHUP, and finishes its work when a file appears. */
  private static final String WORK =
      "trap 'exit 0' TERM; trap : HUP; touch /tmp/begun; until [ -e /tmp/done ]; do sleep 0.1; done";

  private final DockerHosts.Host host = HOSTS.host(0);
  @TempDir Path data;
  private Swarm swarm;

  enum Event {
    DOCKER_STOP,
    DOCKER_STOP_WHILE_DETACHED,
    FORGOTTEN_STOP_WHILE_DETACHED,
    SURVIVED_SIGNAL,
    ENGINE_RESTART,
    ENGINE_RESTART_WHILE_DETACHED,
    ENGINE_CRASH_WHILE_DETACHED,
    END_WHILE_DETACHED
  }

  private DockerRuntime.Builder options(DockerRuntime.Builder docker) {
    return docker.engine(EngineAddress.of(host.uri())).pull(PullPolicy.NEVER);
  }

  private void open() {
    swarm =
        Swarm.builder().runtime(DockerRuntime.factory(this::options)).dataDirectory(data).start();
  }

  @AfterEach
  void close() {
    if (swarm != null) {
      swarm.close();
    }
  }

  @ParameterizedTest
  @CsvSource({
    "DOCKER_STOP,                   ON_FAILURE, OTHER_CLIENT, FAILED",
    "DOCKER_STOP_WHILE_DETACHED,    ON_FAILURE, OTHER_CLIENT, FAILED",
    "SURVIVED_SIGNAL,               ON_FAILURE, ITSELF,       COMPLETE",
    "END_WHILE_DETACHED,            ON_FAILURE, ITSELF,       COMPLETE",
    "ENGINE_RESTART,                NONE,       SHUTDOWN,     SHUTDOWN",
    "ENGINE_RESTART_WHILE_DETACHED, ON_FAILURE, UNKNOWN,      SHUTDOWN",
    "ENGINE_RESTART_WHILE_DETACHED, NONE,       UNKNOWN,      FAILED",
    "FORGOTTEN_STOP_WHILE_DETACHED, ON_FAILURE, UNKNOWN,      SHUTDOWN",
    "FORGOTTEN_STOP_WHILE_DETACHED, NONE,       UNKNOWN,      FAILED",
    "ENGINE_CRASH_WHILE_DETACHED,   ON_FAILURE, UNKNOWN,      SHUTDOWN"
  })
  void jobCompletesOnlyIfItsEndIsKnownToBeItsOwn(
      Event event, RestartCondition condition, EndCause cause, TaskState state) {
    open();
    swarm
        .services()
        .apply(
            ServiceSpec.of("work", "swarm4j/base")
                .withArgs("sh", "-c", WORK)
                .withMode(new ServiceMode.ReplicatedJob(1, 1))
                .withRestart(RestartPolicy.DEFAULT.withCondition(condition)));
    assertThat(
            swarm.await(
                view -> view.tasks().stream().anyMatch(task -> task.state() == TaskState.RUNNING),
                LIMIT))
        .isTrue();
    Task task = swarm.services().tasks("work").get(0);
    String container = task.status().container().id();
    host.docker("exec", container, "sh", "-c", "until [ -e /tmp/begun ]; do sleep 0.1; done");
    boolean detaches = event.name().endsWith("WHILE_DETACHED");
    if (detaches) {
      swarm.detach();
    }

    cause(event, container);
    if (detaches) {
      open();
    }

    assertThat(swarm.await(view -> view.task(task.id()).state().isTerminal(), LIMIT)).isTrue();
    Task ended = swarm.view().task(task.id());
    assertThat(TaskEnds.cause(ended)).isEqualTo(cause);
    assertThat(ended.state()).isEqualTo(state);
    assertThat(ended.status().container().exitCode()).isNotNull();
    assertThat(ended.status().err().contains("the outcome is unknown"))
        .isEqualTo(cause == EndCause.UNKNOWN && state == TaskState.FAILED);
  }

  private void cause(Event event, String container) {
    switch (event) {
      case DOCKER_STOP, DOCKER_STOP_WHILE_DETACHED -> host.docker("stop", container);
      case FORGOTTEN_STOP_WHILE_DETACHED -> {
        host.docker("stop", container);
        // These 260 events push the stop out of the 256 that the engine remembers.
        try (EngineConnection engine = EngineConnection.open(EngineAddress.of(host.uri()), LIMIT)) {
          for (int i = 0; i < 130; i++) {
            engine.calls().createVolumeCmd().withName("filler").exec();
            engine.calls().removeVolumeCmd("filler").exec();
          }
        }
      }
      case SURVIVED_SIGNAL, END_WHILE_DETACHED -> {
        host.docker("kill", "-s", "HUP", container);
        host.docker("exec", "-d", container, "touch", "/tmp/done");
        host.docker("wait", container);
      }
      case ENGINE_RESTART, ENGINE_RESTART_WHILE_DETACHED, ENGINE_CRASH_WHILE_DETACHED -> {
        HOSTS.engine(
            host,
            event == Event.ENGINE_CRASH_WHILE_DETACHED ? EngineAction.KILL : EngineAction.STOP);
        HOSTS.engine(host, EngineAction.START);
      }
    }
  }

  @Test
  void nextProcessKnowsThatTheNodeHasStoppedAContainer() {
    ContainerSpec spec = ContainerSpec.of("swarm4j/base").withArgs(List.of("sh", "-c", WORK));
    DockerRuntime first = options(DockerRuntime.builder(new RealTime(), "stopper")).build();
    Container container = first.create(TestTask.of(spec).context());
    container.prepare().toCompletableFuture().join();
    String id = container.start().toCompletableFuture().join().id();
    host.docker("exec", id, "sh", "-c", "until [ -e /tmp/begun ]; do sleep 0.1; done");
    container.stop(LIMIT).toCompletableFuture().join();
    first.detach();

    try (DockerRuntime second = options(DockerRuntime.builder(new RealTime(), "stopper")).build()) {
      Container adopted = second.recover().toCompletableFuture().join().get(0);

      assertThat(adopted.exit().toCompletableFuture().join().code()).isZero();
      assertThat(((ContainerAbilities) adopted).endFacts().stop()).isEqualTo(EndFacts.Stop.BY_NODE);
    }
  }
}
