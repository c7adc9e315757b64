package io.swarm4j.orchestrator.internal;

import static org.assertj.core.api.Assertions.assertThat;

import io.swarm4j.model.Node.NodeState;
import io.swarm4j.model.NodeId;
import io.swarm4j.model.NodeStatus;
import io.swarm4j.model.Reason;
import io.swarm4j.model.TaskState;
import io.swarm4j.model.TaskStatus;
import io.swarm4j.model.TaskStatus.Mark;
import io.swarm4j.model.internal.TaskEnds;
import java.time.Instant;
import org.junit.jupiter.api.Test;

class StatusMarksTest {
  private static final Instant NOW = Instant.EPOCH;
  private static final TaskStatus RUNNING = TaskStatus.of(TaskState.RUNNING, NOW, "started");

  @Test
  void decisionsDoNotDependOnTheWording() {
    TaskStatus ended =
        RUNNING
            .withState(TaskState.SHUTDOWN)
            .because(new Reason.NodeLost(new NodeId(1, 1), ""), "other words");

    assertThat(RUNNING.stopping(NOW, "a thread").withMessage("other words").isStopping()).isTrue();
    assertThat(TaskEnds.isStartedAgain(ended)).isFalse();
    assertThat(TaskEnds.isStartedAgain(TaskEnds.marked(ended, Mark.STARTED_AGAIN))).isTrue();
    assertThat(new NodeStatus(NodeState.DOWN, "other words", "", NOW, true).isLeaseExpired())
        .isTrue();
  }

  @Test
  void aStatusThatWasStoredOnlyAsTextIsJudgedAlike() {
    TaskStatus task = RUNNING.withMessage("stopping");
    NodeStatus node =
        new NodeStatus(NodeState.DOWN, "heartbeat failure: its lease has expired", "", NOW);

    assertThat(task.marks()).isEmpty();
    assertThat(task.isStopping()).isTrue();
    assertThat(node.downAfterLease()).isFalse();
    assertThat(node.isLeaseExpired()).isTrue();
  }

  @Test
  void aNewReasonEndsAPreemptionButNotTheStopping() {
    TaskStatus both = TaskEnds.marked(RUNNING.stopping(NOW, "a thread"), Mark.PREEMPTED);

    assertThat(both.because(both.reason(), "").marks())
        .containsExactly(Mark.STOPPING, Mark.PREEMPTED);
    assertThat(both.because(new Reason.Stopped("removed"), "").marks())
        .containsExactly(Mark.STOPPING);
  }
}
