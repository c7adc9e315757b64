package io.swarm4j.agent;

import static org.assertj.core.api.Assertions.assertThat;

import io.swarm4j.agent.protocol.Assignment;
import io.swarm4j.agent.protocol.ToNode;
import io.swarm4j.model.DisconnectPolicy;
import io.swarm4j.model.ServiceSpec;
import io.swarm4j.model.TaskState;
import io.swarm4j.model.internal.FailoverTiming;
import io.swarm4j.time.Loop;
import io.swarm4j.time.RealTime;
import io.swarm4j.time.Time;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** A failover time of 60 s makes a lease of 27 s. */
class NodeLeaseTest {
  private final FakeManager manager = new FakeManager();
  private final Assignment fenced =
      manager.newTask(
          ServiceSpec.of("billing", "billing")
              .withDisconnect(new DisconnectPolicy.Fence(Duration.ZERO)));

  @BeforeEach
  void setUp() {
    manager.failover = Duration.ofMinutes(1);
  }

  private void assertEndsAfter(int seconds) {
    manager.passSeconds(seconds - 1);
    assertThat(manager.runtime.running()).contains(fenced.task().id());
    manager.passSeconds(1);
    assertThat(manager.runtime.running()).doesNotContain(fenced.task().id());
  }

  @Test
  void onlyFencedTasksEndWithTheLease() {
    Assignment plain = manager.newTask();
    manager.start().assign(true, fenced, plain);
    manager.answers = false;

    assertEndsAfter(27);
    assertThat(manager.runtime.running()).containsExactly(plain.task().id());
  }

  @Test
  void aLeaderThatNoMajorityHasConfirmedGrantsThatMuchLess() {
    manager.unconfirmed = Duration.ofSeconds(20);
    manager.start().assign(true, fenced);
    manager.answers = false;

    assertEndsAfter(7);
  }

  @Test
  void aLateAnswerCountsFromTheHeartbeatThatItAnswers() {
    manager.start().assign(true, fenced);
    manager.answers = false;
    Instant first = manager.time.now().plusSeconds(5);
    manager.passSeconds(12);

    manager.tell(
        new ToNode.HeartbeatHeard(
            1, Duration.ofSeconds(5), 1, manager.failover, Duration.ZERO, first, null));

    assertEndsAfter(20);
  }

  @Test
  void aFencedTaskStartsOnlyOnceThereIsALease() {
    manager.unconfirmed = Duration.ofMinutes(1);
    manager.start().assign(true, fenced);
    assertThat(manager.runtime.running()).isEmpty();

    manager.unconfirmed = Duration.ZERO;
    manager.passSeconds(5);

    assertThat(manager.runtime.running()).containsExactly(fenced.task().id());
  }

  @Test
  void aTaskThatTheWatchdogHasStoppedHasNotCompleted() {
    manager.agent.watchLeaseOn(manager.time.newLoop("lease"));
    manager.start().assign(true, fenced);
    manager.unconfirmed = Duration.ofMinutes(1);

    manager.passSeconds(6);

    assertThat(manager.state(fenced)).isEqualTo(TaskState.SHUTDOWN);
  }

  @Test
  void theWatchdogStopsTheTaskWhileTheAgentStandsStill() {
    manager.agent.watchLeaseOn(manager.time.newLoop("lease"));
    manager.start().assign(true, fenced);

    manager.loop.close();

    assertEndsAfter(27);
  }

  /** On real loops, whose threads wake in any order after a pause of the process. */
  @Test
  @Timeout(60)
  void aRenewalThatOvertakesTheWatchdogDoesNotUndoAnExpiry() {
    List<FailoverTiming> expiries = new CopyOnWriteArrayList<>();
    Time time = new RealTime();
    try (Loop agent = time.newLoop("agent");
        Loop watchdog = time.newLoop("lease")) {
      NodeLease lease = new NodeLease(agent, expiries::add);
      lease.watchOn(watchdog);
      Duration failover = Duration.ofMinutes(10);
      Runnable expireAndRenew =
          () -> {
            lease.renew(failover, failover, agent.now());
            lease.renew(failover, Duration.ZERO, agent.now());
          };

      CompletableFuture.runAsync(
              () -> CompletableFuture.runAsync(expireAndRenew, agent).join(), watchdog)
          .thenRunAsync(() -> {}, watchdog)
          .thenRunAsync(() -> {}, agent)
          .join();
    }
    assertThat(expiries).hasSize(1);
  }
}
