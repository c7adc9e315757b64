package io.swarm4j.os.internal;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import java.io.IOException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Checks that file errors are described in words, where Java gives only the name of an exception.
 */
class FileErrorsTest {
  @TempDir Path folder;

  @Test
  void aMissingFileIsNamedUnlessTheSentenceHasNamedIt() {
    Path file = folder.resolve("absent");
    IOException missing = catchThrowableOfType(IOException.class, () -> Files.readString(file));

    assertThat(FileErrors.reason(missing, file)).isEqualTo("there is no such file or folder");
    assertThat(FileErrors.reason(missing, folder))
        .isEqualTo(file + ": there is no such file or folder");
  }

  @Test
  void aFileInThePlaceOfAFolderIsNamed() throws IOException {
    Path file = Files.createFile(folder.resolve("data"));
    IOException taken =
        catchThrowableOfType(IOException.class, () -> Files.createDirectories(file));

    assertThat(FileErrors.reason(taken, file)).isEqualTo("a file with this name exists");
  }

  @Test
  void otherErrorsKeepTheSystemsMessage() {
    IOException full = new FileSystemException("/data/log", null, "No space left on device");

    assertThat(FileErrors.reason(full, "/data")).isEqualTo("/data/log: No space left on device");
    assertThat(FileErrors.reason(new IOException("Stream closed"), "/data"))
        .isEqualTo("Stream closed");
  }
}
