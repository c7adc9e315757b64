package io.swarm4j.dispatcher.internal;

import static org.assertj.core.api.Assertions.assertThat;

import io.swarm4j.model.DisconnectPolicy;
import io.swarm4j.model.FeatureLevel;
import io.swarm4j.model.Node;
import io.swarm4j.model.Node.NodeState;
import io.swarm4j.model.NodeId;
import io.swarm4j.model.ServiceSpec;
import io.swarm4j.model.Task;
import io.swarm4j.model.TaskState;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Tests a large swarm that loses its leader. Its workers reconnect to the new leader at a rate of
 * three per second.
 */
class DeadLeaderTest {
  private static final int WORKERS = 300;
  private static final int RETURNS_PER_SECOND = 3;

  private final TestDispatcher swarm = new TestDispatcher();
  private final Deque<NodeId> away = new ArrayDeque<>();
  private final List<FakeNode> back = new ArrayList<>();
  private NodeId former;
  private Task task;

  private void elect(@Nullable Duration failover) {
    swarm.write(tx ->
        tx.put(
            tx.cluster()
                .withFeatureLevel(FeatureLevel.LATEST)
                .withSpec(tx.cluster().spec().withFailover(failover))));
    swarm.passSeconds(60); // Let the leases of the previous timing expire.
    former = swarm.join().id;
    swarm.write(tx -> tx.put(tx.node(former).withManager(new Node.ManagerStatus(true, true, ""))));
    task = swarm.assign(former);
    Stream.generate(swarm::join).limit(WORKERS).forEach(worker -> away.add(worker.id));
    swarm.log.loseLeadership();
    swarm.log.gainLeadership();
    swarm.time.settle();
  }

  private void pass(int seconds) {
    for (int i = 0; i < seconds; i++) {
      for (int j = 0; j < RETURNS_PER_SECOND; j++) {
        back.add(swarm.connect(away.remove()).register());
      }
      swarm.passSeconds(1);
      back.forEach(FakeNode::beat);
    }
  }

  private void assertWorkersAreAwaited() {
    assertThat(away).isNotEmpty().allMatch(id -> swarm.state(id) == NodeState.UNKNOWN);
  }

  /** The timeout is six heartbeat periods, or 55 % of the failover time if one is set. */
  @ParameterizedTest
  @CsvSource({", 30", "PT20S, 11"})
  void aLeaderWhoseLogIsSilentIsDownAsSoonAsInASmallSwarm(
      @Nullable Duration failover, int seconds) {
    elect(failover);
    swarm.managers.answers(former, false);

    pass(seconds - 1);
    assertThat(swarm.state(former)).isEqualTo(NodeState.UNKNOWN);
    pass(1);

    assertThat(swarm.state(former)).isEqualTo(NodeState.DOWN);
    assertThat(swarm.store.view().node(former).status().isLeaseExpired())
        .isEqualTo(failover != null);
    assertWorkersAreAwaited();
  }

  @ParameterizedTest
  @CsvSource({", 30", "PT20S, 11"})
  void formerLeaderIsNotMarkedDownUntilItsLogStopsResponding(
      @Nullable Duration failover, int seconds) {
    elect(failover);
    swarm.managers.answers(former, true);

    pass(seconds + 5);
    assertThat(swarm.state(former)).isEqualTo(NodeState.UNKNOWN);
    swarm.managers.answers(former, false);
    pass(seconds);

    assertThat(swarm.state(former)).isEqualTo(NodeState.DOWN);
    assertWorkersAreAwaited();
  }

  @Test
  void aManagerThatDiesAfterItsReturnIsNotAwaitedWithTheWorkers() {
    elect(null);
    swarm.connect(former).register().close();
    swarm.managers.answers(former, false);

    pass(15);

    assertThat(swarm.state(former)).isEqualTo(NodeState.DOWN);
    assertWorkersAreAwaited();
  }

  @ParameterizedTest
  @CsvSource({"true", "false"})
  void fencedTasksOfTheFormerLeaderAreOrphanedOnlyWhenTheirLeaseExpires(boolean logAnswers) {
    swarm.service(
        ServiceSpec.of("web", "nginx").withDisconnect(new DisconnectPolicy.Fence(Duration.ZERO)));
    elect(Duration.ofSeconds(20));
    swarm.managers.answers(former, logAnswers);

    pass(10);
    assertThat(swarm.state(task)).isEqualTo(TaskState.ASSIGNED);
    pass(1);

    assertThat(swarm.state(task)).isEqualTo(TaskState.ORPHANED);
    assertWorkersAreAwaited();
  }
}
