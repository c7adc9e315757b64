package io.swarm4j.node;

import static io.swarm4j.node.TestNodes.LIMIT;
import static org.assertj.core.api.Assertions.assertThat;

import io.swarm4j.Swarm;
import io.swarm4j.agent.jvm.JvmImages;
import io.swarm4j.model.ClusterSpec;
import io.swarm4j.model.DisconnectPolicy;
import io.swarm4j.model.Node.Availability;
import io.swarm4j.model.Node.NodeRole;
import io.swarm4j.model.Node.NodeState;
import io.swarm4j.model.ServiceSpec;
import io.swarm4j.model.Task;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Tests the graceful shutdown of nodes. The heartbeat period is so long that no heartbeat timeout
 * affects the outcome.
 */
@Timeout(240)
@Tag("slow")
class ClosedNodeTest {
  @TempDir Path root;
  private TestNodes nodes;
  private final AtomicInteger alive = new AtomicInteger();
  private final Semaphore answer = new Semaphore(0);
  private final JvmImages images =
      JvmImages.builder()
          .image(
              "billing",
              task -> {
                alive.incrementAndGet();
                try {
                  task.awaitStop();
                } finally {
                  alive.decrementAndGet();
                }
              })
          .image("stuck", task -> answer.acquireUninterruptibly())
          .build();

  @BeforeEach
  void setUp() {
    nodes = new TestNodes(root);
  }

  @AfterEach
  void tearDown() {
    answer.release(10);
    nodes.close();
  }

  private SwarmNode start(String name) {
    ClusterSpec rare = ClusterSpec.DEFAULT.withHeartbeatPeriod(Duration.ofMinutes(2));
    return nodes.own(nodes.builder(name).cluster(rare).images(images).start());
  }

  private SwarmNode join(SwarmNode first, String name, NodeRole role) {
    SwarmNode node = start(name);
    node.join(first.joinToken(role), first.address(), role);
    TestNodes.awaitState(first, node.id(), NodeState.READY);
    return node;
  }

  /** Runs a fenced singleton on the given node, and then makes all nodes active again. */
  private static void runOn(Swarm swarm, String home) {
    swarm.nodes().list().stream()
        .filter(node -> !node.hostname().equals(home))
        .forEach(node -> swarm.nodes().availability(node.hostname(), Availability.PAUSE));
    DisconnectPolicy fence = new DisconnectPolicy.Fence(Duration.ofMinutes(10));
    swarm.services().create(ServiceSpec.of("billing", "billing").withDisconnect(fence));
    swarm.services().awaitConverged("billing", LIMIT);
    swarm
        .nodes()
        .list()
        .forEach(node -> swarm.nodes().availability(node.hostname(), Availability.ACTIVE));
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void theTaskOfAWorkerIsReplacedAtOnce(boolean leaves) {
    SwarmNode manager = start("a");
    manager.init();
    SwarmNode worker = join(manager, "b", NodeRole.WORKER);
    runOn(manager.swarm(), "b");

    if (leaves) {
      worker.leave(false);
    } else {
      worker.close();
    }

    manager.swarm().services().awaitConverged("billing", LIMIT);
    assertThat(alive).hasValue(1);
  }

  @Test
  void aTaskWhoseThreadLivesIsNotReportedAsEnded() {
    SwarmNode manager = start("a");
    manager.init();
    SwarmNode worker = join(manager, "b", NodeRole.WORKER);
    Swarm swarm = manager.swarm();
    swarm
        .services()
        .create(
            ServiceSpec.of("stuck", "stuck")
                .withConstraint("node.hostname==b")
                .withStopGrace(Duration.ofMillis(10))
                .withDisconnect(new DisconnectPolicy.Fence(Duration.ofMinutes(10))));
    swarm.services().awaitConverged("stuck", LIMIT);
    Task stuck = swarm.services().tasks("stuck").get(0);

    worker.close();

    assertThat(swarm.view().task(stuck.id()).state().isTerminal()).isFalse();
  }

  @Test
  void theTaskOfTheLeaderIsReplacedAtOnce() {
    SwarmNode leader = start("a");
    leader.init();
    SwarmNode follower = join(leader, "b", NodeRole.MANAGER);
    join(leader, "c", NodeRole.MANAGER);
    runOn(leader.swarm(), "a");

    leader.close();

    follower.swarm().services().awaitConverged("billing", LIMIT);
    assertThat(alive).hasValue(1);
  }

  @Test
  void restartedNodeRunsNoLeftoverTasksFromEarlierRuns() {
    for (int life = 0; life < 3; life++) {
      try (SwarmNode node = start("a")) {
        if (life == 0) {
          node.init();
          node.swarm().services().create(ServiceSpec.of("billing", "billing").withReplicas(2));
        }
        node.swarm().services().awaitConverged("billing", LIMIT);
        assertThat(alive).hasValue(2);
      }
    }
  }
}
