package io.swarm4j.agent.internal;

import static org.assertj.core.api.Assertions.assertThat;

import io.swarm4j.agent.Container.Exit;
import io.swarm4j.agent.TaskContext;
import io.swarm4j.agent.internal.protocol.Assignment;
import io.swarm4j.model.ContainerSpec;
import io.swarm4j.model.RestartPolicy;
import io.swarm4j.model.RestartPolicy.RestartCondition;
import io.swarm4j.model.ServiceMode;
import io.swarm4j.model.ServiceSpec;
import io.swarm4j.model.Task;
import io.swarm4j.model.TaskState;
import io.swarm4j.model.TaskStatus;
import io.swarm4j.model.TaskStatus.EndCause;
import io.swarm4j.model.internal.TaskEnds;
import io.swarm4j.testing.TestTask;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Checks the table of a task's ends in {@code docs/health.md}. */
class FinalStatusTest {
  private static final int SIGINT = 2;

  @ParameterizedTest
  @CsvSource(
      textBlock =
          """
          # stop,    restarted, code, memory, job,   condition,  cause,        state
          NONE,      false,     0,    false,  true,  ANY,        ITSELF,       COMPLETE
          NONE,      false,     137,  false,  false, ANY,        ITSELF,       FAILED
          NONE,      true,      1,    false,  true,  ANY,        ITSELF,       FAILED
          NONE,      true,      143,  false,  true,  ANY,        ITSELF,       FAILED
          NONE,      false,     137,  true,   true,  ANY,        ITSELF,       FAILED
          NONE,      true,      137,  true,   true,  ANY,        UNKNOWN,      SHUTDOWN
          BY_CLIENT, false,     0,    true,   true,  ANY,        OTHER_CLIENT, FAILED
          BY_ENGINE, false,     137,  true,   true,  ANY,        SHUTDOWN,     SHUTDOWN
          NONE,      true,      0,    false,  true,  ANY,        UNKNOWN,      SHUTDOWN
          NONE,      true,      130,  false,  false, ON_FAILURE, UNKNOWN,      SHUTDOWN
          NONE,      true,      137,  false,  false, ANY,        UNKNOWN,      SHUTDOWN
          NONE,      true,      255,  false,  false, ANY,        UNKNOWN,      SHUTDOWN
          NONE,      true,      0,    false,  true,  NONE,       UNKNOWN,      FAILED
          NONE,      true,      0,    false,  false, NONE,       UNKNOWN,      COMPLETE
          NONE,      true,      255,  false,  false, NONE,       UNKNOWN,      FAILED
          BY_ENGINE, false,     0,    false,  true,  NONE,       SHUTDOWN,     SHUTDOWN
          BY_ENGINE, false,     1,    false,  false, ANY,        SHUTDOWN,     SHUTDOWN
          BY_NODE,   false,     0,    false,  true,  NONE,       SWARM,        SHUTDOWN
          BY_CLIENT, false,     0,    false,  false, ON_FAILURE, OTHER_CLIENT, COMPLETE
          BY_CLIENT, false,     0,    false,  true,  ANY,        OTHER_CLIENT, FAILED
          BY_CLIENT, false,     143,  false,  false, ANY,        OTHER_CLIENT, FAILED
          """)
  void exitCodeCountsOnlyWhereTheTaskKeepsItsResult(
      EndFacts.Stop stop,
      boolean restarted,
      int code,
      boolean memory,
      boolean job,
      RestartCondition condition,
      EndCause cause,
      TaskState state) {
    TaskContext task = TestTask.of(ContainerSpec.of("app")).context();
    ServiceSpec spec = task.service().withRestart(RestartPolicy.DEFAULT.withCondition(condition));
    Assignment assignment =
        new Assignment(
            task.task(),
            job ? spec.withMode(new ServiceMode.ReplicatedJob(1, 1)) : spec,
            "app.1",
            List.of(),
            List.of(),
            null,
            false,
            null);

    Task ended =
        task.task()
            .withStatus(
                FinalStatus.exited(
                    TaskStatus.of(TaskState.RUNNING, Instant.EPOCH, "started"),
                    Instant.EPOCH,
                    new Exit(code, memory, ""),
                    new EndFacts(stop, restarted, SIGINT),
                    task.task().nodeId(),
                    assignment));

    assertThat(TaskEnds.cause(ended)).isEqualTo(cause);
    assertThat(ended.state()).isEqualTo(state);
    assertThat(TaskEnds.endedWithNode(ended)).isEqualTo(state == TaskState.SHUTDOWN);
  }
}
