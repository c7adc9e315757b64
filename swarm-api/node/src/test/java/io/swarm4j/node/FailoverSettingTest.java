package io.swarm4j.node;

import static io.swarm4j.node.TestNodes.LIMIT;
import static java.time.Duration.ofMillis;
import static java.time.Duration.ofMinutes;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.swarm4j.Swarm;
import io.swarm4j.agent.jvm.JvmImages;
import io.swarm4j.model.DisconnectPolicy;
import io.swarm4j.model.InvalidSpecException;
import io.swarm4j.model.Node.NodeRole;
import io.swarm4j.model.Node.NodeState;
import io.swarm4j.model.ServiceSpec;
import io.swarm4j.node.internal.membership.FailoverSettings;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests nodes that have a failover time. The time is so long that no timeout affects the outcome.
 */
@Timeout(240)
@Tag("slow")
class FailoverSettingTest {
  private static final Duration LONG = ofMinutes(10);
  private static final int SHARDS = 3;

  @TempDir Path root;
  private TestNodes nodes;
  private final AtomicInteger alive = new AtomicInteger();
  private final AtomicInteger most = new AtomicInteger();
  private final JvmImages images =
      JvmImages.builder()
          .image(
              "shard",
              task -> {
                most.accumulateAndGet(alive.incrementAndGet(), Math::max);
                try {
                  task.awaitStop();
                } finally {
                  alive.decrementAndGet();
                }
              })
          .build();

  @BeforeEach
  void setUp() {
    nodes = new TestNodes(root);
  }

  @AfterEach
  void tearDown() {
    nodes.close();
  }

  private SwarmNode start(String name, Duration failover) {
    return nodes.own(nodes.builder(name).failover(failover).images(images).start());
  }

  private SwarmNode join(SwarmNode first, String name, Duration failover) {
    SwarmNode node = start(name, failover);
    node.join(first.joinToken(NodeRole.MANAGER), first.address());
    TestNodes.awaitState(first, node.id(), NodeState.READY);
    return node;
  }

  @Test
  void aLeaderThatClosesHandsOverItsTasksAndItsLeadership() {
    SwarmNode first = start("a", LONG);
    first.init();
    SwarmNode second = join(first, "b", LONG);
    join(first, "c", LONG);
    Swarm swarm = second.swarm();
    swarm
        .services()
        .create(
            ServiceSpec.of("shards", "shard")
                .withReplicas(SHARDS)
                .withDisconnect(new DisconnectPolicy.Fence(Duration.ZERO)));
    swarm.services().awaitConverged("shards", LIMIT);

    first.close();

    swarm.services().awaitConverged("shards", LIMIT);
    assertThat(alive).hasValue(SHARDS);
    assertThat(most).hasValue(SHARDS);
  }

  @Test
  void managersThatDifferAreNamedAndTheLongestTimeHolds() {
    SwarmNode first = start("a", ofMinutes(1));
    first.init();
    assertThat(first.swarm().view().cluster().spec().rebalance()).isTrue();

    join(first, "b", LONG);

    assertThat(first.swarm().view().cluster().spec().failover()).isEqualTo(LONG);
    assertThat(FailoverSettings.warning(first.swarm().view()))
        .contains("a: 60s, b: 600s", "the swarm uses 600s");
  }

  @Test
  void membersOfAClusterHaveFiveSecondsByDefault() {
    SwarmNodeBuilder member =
        nodes.builder("a").members(TestCluster.freeAddresses(3)).secret(TestCluster.SECRET);

    assertThatThrownBy(member.electionTimeout(Duration.ofSeconds(1))::start)
        .hasMessageContaining("failover of 5s");
  }

  @Test
  void aRestartIntroducesAndChangesIt() {
    try (SwarmNode plain = nodes.own(nodes.builder("a").start())) {
      plain.init();
      assertThat(plain.swarm().view().cluster().spec().failover()).isNull();
      assertThat(FailoverSettings.warning(plain.swarm().view())).isEmpty();
    }
    for (Duration time : new Duration[] {LONG, ofMinutes(1)}) {
      try (SwarmNode node = start("a", time)) {
        assertThat(node.swarm().await(view -> time.equals(view.cluster().spec().failover()), LIMIT))
            .isTrue();

        assertThat(FailoverSettings.warning(node.swarm().view())).isEmpty();
      }
    }
  }

  @Test
  void aTimeThatCannotBeKeptIsRefusedWithBothValues() {
    assertThatThrownBy(() -> nodes.builder("a").failover(ofMillis(1999)))
        .isInstanceOf(InvalidSpecException.class)
        .hasMessageContainingAll("failover", "1999ms", "2s");
    assertThatThrownBy(() ->
            nodes
                .builder("a")
                .failover(Duration.ofSeconds(3))
                .electionTimeout(Duration.ofSeconds(1))
                .start())
        .isInstanceOf(InvalidSpecException.class)
        .hasMessageContainingAll("electionTimeout", "1s", "250ms", "failover of 3s");
  }
}
