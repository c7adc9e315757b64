package io.swarm4j.network.internal.allocator;

import static org.assertj.core.api.Assertions.assertThat;

import io.swarm4j.dispatcher.internal.Orphans;
import io.swarm4j.model.Meta;
import io.swarm4j.model.Network;
import io.swarm4j.model.NetworkSpec;
import io.swarm4j.model.NetworkSpec.IpPool;
import io.swarm4j.model.NodeId;
import io.swarm4j.model.Service;
import io.swarm4j.model.Task;
import io.swarm4j.model.TaskState;
import io.swarm4j.store.internal.LanClaims;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class LanAllocationsTest {
  private static final NetworkSpec LAN =
      NetworkSpec.overlay("lan")
          .withDriver("macvlan")
          .withOptions(Map.of("parent", "eth0"))
          .withPools(List.of(IpPool.of("192.168.1.0/30")));

  private final AllocatorFixture swarm = new AllocatorFixture();

  @Test
  void macvlanNetworkOfAnEarlierVersionGivesNoAddresses() {
    swarm.network(LAN);

    Task task = swarm.task(swarm.service(AllocatorFixture.spec("web", "lan")), 1);

    assertThat(task.state()).isEqualTo(TaskState.PENDING);
    assertThat(task.attachments()).isEmpty();
  }

  @Test
  void newLeaderKeepsTheAddressOfAnOrphanedTask() {
    NodeId node = swarm.node("w1", "10.0.0.1").id();
    swarm.run(tx -> tx.put(new Network(swarm.ids().network(), Meta.NEW, LAN, List.of(), 0, true)));
    Service web = swarm.service(AllocatorFixture.spec("web", "lan"));
    Task lost = swarm.start(swarm.task(web, 1));
    swarm.run(tx -> {
      Orphans.orphanAll(tx, node, "silent");
      return null;
    });

    swarm.changeLeader();
    Task next = swarm.task(web, 1);
    assertThat(next.attachments()).isEmpty();
    assertThat(swarm.defects()).isEmpty();

    swarm.run(tx -> {
      LanClaims.release(tx, node, lost.id()::equals);
      return null;
    });
    assertThat(AllocatorFixture.addresses(swarm.now(next))).containsExactly("192.168.1.2");
    assertThat(swarm.defects()).isEmpty();
  }
}
