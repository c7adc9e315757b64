package io.swarm4j.compose;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.swarm4j.SimulatedSwarm;
import io.swarm4j.model.Task;
import io.swarm4j.model.TaskState;
import io.swarm4j.model.UpdateStatus;
import io.swarm4j.sim.SimulatedImage;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Checks on virtual time that the services of a file for containers start as under Compose. */
class ProjectStartTest {
  private static final Duration LIMIT = Duration.ofMinutes(2);
  private static final String CHECK = "healthcheck: {test: check, interval: 1s}";

  private final SimulatedSwarm sim =
      SimulatedSwarm.builder()
          .seed(1)
          .image("slow", SimulatedImage.builder().startDelay(Duration.ofSeconds(20)).build())
          .image("failing", SimulatedImage.exits(Duration.ofSeconds(2), 1))
          .image("finishing", SimulatedImage.exits(Duration.ofSeconds(2), 0))
          .image("unstartable", SimulatedImage.builder().startFailure(1).build())
          .image("sick", SimulatedImage.builder().unhealthyAfter(Duration.ofMillis(1)).build())
          .start();

  @AfterEach
  void close() {
    sim.close();
  }

  private void deploy(String... services) {
    String file = "services:\n  " + String.join("\n  ", services);
    ComposeOptions options = ComposeOptions.builder("shop").containers(true).strict(true).build();
    sim.swarm().stacks().deploy(ComposeFile.read("compose.yml", file, options));
  }

  private void awaitStack() {
    sim.swarm().stacks().awaitConverged("shop", LIMIT);
  }

  private List<Task> tasks(String service) {
    return sim.swarm().services().tasks("shop_" + service);
  }

  @Test
  void aServiceStartsOnlyAfterTheRuntimeHasStartedItsDependency() {
    deploy("db: {image: slow}", "app: {image: app, depends_on: [db]}");

    sim.pass(Duration.ofSeconds(10));
    assertThat(tasks("db")).extracting(Task::state).containsExactly(TaskState.STARTING);
    assertThat(tasks("app")).extracting(Task::state).containsExactly(TaskState.READY);

    awaitStack();
    assertThat(sim.running("shop_app")).hasSize(1);
  }

  @Test
  void aDependencyThatHasExitedSinceStillCountsAsStarted() {
    deploy(
        "db: {image: failing}", "gate: {image: slow}", "app: {image: app, depends_on: [db, gate]}");

    sim.pass(LIMIT);

    assertThat(sim.running("shop_app")).hasSize(1);
  }

  @ParameterizedTest
  @CsvSource({
    "failing, service_completed_successfully",
    "unstartable, service_completed_successfully",
    "unstartable, service_started",
    "unstartable, service_healthy",
    "sick, service_healthy"
  })
  void aStackRunsWithoutAFailedDependencyThatIsNotRequired(String image, String condition) {
    deploy(
        "extra: {image: " + image + ", " + CHECK + "}",
        "app: {image: app, depends_on: {extra: {required: false, condition: " + condition + "}}}");

    awaitStack();

    assertThat(sim.running("shop_app")).hasSize(1);
  }

  @Test
  void aDependencyThatIsNotRequiredIsStillAwaited() {
    deploy("extra: {image: slow}", "app: {image: app, depends_on: {extra: {required: false}}}");

    sim.pass(Duration.ofSeconds(10));

    assertThat(sim.running("shop_app")).isEmpty();
  }

  @ParameterizedTest
  @CsvSource({"failing, service_completed_successfully", "sick, service_healthy"})
  void aFailedDependencyFailsTheStackIfAnyServiceRequiresIt(String image, String condition) {
    deploy(
        "db: {image: " + image + ", " + CHECK + "}",
        "tool: {image: app, depends_on: {db: {required: false, condition: " + condition + "}}}",
        "app: {image: app, depends_on: {db: {condition: " + condition + "}}}");

    assertThatThrownBy(this::awaitStack).hasMessageContaining("shop_db");

    assertThat(sim.running("shop_app")).isEmpty();
    assertThat(sim.elapsed()).isLessThan(LIMIT);
  }

  @Test
  void anUnhealthyServiceWhoseHealthNobodyRequiresKeepsRunning() {
    deploy("console: {image: sick, " + CHECK + "}", "app: {image: app, depends_on: [console]}");

    awaitStack();
    sim.pass(LIMIT);

    assertThat(tasks("console")).extracting(Task::state).containsExactly(TaskState.STARTING);
  }

  @Test
  void anUpdateStillFailsIfItsContainerIsUnhealthy() {
    deploy("app: {image: app, " + CHECK + "}");
    awaitStack();

    deploy("app: {image: sick, " + CHECK + "}");
    sim.pass(LIMIT);

    assertThat(sim.swarm().services().get("shop_app").updateStatus().state())
        .isEqualTo(UpdateStatus.State.PAUSED);
  }

  @Test
  void aRestartPolicyDoesNotWaitForTheDependencies() {
    deploy(
        "db: {image: db}",
        "app: {image: finishing, restart: always, depends_on: {db: {condition: service_healthy}}}");
    sim.pass(Duration.ofSeconds(10));
    sim.swarm().services().remove("shop_db");
    sim.pass(Duration.ofSeconds(30));
    List<Task> before = tasks("app");

    sim.pass(Duration.ofMinutes(10));

    assertThat(tasks("app"))
        .filteredOn(task -> task.state() == TaskState.COMPLETE)
        .extracting(Task::id)
        .anyMatch(id -> before.stream().noneMatch(task -> task.id().equals(id)));
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "resources: {reservations: {cpus: '4096', memory: 4096g}}",
        "resources: {reservations: {generic_resources: [discrete_resource_spec: {kind: gpu, value: 1}]}}",
        "placement: {constraints: [node.labels.disk == ssd]}",
        "mode: global, placement: {constraints: [node.hostname==production], max_replicas_per_node: 1}",
        "endpoint_mode: dnsrr"
      })
  void keysThatOnlyASwarmReadsYieldOneRunningContainer(String keys) {
    deploy("app: {image: app, ports: ['8080:80'], deploy: {" + keys + "}}");

    awaitStack();

    assertThat(sim.running("shop_app")).hasSize(1);
  }
}
