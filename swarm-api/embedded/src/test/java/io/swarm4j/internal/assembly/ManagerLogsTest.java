package io.swarm4j.internal.assembly;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.swarm4j.NodeOptions;
import io.swarm4j.internal.runtime.SwarmOptions;
import io.swarm4j.model.SwarmException;
import io.swarm4j.store.internal.Log;
import io.swarm4j.store.internal.file.DurableLog;
import io.swarm4j.time.RealTime;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ManagerLogsTest {
  @TempDir Path directory;

  private SwarmOptions managers(int count) {
    return SwarmOptions.named("shop", new RealTime())
        .nodes(
            IntStream.rangeClosed(1, count)
                .mapToObj(n -> NodeOptions.manager("manager-" + n))
                .toList())
        .dataDirectory(directory)
        .build();
  }

  @Test
  void withoutTheArtifactThatReplicatesOneManagerKeepsItsState() {
    try (Log log = ManagerLogs.of(managers(1), null, null).get(0)) {
      assertThat(log).isInstanceOf(DurableLog.class);
    }
  }

  @Test
  void withoutTheArtifactThatReplicatesSeveralManagersAreRefused() {
    assertThatThrownBy(() -> ManagerLogs.of(managers(3), null, null))
        .isInstanceOf(SwarmException.class)
        .hasMessageContaining("io.swarm4j:swarm-raft");
  }

  @Test
  void replicatedLogIsRefusedWithoutTheRaftArtifact() throws IOException {
    Files.createDirectory(directory.resolve("manager-1"));
    assertThatThrownBy(() -> ManagerLogs.of(managers(1), null, null))
        .hasMessageContaining("io.swarm4j:swarm-raft");
  }
}
