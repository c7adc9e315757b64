package io.swarm4j.examples.soak;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Runs a short version of {@code examples/run soak} that performs each operation once. */
@Tag("slow")
@Tag("tools")
class SoakRunTest {
  @TempDir Path directory;

  @Test
  @Timeout(300)
  void nothingFailsOrIsLostWhileASwarmIsWorkedOn() throws Exception {
    List<String> said = new ArrayList<>();
    try (SoakRun run = new SoakRun(directory, 7, said::add)) {
      assertThat(run.run(Duration.ZERO)).as(() -> String.join("\n", said)).isTrue();
    }
    assertThat(said)
        .anyMatch(line -> line.contains("0 failed"))
        .anyMatch(line -> line.startsWith("no growth"));
  }

  @Test
  void footprintNamesTheResourcesThatHaveGrown() {
    Footprint before = new Footprint(10 << 20, 20, 30, 0, 5);

    assertThat(new Footprint(20 << 20, 22, 30, 1 << 20, 90).grownSince(before)).isEmpty();
    assertThat(new Footprint(200 << 20, 40, 100, 100 << 20, 505).grownSince(before))
        .containsExactly("heap", "threads", "descriptors", "disk", "thread groups");
  }
}
