package io.swarm4j.engine;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.swarm4j.Swarm;
import io.swarm4j.model.ServiceSpec;
import io.swarm4j.node.SwarmNode;
import io.swarm4j.process.ProcessRuntime;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** Restarts a node while an archive keeps one of its tasks paused. */
@Timeout(120)
@EnabledOnOs(OS.LINUX)
@Tag("slow")
class PausedWriterTest {
  private static final Duration LIMIT = Duration.ofSeconds(60);

  /** Writes more than a transfer buffers, so that an unread archive keeps the task paused. */
  private static final String FILL = "head -c 8000000 /dev/zero > $SWARM_VOLUMES_DIR/data/big";

  @TempDir Path dir;

  @Test
  void aNodeResumesItsPausedWritersBeforeItRestartsInPlace() throws IOException {
    try (SwarmNode node =
        SwarmNode.builder(dir.resolve("m1"))
            .listen("127.0.0.1:0")
            .runtime((_, time, _) -> ProcessRuntime.builder(time, dir.resolve("tasks")).build())
            .start()) {
      node.init();
      Swarm swarm = node.swarm();
      swarm
          .services()
          .create(
              ServiceSpec.of("db", "process")
                  .withVolume("data", "/data")
                  .withContainer(container -> container.withCommand(List.of("sleep", "600"))));
      swarm.services().awaitConverged("db", LIMIT);
      assertThat(swarm.tasks().exec("db.1", List.of("sh", "-c", FILL), LIMIT).exitCode()).isZero();
      Path status =
          Path.of("/proc/" + swarm.tasks().get("db.1").status().container().pid() + "/status");

      try (InputStream tar = swarm.volumes().archivePausingWriters("data")) {
        assertThat(tar.read()).isNotNegative();
        assertThat(Files.readString(status)).contains("(stopped)");

        node.prepareRestart(LIMIT);

        assertThat(Files.readString(status)).doesNotContain("(stopped)");
        assertThatThrownBy(tar::readAllBytes).isInstanceOf(IOException.class);
      }
    }
  }
}
