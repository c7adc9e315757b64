package io.swarm4j.os.internal;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.CyclicBarrier;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

class FoldersTest {

  @Test
  @DisabledOnOs(OS.WINDOWS)
  void tasksThatStartAtOnceAllGetTheFolderThatTheyShare(@TempDir Path parent) throws Exception {
    ExecutorService tasks = Executors.newFixedThreadPool(2);
    try {
      for (int i = 0; i < 500; i++) {
        Path shared = parent.resolve("shared" + i);
        CyclicBarrier together = new CyclicBarrier(2);
        Callable<Path> start =
            () -> {
              together.await();
              return Folders.createPrivate(shared);
            };
        for (Future<Path> made : tasks.invokeAll(List.of(start, start))) {
          assertThat(made.get()).isDirectory();
        }
      }
    } finally {
      tasks.shutdownNow();
    }
  }

  @Test
  void theSizeLeavesOutOneFolderWhateverTheNamesOfOthers(@TempDir Path folder) throws IOException {
    Path data = Files.createDirectories(folder.resolve("runtime"));
    Files.write(Files.createDirectories(data.resolve("log/runtime")).resolve("a"), new byte[3]);
    Files.write(Files.createDirectories(data.resolve("runtime")).resolve("b"), new byte[5]);
    Files.write(data.resolve("c"), new byte[7]);

    assertThat(Folders.size(data, "runtime")).isEqualTo(10);
  }
}
