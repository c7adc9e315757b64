package io.swarm4j;

import static org.assertj.core.api.Assertions.assertThat;

import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.swarm4j.internal.workers.Declaration;
import io.swarm4j.micrometer.SwarmMetrics;
import io.swarm4j.model.Service;
import io.swarm4j.model.ServiceSpec;
import io.swarm4j.sim.SimulatedImage;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(120)
class WorkerMetricsTest {
  private final SimpleMeterRegistry registry = new SimpleMeterRegistry();

  private double runs(String service, String outcome) {
    return registry
        .get("swarm.runs")
        .tags("service", service, "outcome", outcome)
        .counter()
        .count();
  }

  private static double lastSuccess(SimpleMeterRegistry registry, String service) {
    return registry.get("swarm.run.last.success.timestamp").tag("service", service).gauge().value();
  }

  private static SimulatedSwarm start(Workers.Builder builder) {
    List<ServiceSpec> specs = builder.build().specs();
    SimulatedSwarm sim =
        SimulatedSwarm.builder()
            .seed(1)
            .managers(1)
            .workers(0)
            .image("swarm4j/worker/fine:scheduled", SimulatedImage.exits(Duration.ofSeconds(20), 0))
            .image(
                "swarm4j/worker/broken:scheduled", SimulatedImage.exits(Duration.ofSeconds(20), 1))
            .image(
                "swarm4j/worker/billing:singleton",
                SimulatedImage.exits(Duration.ofSeconds(100), 1))
            .start();
    var runtime = sim.cluster().runtime("m1");
    runtime.describeAs(
        runtime.describe().withDeclared(specs.stream().map(Declaration::encode).toList()));
    return sim;
  }

  @Test
  void eachWorkerReportsItsOutcomesItsDurationAndItsLastSuccess() {
    Workers.Builder workers =
        Workers.builder()
            .scheduled("fine", "@delay 1h", call -> {})
            .scheduled("broken", "@delay 1h", call -> {})
            .singleton("billing", lease -> {});
    try (SimulatedSwarm sim = start(workers);
        SwarmMetrics metrics = new SwarmMetrics(sim.swarm())) {
      metrics.bindTo(registry);
      sim.pass(Duration.ofMinutes(3));

      assertThat(
              List.of(
                  runs("fine", "completed"), runs("broken", "failed"), runs("billing", "failed")))
          .containsOnly(1.0);
      assertThat(
              List.of(
                  runs("fine", "failed"),
                  runs("broken", "completed"),
                  lastSuccess(registry, "broken")))
          .containsOnly(0.0);
      assertThat(
              registry
                  .get("swarm.run.duration")
                  .tag("service", "fine")
                  .timer()
                  .totalTime(TimeUnit.SECONDS))
          .isBetween(20.0, 25.0);
      assertThat(lastSuccess(registry, "billing")).isGreaterThan(lastSuccess(registry, "fine"));

      SimpleMeterRegistry afterRestart = new SimpleMeterRegistry();
      metrics.bindTo(afterRestart);
      assertThat(lastSuccess(afterRestart, "fine"))
          .isPositive()
          .isEqualTo(lastSuccess(registry, "fine"));
    }
  }

  @Test
  void callsThatWaitForAPausedJobAreCountedUntilTheirTimeout() {
    try (SimulatedSwarm sim = start(Workers.builder().job("charge", List.of(), call -> ""));
        SwarmMetrics metrics = new SwarmMetrics(sim.swarm())) {
      metrics.bindTo(registry);
      sim.pass(Duration.ofMinutes(1));
      sim.swarm().workers().pause("charge");
      sim.pass(Duration.ofSeconds(1));
      for (int minutes = 1; minutes <= 3; minutes++) {
        var _ = sim.swarm().jobs().callAsync("charge", Map.of(), Duration.ofMinutes(minutes));
      }
      sim.pass(Duration.ofSeconds(90));

      assertThat(registry.get("swarm.calls.waiting").gauge().value()).isEqualTo(2);
      assertThat(sim.swarm().workers().get("charge").waitingCalls()).isEqualTo(2);
    }
  }

  @Test
  void aMemberWithoutALeaderReportsNoRunningSingleton() {
    try (SimulatedSwarm sim = start(Workers.builder().singleton("billing", lease -> {}));
        SwarmMetrics metrics = new SwarmMetrics(sim.swarm())) {
      metrics.bindTo(registry);
      sim.pass(Duration.ofSeconds(30));
      var running =
          registry.get("swarm.tasks").tags("service", "billing", "state", "running").gauge();
      double success = lastSuccess(registry, "billing");
      assertThat(running.value()).isOne();

      sim.cluster().powerOff("m1", false);
      sim.pass(Duration.ofSeconds(30));

      assertThat(running.value()).isZero();
      assertThat(lastSuccess(registry, "billing")).isEqualTo(success);
    }
  }

  @Test
  void aServiceThatReplacesAnotherInOneCommitHasItsOwnMeters() {
    try (SimulatedSwarm sim = start(Workers.builder());
        SwarmMetrics metrics = new SwarmMetrics(sim.swarm())) {
      metrics.bindTo(registry);
      ServiceSpec spec = ServiceSpec.of("orders", "none");
      sim.swarm().services().create(spec);
      sim.pass(Duration.ofSeconds(1));
      Service next =
          Service.create(sim.cluster().ids().service(), spec.withReplicas(3).withName("next"));
      sim.cluster()
          .join(
              sim.cluster()
                  .submit(tx -> {
                    // The commit lists the new service first.
                    Service created = tx.put(next);
                    tx.put(tx.serviceNamed("orders").withRemoved(tx.now()));
                    return tx.put(created.withSpec(spec.withReplicas(3)));
                  }));
      sim.pass(Duration.ofSeconds(1));

      assertThat(registry.get("swarm.tasks.wanted").tag("service", "orders").gauge().value())
          .isEqualTo(3);
    }
  }

  @Test
  void eachRunOfABacklogCountsOnce() {
    Workers.Builder workers =
        Workers.builder()
            .scheduled("fine", "@every 5s", call -> {})
            .customize("fine", spec -> spec.withJob(spec.job().withKeepRuns(2)));
    try (SimulatedSwarm sim = start(workers);
        SwarmMetrics metrics = new SwarmMetrics(sim.swarm())) {
      metrics.bindTo(registry);
      sim.pass(Duration.ofMinutes(3));

      assertThat(runs("fine", "completed"))
          .isPositive()
          .isEqualTo(sim.swarm().services().get("fine").job().iteration() - 1);
    }
  }

  @Test
  void aPausedWorkerIsMarkedAndIsNeitherBehindNorShortOfTasks() {
    try (SimulatedSwarm sim =
            start(
                Workers.builder()
                    .scheduled("fine", "@every 5s", call -> {})
                    .singleton("billing", lease -> {}));
        SwarmMetrics metrics = new SwarmMetrics(sim.swarm())) {
      metrics.bindTo(registry);
      sim.pass(Duration.ofMinutes(1));
      var paused = registry.get("swarm.worker.paused").gauges();
      assertThat(paused).hasSize(2).allMatch(gauge -> gauge.value() == 0);

      List.of("fine", "billing").forEach(sim.swarm().workers()::pause);
      sim.pass(Duration.ofSeconds(1));

      assertThat(paused).allMatch(gauge -> gauge.value() == 1);
      assertThat(registry.get("swarm.schedule.lag").gauge().value()).isZero();
      assertThat(registry.get("swarm.tasks.wanted").tag("service", "billing").gauge().value())
          .isZero();
    }
  }

  private double queue(SimpleMeterRegistry in, String gauge) {
    return in.get("swarm.queue." + gauge).tag("service", "Mail").gauge().value();
  }

  @Test
  void aQueueKeepsItsGaugesWhenItsJobIsNoLongerDeclared() {
    try (SimulatedSwarm sim = start(Workers.builder().job("Mail", List.of(), call -> ""));
        SwarmMetrics metrics = new SwarmMetrics(sim.swarm())) {
      metrics.bindTo(registry);
      sim.pass(Duration.ofMinutes(1));
      sim.swarm().jobs().enqueue("mail", Map.of());
      sim.swarm().jobs().cancel("mail", 1);
      sim.swarm().workers().pause("mail");
      sim.swarm().jobs().enqueue("mail", Map.of());
      sim.pass(Duration.ofMinutes(1));
      assertThat(Stream.of("waiting", "failed", "blocked").map(name -> queue(registry, name)))
          .containsExactly(1.0, 1.0, 0.0);
      assertThat(queue(registry, "lag")).isBetween(60.0, 61.0);

      var runtime = sim.cluster().runtime("m1");
      runtime.describeAs(runtime.describe().withDeclared(List.of()));
      sim.pass(Duration.ofMinutes(1));
      SimpleMeterRegistry afterRestart = new SimpleMeterRegistry();
      metrics.bindTo(afterRestart);
      assertThat(List.of(queue(registry, "blocked"), queue(afterRestart, "blocked")))
          .containsOnly(1.0);
    }
  }
}
