package io.swarm4j.os.internal;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

@DisabledOnOs(OS.WINDOWS)
class OwnedFoldersTest {
  private static final long NO_PROCESS = Integer.MAX_VALUE;

  @TempDir Path place;

  private Path folder(String name) throws IOException {
    Path folder = Files.createDirectory(place.resolve("swarm4j-" + name));
    Files.writeString(folder.resolve("secret"), "x");
    return folder;
  }

  @Test
  void sweepDeletesOnlyFoldersThatNoProcessOrLaterStartNeeds() throws IOException {
    OwnedFolders.claim(folder("killed"), null, NO_PROCESS);
    OwnedFolders.claim(folder("gone"), place.resolve("no data"), NO_PROCESS);
    OwnedFolders.claim(folder("returns"), place, NO_PROCESS);
    OwnedFolders.claim(folder("alive"), null);
    folder("unclaimed");
    folder("container");
    Files.write(place.resolve("swarm4j-container.owner"), List.of("other", "" + NO_PROCESS, ""));

    OwnedFolders.sweep(place);

    assertThat(place.toFile().list())
        .containsExactlyInAnyOrder(
            "swarm4j-returns",
            "swarm4j-returns.owner",
            "swarm4j-alive",
            "swarm4j-alive.owner",
            "swarm4j-unclaimed",
            "swarm4j-container",
            "swarm4j-container.owner");
  }

  @Test
  void folderStaysIfItsTasksCannotBeEndedAndTheOthersGo() throws IOException {
    Path stuck = folder("stuck");
    Path other = folder("other");
    OwnedFolders.claim(stuck, null, NO_PROCESS);
    OwnedFolders.claim(other, null, NO_PROCESS);

    OwnedFolders.sweep(
        place,
        folder -> {
          if (folder.equals(stuck)) {
            throw new IllegalStateException("no engine");
          }
        });

    assertThat(stuck).exists();
    assertThat(other).doesNotExist();
  }

  @Test
  void twoThreadsDeleteOneFolderWithoutAFailure() throws Exception {
    ExecutorService threads = Executors.newFixedThreadPool(2);
    try {
      for (int round = 0; round < 10; round++) {
        Path folder = folder("busy");
        for (int file = 0; file < 100; file++) {
          Files.createFile(folder.resolve("c" + file));
        }
        Callable<Boolean> delete =
            () -> {
              OwnedFolders.delete(folder);
              return Files.notExists(folder);
            };
        for (Future<Boolean> gone : threads.invokeAll(List.of(delete, delete))) {
          assertThat(gone.get()).isTrue();
        }
      }
    } finally {
      threads.shutdown();
    }
  }
}
