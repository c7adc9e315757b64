package io.swarm4j.orchestrator.internal;

import static org.assertj.core.api.Assertions.assertThat;

import io.swarm4j.model.JobRun;
import io.swarm4j.model.Node.Availability;
import io.swarm4j.model.NodeId;
import io.swarm4j.model.RestartPolicy;
import io.swarm4j.model.RestartPolicy.RestartCondition;
import io.swarm4j.model.ServiceId;
import io.swarm4j.model.ServiceMode;
import io.swarm4j.model.ServiceSpec;
import java.time.Duration;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests a leader whose clock is behind the timestamps of a slot's earlier tasks. */
class SlowClockTest {
  private static final Duration WHILE = Duration.ofSeconds(30);

  private final TestSwarm swarm = TestSwarm.withWorkers(1);
  private final NodeId node = swarm.nodeNamed("w1");

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aTaskThatCompletesAfterAFailedOneDoesNotRunAgain(boolean global) {
    ServiceId id =
        create(
            global ? new ServiceMode.Global() : new ServiceMode.Replicated(1),
            RestartCondition.ON_FAILURE);
    swarm.exit(swarm.running(id).get(0), 1);
    swarm.pass(WHILE);

    setClockBack();
    swarm.exit(swarm.running(id).get(0), 1);
    swarm.pass(WHILE);
    swarm.exit(swarm.running(id).get(0), 0);
    swarm.update(id, spec -> spec.withLabels(Map.of("tier", "batch")));
    swarm.pass(WHILE);

    assertThat(swarm.running(id)).isEmpty();
    assertThat(swarm.view().tasksOf(id)).hasSize(3);
  }

  @Test
  void aGlobalJobThatFailsAfterADrainDoesNotRunAgain() {
    NodeId other = swarm.join("w2"); // This node keeps the job's run active during the drain.
    ServiceId id = create(new ServiceMode.GlobalJob(), RestartCondition.NONE);
    swarm.availability(node, Availability.DRAIN);
    swarm.pass(WHILE);

    setClockBack();
    swarm.availability(node, Availability.ACTIVE);
    swarm.pass(WHILE);
    assertThat(swarm.running(id)).hasSize(2);
    swarm.running(id).forEach(task -> swarm.exit(task, other.equals(task.nodeId()) ? 0 : 1));
    swarm.pass(WHILE);

    assertThat(swarm.onNode(id, node)).hasSize(2);
    assertThat(swarm.view().service(id).job().latest().state()).isEqualTo(JobRun.State.FAILED);
  }

  private ServiceId create(ServiceMode mode, RestartCondition condition) {
    ServiceSpec spec = ServiceSpec.of("work", "batch").withMode(mode);
    return swarm.create(
        spec.withTask(spec.task().withRestart(RestartPolicy.DEFAULT.withCondition(condition))));
  }

  private void setClockBack() {
    swarm.time.skew(swarm.leader().loop, Duration.ofHours(-1));
  }
}
