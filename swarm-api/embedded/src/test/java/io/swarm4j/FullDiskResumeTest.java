package io.swarm4j;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.swarm4j.agent.jvm.JvmTask;
import io.swarm4j.model.ServiceSpec;
import io.swarm4j.model.Task;
import io.swarm4j.testing.Mounts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Fills the disk under an embedded swarm with one manager, and frees it again. */
@Tag("integration")
@Timeout(120)
class FullDiskResumeTest {
  private static final Duration LIMIT = Duration.ofSeconds(30);
  private static final String NOTE = "x".repeat(60_000);

  @TempDir private Path disk;

  private Swarm start() {
    return Swarm.builder()
        .image("idle", JvmTask::awaitStop)
        .dataDirectory(disk.resolve("data"))
        .start();
  }

  @Test
  void theManagerNamesAFullDiskAndResumesWithoutALoss() throws Exception {
    Mounts.make("tmpfs", disk, "size=32m");
    try {
      List<String> confirmed = new ArrayList<>();
      try (Swarm swarm = start()) {
        swarm.services().create(ServiceSpec.of("web", "idle"));
        swarm.services().awaitConverged("web", LIMIT);
        Task first = swarm.services().tasks("web").getFirst();
        for (int round = 1; round <= 2; round++) {
          fillAndFree(swarm, confirmed, round);
          swarm.services().scale("web", 1 + round);
          swarm.services().awaitConverged("web", LIMIT);
        }

        assertThat(swarm.services().tasks("web"))
            .hasSize(3)
            .extracting(Task::id)
            .contains(first.id());
        assertThat(swarm.doctor().check()).allMatch(Diagnosis::isHealthy);
      }
      try (Swarm again = start()) {
        assertThat(confirmed)
            .isNotEmpty()
            .allMatch(key -> again.records("note", Records.Codec.TEXT).find(key).isPresent());
        assertThat(again.services().get("web").spec().mode())
            .isEqualTo(ServiceSpec.of("web", "idle").withReplicas(3).mode());
      }
    } finally {
      Mounts.end(disk);
    }
  }

  private void fillAndFree(Swarm swarm, List<String> confirmed, int round) throws IOException {
    Path other = disk.resolve("other");
    assertThatThrownBy(() -> Files.write(other, new byte[33 << 20]))
        .isInstanceOf(IOException.class);
    assertThatThrownBy(
            () -> {
              for (int i = 0; i < 100; i++) {
                swarm.records("note", Records.Codec.TEXT).put(round + "-" + i, NOTE);
                confirmed.add(round + "-" + i);
              }
            })
        .hasMessageContaining("Free some space");
    assertThatThrownBy(() -> swarm.services().scale("web", 9))
        .hasMessageContaining("Free some space");
    assertThat(swarm.doctor().check().toString()).contains("Free some space");
    long revision = swarm.view().revision();

    Files.delete(other);

    assertThat(swarm.await(view -> view.revision() > revision, LIMIT)).isTrue();
  }
}
