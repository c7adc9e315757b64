package io.swarm4j.docker;

import static org.assertj.core.api.Assertions.assertThat;

import io.swarm4j.agent.Container;
import io.swarm4j.agent.ExecStreams;
import io.swarm4j.agent.LogOptions;
import io.swarm4j.agent.Runtime;
import io.swarm4j.docker.internal.client.EngineConnection;
import io.swarm4j.docker.internal.pod.TestPods;
import io.swarm4j.model.ContainerSpec;
import io.swarm4j.os.internal.Closeables;
import io.swarm4j.testing.CollectedLog;
import io.swarm4j.testing.TestTask;
import io.swarm4j.time.RealTime;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletionStage;
import org.junit.jupiter.api.Assertions;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.function.Executable;

/**
 * Checks that silence ends neither a container nor its streams, for servers and tests, over the
 * socket and over TLS.
 */
@Tag("integration")
@Timeout(240)
class QuietContainerTest {
  @RegisterExtension static final TlsEngine ENGINE = new TlsEngine();

  private static final Duration ANSWER_LIMIT = Duration.ofSeconds(15);

  /** The pause is longer than the response timeout and the connect timeout. */
  private static final List<String> QUIET =
      List.of("sh", "-c", "sleep 17; echo spoken > /proc/1/fd/1; exit 7");

  @Test
  void aContainerOutlastsEveryTimeoutInSilence() throws Exception {
    String helper = ENGINE.helperImage();
    try (Closeables resources = new Closeables()) {
      List<Executable> checks = new ArrayList<>();
      for (EngineAddress engine : List.of(ENGINE.overSocket(), ENGINE.overTls())) {
        Runtime ofServer =
            resources.own(
                DockerRuntime.builder(new RealTime(), "quiet-" + checks.size())
                    .engine(engine)
                    .answerLimit(ANSWER_LIMIT)
                    .build());
        Runtime ofTest =
            resources.own(
                resources
                    .own(TestPods.open(engine, ANSWER_LIMIT, helper))
                    .create(null, null, null));
        checks.add(beginSilence(ofServer, resources));
        checks.add(beginSilence(ofTest, resources));
        checks.add(beginWait(resources.own(EngineConnection.open(engine, ANSWER_LIMIT))));
      }
      Assertions.assertAll(checks);
    }
  }

  private static Executable beginSilence(Runtime runtime, Closeables resources) throws Exception {
    Container container =
        runtime.create(
            TestTask.of(ContainerSpec.of("swarm4j/base").withCommand(List.of("sleep", "1000")))
                .context());
    container.start().toCompletableFuture().get();
    CollectedLog log = new CollectedLog();
    resources.own(container.logs(LogOptions.FOLLOW, log));
    CompletionStage<Integer> command = container.exec(QUIET, ExecStreams.none());
    return () -> {
      assertThat(command.toCompletableFuture().get()).isEqualTo(7);
      log.awaitLine("spoken");
      assertThat(container.exit().toCompletableFuture()).isNotDone();
    };
  }

  /** Waits without a runtime, whose retries would hide a timeout. */
  private static Executable beginWait(EngineConnection engine) {
    String id = engine.create("swarm4j/base").withEntrypoint(QUIET).exec().getId();
    engine.calls().startContainerCmd(id).exec();
    engine.calls().inspectContainerCmd(id).exec();
    var exit = engine.calls().waitContainerCmd(id).start();
    return () -> {
      try {
        assertThat(exit.awaitStatusCode()).isEqualTo(7);
      } finally {
        engine.calls().removeContainerCmd(id).withForce(true).exec();
      }
    };
  }
}
