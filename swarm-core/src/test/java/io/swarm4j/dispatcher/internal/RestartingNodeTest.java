package io.swarm4j.dispatcher.internal;

import static org.assertj.core.api.Assertions.assertThat;

import io.swarm4j.agent.internal.protocol.ToManager;
import io.swarm4j.model.DisconnectPolicy;
import io.swarm4j.model.Node.NodeState;
import io.swarm4j.model.NodeDescription;
import io.swarm4j.model.ServiceSpec;
import io.swarm4j.model.Task;
import io.swarm4j.model.TaskState;
import io.swarm4j.model.internal.RestartNotice;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * The leader waits for a node that has announced a restart. Each test runs with Docker's timing and
 * with a failover time.
 */
class RestartingNodeTest {
  private final TestDispatcher swarm = new TestDispatcher();

  private FakeNode join(boolean hasFailover) {
    if (hasFailover) {
      swarm.write(tx ->
          tx.put(tx.cluster().withSpec(tx.cluster().spec().withFailover(Duration.ofSeconds(5)))));
    }
    return swarm.join();
  }

  private void restart(FakeNode node) {
    NodeDescription notice =
        RestartNotice.add(NodeDescription.UNKNOWN.withHostname("n"), Duration.ofMinutes(3));
    node.say(new ToManager.Report(node.session(), 100, List.of(), notice, List.of()));
    node.say(
        new ToManager.Heartbeat(
            node.session(), null, true, null, List.of(), null, List.of(), null, false));
    swarm.time.settle();
    node.close();
  }

  private void assertDownAfter(FakeNode node, int seconds) {
    swarm.passSeconds(seconds - 1);
    assertThat(swarm.state(node.id)).isEqualTo(NodeState.DISCONNECTED);
    assertThat(swarm.store.view().node(node.id).trouble()).contains("restarting");
    swarm.passSeconds(2);
    assertThat(swarm.state(node.id)).isEqualTo(NodeState.DOWN);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aNodeThatDoesNotReturnIsDownAfterTheTimeThatItAskedFor(boolean hasFailover) {
    FakeNode node = join(hasFailover);

    restart(node);

    assertDownAfter(node, 180);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aNewLeaderWaitsForTheRestOfTheTime(boolean hasFailover) {
    FakeNode node = join(hasFailover);
    restart(node);
    swarm.passSeconds(100);

    swarm.log.loseLeadership();
    swarm.time.settle();
    swarm.log.gainLeadership();
    swarm.time.settle();

    assertDownAfter(node, 80);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aLeaderThatIsElectedAfterTheWaitGivesTheNodeTimeToRegister(boolean hasFailover) {
    FakeNode node = join(hasFailover);
    restart(node);

    swarm.log.loseLeadership();
    swarm.passSeconds(300);
    swarm.log.gainLeadership();
    swarm.time.settle();

    assertDownAfter(node, 30);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void theNextProcessHasTheUsualTimeoutsAndItsOwnFullWait(boolean hasFailover) {
    FakeNode first = join(hasFailover);
    restart(first);
    swarm.passSeconds(100);

    restart(swarm.connect(first.id).register());
    assertDownAfter(first, 180);

    swarm.connect(first.id).register().close();
    swarm.passSeconds(20);
    assertThat(swarm.state(first.id)).isEqualTo(NodeState.DOWN);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void theWaitDoesNotExtendTheLeaseOfAFencedTask(boolean hasFailover) {
    swarm.service(
        ServiceSpec.of("web", "nginx").withDisconnect(new DisconnectPolicy.Fence(Duration.ZERO)));
    FakeNode node = join(hasFailover);
    Task task = swarm.assign(node.id);
    node.report(task, TaskState.RUNNING);

    restart(node);
    swarm.passSeconds(60);

    assertThat(swarm.state(task)).isEqualTo(TaskState.ORPHANED);
    assertThat(swarm.state(node.id)).isEqualTo(NodeState.DISCONNECTED);
  }
}
