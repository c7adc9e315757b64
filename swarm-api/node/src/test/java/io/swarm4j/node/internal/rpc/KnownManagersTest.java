package io.swarm4j.node.internal.rpc;

import static org.assertj.core.api.Assertions.assertThat;

import io.swarm4j.node.internal.config.HostPort;
import io.swarm4j.time.Chance;
import io.swarm4j.time.VirtualTime;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class KnownManagersTest {
  private final Chance chance = new VirtualTime(1).newChance();
  private final List<List<String>> stored = new ArrayList<>();
  private final KnownManagers known = new KnownManagers(List.of("a:1", "b:1", "c:1"), stored::add);

  @Test
  void aNodeThatStartsAgainCallsTheLastLeaderFirst() {
    known.set(List.of("c:1", "a:1", "b:1"));

    Stream<HostPort> firstCalls =
        Stream.generate(() -> new KnownManagers(stored.get(0), news -> {}).pick(chance));

    assertThat(firstCalls.limit(20)).containsOnly(HostPort.parse("c:1"));
  }

  @Test
  void theOthersAreTriedIfThatOneDoesNotAnswer() {
    assertThat(Stream.generate(() -> known.pick(chance)).limit(20).distinct()).hasSize(3);
  }

  @Test
  void theSameListIsNotStoredAgain() {
    known.set(List.of("a:1", "b:1", "c:1"));

    assertThat(stored).isEmpty();
  }

  @Test
  void aBusyLeaderIsRetriedAFewTimesButABusyFollowerIsNot() {
    for (int i = 0; i <= KnownManagers.MAX_BUSY_RETRIES; i++) {
      assertThat(known.pick(chance)).isEqualTo(HostPort.parse("a:1"));
      known.retryBusyLeader();
    }
    HostPort follower = known.pick(chance);
    known.retryBusyLeader();

    assertThat(List.of(follower, known.pick(chance)))
        .containsExactlyInAnyOrder(HostPort.parse("b:1"), HostPort.parse("c:1"));
  }
}
