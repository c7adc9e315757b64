package io.swarm4j;

import static io.swarm4j.SimSwarm.LONG;
import static org.assertj.core.api.Assertions.assertThat;

import io.micrometer.core.instrument.Meter;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.micrometer.prometheusmetrics.PrometheusConfig;
import io.micrometer.prometheusmetrics.PrometheusMeterRegistry;
import io.swarm4j.event.SwarmEvent;
import io.swarm4j.micrometer.SwarmMetrics;
import io.swarm4j.model.Constraint;
import io.swarm4j.model.JobPolicy;
import io.swarm4j.model.JobSchedule;
import io.swarm4j.model.ScopeQuota;
import io.swarm4j.model.ServiceMode;
import io.swarm4j.model.ServiceSpec;
import io.swarm4j.model.Task;
import io.swarm4j.sim.SimulatedImage;
import io.swarm4j.store.Change;
import io.swarm4j.store.ChangeFeed;
import io.swarm4j.store.Commit;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

class SwarmMetricsTest {
  private final SimSwarm sim = SimSwarm.workers(2);
  private final SimpleMeterRegistry registry = new SimpleMeterRegistry();
  private final SwarmMetrics metrics = new SwarmMetrics(sim.swarm);

  @BeforeEach
  void bind() {
    metrics.bindTo(registry);
  }

  @AfterEach
  void close() {
    metrics.close();
    sim.close();
  }

  private void create(ServiceSpec spec) {
    sim.services().create(spec);
    sim.time.settle();
  }

  private double value(String name, String... tags) {
    sim.pass(Duration.ofMillis(50)); // Meters are updated in batches.
    Meter meter = registry.get(name).tags(tags).meter();
    return meter.measure().iterator().next().getValue();
  }

  @Test
  void aScheduleReportsHowFarItIsBehind() {
    JobSchedule minutely = new JobSchedule("* * * * *", "UTC", null, JobSchedule.Concurrency.QUEUE);
    create(
        ServiceSpec.of("report", "app")
            .withMode(new ServiceMode.ReplicatedJob(1, 1))
            .withJob(JobPolicy.builder().schedule(minutely).build()));
    assertThat(value("swarm.schedule.lag", "service", "report")).isZero();

    sim.pass(Duration.ofMinutes(5));

    assertThat(value("swarm.schedule.lag", "service", "report")).isBetween(180.0, 241.0);
    assertThat(value("swarm.runs.stuck", "service", "report")).isZero();
  }

  @Test
  void tasksAreCountedByServiceAndStateForAsLongAsTheServiceLives() {
    create(ServiceSpec.of("early", "app").withReplicas(1));
    create(ServiceSpec.of("web", "app").withReplicas(3));
    sim.converged("web");

    assertThat(value("swarm.tasks", "service", "web", "state", "running")).isEqualTo(3);
    assertThat(value("swarm.tasks.wanted", "service", "web")).isEqualTo(3);
    assertThat(value("swarm.store.objects", "kind", "service")).isEqualTo(2);

    sim.services().remove("web");
    sim.pass(LONG);

    assertThat(registry.find("swarm.tasks").tag("service", "web").meters()).isEmpty();
    assertThat(value("swarm.tasks", "service", "early", "state", "running")).isEqualTo(1);
  }

  @Test
  void usageIsReportedByServiceAndScopeAndScopeTotalsKeepRemovedServices() {
    Swarm acme = sim.swarm.scopes().create("acme", ScopeQuota.NONE);
    ServiceSpec busy =
        ServiceSpec.of("web", "app")
            .withEnv(SimulatedImage.CPU, "2")
            .withEnv(SimulatedImage.MEMORY, "1000");
    create(busy.withReplicas(3));
    acme.services().create(busy.withName("shop"));
    sim.pass(Duration.ofSeconds(10));

    assertThat(value("swarm.service.cpu", "service", "web")).isBetween(55.0, 65.0);
    assertThat(value("swarm.service.memory", "service", "web")).isEqualTo(3000);
    assertThat(value("swarm.usage.missing.nodes")).isZero();

    acme.services().remove("shop");
    sim.pass(Duration.ofMinutes(1));
    assertThat(value("swarm.scope.cpu", "scope", "acme")).isBetween(18.0, 22.0);
    sim.swarm.scopes().remove("acme");
    sim.pass(Duration.ofSeconds(1));
    assertThat(registry.find("swarm.scope.cpu").meters()).hasSize(1);
  }

  @Test
  void tasksOfALostNodeAreNotCountedAsRunning() {
    create(ServiceSpec.of("web", "app").withReplicas(2).withConstraint("node.hostname==w1"));
    sim.converged("web");

    sim.nodes().halt("w1");
    sim.pass(LONG);

    assertThat(value("swarm.tasks", "service", "web", "state", "running")).isZero();
    assertThat(value("swarm.tasks.wanted", "service", "web")).isEqualTo(2);
  }

  @Test
  void aTaskThatWasBeingStoppedWhenItsNodeWasLostDoesNotCountAsRunning() {
    sim.behave("slow", SimulatedImage.INSTANT.withStopDelay(Duration.ofSeconds(5)));
    create(ServiceSpec.of("web", "slow").withReplicas(2).withConstraint("node.hostname==w1"));
    sim.converged("web");
    sim.services().scale("web", 1);
    sim.pass(Duration.ofSeconds(1));

    sim.nodes().halt("w1");
    sim.pass(LONG);

    assertThat(value("swarm.tasks", "service", "web", "state", "running")).isZero();
  }

  @Test
  void aServiceThatFollowsOneOfItsNameIsCountedWhileThatEnds() {
    sim.behave("slow", SimulatedImage.INSTANT.withStopDelay(Duration.ofSeconds(5)));
    create(ServiceSpec.of("web", "slow").withReplicas(3));
    sim.converged("web");

    sim.services().remove("web");
    create(ServiceSpec.of("web", "app").withReplicas(2));
    sim.converged("web");
    assertThat(value("swarm.tasks", "service", "web", "state", "running")).isEqualTo(2);

    sim.pass(LONG);
    assertThat(value("swarm.tasks", "service", "web", "state", "running")).isEqualTo(2);
    assertThat(value("swarm.tasks.wanted", "service", "web")).isEqualTo(2);
  }

  @Test
  void aSwarmThatRunsAlreadyIsCountedInWhole() {
    create(ServiceSpec.of("web", "app").withReplicas(3));
    sim.converged("web");
    SimpleMeterRegistry late = new SimpleMeterRegistry();

    metrics.bindTo(late);

    assertThat(late.get("swarm.tasks").tags("service", "web", "state", "running").gauge().value())
        .isEqualTo(3);
    assertThat(late.get("swarm.nodes").tags("state", "ready", "role", "worker").gauge().value())
        .isEqualTo(2);
  }

  @Test
  void reasonsOfWaitingAndEndingHaveNames() {
    ServiceSpec spec = ServiceSpec.of("web", "app").withReplicas(2);
    create(
        ServiceSpec.of("nowhere", "app")
            .withTask(
                spec.task()
                    .withPlacement(
                        spec.task()
                            .placement()
                            .withConstraints(List.of(Constraint.parse("node.labels.disk==ssd"))))));
    create(spec);
    sim.converged("web");

    assertThat(value("swarm.tasks.waiting", "reason", "no_suitable_node")).isEqualTo(1);
    assertThat(value("swarm.tasks", "service", "nowhere", "state", "pending")).isEqualTo(1);

    sim.crash(sim.running("web").get(0), 3);
    sim.services().remove("nowhere");
    sim.pass(LONG);

    assertThat(value("swarm.tasks.waiting", "reason", "no_suitable_node")).isZero();
    assertThat(value("swarm.tasks.ended", "reason", "exited")).isEqualTo(1);
  }

  @Test
  void startsAndReplacementsAreTimed() {
    sim.behave("slow", SimulatedImage.INSTANT.withStartDelay(Duration.ofSeconds(2)));
    create(ServiceSpec.of("web", "slow").withReplicas(1));
    sim.converged("web");
    Task first = sim.running("web").get(0);

    sim.crash(first, 1);
    sim.pass(LONG);

    assertThat(registry.get("swarm.task.start").timer().count()).isEqualTo(2);
    assertThat(registry.get("swarm.task.start").timer().max(TimeUnit.SECONDS)).isGreaterThan(2);
    assertThat(registry.get("swarm.task.replacement").timer().count()).isEqualTo(1);
    assertThat(registry.get("swarm.task.replacement").timer().totalTime(TimeUnit.SECONDS))
        .isBetween(2.0, 10.0);
  }

  @Test
  void aLostNodeIsCountedAndItsTasksAreTimedFromTheLoss() {
    create(ServiceSpec.of("web", "app").withReplicas(3));
    sim.converged("web");

    sim.nodes().halt("w1");
    sim.pass(LONG);

    assertThat(value("swarm.nodes", "state", "down", "role", "worker")).isEqualTo(1);
    assertThat(registry.get("swarm.task.replacement").timer().count()).isEqualTo(1);
  }

  @Test
  void theMetersOfASimulatedSwarmOutliveItsLeader() {
    SimpleMeterRegistry own = new SimpleMeterRegistry();
    try (SimulatedSwarm three = SimulatedSwarm.builder().managers(3).start();
        SwarmMetrics following = new SwarmMetrics(three.swarm())) {
      following.bindTo(own);

      three.swarm().nodes().halt(three.cluster().leaderName());
      three.pass(LONG);
      three.swarm().services().create(ServiceSpec.of("web", "app").withReplicas(2));
      three.pass(LONG);

      assertThat(own.get("swarm.tasks").tags("service", "web", "state", "running").gauge().value())
          .isEqualTo(2);
      assertThat(own.get("swarm.task.start").timer().count()).isEqualTo(2);
    }
  }

  @Test
  @Timeout(60)
  void aWatcherInBatchesThatIsSlowHoldsUpNoOther() throws Exception {
    CountDownLatch called = new CountDownLatch(1);
    CompletableFuture<Void> letGo = new CompletableFuture<>();
    ChangeFeed.Listener slow =
        new ChangeFeed.Listener() {
          @Override
          public void changed(Commit commit, List<Change> changes) {
            called.countDown();
            letGo.join();
          }

          @Override
          public void lost(long revision) {}
        };
    try (Swarm swarm = Swarm.builder().network(false).start()) {
      swarm.watchInBatches(swarm.view().revision(), Duration.ZERO, slow);
      swarm.services().create(ServiceSpec.of("first", "app").withReplicas(0));
      called.await();
      CompletableFuture<SwarmEvent> heard = new CompletableFuture<>();
      swarm.watch(heard::complete);

      swarm.services().create(ServiceSpec.of("second", "app").withReplicas(0));

      assertThat(heard).succeedsWithin(Duration.ofSeconds(30));
      letGo.complete(null);
    }
  }

  @Test
  void rollOutsAreCountedByOutcome() {
    create(ServiceSpec.of("web", "app").withReplicas(2));
    sim.converged("web");

    sim.services().update("web", spec -> spec.withTask(spec.task().withForceUpdate(1)));
    sim.time.settle();
    assertThat(value("swarm.rollouts.open", "state", "under_way")).isEqualTo(1);
    sim.pass(LONG);

    assertThat(value("swarm.rollouts", "outcome", "completed")).isEqualTo(1);
    assertThat(value("swarm.rollouts.open", "state", "under_way")).isZero();
  }

  @Test
  void leaderReportsCommitAndElectionMetrics() {
    double before = value("swarm.commits");

    create(ServiceSpec.of("web", "app").withReplicas(1));
    sim.pass(Duration.ofSeconds(1));

    assertThat(value("swarm.commits")).isGreaterThan(before);
    assertThat(value("swarm.leader")).isEqualTo(1);
    assertThat(value("swarm.elections")).isEqualTo(1);
  }

  @Test
  void theDocumentationHasThemAll() throws IOException {
    PrometheusMeterRegistry prometheus = new PrometheusMeterRegistry(PrometheusConfig.DEFAULT);
    create(ServiceSpec.of("web", "app"));
    metrics.bindTo(prometheus);

    assertThat(Pattern.compile("(?m)^# TYPE (\\w+)").matcher(prometheus.scrape()).results())
        .hasSizeGreaterThan(20)
        .extracting(type -> "`" + type.group(1).replaceFirst("_max$", "") + "`")
        .allSatisfy(name -> assertThat(Path.of("../../docs/metrics.md")).content().contains(name));
  }

  @Test
  void closingTakesAllMetersOutOfTheRegistry() {
    create(ServiceSpec.of("web", "app").withReplicas(1));

    metrics.close();

    assertThat(registry.getMeters()).isEmpty();
  }
}
