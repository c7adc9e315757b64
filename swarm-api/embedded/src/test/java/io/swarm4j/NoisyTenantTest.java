package io.swarm4j;

import static org.assertj.core.api.Assertions.assertThat;

import io.swarm4j.compose.ComposeOptions;
import io.swarm4j.model.Reason;
import io.swarm4j.model.ScopeQuota;
import io.swarm4j.model.ServiceSpec;
import io.swarm4j.model.Task;
import io.swarm4j.sim.SimulatedImage;
import java.time.Duration;
import java.time.Instant;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Checks that a tenant that sends requests in a loop is throttled, while another tenant's
 * deployments are not delayed.
 */
class NoisyTenantTest {
  private static final int QUOTA = 4;

  private final SimulatedSwarm sim =
      SimulatedSwarm.builder()
          .managers(1)
          .workers(2)
          .admission(Admission.restricted().exceptDefaultScope().onAnyRuntime())
          .image("crashes", SimulatedImage.exits(Duration.ofMillis(10), 1))
          .image("ends", SimulatedImage.exits(Duration.ofMillis(10), 0))
          .image("stubborn", SimulatedImage.builder().ignoresStop(true).build())
          .start();
  private final Swarm noisy =
      sim.swarm().scopes().create("noisy", ScopeQuota.NONE.with(ScopeQuota.Resource.TASKS, QUOTA));
  private final Swarm quiet = sim.swarm().scopes().create("quiet", ScopeQuota.NONE);

  @AfterEach
  void stop() {
    sim.close();
  }

  private void deploy(String service) {
    noisy.stacks().deployText("services: {a: {" + service + "}}", ComposeOptions.of("s"));
  }

  private void assertQuietDeploys() {
    quiet.services().create(ServiceSpec.of("web", "nginx").withReplicas(2));
    assertThat(quiet.services().await("web", Duration.ofSeconds(2), Duration.ZERO).isConverged())
        .isTrue();
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "image: crashes, deploy: {replicas: 4, restart_policy: {delay: 0s}}",
        "image: crashes, deploy: {replicas: 4, restart_policy: {delay: 1ns}}",
        "image: crashes, deploy: {replicas: 4, restart_policy: {delay: 0s, max_attempts: 1000000, window: 1ms}}",
        "image: ends, deploy: {replicas: 4, restart_policy: {delay: 0s}}",
        "image: crashes, deploy: {mode: global, restart_policy: {delay: 0s}}",
        "image: crashes, deploy: {mode: replicated-job, replicas: 4, restart_policy: {delay: 0s}}"
      })
  void crashLoopBacksOffAndIsReportedAsTheTasksReason(String service) {
    deploy(service);
    sim.pass(Duration.ofMillis(50));
    assertQuietDeploys();
    sim.pass(Duration.ofMinutes(20));

    Instant since = noisy.time().now();
    sim.pass(Duration.ofMinutes(9));

    assertThat(noisy.view().tasks())
        .filteredOn(task -> task.meta().createdAt().isAfter(since))
        .hasSizeBetween(1, 2 * QUOTA);
    assertThat(noisy.view().tasks())
        .filteredOn(Task::isDesiredAlive)
        .isNotEmpty()
        .allMatch(task -> task.status().reason() instanceof Reason.CrashLoop);
  }

  @Test
  void aLoopOfDeploymentsHoldsNoMoreThanItsQuotaAllows() {
    for (int round = 0; round < 100; round++) {
      deploy(
          "image: stubborn, stop_grace_period: 5m, environment: {ROUND: "
              + round
              + "}, deploy: {replicas: 4, update_config: {order: start-first, monitor: 1ms}}");
      sim.pass(Duration.ofMillis(50));
    }

    assertThat(noisy.view().tasks())
        .filteredOn(task -> task.nodeId() != null && !task.state().isTerminal())
        .hasSizeLessThanOrEqualTo(2 * QUOTA);
    assertThat(noisy.view().tasks()).hasSizeLessThan(10 * QUOTA);
    assertThat(noisy.services().explain("s_a").toString()).contains("quota");
    assertQuietDeploys();
  }
}
