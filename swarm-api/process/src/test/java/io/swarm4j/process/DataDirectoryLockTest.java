package io.swarm4j.process;

import static org.assertj.core.api.Assertions.assertThatCode;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class DataDirectoryLockTest {
  @Test
  void theLockIsReleasedAlthoughTheFolderForSecretsHasVanished(@TempDir Path folder)
      throws IOException {
    DataDirectory first = DataDirectory.open(folder);
    Files.delete(first.memory());

    first.close();

    assertThatCode(() -> DataDirectory.open(folder).close()).doesNotThrowAnyException();
  }
}
