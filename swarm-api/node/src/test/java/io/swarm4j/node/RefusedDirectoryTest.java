package io.swarm4j.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.swarm4j.Swarm;
import io.swarm4j.model.SwarmException;
import io.swarm4j.testing.LiveFolder;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Checks that a refused second user of a directory does not release the locks of the first. */
@Tag("slow")
@Timeout(240)
class RefusedDirectoryTest {

  @ParameterizedTest
  @ValueSource(ints = {1, 3})
  void otherProcessesStayLockedOut(int managers, @TempDir Path root) throws Exception {
    try (Swarm first = start(root, managers)) {
      for (int others : new int[] {1, 3, 5}) {
        assertThatThrownBy(() -> start(root, others)).isInstanceOf(SwarmException.class);
      }

      assertThat(OwnJvm.run(Probe.class, root)).contains("locked: ").doesNotContain("free: ");
      assertThat(first.nodes().list()).hasSize(managers);
    }
  }

  private static Swarm start(Path directory, int managers) {
    return Swarm.builder().managers(managers).network(false).dataDirectory(directory).start();
  }

  static final class Probe {
    public static void main(String[] args) throws IOException {
      for (Path file : LiveFolder.files(Path.of(args[0]))) {
        if (file.toString().endsWith("lock")) {
          try (FileChannel channel = FileChannel.open(file, StandardOpenOption.WRITE)) {
            System.out.println((channel.tryLock() == null ? "locked: " : "free: ") + file);
          }
        }
      }
    }
  }
}
