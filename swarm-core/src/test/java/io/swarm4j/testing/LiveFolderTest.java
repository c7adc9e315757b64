package io.swarm4j.testing;

import static java.nio.file.StandardCopyOption.ATOMIC_MOVE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Timeout(60)
class LiveFolderTest {
  @TempDir Path directory;
  @TempDir Path copy;

  @Test
  void aMissingFolderIsAnError() {
    assertThatThrownBy(() -> LiveFolder.files(directory.resolve("missing")))
        .hasCauseInstanceOf(NoSuchFileException.class);
  }

  @Test
  void aFolderIsListedAndCopiedWhileItsFilesAreReplaced() throws Exception {
    Path state = Files.writeString(directory.resolve("state"), "whole");
    Files.writeString(directory.resolve("lock"), "held");
    FutureTask<Void> writer =
        new FutureTask<>(() -> {
          for (int i = 0; i < 2_000; i++) {
            Path temporary = Files.writeString(directory.resolve("state.tmp"), "whole");
            Files.move(temporary, state, ATOMIC_MOVE);
          }
          return null;
        });
    new Thread(writer).start();

    do {
      assertThat(LiveFolder.files(directory)).contains(state);
      LiveFolder.copyWithoutLocks(directory, copy);
      assertThat(copy.resolve("state")).hasContent("whole");
    } while (!writer.isDone());

    writer.get();
    assertThat(copy.resolve("lock")).doesNotExist();
  }
}
