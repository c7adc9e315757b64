package io.swarm4j.agent.internal;

import static org.assertj.core.api.Assertions.assertThat;

import io.swarm4j.agent.internal.protocol.Assignment;
import io.swarm4j.agent.internal.protocol.ToManager;
import io.swarm4j.agent.internal.protocol.ToNode;
import io.swarm4j.model.Resources;
import io.swarm4j.model.TaskState;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class AgentSessionTest {
  private final FakeManager manager = new FakeManager().start();

  @Test
  void tasksRunOnOverALostSessionAndAreReportedAgainWithoutDuplicates() {
    Assignment task = manager.newTask();
    manager.assign(true, task);
    manager.reported.clear();
    manager.reachable = false;
    manager.agent.disconnect();
    manager.passSeconds(60);
    assertThat(manager.runtime.running()).containsExactly(task.task().id());

    manager.reachable = true;
    manager.passSeconds(10);

    assertThat(manager.state(task)).isEqualTo(TaskState.RUNNING);
    manager.assign(true, manager.desire(task, TaskState.RUNNING));
    assertThat(manager.runtime.created).isEqualTo(1);
  }

  @Test
  void aNodeThatWasRemovedStopsItsTasksInGoodOrder() {
    Assignment task = manager.newTask();
    manager.runtime.stopTakes = Duration.ofSeconds(5);
    manager.assign(true, task);

    manager.tell(new ToNode.Refused("node not registered"));
    manager.reachable = false;
    assertThat(manager.runtime.running()).containsExactly(task.task().id());
    manager.passSeconds(5);

    assertThat(manager.runtime.running()).isEmpty();
    assertThat(manager.agent.isRemoved()).isTrue();
  }

  @Test
  void soDoesOneThatLearnsItAfterARestart() {
    manager.assign(true, manager.newTask());
    manager.answers = false;
    manager.restartAgent();
    assertThat(manager.runtime.running()).hasSize(1);

    manager.tell(ToNode.Refused.NO_MEMBER);

    assertThat(manager.runtime.running()).isEmpty();
  }

  @Test
  void otherRefusalsStopNothingAndANodeThatIsAMemberAfterAllGetsTasks() {
    manager.assign(true, manager.newTask());
    manager.tell(new ToNode.Refused("session invalid"));
    manager.passSeconds(1);
    assertThat(manager.runtime.running()).hasSize(1);

    manager.tell(ToNode.Refused.NO_MEMBER);
    manager.passSeconds(1);
    Assignment next = manager.newTask();
    manager.assign(true, next);

    assertThat(manager.runtime.running()).containsExactly(next.task().id());
    assertThat(manager.agent.isRemoved()).isFalse();
  }

  @Test
  void agentReportsTheRuntimesOutageUntilRecoveryCompletes() {
    FakeManager manager = new FakeManager();
    CompletableFuture<Void> recovery = new CompletableFuture<>();
    manager.runtime.recovery = recovery;
    manager.start();
    manager.passSeconds(20);
    assertThat(manager.heard).isEmpty();

    manager.runtime.outage = Optional.of("wedged");
    manager.passSeconds(30);
    assertThat(manager.heard)
        .isNotEmpty()
        .allMatch(new ToManager.Unfit(manager.node, "wedged", List.of(), List.of(), false)::equals);

    manager.runtime.outage = Optional.empty();
    recovery.complete(null);
    manager.passSeconds(10);
    assertThat(manager.registrations()).isEqualTo(1);
  }

  @Test
  void taskExitWhileNoManagerIsReachableIsReportedAfterReconnecting() {
    Assignment task = manager.newTask();
    manager.assign(true, task);
    manager.reachable = false;
    manager.agent.disconnect();
    manager.runtime.exit(task.task().id(), 1);
    manager.passSeconds(60);
    assertThat(manager.state(task)).isEqualTo(TaskState.RUNNING);

    manager.reachable = true;
    manager.passSeconds(10);
    assertThat(manager.state(task)).isEqualTo(TaskState.FAILED);
  }

  @Test
  void tasksMissingFromTheCompleteSetAreRemoved() {
    Assignment kept = manager.newTask();
    Assignment gone = manager.newTask();
    manager.assign(true, kept, gone);
    manager.agent.disconnect();
    manager.passSeconds(1);

    manager.assign(true, manager.desire(kept, TaskState.RUNNING));

    assertThat(manager.runtime.present()).containsExactly(kept.task().id());
  }

  @Test
  void missedMessageMakesTheNodeRegisterAgain() {
    manager.assign(true);
    Assignment task = manager.newTask();

    manager.skipOne();
    manager.assign(false, task);
    assertThat(manager.runtime.created).isZero();
    manager.passSeconds(1);

    assertThat(manager.registrations()).isEqualTo(2);
  }

  @Test
  void aLastMessageThatWasMissedIsNoticedWithTheNextHeartbeat() {
    manager.assign(true);

    manager.skipOne();
    manager.passSeconds(6);

    assertThat(manager.registrations()).isEqualTo(2);
  }

  @Test
  void lostStatusReportIsResent() {
    manager.losesReports = true;
    Assignment task = manager.newTask();
    manager.assign(true, task);
    manager.passSeconds(20);
    assertThat(manager.reported).isEmpty();

    manager.losesReports = false;
    manager.passSeconds(6);

    assertThat(manager.state(task)).isEqualTo(TaskState.RUNNING);
    assertThat(manager.registrations()).isEqualTo(1);
  }

  @Test
  void messagesOfAnEarlierSessionAreIgnored() {
    manager.tell(new ToNode.Assignments(99, 0, true, List.of(manager.newTask()), List.of(), null));

    assertThat(manager.runtime.created).isZero();
    assertThat(manager.registrations()).isEqualTo(1);
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void aManagerOfAnEarlierTermIsNotListenedTo(boolean reportsConfirmation) {
    manager.term = 7;
    manager.agent.disconnect();
    manager.passSeconds(1);
    Assignment task = manager.newTask();
    manager.assign(true, task);

    manager.term = 6;
    manager.agent.disconnect();
    for (int second = 1; second <= 10; second++) {
      manager.unconfirmed = reportsConfirmation ? Duration.ofSeconds(second) : null;
      manager.passSeconds(1);
    }
    assertThat(manager.registrations()).isGreaterThan(3);
    manager.assign(true);
    assertThat(manager.runtime.running()).containsExactly(task.task().id());

    manager.term = 8;
    manager.passSeconds(20);
    manager.assign(true);
    assertThat(manager.runtime.running()).isEmpty();
  }

  @Test
  void aLeaderOfAnEarlierTermIsAcceptedIfAMajorityStillConfirmsIt() {
    manager.term = 7;
    manager.agent.disconnect();
    manager.passSeconds(1);
    manager.assign(true, manager.newTask());

    manager.term = 2;
    manager.agent.disconnect();
    manager.passSeconds(1);
    manager.assign(true);
    assertThat(manager.runtime.running()).as("the first answers prove nothing").hasSize(1);

    manager.passSeconds(10);
    manager.assign(true);
    assertThat(manager.runtime.running()).isEmpty();
  }

  @Test
  void aManagerThatNoLongerAnswersIsGivenUp() {
    manager.answers = false;
    manager.passSeconds(40);

    assertThat(manager.heard).filteredOn(ToManager.Heartbeat.class::isInstance).hasSize(3);
    assertThat(manager.registrations()).isGreaterThan(1);
  }

  @Test
  void attemptsToReachAManagerAreSpacedOutUpToEightSeconds() {
    manager.reachable = false;
    manager.agent.disconnect();
    manager.attempts.clear();
    manager.time.advance(Duration.ofMinutes(10));

    // The attempts are about 4 s apart on average.
    assertThat(manager.attempts.size()).isBetween(100, 250);
    for (int i = 1; i < manager.attempts.size(); i++) {
      assertThat(Duration.between(manager.attempts.get(i - 1), manager.attempts.get(i)))
          .isLessThanOrEqualTo(Duration.ofSeconds(8));
    }
  }

  @Test
  void aRuntimeThatCanNotDescribeItselfForAWhileDoesNotLockTheNodeOut() {
    FakeManager fresh = new FakeManager();
    fresh.reachable = true;
    fresh.runtime.describeFails = new IllegalStateException("engine is down");
    fresh.start();
    fresh.passSeconds(60);
    assertThat(fresh.registrations()).isZero();

    fresh.runtime.describeFails = null;
    fresh.passSeconds(20);
    assertThat(fresh.registrations()).isEqualTo(1);
  }

  @Test
  void changedNodeDescriptionIsResentWithHeartbeatsUntilItArrives() {
    manager.runtime.description =
        manager.runtime.description.withResources(Resources.of(8, 16L << 30));

    manager.losesReports = true;
    manager.passSeconds(12);
    assertThat(manager.described).isNull();

    manager.losesReports = false;
    manager.passSeconds(6); // The lost description is sent again with a later heartbeat.

    assertThat(manager.described.resources()).isEqualTo(manager.runtime.description.resources());
    assertThat(manager.registrations()).isEqualTo(1);
    int said = manager.heard.size();
    manager.passSeconds(60);
    assertThat(manager.heard.subList(said, manager.heard.size()))
        .noneMatch(ToManager.Report.class::isInstance);
  }

  @Test
  void closedAgentSendsGoodbyeAndNoFurtherMessages() {
    manager.agent.close();
    manager.time.settle();
    int said = manager.heard.size();
    manager.passSeconds(60);

    assertThat(manager.heard.get(said - 1)).isInstanceOf(ToManager.Goodbye.class);
    assertThat(manager.heard).hasSize(said);
    assertThat(manager.attempts).hasSize(1);
  }

  @Test
  void theNodesOfALargeSwarmSpreadTheirReturnUnlessTheyLeftByThemselves() {
    manager.spread = Duration.ofSeconds(6);
    assertThat(waitsAfter(() -> manager.tell(new ToNode.Refused("no longer leads"))))
        .allMatch(wait -> wait <= 6000)
        .anyMatch(wait -> wait < 2000)
        .anyMatch(wait -> wait > 4000);
    assertThat(waitsAfter(manager.agent::disconnect)).allMatch(wait -> wait <= 100);
  }

  @ParameterizedTest
  @CsvSource({"PT6S, 1, 0, 300", "PT6S, 6, 10000, 20000", "PT0.01S, 6, 0, 300"})
  void onlyANodeThatTheBusyManagerOfALargeSwarmHasShedWaitsLong(
      Duration spread, int queuedSeconds, long from, long to) {
    manager.spread = spread;
    List<Long> waits =
        waitsAfter(() -> {
          manager.answers = false;
          manager.agent.disconnect();
          manager.passSeconds(queuedSeconds);
          manager.answers = true;
          manager.hangUp.run();
        });
    assertThat(Collections.max(waits)).isBetween(from, to);
  }

  /**
   * Ends a session many times, and returns the milliseconds from each loss to the next connection
   * attempt.
   */
  private List<Long> waitsAfter(Runnable loss) {
    List<Long> waits = new ArrayList<>();
    manager.passSeconds(10);
    for (int i = 0; i < 30; i++) {
      loss.run();
      Instant lost = manager.time.now();
      manager.attempts.clear();
      manager.passSeconds(30);
      waits.add(Duration.between(lost, manager.attempts.get(0)).toMillis());
    }
    return waits;
  }
}
