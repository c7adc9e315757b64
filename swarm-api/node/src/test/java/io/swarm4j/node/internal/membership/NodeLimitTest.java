package io.swarm4j.node.internal.membership;

import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.swarm4j.model.ConflictException;
import org.junit.jupiter.api.Test;

class NodeLimitTest {
  private static final long MIB = 1 << 20;

  @Test
  void aGibibyteOfHeapServesFiveThousandNodes() {
    assertThatCode(() -> new NodeLimit(1024 * MIB, () -> 20_000).requireRoom(5_000))
        .doesNotThrowAnyException();
  }

  @Test
  void errorForTooManyNodesForTheHeapNamesTheLimitAndTheRemedy() {
    assertThatThrownBy(() -> new NodeLimit(128 * MIB, () -> 20_000).requireRoom(512))
        .isInstanceOf(ConflictException.class)
        .hasMessageContainingAll("has 512 nodes", "heap of 128 MiB", "-Xmx");
  }

  @Test
  void errorForTooManyNodesForTheOpenFilesNamesTheLimitAndTheRemedy() {
    assertThatThrownBy(() -> new NodeLimit(1024 * MIB, () -> 1024).requireRoom(512))
        .isInstanceOf(ConflictException.class)
        .hasMessageContainingAll("has 512 nodes", "1024 open files", "ulimit -n");
  }
}
