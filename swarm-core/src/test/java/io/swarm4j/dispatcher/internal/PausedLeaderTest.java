package io.swarm4j.dispatcher.internal;

import static org.assertj.core.api.Assertions.assertThat;

import io.swarm4j.agent.internal.protocol.ToManager;
import io.swarm4j.model.ClusterSpec;
import io.swarm4j.model.Node.NodeState;
import io.swarm4j.model.NodeDescription;
import io.swarm4j.model.internal.NodeTiming;
import io.swarm4j.model.internal.RestartNotice;
import java.time.Duration;
import java.util.List;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.MethodSource;

/** Checks that no wait for a node ends merely because the leader itself was paused. */
class PausedLeaderTest {
  private final Pauses pauses = new Pauses();
  private final TestDispatcher swarm = new TestDispatcher(EndpointGate.OPEN, pauses::wrap);

  /** The waits after which the leader marks a node as down. */
  enum Wait {
    HEARTBEAT(15),
    RECONNECTION(15),
    NEW_LEADER(30),
    RESTART(180),
    LEASE(11),
    LEASE_OF_NEW_LEADER(11);

    final Duration length;

    Wait(int seconds) {
      length = Duration.ofSeconds(seconds);
    }
  }

  private void configure(UnaryOperator<ClusterSpec> change) {
    swarm.write(tx -> tx.put(tx.cluster().withSpec(change.apply(tx.cluster().spec()))));
  }

  private FakeNode begin(Wait wait) {
    if (wait == Wait.LEASE || wait == Wait.LEASE_OF_NEW_LEADER) {
      configure(spec -> spec.withFailover(Duration.ofSeconds(20)));
    }
    FakeNode node = swarm.join();
    switch (wait) {
      case HEARTBEAT, LEASE -> node.beat();
      case RECONNECTION -> node.close();
      case NEW_LEADER, LEASE_OF_NEW_LEADER -> {
        swarm.log.loseLeadership();
        swarm.time.settle();
        swarm.log.gainLeadership();
        swarm.time.settle();
      }
      case RESTART -> {
        NodeDescription notice = RestartNotice.add(NodeDescription.UNKNOWN, wait.length);
        node.say(new ToManager.Report(node.session(), 1, List.of(), notice, List.of()));
        node.say(
            new ToManager.Heartbeat(
                node.session(), null, true, null, List.of(), null, List.of(), null, false));
        swarm.time.settle();
        node.close();
      }
    }
    return node;
  }

  static Stream<Arguments> endsOfPauses() {
    return Stream.of(Wait.values())
        .flatMap(wait ->
            IntStream.of(-1, 0, 1000, 60_000).mapToObj(millis -> Arguments.of(wait, millis)));
  }

  @ParameterizedTest
  @MethodSource("endsOfPauses")
  void nodeHasTimeToAnswerAfterAPause(Wait wait, int millisAfterDeadline) {
    FakeNode node = begin(wait);

    pauses.pause(swarm.time, wait.length.plusMillis(millisAfterDeadline));

    Duration period = NodeTiming.of(swarm.store.view().cluster().spec()).heartbeat();
    Duration longestInterval = period.plus(period.dividedBy(10));
    swarm.pass(longestInterval);
    assertThat(swarm.state(node.id)).isNotEqualTo(NodeState.DOWN);
    swarm.pass(period.dividedBy(2));
    assertThat(swarm.state(node.id)).isEqualTo(NodeState.DOWN);
  }

  @ParameterizedTest
  @EnumSource
  void seriesOfPausesDelaysTheTimeoutButDoesNotPreventIt(Wait wait) {
    FakeNode node = begin(wait);

    for (int i = 0; i < 6; i++) {
      pauses.pause(swarm.time, wait.length.dividedBy(5));
    }
    assertThat(swarm.state(node.id)).isNotEqualTo(NodeState.DOWN);

    for (int i = 0; i < 6; i++) {
      pauses.pause(swarm.time, wait.length.dividedBy(5));
    }
    assertThat(swarm.state(node.id)).isEqualTo(NodeState.DOWN);
  }

  @ParameterizedTest
  @EnumSource
  void leaderThatIsNotPausedKeepsTheDeadline(Wait wait) {
    FakeNode node = begin(wait);

    swarm.pass(wait.length.minusNanos(1));
    assertThat(swarm.state(node.id)).isNotEqualTo(NodeState.DOWN);
    swarm.pass(Duration.ofNanos(1));
    assertThat(swarm.state(node.id)).isEqualTo(NodeState.DOWN);
  }

  @ParameterizedTest
  @EnumSource(names = {"HEARTBEAT", "LEASE"})
  void nodeThatAnswersBetweenThePausesKeepsItsSession(Wait wait) {
    FakeNode node = begin(wait);

    for (int i = 0; i < 20; i++) {
      pauses.pause(swarm.time, wait.length);
      node.beat();
    }

    assertThat(node.refusals()).isEmpty();
    assertThat(swarm.state(node.id)).isEqualTo(NodeState.READY);
  }

  @Test
  void shorterHeartbeatPeriodAppliesOnceTheNodeHasReceivedIt() {
    FakeNode node = swarm.join();
    for (int i = 0; i < 3; i++) {
      swarm.passSeconds(4);
      node.beat();
    }

    configure(spec -> spec.withHeartbeatPeriod(Duration.ofMillis(500)));
    swarm.passSeconds(5);

    assertThat(node.refusals()).isEmpty();
    node.beat();
    swarm.passSeconds(15);
    assertThat(swarm.state(node.id)).isEqualTo(NodeState.DOWN);
  }
}
