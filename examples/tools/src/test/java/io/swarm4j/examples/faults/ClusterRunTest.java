package io.swarm4j.examples.faults;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.swarm4j.examples.faults.ClusterRun.Kind;
import io.swarm4j.testing.Repetitions;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.function.Consumer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Runs a short version of {@code examples/run cluster-faults}. The exhaustive check injects each
 * kind of fault once. The usual run leaves out upgrades, lost and copied disks, changed addresses,
 * resizing and restores, which restart many JVMs and have tests of their own in the modules of the
 * product.
 */
@Tag("integration")
class ClusterRunTest {
  private static final List<Kind> KINDS =
      Repetitions.of(
          List.of(
              Kind.KILL,
              Kind.PAUSE,
              Kind.PARTITION,
              Kind.TORN_TAILS,
              Kind.FULL_DISK,
              Kind.HANGING_DISK,
              Kind.ONE_WAY_PARTITION,
              Kind.CPU_QUOTA),
          List.of(Kind.values()));

  @TempDir Path directory;

  @Test
  @Timeout(1900)
  void workersSurviveEachKindOfFault() throws Exception {
    assumeTrue(LoopDisks.isPossible(), "some faults need root, iproute2 and loop devices");
    Consumer<String> log = System.out::println;
    try (ClusterRun run = new ClusterRun(directory, 3, 7, Duration.ofSeconds(5), log)) {
      assertThat(run.run(KINDS.size(), KINDS)).isEmpty();
    }
  }
}
