package io.swarm4j.dispatcher.internal;

import static org.assertj.core.api.Assertions.assertThat;

import io.swarm4j.model.DisconnectPolicy;
import io.swarm4j.model.Node.NodeState;
import io.swarm4j.model.ServiceSpec;
import io.swarm4j.model.Task;
import io.swarm4j.model.TaskState;
import java.time.Duration;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * A new leader waits for a worker that calls it from another Raft group. Each test runs with
 * Docker's timing and with a failover time.
 */
class GroupChangesTest {
  private final TestDispatcher swarm = new TestDispatcher();

  private FakeNode join(boolean hasFailover) {
    if (hasFailover) {
      swarm.write(tx ->
          tx.put(tx.cluster().withSpec(tx.cluster().spec().withFailover(Duration.ofSeconds(5)))));
    }
    return swarm.join();
  }

  private void elect() {
    swarm.log.loseLeadership();
    swarm.time.settle();
    swarm.log.gainLeadership();
    swarm.time.settle();
  }

  /** Returns the seconds until a condition holds, while the worker calls once per second. */
  private int secondsUntil(FakeNode calling, BooleanSupplier condition) {
    int seconds = 0;
    for (; seconds < 300 && !condition.getAsBoolean(); seconds++) {
      if (calling != null) {
        swarm.dispatcher.calledFromOtherGroup(calling.id);
      }
      swarm.passSeconds(1);
    }
    return seconds;
  }

  private int secondsUntilDown(FakeNode node, boolean calls) {
    return secondsUntil(calls ? node : null, () -> swarm.state(node.id) == NodeState.DOWN);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void onlyTheCallingWorkerGetsFortySecondsMore(boolean hasFailover) {
    FakeNode alone = join(hasFailover);
    elect();
    int usual = secondsUntilDown(alone, false);
    FakeNode silent = swarm.join();
    FakeNode calling = swarm.join();
    elect();

    assertThat(secondsUntil(calling, () -> swarm.state(silent.id) == NodeState.DOWN))
        .isEqualTo(usual);
    assertThat(secondsUntilDown(calling, true)).isEqualTo(40);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aWorkerThatHasRegisteredWithThisLeaderGetsNoExtraTime(boolean hasFailover) {
    FakeNode first = join(hasFailover);
    first.close();
    int usual = secondsUntilDown(first, false);
    FakeNode second = swarm.join();
    second.close();
    assertThat(secondsUntilDown(second, true)).isEqualTo(usual);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void theLeaseOfAFencedTaskExpiresAsUsual(boolean hasFailover) {
    swarm.service(
        ServiceSpec.of("web", "nginx").withDisconnect(new DisconnectPolicy.Fence(Duration.ZERO)));
    FakeNode silent = join(hasFailover);
    FakeNode calling = swarm.join();
    Task ofSilent = swarm.assign(silent.id);
    Task ofCalling = swarm.assign(calling.id);
    silent.report(ofSilent, TaskState.RUNNING);
    calling.report(ofCalling, TaskState.RUNNING);
    elect();

    secondsUntil(calling, () -> swarm.state(ofSilent) == TaskState.ORPHANED);
    assertThat(swarm.state(ofCalling)).isEqualTo(TaskState.ORPHANED);
  }
}
