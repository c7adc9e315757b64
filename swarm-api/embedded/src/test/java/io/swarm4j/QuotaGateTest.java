package io.swarm4j;

import static io.swarm4j.model.ScopeQuota.Resource.TASKS;
import static org.assertj.core.api.Assertions.assertThat;

import io.swarm4j.compose.ComposeOptions;
import io.swarm4j.model.Reason;
import io.swarm4j.model.ScopeQuota;
import io.swarm4j.model.ServiceMode;
import io.swarm4j.model.ServiceSpec;
import io.swarm4j.model.Task;
import io.swarm4j.model.TaskState;
import io.swarm4j.model.UpdatePolicy;
import io.swarm4j.sim.InjectedFault;
import io.swarm4j.sim.SimulatedImage;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Checks that tasks that admission did not account for wait for quota, and that admitted changes do
 * not wait.
 */
class QuotaGateTest {
  private static final Duration LONG = Duration.ofMinutes(10);
  private static final String JOB =
      "mode: replicated-job, restart_policy: {condition: none}, x-job: {on_request: true}";

  private final SimulatedSwarm sim =
      SimulatedSwarm.builder()
          .managers(1)
          .workers(2)
          .image("stubborn", SimulatedImage.builder().ignoresStop(true).build())
          .image("broken", SimulatedImage.exits(Duration.ofSeconds(2), 1))
          .start();
  private final Swarm acme = sim.swarm().scopes().create("acme", tasks(4));

  @AfterEach
  void stop() {
    sim.close();
  }

  private static ScopeQuota tasks(int most) {
    return ScopeQuota.NONE.with(TASKS, most);
  }

  private void deploy(String... services) {
    acme.stacks()
        .deployText("services: {" + String.join(", ", services) + "}", ComposeOptions.of("s"));
    sim.pass(Duration.ofSeconds(10));
  }

  private List<Task> running() {
    return acme.view().tasks().stream().filter(task -> task.state() == TaskState.RUNNING).toList();
  }

  private List<Task> waiting() {
    return acme.view().tasks().stream()
        .filter(task -> task.status().reason() instanceof Reason.Quota)
        .toList();
  }

  private void converge(String service) {
    assertThat(acme.services().await(service, LONG).isConverged()).isTrue();
  }

  @Test
  void fixedJobOfAFailedReleaseRunsWithinTheQuota() {
    deploy("web: {image: 'shop:1'}");
    deploy(
        "web: {image: 'shop:2', deploy: {update_config: {x-hold: {before: [migrate]}}}}",
        "migrate: {image: broken, deploy: {" + JOB + "}}");

    deploy("migrate: {image: mended, deploy: {replicas: 30, " + JOB + "}}");

    assertThat(running()).hasSize(4);
    assertThat(waiting()).hasSize(27);

    Task web = acme.services().tasks("s_web").get(0);
    sim.cluster().crashTask(web.id(), 1);
    sim.pass(Duration.ofMinutes(1));

    assertThat(running())
        .as("its successor comes before those that wait")
        .filteredOn(task -> task.serviceId().equals(web.serviceId()))
        .singleElement()
        .extracting(Task::id)
        .isNotEqualTo(web.id());
  }

  @Test
  void taskExplainsItsWaitForTheQuotaAndStartsWhenTheQuotaIsRaised() {
    deploy("import: {image: import, deploy: {replicas: 4, " + JOB + "}}");
    acme.jobs().run("s_import", Map.of());
    deploy("import: {image: import, deploy: {replicas: 1, " + JOB + "}}");
    deploy("web: {image: shop, deploy: {replicas: 3}}");
    assertThat(running()).hasSize(4);
    assertThat(acme.services().explain("s_web").toString()).contains("quota of 4 tasks");

    sim.swarm().scopes().update("acme", tasks(6));
    sim.pass(LONG);

    assertThat(running()).hasSize(6);
    assertThat(waiting()).hasSize(1);
  }

  @Test
  void endingTasksUseUpTheAllowanceAndTheUpdateContinuesAfterThem() {
    for (int push = 0; push < 12; push++) {
      deploy(
          "worker: {image: stubborn, stop_grace_period: 5m, environment: {PUSH: "
              + push
              + "}, deploy: {update_config: {order: start-first}}}");
    }
    assertThat(running()).hasSize(8);

    converge("s_worker");
  }

  @Test
  void theTasksOfARemovedServiceCountUntilTheyHaveEnded() {
    deploy("old: {image: stubborn, stop_grace_period: 5m, deploy: {replicas: 4}}");
    acme.services().remove("s_old");

    deploy("new: {image: shop, deploy: {replicas: 4}}");

    assertThat(waiting()).hasSize(4);
    converge("s_new");
  }

  @ParameterizedTest
  @EnumSource(UpdatePolicy.UpdateOrder.class)
  void aScopeUpdatesAtItsQuotaAndAboveALoweredOne(UpdatePolicy.UpdateOrder order) {
    acme.services()
        .create(
            ServiceSpec.of("web", "shop:1")
                .withReplicas(4)
                .withUpdate(UpdatePolicy.DEFAULT.withOrder(order)));
    converge("web");
    acme.services().update("web", spec -> spec.withImage("shop:2"));
    converge("web");

    sim.swarm().scopes().update("acme", tasks(1));
    acme.services().update("web", spec -> spec.withImage("shop:3"));

    converge("web");
    assertThat(running()).hasSize(4);
  }

  @Test
  void tasksOfALostNodeAreReplacedAtTheQuota() {
    acme.services().create(ServiceSpec.of("web", "shop").withReplicas(4));
    converge("web");

    sim.cluster().faults().now(InjectedFault.powerOff("w1"));
    sim.pass(Duration.ofMinutes(1));

    assertThat(running()).filteredOn(Task::isDesiredAlive).hasSize(4);
  }

  @Test
  void aGlobalServiceMovesAtTheQuotaAndDoesNotGrowBeyondIt() {
    sim.swarm().scopes().update("acme", tasks(1));
    ServiceSpec agent = ServiceSpec.of("agent", "agent").withMode(new ServiceMode.Global());
    label("w1", "a");
    label("w2", "b");
    acme.services().create(agent.withConstraint("node.labels.zone==a"));
    converge("agent");

    acme.services().update("agent", spec -> agent.withConstraint("node.labels.zone==b"));
    sim.pass(Duration.ofSeconds(30));
    assertThat(waiting()).isEmpty();
    label("m1", "b");
    sim.pass(LONG);

    assertThat(running())
        .singleElement()
        .extracting(Task::nodeId)
        .isEqualTo(sim.swarm().nodes().get("w2").id());
    assertThat(waiting()).hasSize(1);
  }

  private void label(String node, String zone) {
    sim.swarm().nodes().update(node, spec -> spec.withLabels(Map.of("zone", zone)));
  }
}
