package io.swarm4j.os.internal;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.channels.ClosedByInterruptException;
import java.nio.file.AccessDeniedException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class DirectorySyncTest {
  @TempDir Path folder;

  private void syncFailingWith(IOException failure) throws IOException {
    DirectorySync.sync(
        folder,
        path -> {
          throw failure;
        });
  }

  @ParameterizedTest
  @ValueSource(strings = {"Input/output error", "No space left on device", "Too many open files"})
  void aFailedSyncIsReported(String error) {
    assertThatThrownBy(() -> syncFailingWith(new IOException(error))).hasMessage(error);
  }

  @Test
  void aDirectoryThatCannotBeSyncedIsExcused() {
    assertThatCode(
            () -> {
              syncFailingWith(new IOException("Invalid argument"));
              syncFailingWith(new IOException("Operation not supported"));
              syncFailingWith(new AccessDeniedException(folder.toString()));
              DirectorySync.sync(folder.resolve("missing"));
            })
        .doesNotThrowAnyException();
  }

  @Test
  void anInterruptNeitherPreventsTheSyncNorIsLost() throws IOException {
    List<Boolean> interruptedAtAttempt = new ArrayList<>();

    DirectorySync.sync(
        folder,
        path -> {
          interruptedAtAttempt.add(Thread.currentThread().isInterrupted());
          if (interruptedAtAttempt.size() == 1) {
            Thread.currentThread().interrupt();
            throw new ClosedByInterruptException();
          }
        });

    assertThat(Thread.interrupted()).isTrue();
    assertThat(interruptedAtAttempt).containsExactly(false, false);
  }
}
