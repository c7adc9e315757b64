package io.swarm4j.dispatcher;

import static org.assertj.core.api.Assertions.assertThat;

import io.swarm4j.agent.internal.SoleProcess;
import io.swarm4j.agent.protocol.ToManager;
import io.swarm4j.agent.protocol.ToNode;
import io.swarm4j.model.DisconnectPolicy;
import io.swarm4j.model.NodeDescription;
import io.swarm4j.model.NodeId;
import io.swarm4j.model.ServiceSpec;
import io.swarm4j.model.Task;
import io.swarm4j.model.TaskId;
import io.swarm4j.model.TaskState;
import io.swarm4j.model.TaskStatus;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Tests the leader's side of leases. With a failover time of 20 s, the leader waits 11 s before it
 * considers a fenced task ended.
 */
class LeasesTest {
  private final TestDispatcher swarm = new TestDispatcher();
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
      say(new ToManager.Register(node, NodeDescription.UNKNOWN, "", inventory));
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
      say(new ToManager.Report(0, ++reports, List.of(new ToManager.TaskReport(task.id(), status))));
    }

    void beatFor(int seconds) {
      for (int i = 0; i < seconds; i++) {
        swarm.passSeconds(1);
        say(new ToManager.Heartbeat(0));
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
    swarm.write(
        tx ->
            tx.put(
                tx.cluster().withSpec(tx.cluster().spec().withFailover(Duration.ofSeconds(20)))));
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
  void anAgentWithoutAnInventoryKeepsItsTaskByReportingIt() {
    Process old = new Process(false, null);
    assertThat(old.told().desiredState()).isEqualTo(TaskState.READY);

    old.report(TaskState.READY);
    old.beatFor(60);

    assertThat(old.told().desiredState()).isEqualTo(TaskState.RUNNING);
    assertThat(stored().state()).isEqualTo(TaskState.READY);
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
    swarm.write(
        tx -> {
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
    swarm.write(
        tx -> {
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
}
