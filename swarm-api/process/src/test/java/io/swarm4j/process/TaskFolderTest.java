package io.swarm4j.process;

import static org.assertj.core.api.Assertions.assertThat;

import io.swarm4j.model.Mount;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CyclicBarrier;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Tests the directories that are created for a task before its process starts. */
@Timeout(60)
class TaskFolderTest {
  private static final int TASKS = 4;
  private static final int VOLUMES = 50;

  @TempDir Path root;

  @Test
  void tasksThatShareANewVolumeMayStartAtTheSameTime() {
    CyclicBarrier together = new CyclicBarrier(TASKS);
    ExecutorService threads = Executors.newFixedThreadPool(TASKS);
    try {
      CompletableFuture.allOf(
              IntStream.range(0, TASKS)
                  .mapToObj(
                      task -> CompletableFuture.runAsync(() -> start(task, together), threads))
                  .toArray(CompletableFuture[]::new))
          .join();
    } finally {
      threads.shutdownNow();
    }
    assertThat(root.resolve("volumes")).isDirectoryContaining("glob:**/data" + (VOLUMES - 1));
  }

  private void start(int task, CyclicBarrier together) {
    for (int i = 0; i < VOLUMES; i++) {
      String own = task + "-" + i;
      TaskFolder folder =
          new TaskFolder(
              root.resolve("disk" + own), root.resolve("memory" + own), root.resolve("volumes"));
      try {
        together.await();
        folder.createVolumes(List.of(Mount.volume("data" + i, "/data")));
      } catch (IOException refused) {
        together.reset(); // Release the other threads, which would wait for this one.
        throw new UncheckedIOException(refused);
      } catch (Exception interrupted) {
        throw new IllegalStateException(interrupted);
      }
    }
  }
}
