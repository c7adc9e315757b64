package io.swarm4j.dispatcher.internal;

import static org.assertj.core.api.Assertions.assertThat;

import io.swarm4j.agent.internal.SoleProcess;
import io.swarm4j.agent.internal.protocol.ToManager;
import io.swarm4j.agent.internal.protocol.ToNode;
import io.swarm4j.model.DisconnectPolicy;
import io.swarm4j.model.Node.NodeState;
import io.swarm4j.model.NodeDescription;
import io.swarm4j.model.NodeId;
import io.swarm4j.model.ServiceSpec;
import io.swarm4j.model.Task;
import io.swarm4j.model.TaskId;
import io.swarm4j.model.TaskState;
import io.swarm4j.model.TaskStatus;
import io.swarm4j.model.internal.FormerLeases;
import io.swarm4j.time.Loop;
import io.swarm4j.time.Timer;
import io.swarm4j.time.internal.ForwardingLoop;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Tests the leader's side of leases. With a failover time of 20 s, the leader waits 11 s before it
 * considers a fenced task ended.
 */
class LeasesTest {
  private final Pauses pauses = new Pauses();
  private Duration lagOfNewTimers = Duration.ZERO;
  private final TestDispatcher swarm = new TestDispatcher(EndpointGate.OPEN, this::disturbed);
  private NodeId node;
  private Task task;
  private Process original;

  /** A fake agent process with one connection to the dispatcher. */
  private final class Process {
    private final List<ToNode> heard = new ArrayList<>();
    private final Dispatcher.Peer peer;
    private long reports;

    Process(boolean sole, ToManager.Inventory inventory) {
      peer = swarm.dispatcher.accept(sole ? new SoleProcess(heard::add) : heard::add);
      say(
          new ToManager.Register(
              node, NodeDescription.UNKNOWN, "", inventory, List.of(), null, null, null));
    }

    Process(TaskId... inventory) {
      this(false, new ToManager.Inventory(List.of(inventory)));
    }

    void say(ToManager message) {
      peer.hear(message);
      swarm.time.settle();
    }

    void report(TaskState state) {
      TaskStatus status = TaskStatus.of(state, swarm.time.now(), "");
      say(
          new ToManager.Report(
              0, ++reports, List.of(new ToManager.TaskReport(task.id(), status)), null, List.of()));
    }

    void beatFor(int seconds) {
      for (int i = 0; i < seconds; i++) {
        swarm.passSeconds(1);
        say(new ToManager.Heartbeat(0, null, false, null, List.of(), null, List.of(), null, false));
      }
    }

    /** Returns the task of the latest assignment. */
    Task told() {
      return heard.stream()
          .filter(ToNode.Assignments.class::isInstance)
          .flatMap(message -> ((ToNode.Assignments) message).updates().stream())
          .reduce((first, second) -> second)
          .orElseThrow()
          .task();
    }
  }

  @BeforeEach
  void setUp() {
    swarm.service(
        ServiceSpec.of("web", "nginx").withDisconnect(new DisconnectPolicy.Fence(Duration.ZERO)));
    swarm.write(tx ->
        tx.put(tx.cluster().withSpec(tx.cluster().spec().withFailover(Duration.ofSeconds(20)))));
    swarm.passSeconds(60);
    node = swarm.newNode();
    original = new Process();
    task = swarm.assign(node);
  }

  private Task stored() {
    return swarm.store.view().task(task.id());
  }

  @ParameterizedTest
  @EnumSource(names = {"ASSIGNED", "READY", "STARTING", "RUNNING"})
  void anotherProcessNeverGetsTheTaskWhichEndsWithTheLeaseOfTheFirst(TaskState reached) {
    original.report(reached);

    Process copy = new Process();
    copy.beatFor(10);

    assertThat(copy.told().state()).isEqualTo(TaskState.ORPHANED);
    assertThat(stored().state()).isEqualTo(reached);
    copy.beatFor(1);
    assertThat(stored().state()).isEqualTo(TaskState.FAILED);
    assertThat(stored().status().err()).contains("restarted");
  }

  @Test
  void theSameProcessKeepsItsTaskInANewSessionAlsoAfterACopyHadOne() {
    new Process().beatFor(5);

    Process again = new Process(task.id());
    again.beatFor(60);

    assertThat(again.told()).isEqualTo(task);
    assertThat(stored()).isEqualTo(task);
  }

  @Test
  void aTaskThatHasEndedBetweenTwoSessionsNeedsNoWait() {
    new Process().report(TaskState.COMPLETE);

    assertThat(stored().state()).isEqualTo(TaskState.COMPLETE);
  }

  @Test
  void soleProcessReceivesTheTaskAsStartingSoItsTokenIsNotReused() {
    Process next = new Process(true, new ToManager.Inventory(List.of()));

    assertThat(next.told().state()).isEqualTo(TaskState.STARTING);
  }

  @Test
  void theTaskOfARemovedNodeEndsWithItsLease() {
    swarm.write(tx -> {
      tx.delete(node);
      return node;
    });

    swarm.passSeconds(10);
    assertThat(stored().state()).isEqualTo(TaskState.ASSIGNED);
    swarm.passSeconds(1);
    assertThat(stored().state()).isEqualTo(TaskState.ORPHANED);
  }

  @Test
  void forcedRemovalOrphansAFencedTaskImmediatelyAndRecordsTheReason() {
    swarm.write(tx -> {
      Orphans.orphanAll(tx, node, "removed");
      return node;
    });

    assertThat(stored().state()).isEqualTo(TaskState.ORPHANED);
    assertThat(stored().status().reason()).asString().contains("by force");
  }

  @Test
  void processReturningAfterItsLeaseExpiredMustShutDownTheTask() {
    swarm.passSeconds(11);

    assertThat(new Process(task.id()).told().desiredState()).isEqualTo(TaskState.SHUTDOWN);
  }

  /** Returns a loop on which a test can simulate a pause of the manager, and late timers. */
  private Loop disturbed(Loop loop) {
    return new ForwardingLoop(pauses.wrap(loop)) {
      @Override
      public Timer schedule(Duration delay, Runnable task) {
        return super.schedule(delay.plus(lagOfNewTimers), task);
      }
    };
  }

  private void electAfter(int seconds) {
    swarm.log.loseLeadership();
    swarm.passSeconds(seconds);
    swarm.log.gainLeadership();
    swarm.time.settle();
  }

  private void shortenFailover() {
    swarm.write(tx ->
        tx.put(tx.cluster().withSpec(tx.cluster().spec().withFailover(Duration.ofSeconds(2)))));
  }

  private void store(FormerLeases former) {
    swarm.write(tx -> tx.put(former.storeIn(tx.cluster(), tx.now())));
  }

  private void assertOrphanedAfter(int seconds) {
    swarm.passSeconds(seconds - 1);
    assertThat(stored().state()).isEqualTo(TaskState.ASSIGNED);
    swarm.passSeconds(1);
    assertThat(stored().state()).isEqualTo(TaskState.ORPHANED);
  }

  @Test
  void renewedLeaseIsMeasuredFromTheLastHeartbeat() {
    original.beatFor(30);

    assertOrphanedAfter(11);
    assertThat(stored().status().message()).isEqualTo("lease expired");
  }

  @Test
  void newLeaderMeasuresEachLeaseFromTheStartOfItsTerm() {
    electAfter(5);

    assertOrphanedAfter(11);
  }

  @ParameterizedTest
  @ValueSource(ints = {10, 11, 12, 16})
  void pausedLeaderWaitsForTheNextHeartbeat(int seconds) {
    pauses.pause(swarm.time, Duration.ofSeconds(seconds));

    assertOrphanedAfter(3);
  }

  @Test
  void leaseOfTheFormerFailoverTimeIsHonouredByTheNextLeaderToo() {
    shortenFailover();

    electAfter(0);

    // The former lease ends after 11 s, and the task then has its grace period of 10 s.
    assertOrphanedAfter(21);
  }

  @Test
  void afterARecoveryOnlyATaskThatHasStartedMayRun() {
    store(new FormerLeases(Duration.ZERO, true));
    electAfter(0);

    Process again = new Process(task.id());
    assertThat(again.told().desiredState()).isEqualTo(TaskState.READY);

    again.report(TaskState.STARTING);
    assertThat(new Process(task.id()).told().desiredState()).isEqualTo(TaskState.RUNNING);
  }

  @Test
  void leaderForgetsARecoveryWhenItsTermEnds() {
    store(new FormerLeases(Duration.ZERO, true));
    electAfter(0);
    store(FormerLeases.NONE); // Another leader would write this at the end of the wait.
    electAfter(0);

    shortenFailover();

    assertThat(FormerLeases.of(swarm.store.view().cluster()).recovered()).isFalse();
  }

  @Test
  void restartedProcessIsToldWhenTheLeaseOfItsPredecessorHasEnded() {
    Process next = new Process();

    next.beatFor(11);

    assertThat(next.told().state()).isEqualTo(TaskState.FAILED);
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void taskIsNotSentAgainBecauseOfItsOwnReports(boolean fenced) {
    if (!fenced) {
      swarm.service(ServiceSpec.of("web", "nginx"));
      task = swarm.assign(node);
    }
    original.heard.clear();

    original.report(TaskState.RUNNING);
    original.report(TaskState.COMPLETE);

    assertThat(stored().state()).isEqualTo(TaskState.COMPLETE);
    assertThat(original.heard).noneMatch(ToNode.Assignments.class::isInstance);
  }

  @Test
  void nodeIsDownWhenItsLeaseExpiresEvenIfItsOwnTimerIsLate() {
    lagOfNewTimers = Duration.ofSeconds(1);
    original.beatFor(1);
    lagOfNewTimers = Duration.ZERO;

    assertOrphanedAfter(11);
    assertThat(swarm.state(node)).isEqualTo(NodeState.DOWN);
  }

  @Test
  void aTaskDoesNotEndWhileItsNodeReportsThatItMayStillRun() {
    original.report(TaskState.RUNNING);
    TaskStatus mayRun = TaskStatus.of(TaskState.NEW, swarm.time.now(), "");
    for (int i = 0; i < 6; i++) {
      original.say(
          new ToManager.Unfit(
              node,
              "no engine",
              List.of(new ToManager.TaskReport(task.id(), mayRun)),
              List.of(),
              false));
      swarm.passSeconds(10);
    }
    assertThat(stored().state()).isEqualTo(TaskState.RUNNING);

    swarm.passSeconds(2);
    assertThat(stored().state()).isEqualTo(TaskState.ORPHANED);
  }
}
