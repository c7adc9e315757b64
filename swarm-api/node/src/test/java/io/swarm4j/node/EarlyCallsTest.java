package io.swarm4j.node;

import static io.swarm4j.Records.Codec.TEXT;
import static org.assertj.core.api.Assertions.assertThat;

import io.swarm4j.Records;
import io.swarm4j.Swarm;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Checks calls that a cluster member receives before its cluster has formed. */
@Tag("slow")
@Timeout(300)
class EarlyCallsTest {
  @Test
  void aCancelledCallIsNotSentWhenTheClusterForms(@TempDir Path root) {
    try (TestCluster cluster = new TestCluster(root, 3)) {
      SwarmNode early = cluster.start(2);
      Swarm swarm = early.swarm();
      Records<String> notes = swarm.records("note", TEXT);
      for (var call :
          List.of(
              swarm.transactAsync("a", tx -> tx.put(notes, "a", "")),
              swarm.transactAsync("b", "content", tx -> tx.put(notes, "b", "")),
              swarm.services().createAsync(TestNodes.idle("web", 0)))) {
        assertThat(call.toCompletableFuture().cancel(false)).isTrue();
      }

      TestCluster.awaitWhole(List.of(cluster.start(0), cluster.start(1), early));
      for (int i = 0; i < 20; i++) {
        notes.put("later", "write " + i);
      }

      assertThat(notes.list()).extracting(note -> note.name()).containsExactly("later");
      assertThat(swarm.services().list()).isEmpty();
    }
  }
}
