package io.swarm4j.programs.internal;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ReadOnlyCopyTest {
  @TempDir Path source;
  @TempDir Path task;

  @Test
  void noChangeOfTheCopyReachesTheOriginalEvenThroughALink() throws IOException {
    Path settings =
        Files.writeString(Files.createDirectory(source.resolve("conf")).resolve("a.conf"), "kept");
    Files.createSymbolicLink(source.resolve("current"), settings.toRealPath());

    Path copy = ReadOnlyCopy.of(source, task.resolve("copy"));
    Files.writeString(copy.resolve("current"), "changed");

    assertThat(copy.resolve("conf/a.conf")).hasContent("changed");
    Files.delete(copy.resolve("conf/a.conf"));
    assertThat(settings).hasContent("kept");
  }

  @Test
  void aFolderThatIsTooLargeIsRefusedWithTheRemedy() throws IOException {
    try (RandomAccessFile sparse = new RandomAccessFile(source.resolve("dump").toFile(), "rw")) {
      sparse.setLength(2L << 30);
    }

    assertThatThrownBy(() -> ReadOnlyCopy.of(source, task.resolve("copy")))
        .hasMessageContainingAll("1 GiB", "mount a smaller folder");
  }
}
