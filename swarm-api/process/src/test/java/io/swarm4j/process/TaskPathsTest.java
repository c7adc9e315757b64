package io.swarm4j.process;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.swarm4j.agent.Container;
import io.swarm4j.agent.LogOptions;
import io.swarm4j.model.ContainerSpec;
import io.swarm4j.model.FileTarget;
import io.swarm4j.model.Payload;
import io.swarm4j.testing.CollectedLog;
import io.swarm4j.testing.TestTask;
import io.swarm4j.time.RealTime;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Checks that paths in a task's spec cannot escape the task's directory. */
@Timeout(60)
class TaskPathsTest {
  @TempDir Path dir;
  private ProcessRuntime runtime;

  @BeforeEach
  void open() {
    runtime = ProcessRuntime.builder(new RealTime(), dir.resolve("runtime")).build();
  }

  @AfterEach
  void close() {
    runtime.close();
  }

  private Container start(TestTask task) throws Exception {
    Container container = runtime.create(task.context());
    container.start().toCompletableFuture().get(30, TimeUnit.SECONDS);
    return container;
  }

  @Test
  void severalSlashesInASecretsPathAreOne() throws Exception {
    Path outside = dir.resolve("password");
    String path = "/run/secrets/" + outside;
    ContainerSpec spec =
        ContainerSpec.of("process").withCommand(List.of("sh", "-c", "cat '" + path + "'"));

    Container container =
        start(TestTask.of(spec).secret(FileTarget.of(path), Payload.of("swordfish\n")));

    CollectedLog log = new CollectedLog();
    try (AutoCloseable reading = container.logs(LogOptions.FOLLOW, log)) {
      log.awaitLine("swordfish");
    }
    assertThat(outside).doesNotExist();
  }

  @Test
  void aWorkingDirectoryThatLeadsOutIsRefused() {
    ContainerSpec spec =
        ContainerSpec.of("process")
            .withCommand(List.of("true"))
            .withWorkingDir("../../../../elsewhere/data");

    assertThatThrownBy(() -> start(TestTask.of(spec)))
        .hasStackTraceContaining("working directory ../../../../elsewhere/data of ")
        .hasStackTraceContaining("leads out of the task's folder");
    assertThat(dir.resolve("elsewhere")).doesNotExist();
  }
}
