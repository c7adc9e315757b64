package io.swarm4j.raft.internal;

import static org.assertj.core.api.Assertions.assertThat;

import io.swarm4j.raft.internal.GroupHistory.Count;
import java.nio.file.Path;
import java.util.EnumMap;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/**
 * Runs {@link RandomLeaders} on the unchanged code. Choose the seeds with {@code -Draft.seed=1} and
 * {@code -Draft.seeds=500}.
 */
@Tag("slow")
@Tag("defects")
class RandomLeadersTest {
  @Test
  @Timeout(3600)
  void followerKeepsWhatItHasAcknowledged(@TempDir(cleanup = CleanupMode.ON_SUCCESS) Path directory)
      throws Exception {
    int first = Integer.getInteger("raft.seed", 1);
    Map<Count, Long> counts = new EnumMap<>(Count.class);
    for (int seed = first; seed < first + Integer.getInteger("raft.seeds", 20); seed++) {
      RandomLeaders checker = new RandomLeaders(directory.resolve("seed-" + seed), seed);
      System.out.println("seed " + seed + " begins after " + counts);
      checker.run();
      checker.history.counts().forEach((count, value) -> counts.merge(count, value, Long::sum));
    }

    assertThat(counts).containsKeys(Count.INSTALLED_SNAPSHOTS, Count.CRASHES_WITH_LOST_WRITES);
  }
}
