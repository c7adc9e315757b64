package io.swarm4j.node.internal.membership;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class ManagerLossTest {

  @Test
  void onlyTheLastManagerIsCalledTheLast() {
    assertThat(new ManagerLoss(1, 0))
        .hasToString("Removing the last manager erases all current state of the swarm.");
    assertThat(new ManagerLoss(2, 1).toString()).contains("leaves 1 managers out of 2", "Demote");
  }

  @Test
  void warningMentionsTheQuorumOnlyIfNoMajorityWouldRemain() {
    assertThat(new ManagerLoss(3, 2).toString()).contains("Demote").doesNotContain("quorum");
    assertThat(new ManagerLoss(3, 1).toString()).contains("leaves 1 managers out of 3", "quorum");
  }
}
