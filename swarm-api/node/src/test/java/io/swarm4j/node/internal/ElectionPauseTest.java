package io.swarm4j.node.internal;

import static org.assertj.core.api.Assertions.assertThat;

import io.swarm4j.model.internal.NodeTiming;
import io.swarm4j.time.VirtualTime;
import io.swarm4j.time.internal.MonotonicTime;
import java.time.Duration;
import org.junit.jupiter.api.Test;

class ElectionPauseTest {
  private final VirtualTime time = new VirtualTime(1);
  private final ElectionPause pause = new ElectionPause();
  private NodeTiming timing = NodeTiming.of(null, Duration.ofSeconds(5));

  @Test
  void theAgentConnectsAgainIfTheElectionLasts() {
    assertThat(skips(true)).isFalse();
    assertThat(skips(false)).isTrue();
    time.advance(Duration.ofSeconds(1));
    assertThat(skips(false)).isFalse();
  }

  @Test
  void aNewLeaderEndsThePause() {
    skips(true);
    skips(false);
    assertThat(skips(true)).isFalse();
  }

  @Test
  void thereIsNoPauseAtTheStartOrWithAFailoverTime() {
    assertThat(skips(false)).isFalse();
    timing = NodeTiming.of(Duration.ofSeconds(5), Duration.ofSeconds(5));
    skips(true);
    assertThat(skips(false)).isFalse();
  }

  private boolean skips(boolean knowsLeader) {
    return pause.skipsAttempt(knowsLeader, timing, MonotonicTime.now(time));
  }
}
