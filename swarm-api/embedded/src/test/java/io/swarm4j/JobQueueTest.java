package io.swarm4j;

import static io.swarm4j.JobRequest.State.FAILED;
import static io.swarm4j.JobRequest.State.WAITING;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.swarm4j.compose.ComposeFile;
import io.swarm4j.compose.ComposeOptions;
import io.swarm4j.model.ConfigReference;
import io.swarm4j.model.ConfigSpec;
import io.swarm4j.model.ConflictException;
import io.swarm4j.model.ContainerSpec;
import io.swarm4j.model.JobPolicy;
import io.swarm4j.model.JobRun;
import io.swarm4j.model.JobSchedule;
import io.swarm4j.model.Node;
import io.swarm4j.model.NodeId;
import io.swarm4j.model.NotFoundException;
import io.swarm4j.model.Payload;
import io.swarm4j.model.Quota;
import io.swarm4j.model.QuotaExceededException;
import io.swarm4j.model.RestartPolicy;
import io.swarm4j.model.ScopeQuota;
import io.swarm4j.model.ServiceMode;
import io.swarm4j.model.ServiceSpec;
import io.swarm4j.model.Task;
import io.swarm4j.model.UpdatePolicy;
import io.swarm4j.sim.SimulatedImage;
import io.swarm4j.store.internal.queue.RequestTable;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests how enqueued requests start, fail and end, in a simulated swarm. */
class JobQueueTest {
  private static final Duration MINUTE = Duration.ofMinutes(1);
  private static final JobPolicy POLICY =
      JobPolicy.builder().onRequest(true).parameters(Map.of("who", "")).keepRuns(100).build();
  private static final ServiceSpec JOB =
      ServiceSpec.of("Work", "work").withMode(new ServiceMode.ReplicatedJob(1, 1)).withJob(POLICY);

  private final SimulatedSwarm sim =
      SimulatedSwarm.builder()
          .managers(1)
          .workers(2)
          .image("work", SimulatedImage.exits(Duration.ofSeconds(3), 0))
          .image("broken", SimulatedImage.exits(Duration.ofSeconds(1), 7))
          .start();
  private final Swarm swarm = sim.swarm();
  private final Jobs jobs = swarm.jobs();

  @AfterEach
  void close() {
    sim.close();
  }

  private static Map<String, String> who(Object name) {
    return Map.of("who", name.toString());
  }

  private Instant in(int seconds) {
    return swarm.time().now().plusSeconds(seconds);
  }

  private List<String> started() {
    return jobs.runs("work").stream()
        .sorted(Comparator.comparingInt(JobRun::iteration))
        .map(run -> run.parameters().getOrDefault("who", "schedule"))
        .toList();
  }

  private List<JobRequest> listed(JobRequest.State state) {
    return jobs.requests("work", state, null, 100);
  }

  private static ServiceSpec restarting(ServiceSpec job, RestartPolicy policy) {
    return job.withTask(job.task().withRestart(policy));
  }

  private static ServiceSpec once(ServiceSpec job) {
    return restarting(
        job, RestartPolicy.DEFAULT.withCondition(RestartPolicy.RestartCondition.NONE));
  }

  @Test
  void requestsStartInTheOrderOfTheirDueTimesAndBehindWaitingCallers() {
    swarm.services().create(JOB);
    jobs.enqueue("work", who("late"), in(40), null);
    jobs.enqueue("work", who("a"));
    jobs.enqueue("work", who("soon"), in(1), null);
    swarm.transact("two", tx -> List.of("b", "c").forEach(name -> tx.enqueue("work", who(name))));
    jobs.call("work", who("caller"), MINUTE);
    jobs.enqueue("work", who("d"));

    sim.pass(Duration.ofSeconds(30));
    assertThat(started()).containsExactly("a", "caller", "b", "c", "soon", "d");
    sim.pass(MINUTE);
    assertThat(started()).endsWith("late");
    assertThat(jobs.queues()).isEmpty();
  }

  @Test
  void aKeyIsTakenWhileItsRequestWaitsOrRuns() {
    swarm.services().create(JOB);
    Optional<String> first = jobs.enqueue("work", who("a"), in(600), "k");
    assertThat(jobs.enqueue("WORK", who("b"), null, "k")).isEmpty();

    assertThat(jobs.rescheduleRequest("work", "k", in(-1))).isTrue();
    assertThat(jobs.enqueue("work", who("a"), null, "k")).isEmpty();
    assertThatThrownBy(() -> jobs.enqueue("work", who("c"), null, "k"))
        .isInstanceOf(ConflictException.class)
        .hasMessageContaining("other parameters");
    assertThat(jobs.cancelRequest("work", "k")).isFalse();
    sim.pass(MINUTE);

    assertThat(jobs.enqueue("work", who("d"), in(10), "k")).isPresent().isNotEqualTo(first);
    assertThat(jobs.cancelRequest("work", "k")).isTrue();
    swarm.transact(
        "twice",
        tx ->
            assertThat(
                    List.of(
                        tx.enqueue("work", who("e"), null, "k"),
                        tx.enqueue("work", who("f"), null, "k")))
                .containsExactly(true, false));
    sim.pass(MINUTE);
    assertThat(started()).containsExactly("a", "e");
  }

  @Test
  void aFailingRequestHasTenAttemptsWithOneKeyAndIsThenKept() {
    swarm.services().create(JOB.withImage("broken"));
    String id = jobs.enqueue("work", who("a"), null, "k").orElseThrow();
    sim.pass(Duration.ofSeconds(3));
    assertThat(jobs.runs("work")).hasSize(1).noneMatch(JobRun::isActive);

    sim.pass(Duration.ofMinutes(42));
    assertThat(listed(WAITING)).extracting(JobRequest::failures).containsExactly(9);
    sim.pass(Duration.ofMinutes(2));
    assertThat(jobs.runs("work")).hasSize(10).allMatch(run -> run.parameters().containsValue(id));
    assertThat(listed(FAILED))
        .singleElement()
        .extracting(JobRequest::error)
        .asString()
        .contains("7");

    String second = jobs.enqueue("work", who("b"), in(600), "k").orElseThrow();
    assertThatThrownBy(() -> jobs.retryRequest("work", id))
        .hasMessageContaining("same key as " + second);
    jobs.discardRequest("work", second);
    swarm.services().apply(JOB);
    jobs.retryRequest("work", id);
    sim.pass(MINUTE);
    assertThat(jobs.runs("work").get(0).parameters()).containsValue(id);
    assertThat(jobs.queues()).isEmpty();
  }

  @ParameterizedTest
  @CsvSource({"NONE, 0, 1", "ON_FAILURE, 2, 3", "ANY, 11, 12"})
  void theJobsOwnLimitReplacesTheTenAttempts(
      RestartPolicy.RestartCondition condition, int restarts, int attempts) {
    swarm
        .services()
        .create(
            restarting(
                JOB.withImage("broken"),
                RestartPolicy.builder().condition(condition).maxAttempts(restarts).build()));
    jobs.enqueue("work", who("a"));
    sim.pass(Duration.ofMinutes(3));

    assertThat(listed(FAILED)).extracting(JobRequest::failures).containsExactly(attempts);
    assertThat(swarm.view().tasks()).hasSize(attempts);
  }

  @ParameterizedTest
  @CsvSource({"1, 600", "60, 600", "1, 4", "60, 4", "60, 20"})
  void aLostNodeUsesNoAttempt(int secondsDown, int deadline) {
    swarm.nodes().availability("m1", Node.Availability.PAUSE);
    swarm.services().create(once(JOB).withJob(POLICY.withDeadline(Duration.ofSeconds(deadline))));
    jobs.enqueue("work", who("a"));
    sim.pass(Duration.ofSeconds(1));
    String machine = sim.cluster().machineOf(sim.running("work").get(0).nodeId());

    sim.cluster().powerOff(machine, false);
    sim.pass(Duration.ofSeconds(secondsDown));
    sim.cluster().powerOn(machine);
    sim.pass(MINUTE);

    assertThat(jobs.queues()).isEmpty();
    assertThat(jobs.runs("work").get(0).state()).isEqualTo(JobRun.State.COMPLETED);
  }

  @Test
  void cancellingItsRunKeepsTheRequestAsFailed() {
    swarm.services().create(JOB);
    String id = jobs.enqueue("work", who("a"));
    assertThatThrownBy(() -> jobs.discardRequest("work", id)).hasMessageContaining("cancel run 1");

    jobs.cancel("work", 1);
    sim.pass(MINUTE);

    assertThat(listed(FAILED))
        .extracting(JobRequest::error)
        .containsExactly("run 1 was cancelled on request");
  }

  @ParameterizedTest
  @CsvSource({
    "@every 10s, FORBID",
    "@every 10s, REPLACE",
    "@every 10s, QUEUE",
    "@every 10s, ALLOW",
    "@delay 7s, FORBID"
  })
  void aBacklogAndAScheduleBothMakeProgress(String cron, JobSchedule.Concurrency concurrency) {
    JobSchedule schedule = new JobSchedule(cron, "UTC", JobSchedule.MissedRuns.SKIP, concurrency);
    swarm.services().create(JOB.withJob(POLICY.withOnRequest(false).withSchedule(schedule)));
    IntStream.range(0, 40).forEach(number -> jobs.enqueue("work", who(number)));
    sim.pass(Duration.ofSeconds(65));

    assertThat(jobs.runs("work"))
        .extracting(JobRun::state)
        .isSubsetOf(JobRun.State.COMPLETED, JobRun.State.RUNNING);
    assertThat(started()).contains("12").filteredOn("schedule"::equals).hasSize(6);
  }

  @Test
  void aRequestWithOutdatedParametersIsReportedAndBlocksNoOther() {
    swarm.services().create(JOB);
    jobs.enqueue("work", who("old"), in(10), null);
    swarm.services().apply(JOB.withJob(POLICY.withParameters(Map.of())));
    assertThat(jobs.queues().get(0).blocked()).isEqualTo(1);
    jobs.enqueue("work", Map.of(), in(20), null);
    sim.pass(MINUTE);
    jobs.enqueue("work", Map.of(), in(-600), null);
    sim.pass(MINUTE);

    assertThat(listed(null))
        .singleElement()
        .extracting(JobRequest::problem)
        .asString()
        .contains("[who]");
    swarm.services().rollback("work");
    sim.pass(MINUTE);
    assertThat(started()).hasSize(3).endsWith("old");
  }

  @Test
  void eachExplicitRemovalRemovesTheRequests() {
    Records<String> owners = swarm.records("owner", Records.Codec.TEXT);
    List<Runnable> removals =
        List.of(
            () -> swarm.services().remove("work"),
            () -> swarm.transact("remove", tx -> tx.removeService("work")),
            () -> swarm.stacks().remove("shop"),
            () -> owners.remove("o"));
    for (Runnable removal : removals) {
      swarm.transact(
          "create " + removals.indexOf(removal),
          tx -> {
            tx.put(owners, "o", "");
            tx.apply(JOB.withLabels(Map.of(Quota.NAMESPACE, "shop"))).ownedBy(owners, "o");
            tx.enqueue("work", who("a"));
            tx.enqueue("work", who("b"), tx.now().plusSeconds(600), "k");
          });
      assertThat(listed(null)).hasSize(2);
      removal.run();
      assertThat(jobs.queues()).isEmpty();
    }
  }

  @Test
  void pagesContinueAfterARequestThatIsGone() {
    swarm.services().create(JOB);
    IntStream.range(0, 5)
        .forEach(number -> jobs.enqueue("work", who(number), in(600 - number), "k" + number));
    List<JobRequest> first = jobs.requests("work", WAITING, null, 2);
    first.forEach(request -> jobs.discardRequest("work", request.id()));

    assertThat(first).extracting(JobRequest::key).containsExactly("k4", "k3");
    assertThat(jobs.requests("work", null, first.get(1).cursor(), 2))
        .extracting(JobRequest::key)
        .containsExactly("k2", "k1");
    assertThatThrownBy(() -> jobs.requests("work", null, "k3", 2)).hasMessageContaining("cursor");
  }

  @Test
  void parametersStayLiteralAndAreHiddenFromTheListsText() {
    swarm.services().create(JOB);
    String id = jobs.enqueue("work", who("{{.Service.Name}}"));
    sim.pass(Duration.ofSeconds(1));
    Task task = sim.running("work").get(0);

    assertThat(sim.cluster().runtime(sim.cluster().machineOf(task.nodeId())).env(task.id()))
        .containsEntry("who", "{{.Service.Name}}")
        .containsEntry("SWARM_JOB_KEY", id);
    assertThat(listed(null).toString()).contains(id).doesNotContain("Service.Name");
  }

  @Test
  void badInputIsRefusedAndStoresNothing() {
    swarm.services().create(JOB);
    swarm.services().create(ServiceSpec.of("web", "web"));

    assertThatThrownBy(() -> jobs.enqueue("wrok", who("a"))).isInstanceOf(NotFoundException.class);
    assertThatThrownBy(() -> jobs.cancelRequest("wrok", "k")).isInstanceOf(NotFoundException.class);
    assertThatThrownBy(() -> jobs.enqueue("web", Map.of())).hasMessageContaining("not a job");
    assertThatThrownBy(() -> jobs.enqueue("work", Map.of("whom", "")))
        .hasMessageContaining("[who]");
    assertThatThrownBy(() -> jobs.enqueue("work", who("é".repeat(2049))))
        .hasMessageContaining("4096 bytes");
    assertThatThrownBy(() -> jobs.enqueue("work", who("a"), Instant.MAX, null))
        .hasMessageContaining("9999");
    assertThatThrownBy(() -> jobs.enqueue("work", who("a"), null, ""))
        .hasMessageContaining("1 to 255");
    assertThatThrownBy(() ->
            swarm.transact(
                "half", tx -> List.of("work", "wrok").forEach(job -> tx.enqueue(job, who("a")))))
        .isInstanceOf(NotFoundException.class);
    assertThat(jobs.queues()).isEmpty();
  }

  @Test
  void theJobsOfATenantTakeTurnsWithinItsQuota() {
    swarm.scopes().create("acme", new ScopeQuota(Map.of(ScopeQuota.Resource.TASKS, 1L)));
    Swarm tenant = swarm.scopes().open("acme");
    for (String name : List.of("work", "other")) {
      tenant.services().create(JOB.withName(name).withJob(POLICY.withConcurrentRuns(4)));
      IntStream.range(0, 10).forEach(number -> tenant.jobs().enqueue(name, who(number)));
    }
    sim.pass(Duration.ofSeconds(32));

    assertThat(tenant.jobs().queues())
        .extracting(JobQueue::running)
        .containsExactlyInAnyOrder(0, 1);
    assertThat(tenant.jobs().queues())
        .allMatch(queue -> queue.waiting() <= 5 && queue.problem().contains("quota"));
    assertThat(jobs.queues()).isEmpty();
    swarm.scopes().remove("acme");
    sim.pass(MINUTE);
    assertThat(RequestTable.of(swarm.view(), "acme").count()).isZero();
  }

  @Test
  void aTenantAtItsBudgetCanStillStartRetryCancelAndDiscard() {
    swarm
        .scopes()
        .create("acme", new ScopeQuota(Map.of(ScopeQuota.Resource.STORED_BYTES, 20_000L)));
    swarm.scopes().open("acme").services().create(once(JOB).withImage("broken"));
    Jobs tenant = swarm.scopes().open("acme").jobs();
    List<String> ids = new ArrayList<>();

    assertThatThrownBy(() ->
            IntStream.range(0, 9)
                .forEach(number ->
                    ids.add(
                        tenant
                            .enqueue("work", who("x".repeat(4000)), in(600), "k" + number)
                            .orElseThrow())))
        .isInstanceOf(QuotaExceededException.class);
    assertThat(ids).hasSize(4);
    tenant.rescheduleRequest("work", "k0", in(0));
    sim.pass(MINUTE);
    tenant.retryRequest("work", ids.get(0));
    sim.pass(MINUTE);
    assertThat(tenant.runs("work")).hasSize(2);
    assertThat(tenant.cancelRequest("work", "k1")).isTrue();
    tenant.discardRequest("work", ids.get(0));
    assertThat(tenant.requests("work", null, null, 10)).hasSize(2);
  }

  @Test
  void aDeadlineUsesAnAttemptOnlyOnceATaskHasStarted() {
    swarm
        .services()
        .create(
            once(JOB)
                .withConstraint("node.hostname==w1")
                .withJob(POLICY.withDeadline(Duration.ofSeconds(2))));
    swarm.nodes().availability("w1", Node.Availability.DRAIN);
    jobs.enqueue("work", who("a"));
    sim.pass(MINUTE);
    assertThat(listed(FAILED)).isEmpty();

    swarm.nodes().availability("w1", Node.Availability.ACTIVE);
    sim.pass(MINUTE);
    assertThat(listed(FAILED))
        .singleElement()
        .extracting(JobRequest::error)
        .asString()
        .contains("deadline");
  }

  @Test
  void enqueuedRunsLeaveABoundedHistory() {
    swarm.services().create(JOB.withJob(POLICY.withKeepRuns(5_000).withConcurrentRuns(10)));
    IntStream.range(0, 100).forEach(number -> jobs.enqueue("work", who("x".repeat(4096))));
    sim.pass(MINUTE);

    assertThat(jobs.queues()).isEmpty();
    assertThat(jobs.runs("work")).hasSizeBetween(50, 74);
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 3})
  void aReleaseRunsItsOwnJobAheadOfABacklogAndFailsWithThatRun(int concurrentRuns) {
    swarm.services().create(once(JOB).withJob(POLICY.withConcurrentRuns(concurrentRuns)));
    IntStream.range(0, 30).forEach(number -> jobs.enqueue("work", who(number)));
    swarm
        .services()
        .create(
            ServiceSpec.of("web", "web")
                .withUpdate(UpdatePolicy.builder().before(List.of("work")).build()));
    sim.pass(Duration.ofSeconds(4));

    jobs.cancel(
        "work",
        jobs.runs("work").stream()
            .filter(run -> run.parameters().isEmpty())
            .findFirst()
            .orElseThrow()
            .iteration());
    sim.pass(Duration.ofMinutes(2));

    assertThat(jobs.queues()).isEmpty();
    assertThat(sim.running("web")).isEmpty();
  }

  @Test
  void aGlobalJobStillReachesNewNodesWithItsOwnRun() {
    swarm
        .services()
        .create(
            JOB.withMode(new ServiceMode.GlobalJob())
                .withJob(POLICY.withOnRequest(false).withKeepRuns(1)));
    jobs.enqueue("work", who("a"));
    sim.pass(MINUTE);

    NodeId added = sim.cluster().join(sim.cluster().addWorker("w3", Map.of()));
    sim.pass(MINUTE);

    assertThat(swarm.view().tasksOn(added)).extracting(Task::iteration).containsExactly(1);
    assertThat(jobs.runs("work")).allMatch(run -> run.state() == JobRun.State.COMPLETED);
  }

  @Test
  void theBudgetCoversWhatTemplatesCanMakeOfTheParameters() {
    Swarm tenant =
        swarm
            .scopes()
            .create("acme", new ScopeQuota(Map.of(ScopeQuota.Resource.STORED_BYTES, 1_000_000L)));
    tenant
        .configs()
        .create(new ConfigSpec("page", Map.of(), Payload.of("{{env \"who\"}}".repeat(100)), true));
    ContainerSpec container =
        JOB.task().container().withConfigs(List.of(ConfigReference.of("page")));
    tenant
        .services()
        .create(
            JOB.withTask(JOB.task().withContainer(container))
                .withJob(POLICY.withConcurrentRuns(10)));

    assertThatThrownBy(() ->
            IntStream.range(0, 10)
                .forEach(
                    number -> tenant.jobs().enqueue("work", who("x".repeat(4000)), in(600), null)))
        .isInstanceOf(QuotaExceededException.class);
    assertThat(tenant.jobs().queues()).extracting(JobQueue::waiting).containsExactly(2);
  }

  @Test
  void theRequestsOfAPrunedJobStayUntilItsNameIsRemoved() {
    swarm.services().create(JOB.withLabels(Map.of(Quota.NAMESPACE, "shop")));
    jobs.enqueue("work", who("a"));

    swarm
        .stacks()
        .deploy(
            ComposeFile.read("shop", "services: {web: {image: web}}", ComposeOptions.of("shop")),
            Stacks.Leftovers.PRUNE);
    sim.pass(MINUTE);
    assertThat(jobs.queues()).extracting(JobQueue::blocked).containsExactly(1);

    swarm.services().remove("work");
    assertThat(jobs.queues()).isEmpty();
  }
}
