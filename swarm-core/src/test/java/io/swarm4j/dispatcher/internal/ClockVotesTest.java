package io.swarm4j.dispatcher.internal;

import static java.time.Duration.ZERO;
import static java.time.Duration.ofHours;
import static java.time.Duration.ofMillis;
import static org.assertj.core.api.Assertions.assertThat;

import io.swarm4j.model.Meta;
import io.swarm4j.model.Node;
import io.swarm4j.model.Node.NodeRole;
import io.swarm4j.model.Node.NodeState;
import io.swarm4j.model.NodeDescription;
import io.swarm4j.model.NodeId;
import io.swarm4j.model.NodeSpec;
import io.swarm4j.model.NodeStatus;
import io.swarm4j.store.internal.MemoryLog;
import io.swarm4j.store.internal.Store;
import io.swarm4j.store.internal.StoreTransaction;
import io.swarm4j.time.VirtualTime;
import io.swarm4j.time.internal.SwarmClock;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.function.Consumer;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class ClockVotesTest {
  private static final NodeId A = new NodeId(1, 1);
  private static final NodeId B = new NodeId(2, 2);
  private static final NodeId C = new NodeId(3, 3);
  private static final Duration HEARTBEAT = ofMillis(500);

  private final VirtualTime time = new VirtualTime(1);
  private final SwarmClock clock = new SwarmClock(time.newLoop("leader"));
  private final Store store = new Store(clock, MemoryLog.single());
  private final ClockVotes votes = new ClockVotes(store, clock);

  @BeforeEach
  void startThreeManagers() {
    store.open();
    time.settle();
    NodeStatus ready = new NodeStatus(NodeState.READY, "", "", Instant.EPOCH);
    NodeSpec spec = NodeSpec.of(NodeRole.MANAGER);
    for (NodeId id : List.of(A, B, C)) {
      write(tx ->
          tx.put(
              new Node(
                  id, Meta.NEW, spec, NodeDescription.UNKNOWN, ready, NodeRole.MANAGER, null)));
    }
  }

  private void write(Consumer<StoreTransaction> work) {
    clock.execute(() -> {
      StoreTransaction tx = store.begin();
      work.accept(tx);
      var _ = store.commit(tx);
    });
    time.settle();
  }

  private void heartbeats(Duration error, NodeId... managers) {
    time.advance(HEARTBEAT);
    List.of(managers).forEach(id -> votes.add(id, time.now().plus(error)));
  }

  private Duration error() {
    return Duration.between(time.now(), clock.now());
  }

  @Test
  void clocksThatJumpInAnIdleSwarmCountFromTheirNextHeartbeat() {
    heartbeats(ZERO, A, B, C);

    heartbeats(ofHours(1), B, C);

    assertThat(error()).isEqualTo(ofHours(1));
  }

  @Test
  void clocksThatStayBehindInAnIdleSwarmSetTheTimeBackAfterTenSeconds() {
    heartbeats(ZERO, A, B, C);

    for (int i = 0; i < 20; i++) {
      heartbeats(ofHours(-1), B, C);
    }
    assertThat(error()).isZero();

    heartbeats(ofHours(-1), B, C);
    assertThat(error()).isEqualTo(ofHours(-1));
  }

  @Test
  void theClocksOfRemovedManagersStopCountingAtTheNextHeartbeat() {
    heartbeats(ZERO, A);
    heartbeats(ofHours(1), B, C);

    write(tx -> List.of(B, C).forEach(tx::delete));
    heartbeats(ZERO, A);

    assertThat(error()).isZero();
  }

  @Test
  void aManagerThatLeadsAgainCountsTheFirstHeartbeats() {
    heartbeats(ZERO, A, B, C);

    votes.end();
    heartbeats(ZERO, A, B);

    assertThat(clock.bounds(3)).isPresent();
  }
}
