package io.swarm4j.agent.internal;

import static org.assertj.core.api.Assertions.assertThat;

import io.swarm4j.agent.internal.protocol.Assignment;
import io.swarm4j.agent.internal.protocol.ToManager;
import io.swarm4j.agent.internal.protocol.ToNode;
import io.swarm4j.model.DisconnectPolicy;
import io.swarm4j.model.ServiceSpec;
import io.swarm4j.model.TaskState;
import io.swarm4j.model.internal.RestartNotice;
import io.swarm4j.time.internal.MonotonicTime;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Tests how an agent stops fenced tasks when their lease expires. The failover time of 60 s gives a
 * lease of 27 s.
 */
class FencingTest {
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
            1,
            Duration.ofSeconds(5),
            1,
            manager.failover,
            Duration.ZERO,
            first,
            null,
            null,
            List.of(),
            false,
            List.of(),
            List.of(),
            List.of()));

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

    manager.passSeconds(28);

    assertThat(manager.state(fenced)).isEqualTo(TaskState.SHUTDOWN);
  }

  @Test
  void theWatchdogStopsTheTaskWhileTheAgentStandsStill() {
    manager.agent.watchLeaseOn(manager.time.newLoop("lease"));
    manager.start().assign(true, fenced);

    manager.loop.close();

    assertEndsAfter(27);
  }

  @Test
  void anUnconfirmedAnswerTakesNothingOfALeaseAway() {
    manager.start().assign(true, fenced);
    manager.unconfirmed = Duration.ofDays(1);

    assertEndsAfter(27);
  }

  @ParameterizedTest
  @ValueSource(ints = {-3600, -6, 6, 3600})
  void aStepOfTheWallClockWhileAnAnswerIsOnItsWayChangesNoLease(int seconds) {
    manager.start().assign(true, fenced);
    manager.answers = false;
    manager.passSeconds(6);
    Instant sent = ((ToManager.Heartbeat) manager.heard.get(manager.heard.size() - 1)).sent();
    manager.time.skew(manager.loop, Duration.ofSeconds(seconds));
    manager.passSeconds(6);

    manager.tell(
        new ToNode.HeartbeatHeard(
            1,
            Duration.ofSeconds(5),
            1,
            manager.failover,
            Duration.ZERO,
            sent,
            null,
            null,
            List.of(),
            false,
            List.of(),
            List.of(),
            List.of()));

    assertEndsAfter(20);
  }

  @Test
  void aShorterFailoverTimeShortensTheLease() {
    manager.start().assign(true, fenced);
    manager.failover = Duration.ofSeconds(20);
    manager.passSeconds(5);
    manager.answers = false;

    assertEndsAfter(9);
  }

  /**
   * After a process pause, a heartbeat response can be handled before the watchdog timer has fired.
   */
  @Test
  void aLeaseExpiresWithoutATimerAndNoRenewalUndoesThat() {
    MonotonicTime start = MonotonicTime.now(manager.loop);
    TaskLease lease = new TaskLease(manager.loop, start.plus(Duration.ofSeconds(2)));
    manager.passSeconds(1);
    assertThat(lease.isHeld()).isTrue();

    manager.passSeconds(1);
    assertThat(lease.isHeld()).isFalse();

    lease.renew(start.plus(Duration.ofHours(1)));
    assertThat(lease.isHeld()).isFalse();
  }

  @Test
  void aRestartStopsOnlyTheTasksThatNeedALeaseAndAcceptsNoNewOnes() {
    Assignment plain = manager.newTask();
    Assignment isolated =
        manager.newTask(
            ServiceSpec.of("cache", "cache")
                .withDisconnect(new DisconnectPolicy.StopAfter(Duration.ofMinutes(1))));
    manager.start().assign(true, fenced, isolated, plain);

    CompletableFuture<Void> ready =
        manager.agent.prepareRestart(Duration.ofMinutes(3)).toCompletableFuture();
    manager.passSeconds(1);
    manager.assign(false, manager.newTask());

    assertThat(ready).isCompleted();
    assertThat(RestartNotice.of(manager.described)).contains(Duration.ofMinutes(3));
    assertThat(manager.runtime.running()).containsExactly(plain.task().id());
    assertThat(manager.state(fenced)).isEqualTo(TaskState.SHUTDOWN);
  }

  @Test
  void aRestartThatNoLeaderConfirmsChangesNothing() {
    manager.start().assign(true, fenced);
    manager.losesReports = true;

    CompletableFuture<Void> ready =
        manager.agent.prepareRestart(Duration.ofMinutes(3)).toCompletableFuture();
    manager.passSeconds(16);
    manager.losesReports = false;
    manager.passSeconds(15);

    assertThat(ready).isCompletedExceptionally();
    assertThat(RestartNotice.of(manager.described)).isEmpty();
    assertThat(manager.runtime.running()).containsExactly(fenced.task().id());
  }

  @Test
  void taskThatStartsLongAfterItsAssignmentRunsUnderALease() {
    manager.runtime.prepareTakes = Duration.ofSeconds(2);
    manager.start().assign(true, fenced);
    manager.answers = false;

    assertEndsAfter(27);
  }

  @Test
  void taskThatARestartedAgentFindsRunningGetsALease() {
    manager.start().assign(true, fenced);
    manager.restartAgent();
    manager.assign(true, manager.desire(fenced, TaskState.RUNNING));
    manager.answers = false;

    assertEndsAfter(27);
  }

  @Test
  void containerOfAFencedTaskCanCheckItsLease() {
    manager.start().assign(true, fenced);
    manager.answers = false;
    TaskLease lease = manager.runtime.leases.get(fenced.task().id());
    assertThat(lease.isHeld()).isTrue();

    manager.passSeconds(27);

    assertThat(lease.isHeld()).isFalse();
  }

  @Test
  void taskWhoseLeaseExpiresWhileItIsPreparedNeverStarts() {
    manager.runtime.prepareTakes = Duration.ofMinutes(2);
    ServiceSpec spec =
        ServiceSpec.of("cache", "cache")
            .withDisconnect(new DisconnectPolicy.StopAfter(Duration.ofMinutes(1)));
    manager.start().assign(true, manager.newTask(spec));
    manager.answers = false;

    manager.passSeconds(130);

    assertThat(manager.runtime.created).isOne();
    assertThat(manager.runtime.started).isEmpty();
  }

  @Test
  void onlyARenewalThatShortensAValidLeaseNeedsANewTimer() {
    MonotonicTime start = MonotonicTime.now(manager.loop);
    TaskLease lease = new TaskLease(manager.loop, start.plus(Duration.ofSeconds(2)));

    assertThat(lease.renew(start.plus(Duration.ofSeconds(3)))).isFalse();
    assertThat(lease.renew(start.plus(Duration.ofSeconds(1)))).isTrue();
    manager.passSeconds(1);
    assertThat(lease.renew(start)).isFalse();
  }

  @Test
  void aTaskThatCouldNotBeStoppedIsReportedAsEndedOnlyAfterItsExit() {
    manager.start().assign(true, fenced);
    manager.runtime.stopTakes = Duration.ofSeconds(40);
    manager.runtime.outage = Optional.of("no engine");

    manager.passSeconds(60);
    assertThat(stateReportedWithoutSession()).isEqualTo(TaskState.NEW);

    manager.passSeconds(20);
    assertThat(stateReportedWithoutSession()).isEqualTo(TaskState.SHUTDOWN);
  }

  private TaskState stateReportedWithoutSession() {
    return ((ToManager.Unfit) manager.heard.get(manager.heard.size() - 1))
        .ended()
        .get(0)
        .status()
        .state();
  }
}
