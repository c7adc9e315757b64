package io.swarm4j;

import static io.swarm4j.JobRequest.State.FAILED;
import static io.swarm4j.JobRequest.State.RUNNING;
import static io.swarm4j.JobRequest.State.WAITING;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.swarm4j.model.Cluster;
import io.swarm4j.model.Dependency;
import io.swarm4j.model.JobPolicy;
import io.swarm4j.model.JobRun;
import io.swarm4j.model.Node.Availability;
import io.swarm4j.model.QuotaExceededException;
import io.swarm4j.model.RestartPolicy;
import io.swarm4j.model.ScopeQuota;
import io.swarm4j.model.ServiceMode;
import io.swarm4j.model.ServiceSpec;
import io.swarm4j.sim.SimulatedImage;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Named;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests that no request blocks its queue, and that the queue keeps to its job's limits. */
class StalledQueueTest {
  private static final Duration MINUTE = Duration.ofMinutes(1);
  private static final Map<String, String> ANN = Map.of("who", "Ann");
  private static final JobPolicy POLICY =
      JobPolicy.builder().onRequest(true).parameters(Map.of("who", "")).keepRuns(100).build();
  private static final ServiceSpec JOB =
      ServiceSpec.of("work", "work")
          .withMode(new ServiceMode.ReplicatedJob(1, 1))
          .withRestart(RestartPolicy.DEFAULT.withCondition(RestartPolicy.RestartCondition.NONE))
          .withJob(POLICY);
  private static final SimulatedImage WORK = SimulatedImage.exits(Duration.ofSeconds(20), 0);

  private final SimulatedSwarm sim =
      SimulatedSwarm.builder()
          .managers(1)
          .workers(1)
          .image("work", WORK)
          .image("huge", WORK.withPrepareDelay(Duration.ofDays(1)))
          .image("slow", WORK.withPrepareDelay(Duration.ofSeconds(5)))
          .image("stubborn", SimulatedImage.INSTANT.withIgnoresStop(true))
          .start();
  private final Swarm swarm = sim.swarm();
  private final Jobs jobs = swarm.jobs();

  @AfterEach
  void close() {
    sim.close();
  }

  private List<JobRequest> listed(JobRequest.State state) {
    return jobs.requests("work", state, null, 100);
  }

  private static ServiceSpec withDeadline(ServiceSpec job, int seconds) {
    return job.withJob(job.effectiveJob().withDeadline(Duration.ofSeconds(seconds)));
  }

  static Stream<Named<ServiceSpec>> mistakes() {
    ServiceSpec nowhere = JOB.withConstraint("node.hostname==w11");
    return Stream.of(
        Named.of("constraint", nowhere),
        Named.of("constraint and deadline", withDeadline(nowhere, 30)),
        Named.of("several tasks", nowhere.withMode(new ServiceMode.ReplicatedJob(2, 3))),
        Named.of("global job", nowhere.withMode(new ServiceMode.GlobalJob())),
        Named.of("endless preparation", JOB.withImage("huge")),
        Named.of(
            "dependency",
            JOB.withTask(
                JOB.task()
                    .withDependsOn(
                        List.of(
                            new Dependency(
                                "db", Dependency.DependencyCondition.STARTED, false))))));
  }

  @ParameterizedTest
  @MethodSource("mistakes")
  void aRequestThatCannotStartShowsThatAndGetsTheCorrectedSpec(ServiceSpec mistake) {
    swarm.services().create(ServiceSpec.of("db", "db").withConstraint("node.hostname==w11"));
    swarm.services().create(mistake);
    jobs.enqueue("work", ANN);
    sim.pass(MINUTE.multipliedBy(2));

    assertThat(listed(RUNNING))
        .singleElement()
        .extracting(JobRequest::problem)
        .asString()
        .contains("run 1");
    assertThat(jobs.queues().get(0).problem()).contains("run 1");
    assertThat(jobs.queues().get(0).lag()).isGreaterThanOrEqualTo(MINUTE.multipliedBy(2));

    swarm.services().apply(JOB.withMode(mistake.mode()));
    jobs.enqueue("work", ANN);
    sim.pass(MINUTE.multipliedBy(2));
    assertThat(jobs.queues()).isEmpty();
  }

  @Test
  void anUpdateLeavesATaskAloneThatIsAboutToStart() {
    swarm.services().create(JOB.withImage("slow"));
    jobs.enqueue("work", ANN);
    sim.pass(Duration.ofSeconds(1));
    assertThat(jobs.queues()).allMatch(queue -> queue.problem().isEmpty() && queue.lag().isZero());

    swarm.services().apply(JOB);
    sim.pass(MINUTE);

    assertThat(jobs.queues()).isEmpty();
    assertThat(swarm.view().tasks()).hasSize(1);
  }

  @Test
  void anUnstartedRequestIsBlockedIfTheCorrectedJobDropsItsParameter() {
    swarm.services().create(JOB.withConstraint("node.hostname==w11"));
    jobs.enqueue("work", ANN);

    swarm.services().apply(JOB.withJob(POLICY.withParameters(Map.of())));
    sim.pass(MINUTE);

    assertThat(listed(WAITING)).allMatch(request -> request.failures() == 0).hasSize(1);
    assertThat(jobs.queues().get(0).blocked()).isEqualTo(1);
  }

  @Test
  void aNewRequestTakesTheKeyOfABlockedOneWhichIsKeptAsFailed() {
    swarm.services().create(JOB);
    String old = jobs.enqueue("work", ANN, swarm.time().now().plus(MINUTE), "k").orElseThrow();
    swarm.services().apply(JOB.withJob(POLICY.withParameters(Map.of())));

    String next = jobs.enqueue("work", Map.of(), null, "k").orElseThrow();
    assertThat(jobs.enqueue("work", Map.of(), null, "k")).isEmpty();
    sim.pass(MINUTE);

    JobRequest kept = listed(null).get(0);
    assertThat(List.of(kept.id(), kept.state(), kept.failures())).containsExactly(old, FAILED, 0);
    assertThat(kept.error()).contains(next);
    swarm.services().rollback("work");
    jobs.retryRequest("work", old);
    sim.pass(MINUTE);
    assertThat(jobs.queues()).isEmpty();
    assertThat(jobs.runs("work")).hasSize(2);
  }

  @Test
  void requestsWaitForAStoppingAttemptButOtherRunsDoNot() {
    swarm
        .services()
        .create(withDeadline(JOB.withImage("stubborn").withJob(POLICY.withConcurrentRuns(2)), 2));
    IntStream.range(0, 4).forEach(number -> jobs.enqueue("work", ANN));
    sim.pass(Duration.ofSeconds(8));
    assertThat(jobs.runs("work")).hasSize(2).noneMatch(JobRun::isActive);

    assertThat(jobs.run("work", ANN).isActive()).isTrue();
    sim.pass(Duration.ofSeconds(5));
    assertThat(listed(WAITING)).hasSize(1);
    sim.pass(MINUTE);
    assertThat(listed(FAILED)).hasSize(4);
  }

  @ParameterizedTest
  @ValueSource(ints = {19, 21})
  void theDeadlineOfAnEnqueuedRunBeginsWithItsFirstTask(int deadline) {
    swarm.services().create(withDeadline(JOB.withConstraint("node.hostname==w1"), deadline));
    swarm.nodes().availability("w1", Availability.DRAIN);
    jobs.enqueue("work", ANN);
    sim.pass(Duration.ofSeconds(15));
    swarm.nodes().availability("w1", Availability.ACTIVE);
    sim.pass(Duration.ofSeconds(5));
    sim.cluster().deposeLeader();
    sim.pass(MINUTE);

    assertThat(jobs.runs("work")).hasSize(1);
    assertThat(listed(FAILED)).hasSize(deadline < 20 ? 1 : 0);
  }

  @Test
  void theDeadlineOfAnyOtherRunBeginsWithTheRun() {
    swarm.services().create(withDeadline(JOB.withConstraint("node.hostname==w11"), 10));
    jobs.run("work", ANN);
    sim.pass(Duration.ofSeconds(11));

    assertThat(jobs.runs("work").get(0).state()).isEqualTo(JobRun.State.TIMED_OUT);
  }

  @ParameterizedTest(name = "the node returns {0} s after the deadline")
  @CsvSource({"10, COMPLETED", "45, TIMED_OUT"})
  void theLeaderWaitsThirtySecondsForTheReportOfAnyOtherRun(int late, JobRun.State outcome) {
    Cluster cluster = swarm.view().cluster();
    swarm.update(
        cluster.meta().version(), cluster.spec().withHeartbeatPeriod(Duration.ofSeconds(30)));
    swarm.services().create(withDeadline(JOB.withConstraint("node.role==worker"), 30));
    jobs.run("work", ANN);
    sim.pass(Duration.ofSeconds(5));
    String worker = sim.cluster().machineOf(sim.running("work").get(0).nodeId());

    sim.cluster().kill(worker);
    sim.cluster().deposeLeader();
    sim.pass(Duration.ofSeconds(25 + late));
    sim.cluster().powerOn(worker);
    sim.pass(MINUTE);

    assertThat(jobs.runs("work").get(0).state()).isEqualTo(outcome);
  }

  @Test
  void aDeadlineThatPassesWhileTheSwarmIsDownUsesNoAttempt() {
    swarm.services().create(withDeadline(JOB, 30));
    jobs.enqueue("work", ANN);
    sim.pass(Duration.ofSeconds(5));

    sim.cluster().machines().forEach(machine -> sim.cluster().powerOff(machine, false));
    sim.pass(MINUTE);
    sim.cluster().machines().forEach(sim.cluster()::powerOn);
    sim.pass(MINUTE.multipliedBy(2));

    assertThat(jobs.queues()).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(longs = {2, 4})
  void aCallTakesTheNextPlaceInAQuotaThatEnqueuedRunsHold(long tasks) {
    Swarm tenant =
        swarm.scopes().create("acme", ScopeQuota.NONE.with(ScopeQuota.Resource.TASKS, tasks));
    tenant.services().create(withDeadline(JOB.withJob(POLICY.withConcurrentRuns(4)), 25));
    IntStream.range(0, 20).forEach(number -> tenant.jobs().enqueue("work", Map.of()));
    sim.pass(Duration.ofSeconds(1));

    assertThatThrownBy(() -> tenant.jobs().run("work", ANN))
        .hasMessageContaining(tasks < 4 ? "quota" : "at the same time");
    tenant.jobs().call("work", ANN, Duration.ofSeconds(41));

    assertThat(tenant.jobs().runs("work"))
        .filteredOn(run -> run.parameters().containsValue("Ann"))
        .extracting(JobRun::iteration)
        .containsExactly((int) tasks + 1);
  }

  @Test
  void aQueueThatFillsTheBudgetLetsOnlyItsJobChangeAndRun() {
    Swarm tenant =
        swarm
            .scopes()
            .create("acme", ScopeQuota.NONE.with(ScopeQuota.Resource.STORED_BYTES, 20_000));
    tenant.services().create(JOB);
    Runnable enqueue =
        () -> tenant.jobs().enqueue("work", Map.of(), swarm.time().now().plusSeconds(600), null);
    assertThatThrownBy(() -> IntStream.range(0, 100).forEach(number -> enqueue.run()))
        .isInstanceOf(QuotaExceededException.class);
    ServiceSpec larger = JOB.withEnv("NOTE", "x".repeat(1_000));

    assertThatThrownBy(() ->
            tenant.transact(
                "both",
                tx -> {
                  tx.apply(larger);
                  tx.enqueue("work", Map.of());
                }))
        .isInstanceOf(QuotaExceededException.class);
    tenant.services().apply(larger);
    tenant.jobs().call("work", ANN, MINUTE);
    assertThatThrownBy(enqueue::run).isInstanceOf(QuotaExceededException.class);
    assertThatThrownBy(() -> tenant.services().apply(JOB.withEnv("NOTE", "x".repeat(20_000))))
        .isInstanceOf(QuotaExceededException.class);
  }
}
