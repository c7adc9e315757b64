package io.swarm4j.orchestrator.internal;

import static org.assertj.core.api.Assertions.assertThat;

import io.swarm4j.model.Node.Availability;
import io.swarm4j.model.RestartPolicy;
import io.swarm4j.model.Service;
import io.swarm4j.model.ServiceId;
import io.swarm4j.model.ServiceSpec;
import io.swarm4j.model.Task;
import io.swarm4j.model.TaskSpec;
import io.swarm4j.model.UpdatePolicy;
import io.swarm4j.model.UpdatePolicy.FailureAction;
import io.swarm4j.model.UpdateStatus.State;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** Tests which spec a rollback returns to, and which failures count against a release. */
class ReleaseTest {
  private final TestSwarm swarm = TestSwarm.withWorkers(3);

  @Test
  void whateverReplacesNoTaskLeavesTheWayBackAsItIs() {
    ServiceId web = create(FailureAction.ROLLBACK);
    image(web, "nginx:bad");
    for (int i = 0; i < 20; i++) {
      String build = Integer.toString(i);
      int replicas = 3 + i % 3;
      swarm.update(web, spec -> spec.withLabels(Map.of("build", build)).withReplicas(replicas));
    }

    swarm.exit(running(web, "nginx:bad").get(0), 1);
    swarm.pass(Duration.ofMinutes(5));

    assertThat(running(web, "nginx:good")).hasSize(4);
    assertThat(service(web).spec().labels()).containsEntry("build", "19");
    assertThat(service(web).updateStatus().state()).isEqualTo(State.ROLLBACK_COMPLETED);
    assertThat(service(web).rollouts()).hasSize(2);
  }

  @Test
  void hidingVariablesThatAnOlderVersionDidNotStoreReplacesNoTask() {
    ServiceId web = create(FailureAction.ROLLBACK);
    swarm.write(tx -> tx.put(tx.service(web).withEnvKnownFrom(0)));
    List<Task> before = swarm.running(web);

    hide(web, List.of("DEBUG"));
    assertThat(service(web).spec().task().container().hiddenEnv()).containsExactly("DEBUG");
    assertThat(swarm.running(web)).isEqualTo(before);

    hide(web, List.of("DEBUG", "TRACE"));
    assertThat(swarm.running(web)).as("since that was stored").doesNotContainAnyElementsOf(before);
  }

  private void hide(ServiceId id, List<String> variables) {
    swarm.update(
        id,
        spec -> {
          TaskSpec task = spec.task();
          return spec.withTask(task.withContainer(task.container().withHiddenEnv(variables)));
        });
    swarm.pass(Duration.ofMinutes(1));
  }

  @Test
  void rollbackAfterTwoBadUpdatesReturnsToTheLastWorkingSpec() {
    ServiceId web = create(FailureAction.ROLLBACK);
    image(web, "nginx:bad");
    image(web, "nginx:worse");

    swarm.exit(running(web, "nginx:worse").get(0), 1);
    swarm.pass(Duration.ofMinutes(5));

    assertThat(running(web, "nginx:good")).hasSize(3);
  }

  @Test
  void pausedUpdateStaysPausedThroughScalingAndResumesUnderAnotherPolicy() {
    ServiceId web = create(FailureAction.PAUSE);
    image(web, "nginx:bad");
    swarm.exit(running(web, "nginx:bad").get(0), 1);

    swarm.update(web, spec -> spec.withReplicas(5));
    swarm.pass(Duration.ofMinutes(5));
    assertThat(service(web).updateStatus().state()).isEqualTo(State.PAUSED);
    assertThat(running(web, "nginx:good")).hasSize(2);

    swarm.update(
        web,
        spec ->
            spec.withUpdate(UpdatePolicy.builder().failureAction(FailureAction.CONTINUE).build()));
    swarm.pass(Duration.ofMinutes(5));
    assertThat(running(web, "nginx:bad")).hasSize(4); // The task that crashed is never restarted.
  }

  @Test
  void aDrainedOrLostTaskIsNoFailureOfItsReleaseButItsSuccessorsCrashIs() {
    ServiceId web = create(FailureAction.ROLLBACK);
    image(web, "nginx:2");
    Task first = running(web, "nginx:2").get(0);

    swarm.availability(first.nodeId(), Availability.DRAIN);
    swarm.pass(Duration.ofSeconds(1));
    assertThat(service(web).updateStatus().state()).isEqualTo(State.UPDATING);

    swarm.exit(running(web, "nginx:2").get(0), 1);
    assertThat(service(web).updateStatus().state()).isEqualTo(State.ROLLBACK_STARTED);
  }

  @Test
  void aTaskThatRunsStaysUntilItsSuccessorHasAPlace() {
    ServiceSpec spec = ServiceSpec.of("web", "nginx:good").withReplicas(3);
    ServiceId web =
        swarm.create(
            spec.withTask(
                spec.task().withPlacement(spec.task().placement().withMaxReplicasPerNode(1))));
    Task held = swarm.running(web).get(0);
    swarm.availability(held.nodeId(), Availability.PAUSE);

    image(web, "nginx:2");
    swarm.pass(Duration.ofMinutes(5));
    assertThat(running(web, "nginx:2")).hasSize(2);
    assertThat(running(web, "nginx:good")).containsExactly(swarm.view().task(held.id()));
    assertThat(service(web).updateStatus().message())
        .isEqualTo("update in progress, waits: no node has room for web." + held.slot());

    swarm.availability(held.nodeId(), Availability.ACTIVE);
    swarm.pass(Duration.ofMinutes(5));
    assertThat(running(web, "nginx:2")).hasSize(3);
    assertThat(service(web).updateStatus().state()).isEqualTo(State.COMPLETED);
  }

  private ServiceId create(FailureAction action) {
    UpdatePolicy policy =
        UpdatePolicy.builder()
            .failureAction(action)
            .delay(Duration.ofSeconds(10))
            .monitor(Duration.ofSeconds(20))
            .build();
    ServiceSpec spec = ServiceSpec.of("web", "nginx:good").withReplicas(3).withUpdate(policy);
    RestartPolicy never =
        RestartPolicy.builder().condition(RestartPolicy.RestartCondition.NONE).build();
    return swarm.create(spec.withTask(spec.task().withRestart(never)));
  }

  private void image(ServiceId id, String image) {
    swarm.update(
        id,
        spec -> spec.withTask(spec.task().withContainer(spec.task().container().withImage(image))));
  }

  private List<Task> running(ServiceId id, String image) {
    return swarm.running(id).stream()
        .filter(task -> swarm.view().specOf(task).task().container().image().equals(image))
        .toList();
  }

  private Service service(ServiceId id) {
    return swarm.view().service(id);
  }
}
