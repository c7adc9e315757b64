package io.swarm4j.raft.internal;

import static org.assertj.core.api.Assertions.assertThat;

import org.apache.ratis.protocol.exceptions.ReadException;
import org.apache.ratis.protocol.exceptions.ReadIndexException;
import org.junit.jupiter.api.Test;

class RaftFailuresTest {

  @Test
  void errorForAReadWithoutALeaderNamesTheRemedy() {
    assertThat(RaftFailures.explain(new ReadIndexException("x@group-1: Leader is unknown.")))
        .startsWith("The swarm does not have a leader.")
        .endsWith("more than half of the managers are online.");
  }

  @Test
  void errorForAReadOnALaggingManagerNamesTheRemedy() {
    assertThat(RaftFailures.explain(new ReadException("Read timeout 10s for index 5173")))
        .isEqualTo(
            "this manager has not caught up with the others yet; try again, or ask another manager");
  }
}
