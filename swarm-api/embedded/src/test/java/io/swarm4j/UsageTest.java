package io.swarm4j;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.swarm4j.model.ClusterSpec;
import io.swarm4j.model.HealthCheck;
import io.swarm4j.model.NotFoundException;
import io.swarm4j.model.ScopeQuota;
import io.swarm4j.model.Service;
import io.swarm4j.model.ServiceMode;
import io.swarm4j.model.ServiceSpec;
import io.swarm4j.model.Task;
import io.swarm4j.model.TaskState;
import io.swarm4j.model.UnavailableException;
import io.swarm4j.model.UpdatePolicy;
import io.swarm4j.model.Usage;
import io.swarm4j.model.UsageReport;
import io.swarm4j.sim.InjectedFault;
import io.swarm4j.sim.SimulatedImage;
import io.swarm4j.store.internal.StoredKind;
import java.io.IOException;
import java.net.Socket;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the usage of tasks, services and scopes. Each simulated task keeps one core busy. */
class UsageTest {
  private static final Duration LIMIT = Duration.ofMinutes(5);
  private static final Duration SLACK = Duration.ofSeconds(1);

  private final SimulatedSwarm sim =
      SimulatedSwarm.builder()
          .seed(1)
          .managers(3)
          .workers(2)
          .cluster(ClusterSpec.DEFAULT.withTaskHistoryLimit(1))
          .image("batch", SimulatedImage.exits(Duration.ofSeconds(7), 0))
          .start();
  private final Swarm swarm = sim.swarm();

  @AfterEach
  void close() {
    sim.close();
  }

  private static ServiceSpec busy(String name, int replicas) {
    return ServiceSpec.of(name, "app")
        .withReplicas(replicas)
        .withEnv(SimulatedImage.CPU, "1")
        .withEnv(SimulatedImage.MEMORY, "1000");
  }

  private static Service run(Swarm in, ServiceSpec spec) {
    in.services().apply(spec);
    in.services().awaitConverged(spec.name(), LIMIT);
    return in.services().get(spec.name());
  }

  private Duration cpu() {
    return swarm.usage().total().cpu();
  }

  @Test
  void aServiceIsTheSumOfItsTasksAndAScopeOfItsServices() {
    Service web = run(swarm, busy("web", 5));
    run(swarm, busy("db", 1));
    Duration before = cpu();
    sim.pass(Duration.ofSeconds(10));

    UsageReport all = swarm.usage();

    assertThat(all.isComplete()).isTrue();
    assertThat(all.total().cpu().minus(before)).isCloseTo(Duration.ofSeconds(60), SLACK);
    assertThat(all.total().memoryBytes()).isEqualTo(6000);
    assertThat(all.tasks().values().stream().reduce(Usage::plus)).contains(all.total());
    assertThat(all.services().values().stream().reduce(Usage::plus)).contains(all.total());
    assertThat(all.scopes()).containsOnlyKeys("").containsValue(all.total());
    assertThat(swarm.services().usage("web").services()).containsOnlyKeys(web.id());
    assertThat(swarm.services().usage("web").total().processes()).isEqualTo(5);
    assertThat(swarm.tasks().usage("web.2").total().memoryBytes()).isEqualTo(1000);
  }

  @Test
  void samplesAreNotWrittenOneByOneAndChangeNoTaskOrService() {
    Service web = run(swarm, busy("web", 5));
    sim.pass(Duration.ofMinutes(1));
    List<Task> tasks = swarm.tasks().list();
    long revision = swarm.view().revision();

    for (int second = 0; second < 100; second++) {
      assertThat(cpu()).isPositive();
      sim.pass(Duration.ofSeconds(1));
    }

    assertThat(swarm.view().revision()).isEqualTo(revision + 1);
    assertThat(swarm.tasks().list()).isEqualTo(tasks);
    assertThat(swarm.services().get("web").meta()).isEqualTo(web.meta());
  }

  @Test
  void nothingIsWrittenForRunningTasksUnlessUsageIsAskedFor() {
    run(swarm, busy("web", 5));
    sim.pass(Duration.ofMinutes(1));
    long revision = swarm.view().revision();

    sim.pass(Duration.ofMinutes(10));

    assertThat(swarm.view().revision()).isEqualTo(revision);
  }

  @Test
  void tasksCountThatEndedAndWereReapedBeforeTheFirstQuestion() {
    run(
        swarm,
        ServiceSpec.of("job", "batch")
            .withEnv(SimulatedImage.CPU, "2")
            .withMode(new ServiceMode.ReplicatedJob(3, 3)));
    assertThat(swarm.services().usage("job").total())
        .isEqualTo(new Usage(Duration.ofSeconds(42), 0, 0, 0, 0));
    run(swarm, busy("web", 1));
    for (int crash = 0; crash < 3; crash++) {
      sim.pass(Duration.ofSeconds(10));
      sim.cluster().crashTask(sim.running("web").get(0).id(), 1);
      sim.pass(SLACK);
      sim.awaitConverged("web");
    }

    UsageReport web = swarm.services().usage("web");
    assertThat(web.tasks()).hasSize(1);
    assertThat(web.total().cpu()).isGreaterThanOrEqualTo(Duration.ofSeconds(30));

    swarm.services().remove("web");
    swarm.services().remove("job");
    sim.pass(Duration.ofMinutes(1));
    assertThat(cpu()).isCloseTo(web.total().cpu().plusSeconds(42), SLACK);
    assertThat(StoredKind.usageAccounts(swarm.view())).hasSize(1);
    run(swarm, busy("web", 0));
    assertThat(swarm.services().usage("web").total()).isEqualTo(Usage.NONE);
  }

  @Test
  void aNodeThatIsSilentAndThenDownIsNamedAndKeepsItsLastSample() {
    run(swarm, busy("web", 1).withConstraint("node.hostname==w1"));
    Task task = sim.running("web").get(0);
    sim.pass(Duration.ofSeconds(10));
    Duration last = cpu();

    sim.faults().now(InjectedFault.powerOff("w1"));
    Duration asked = sim.elapsed();
    UsageReport silent = swarm.usage();
    assertThat(sim.elapsed().minus(asked)).isLessThan(Duration.ofSeconds(3));
    sim.pass(Duration.ofMinutes(1));
    UsageReport down = swarm.tasks().usage(task.id().toString());

    assertThat(silent.missing())
        .containsExactly(
            new UsageReport.Missing(
                task.nodeId(), "node w1 did not answer in time", List.of(task.id())));
    assertThat(down.missing())
        .extracting(UsageReport.Missing::reason)
        .containsExactly("node w1 is down");
    assertThat(List.of(silent.total(), down.total())).containsOnly(new Usage(last, 0, 0, 0, 0));
    swarm.services().remove("web");
    sim.pass(Duration.ofMinutes(1));
    assertThat(swarm.view().tasks()).isEmpty();
    assertThat(cpu()).isEqualTo(last);
  }

  @Test
  void theLastSampleOutlivesALeaderThatIsLostWithItsTasks() throws IOException {
    String leader = sim.cluster().leaderName();
    run(swarm, busy("web", 2).withConstraint("node.hostname==" + leader));
    swarm.services().connect("web", 80).close();
    sim.pass(Duration.ofSeconds(10));
    Usage last = swarm.usage().total();

    sim.cluster().powerOff(leader, false);
    assertThat(sim.cluster().await(() -> sim.cluster().leaderName() != null, LIMIT)).isTrue();
    sim.pass(Duration.ofMillis(100));

    assertThat(swarm.usage().total()).isEqualTo(new Usage(last.cpu(), 0, 0, 0, 1));
  }

  @Test
  void aRestartedAgentCountsNothingTwice() throws IOException {
    run(swarm, busy("web", 1).withConstraint("node.hostname==w1"));
    swarm.services().connect("web", 80).close();
    UsageReport before = swarm.usage();

    sim.cluster().kill("w1");
    sim.pass(SLACK);
    sim.cluster().powerOn("w1");
    sim.pass(Duration.ofSeconds(10));
    swarm.services().connect("web", 80).close();

    UsageReport after = swarm.usage();
    assertThat(after.total().connections()).isEqualTo(2);
    assertThat(after.total().cpu().minus(before.total().cpu()))
        .isCloseTo(Duration.between(before.at(), after.at()), Duration.ofMillis(100));
  }

  static Stream<InjectedFault> faults() {
    return Stream.of(
        InjectedFault.leaderLoss(),
        InjectedFault.leadershipLoss(),
        InjectedFault.isolation("m1"),
        InjectedFault.muteness("m2"),
        InjectedFault.kill("w1"),
        InjectedFault.shutdown("w1"),
        InjectedFault.powerOff("w1"),
        InjectedFault.deafness("w2"),
        InjectedFault.crash("web", 1));
  }

  @ParameterizedTest
  @MethodSource("faults")
  void cpuTotalsNeverDecreaseOrExceedActualUsageUnderFaults(InjectedFault fault) {
    Instant begin = swarm.time().now();
    run(swarm, busy("web", 5));
    sim.faults().during(Duration.ofSeconds(20), Duration.ofSeconds(70), fault);
    Duration last = Duration.ZERO;
    long mostRunning = 0;

    for (int round = 0; round < 60; round++) {
      sim.pass(Duration.ofSeconds(2));
      mostRunning = Math.max(mostRunning, sim.cluster().runningTasks());
      try {
        Duration now = cpu();
        assertThat(now).isGreaterThanOrEqualTo(last);
        last = now;
      } catch (UnavailableException betweenLeaders) {
        // The next round tries again.
      }
    }

    Duration lived = Duration.between(begin, swarm.time().now());
    assertThat(last).isBetween(lived.multipliedBy(4), lived.multipliedBy(mostRunning));
  }

  @Test
  void aScopeSeesAndPaysForItsOwnTasksOnly() throws IOException {
    Swarm acme = swarm.scopes().create("acme", ScopeQuota.NONE);
    Swarm globex = swarm.scopes().create("globex", ScopeQuota.NONE);
    Service ofAcme = run(acme, busy("web", 2));
    Service ofGlobex = run(globex, busy("web", 3));
    String foreign = ofGlobex.id().toString();

    try (Socket open = acme.services().connect("web", 80)) {
      assertThat(open.getInputStream().read()).isEqualTo(-1);
      assertThat(acme.usage().total().openConnections()).isEqualTo(1);
      assertThat(globex.usage().total().connections()).isZero();
    }
    assertThat(acme.usage().scopes()).containsOnlyKeys("acme");
    assertThat(acme.usage().services()).containsOnlyKeys(ofAcme.id());
    assertThat(acme.usage().tasks()).hasSize(2);
    assertThat(swarm.scopes().open("").usage().total()).isEqualTo(Usage.NONE);
    assertThatThrownBy(() -> acme.services().usage(foreign)).isInstanceOf(NotFoundException.class);
    assertThatThrownBy(() -> acme.services().connect(foreign, 80))
        .isInstanceOf(NotFoundException.class);

    acme.services().remove("web");
    sim.pass(Duration.ofMinutes(1));
    assertThat(swarm.usage().scopes()).containsOnlyKeys("", "acme", "globex");
    assertThat(swarm.usage().scopes().get("acme").connections()).isEqualTo(1);

    swarm.scopes().remove("acme");
    swarm.scopes().remove("globex");
    sim.pass(Duration.ofMinutes(2));
    assertThat(StoredKind.usageAccounts(swarm.view())).isEmpty();
    assertThat(swarm.scopes().create("acme", ScopeQuota.NONE).usage().total())
        .isEqualTo(Usage.NONE);
  }

  @ParameterizedTest
  @ValueSource(ints = {0, 10, 50, 100})
  void aCanaryGetsItsShareOfTheConnections(int share) throws IOException {
    ServiceSpec web =
        busy("web", 3).withUpdate(UpdatePolicy.DEFAULT.withCanaries(1).withCanaryShare(share));
    run(swarm, web);
    swarm.services().apply(web.withImage("app:2"));
    assertThat(swarm.services().await("web", LIMIT).isHeld()).isTrue();
    Service held = swarm.services().get("web");

    for (int i = 0; i < 100; i++) {
      swarm.services().connect("web", 80).close();
    }

    UsageReport report = swarm.services().usage("web");
    assertThat(swarm.services().tasks("web"))
        .filteredOn(held::isCanary)
        .map(canary -> report.tasks().get(canary.id()).connections())
        .containsExactly((long) share);
  }

  @Test
  void aTaskThatIsNotReadyGetsNoConnection() {
    HealthCheck check =
        new HealthCheck(new HealthCheck.Probe.Tcp(80), Duration.ofMinutes(1), null, 0, null, null);
    swarm
        .services()
        .create(
            busy("web", 1)
                .withPort(8080, 80)
                .withEnv(SimulatedImage.LISTEN_DELAY, "PT30S")
                .withHealthCheck(check));
    sim.pass(Duration.ofSeconds(10));

    assertThat(swarm.tasks().get("web.1").state()).isEqualTo(TaskState.STARTING);
    assertThatThrownBy(() -> swarm.services().connect("web", 81))
        .hasMessageContaining("no task is ready");
  }

  @Test
  void aStopWaitsForAConnectionUntilItsTimeToDrainIsOver() throws IOException {
    run(swarm, busy("web", 1).withLabels(Map.of("swarm4j.lb.drain", "30s")));

    try (Socket open = swarm.services().connect("web", 80)) {
      swarm.services().scale("web", 0);
      sim.pass(Duration.ofSeconds(20));
      assertThat(sim.cluster().runningTasks()).isEqualTo(1);
      assertThatThrownBy(() -> swarm.services().connect("web", open.getPort()))
          .hasMessageContaining("no task is ready");
      sim.pass(Duration.ofSeconds(20));
      assertThat(sim.cluster().runningTasks()).isZero();
    }
  }
}
