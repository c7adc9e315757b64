package io.swarm4j.internal.network;

import static org.assertj.core.api.Assertions.assertThat;

import io.swarm4j.Diagnosis;
import io.swarm4j.network.internal.dataplane.MachineAddresses;
import io.swarm4j.network.internal.dataplane.Neighbours;
import io.swarm4j.network.internal.dataplane.UserSpacePlane;
import io.swarm4j.network.internal.dns.Discovery;
import io.swarm4j.store.internal.FollowedState;
import io.swarm4j.time.RealTime;
import io.swarm4j.time.Time;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/**
 * Tests the leader's network, which may take over a data plane that its process ran before it
 * became the leader.
 */
@Timeout(60)
class LeaderNetworkTest {
  private final Time time = new RealTime();

  private List<Diagnosis> diagnosis(UserSpacePlane earlier) {
    try (LeaderNetwork network =
        new LeaderNetwork("m1", time, false, Neighbours.NONE, () -> earlier)) {
      return network.diagnose(false).toCompletableFuture().join();
    }
  }

  @Test
  void aManagerThatComesToLeadWatchesThePlaneThatItsProcessHasBegun() {
    assertThat(diagnosis(null)).isEmpty();
    try (FollowedState state = new FollowedState();
        UserSpacePlane plane =
            UserSpacePlane.following(
                state::view,
                state.feed(),
                "m1",
                time,
                new MachineAddresses(false, address -> true, null, Neighbours.NONE),
                new Discovery(state::view, address -> true),
                null)) {
      assertThat(diagnosis(plane)).extracting(Diagnosis::place).containsExactly("m1");
    }
  }
}
