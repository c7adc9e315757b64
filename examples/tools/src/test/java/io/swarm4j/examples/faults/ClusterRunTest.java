package io.swarm4j.examples.faults;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.nio.file.Path;
import java.time.Duration;
import java.util.function.Consumer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Runs a short version of {@code examples/run cluster-faults} that injects each kind of fault once.
 */
@Tag("integration")
class ClusterRunTest {
  @TempDir Path directory;

  @Test
  @Timeout(1900)
  void workersSurviveEachKindOfFault() throws Exception {
    assumeTrue(LoopDisks.isPossible(), "some faults need root, iproute2 and loop devices");
    Consumer<String> log = System.out::println;
    try (ClusterRun run = new ClusterRun(directory, 3, 7, Duration.ofSeconds(5), log)) {
      assertThat(run.run(ClusterRun.Kind.values().length)).isEmpty();
    }
  }
}
