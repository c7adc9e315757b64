package io.swarm4j;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.swarm4j.Autoscaler.Policy;
import io.swarm4j.model.Cluster;
import io.swarm4j.model.InvalidSpecException;
import io.swarm4j.model.Quota;
import io.swarm4j.model.ScopeQuota;
import io.swarm4j.model.ServiceMode;
import io.swarm4j.model.ServiceSpec;
import io.swarm4j.model.Task;
import io.swarm4j.model.UpdatePolicy;
import io.swarm4j.sim.InjectedFault;
import java.io.IOException;
import java.net.Socket;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Tests load-based scaling under virtual time. */
class AutoscalerTest {
  private static final Duration LIMIT = Duration.ofMinutes(5);
  private static final Policy HALF_A_CORE = Policy.cpu(0.5, 2, 10).withCalm(Duration.ofMinutes(1));
  private static final ServiceSpec WEB = ServiceSpec.of("web", "app").withReplicas(2);

  private final SimulatedSwarm sim =
      SimulatedSwarm.builder().seed(1).managers(3).workers(1).start();
  private final Swarm swarm = sim.swarm();
  private final Records<Policy> policies = Autoscaler.policies(swarm);
  private final Controller.Registration scaler = Autoscaler.start(swarm);
  private Swarm scope = swarm;

  @AfterEach
  void close() {
    scaler.close();
    sim.close();
  }

  private void run(ServiceSpec spec) {
    scope.services().apply(spec);
    scope.services().awaitConverged(spec.name(), LIMIT);
  }

  private int replicas() {
    return ((ServiceMode.Replicated) scope.services().get("web").spec().mode()).replicas();
  }

  /** Spreads a CPU load evenly over the ready tasks for the given number of seconds. */
  private void load(double cores, int seconds) {
    for (int second = 0; second < seconds; second++) {
      List<Task> ready =
          sim.cluster().view().tasks().stream()
              .filter(task -> task.isDesiredAlive() && task.status().isReady())
              .toList();
      for (Task task : ready) {
        String machine = sim.cluster().machineOf(task.nodeId());
        sim.cluster().runtime(machine).setCpu(task.id(), cores / ready.size());
      }
      sim.pass(Duration.ofSeconds(1));
    }
  }

  private List<String> reasons() {
    return scope.history().ofService("web").stream()
        .map(HistoryEntry::actor)
        .filter(actor -> actor.startsWith("autoscaler"))
        .distinct()
        .toList();
  }

  @Test
  void scalesUpImmediatelyAndScalesDownAfterTheCalmPeriod() {
    run(WEB);
    policies.put("web", HALF_A_CORE);

    load(3, 12);
    assertThat(replicas()).isEqualTo(6);
    load(3.2, 90);
    assertThat(replicas()).as("within the tolerance").isEqualTo(6);
    load(0.1, 50);
    assertThat(replicas()).isEqualTo(6);
    load(0.1, 25);

    assertThat(replicas()).as("the lower bound").isEqualTo(2);
    assertThat(reasons())
        .contains(
            "autoscaler: load 3.00 cores, target 0.5 a task",
            "autoscaler: load 0.10 cores, target 0.5 a task");
    assertThat(scaler.problems()).isEmpty();
  }

  @Test
  void aPeakWithinTheCalmPeriodKeepsTheTasks() {
    run(WEB.withReplicas(6));
    policies.put("web", HALF_A_CORE);

    for (int round = 0; round < 4; round++) {
      load(3, 12);
      load(0.1, 40);
    }

    assertThat(reasons()).isEmpty();
  }

  @Test
  void theBoundsHoldButAStoppedServiceStaysSo() {
    run(WEB.withReplicas(1));
    policies.put("web", HALF_A_CORE);
    load(0, 6);
    assertThat(replicas()).isEqualTo(2);
    load(100, 20);
    assertThat(replicas()).isEqualTo(10);
    policies.put("web", Policy.cpu(0.5, 2, 4));
    load(100, 1);
    assertThat(replicas()).isEqualTo(4);

    swarm.services().scale("web", 0);
    load(100, 20);

    assertThat(replicas()).isZero();
  }

  @Test
  void scalesWithTheNumberOfOpenConnections() throws IOException {
    run(WEB);
    policies.put("web", Policy.connections(3, 1, 10).withCalm(Duration.ofSeconds(20)));
    List<Socket> open = new ArrayList<>();
    for (int i = 0; i < 12; i++) {
      open.add(swarm.services().connect("web", 80));
    }

    sim.pass(Duration.ofMinutes(1));
    assertThat(replicas()).isEqualTo(4);
    for (Socket socket : open) {
      socket.close();
    }
    sim.pass(Duration.ofMinutes(1));
    assertThat(replicas()).isEqualTo(1);
  }

  @Test
  void aNodeThatDoesNotAnswerIsNoFallInLoad() {
    run(WEB.withReplicas(4));
    policies.put("web", HALF_A_CORE.withCalm(Duration.ZERO));
    load(2, 20);

    sim.faults().now(InjectedFault.muteness("w1"));
    load(2, 60);
    assertThat(swarm.services().usage("web").isComplete()).isFalse();
    assertThat(reasons()).isEmpty();

    load(4, 20);
    assertThat(replicas()).as("its task was replaced, and is no longer waited for").isEqualTo(8);
  }

  @Test
  void duringARolloutItOnlyAddsTasks() {
    UpdatePolicy slowly =
        UpdatePolicy.builder().parallelism(1).delay(Duration.ofMinutes(1)).build();
    run(WEB.withReplicas(4).withUpdate(slowly));
    policies.put("web", HALF_A_CORE.withCalm(Duration.ofSeconds(10)));
    swarm.services().update("web", spec -> spec.withImage("app:2"));

    load(0.1, 60);
    assertThat(replicas()).isEqualTo(4);
    load(3, 15);
    assertThat(replicas()).isEqualTo(6);
    load(0.1, 400);
    assertThat(replicas()).isEqualTo(2);
    assertThat(sim.running("web"))
        .allMatch(task -> swarm.view().specOf(task).task().container().image().equals("app:2"));
  }

  @Test
  void scalingStopsAtTheQuotaAndContinuesWhenItIsRaised() {
    allow(5);
    run(WEB.withLabels(Map.of(Quota.NAMESPACE, "shop")));
    policies.put("web", HALF_A_CORE);

    load(4, 30);
    assertThat(replicas()).isEqualTo(5);
    assertThat(reasons()).singleElement().asString().endsWith("; more are not admitted");
    assertThat(scaler.problems()).isEmpty();

    allow(20);
    load(4, 10);
    assertThat(replicas()).isEqualTo(8);
  }

  private void allow(int tasks) {
    Cluster cluster = swarm.view().cluster();
    List<Quota> quotas = List.of(Quota.ofStack("shop").withTasks(tasks));
    swarm.update(cluster.meta().version(), cluster.spec().withQuotas(quotas));
  }

  @Test
  void theOperatorScalesTheServiceOfAScope() {
    scope = swarm.scopes().create("acme", ScopeQuota.NONE);
    run(WEB);
    policies.put("acme/web", HALF_A_CORE);

    load(4, 30);

    assertThat(replicas()).isEqualTo(8);
  }

  @Test
  void theNextLeaderContinues() {
    run(WEB);
    policies.put("web", HALF_A_CORE);
    load(1, 20);

    sim.faults().now(InjectedFault.leadershipLoss());
    load(3, 40);

    assertThat(replicas()).isEqualTo(6);
  }

  @Test
  void invalidPolicyIsRefusedAndAGlobalServiceIsReportedAsAProblem() {
    assertThatThrownBy(() -> Policy.cpu(0, 3, 2))
        .isInstanceOf(InvalidSpecException.class)
        .hasMessageContainingAll("target", "a number above 0", "at least min, which is 3");
    run(ServiceSpec.of("agent", "app").withMode(new ServiceMode.Global()));

    policies.put("agent", HALF_A_CORE);
    sim.pass(Duration.ofSeconds(10));

    assertThat(scaler.problems().get("agent")).contains("is not replicated");
  }
}
