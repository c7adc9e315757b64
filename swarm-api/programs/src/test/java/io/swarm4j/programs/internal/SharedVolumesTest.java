package io.swarm4j.programs.internal;

import static org.assertj.core.api.Assertions.assertThat;

import io.swarm4j.model.Mount;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class SharedVolumesTest {
  private static final List<Mount> DATA = List.of(Mount.volume("data", "/data"));

  @TempDir Path root;
  private Path data;

  @BeforeEach
  void createTheVolume() throws IOException {
    data = Files.createDirectories(root.resolve("volumes/data"));
  }

  /** Returns a new instance, as after a restart of the swarm. */
  private SharedVolumes opened() {
    return new SharedVolumes(root.resolve("volumes"), root.resolve("users"));
  }

  @Test
  void theDataIsDeletedWithTheLastNodeThatHasUsedIt() throws IOException {
    opened().use("w1", DATA);
    opened().use("w2", DATA);

    opened().delete("w1", "data");
    opened().delete("w1", "data");
    assertThat(data).exists();

    opened().delete("w2", "data");
    assertThat(data).doesNotExist();
  }

  @Test
  void aNodeThatHasNotUsedAVolumeDeletesNothing() throws IOException {
    opened().delete("w1", "data");
    opened().use("w2", DATA);
    opened().delete("w1", "data");

    assertThat(data).exists();
  }

  @Test
  void aNameDoesNotActAsAPath() throws IOException {
    opened().use("w1", List.of(Mount.volume("..", "/data")));

    opened().delete("w1", "..");

    assertThat(data).exists();
  }
}
