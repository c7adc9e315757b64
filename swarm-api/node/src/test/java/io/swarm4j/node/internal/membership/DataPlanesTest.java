package io.swarm4j.node.internal.membership;

import static org.assertj.core.api.Assertions.assertThat;

import io.swarm4j.Swarm;
import io.swarm4j.model.NodeDescription;
import io.swarm4j.model.NodeId;
import io.swarm4j.sim.SimulatedRuntime;
import io.swarm4j.store.View;
import io.swarm4j.time.VirtualTime;
import org.junit.jupiter.api.Test;

class DataPlanesTest {
  @Test
  void nodeWithAnotherAddressFamilyThanAllOthersIsRefused() {
    NodeDescription ipv4 = NodeDescription.UNKNOWN.withDataPathAddress("10.0.0.2");
    NodeId joiner = new NodeId(0, 2);
    try (Swarm swarm =
        Swarm.builder()
            .time(new VirtualTime(1))
            .network(false)
            .managers(1)
            .workers(0)
            .runtime((node, time, loop) -> {
              SimulatedRuntime runtime = SimulatedRuntime.instant(loop, time.newChance());
              runtime.describeAs(runtime.describe().withDataPathAddress("fd00::1"));
              return runtime;
            })
            .start()) {
      View view = swarm.view();
      NodeId leader = view.nodes().get(0).id();

      assertThat(DataPlanes.refusal(view, leader, joiner, ipv4).orElseThrow())
          .contains("uses IPv6", "10.0.0.2", "--data-path-addr");
      assertThat(DataPlanes.refusal(view, leader, joiner, ipv4.withDataPathAddress("fd00::2")))
          .isEmpty();
      assertThat(DataPlanes.refusal(view, leader, leader, ipv4))
          .as("the only node may change its family")
          .isEmpty();
    }
  }
}
