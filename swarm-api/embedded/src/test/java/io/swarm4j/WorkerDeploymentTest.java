package io.swarm4j;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.swarm4j.internal.workers.Declaration;
import io.swarm4j.model.FeatureLevel;
import io.swarm4j.model.InvalidSpecException;
import io.swarm4j.model.JobPolicy;
import io.swarm4j.model.JobRun;
import io.swarm4j.model.JobSchedule;
import io.swarm4j.model.Node;
import io.swarm4j.model.NodeDescription;
import io.swarm4j.model.UnavailableException;
import io.swarm4j.model.internal.JobVariables;
import io.swarm4j.sim.SimulatedImage;
import io.swarm4j.store.View;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Operates the workers of three simulated members while the members change their builds. */
class WorkerDeploymentTest {
  private static final List<String> MEMBERS = List.of("m1", "m2", "m3");
  private static final Duration SETTLE = Duration.ofMinutes(1);
  private static final Map<String, String> OLD_CALL = Map.of("amount", "5");
  private static final Map<String, String> NEW_CALL = Map.of("amount", "5", "currency", "JPY");

  private final Map<String, Workers> builds = new HashMap<>();
  private SimulatedSwarm sim;
  private Swarm swarm;

  private void start(long seed, Workers.Builder build) {
    sim =
        SimulatedSwarm.builder()
            .seed(seed)
            .managers(3)
            .workers(0)
            .image(
                "swarm4j/worker/report:scheduled", SimulatedImage.exits(Duration.ofSeconds(1), 0))
            .image("swarm4j/worker/charge:job", SimulatedImage.exits(Duration.ofSeconds(3), 0))
            .start();
    swarm = sim.swarm();
    MEMBERS.forEach(member -> describe(member, build.build()));
    sim.pass(SETTLE);
  }

  @AfterEach
  void close() {
    sim.close();
  }

  private void describe(String member, Workers build) {
    builds.put(member, build);
    var runtime = sim.cluster().runtime(member);
    List<String> images =
        build.specs().stream().map(spec -> spec.task().container().image()).toList();
    runtime.describeAs(
        runtime
            .describe()
            .withImages(new NodeDescription.Images(images, false))
            .withDeclared(build.specs().stream().map(Declaration::encode).toList()));
  }

  private void powerOn(String member, Workers.Builder build) {
    sim.cluster().powerOn(member);
    describe(member, build.build());
  }

  private void deploy(String member, Workers.Builder build) {
    sim.cluster().powerOff(member, false);
    powerOn(member, build);
    sim.pass(SETTLE);
  }

  private void deploy(Workers.Builder build) {
    MEMBERS.forEach(member -> deploy(member, build));
  }

  private static Workers.Builder report(String version, String cron) {
    return Workers.builder().version(version).scheduled("report", cron, call -> {});
  }

  private static Workers.Builder charge(Map<String, String> call) {
    return Workers.builder()
        .version(call.size() + ".0")
        .job("charge", List.copyOf(call.keySet()), run -> "");
  }

  @Test
  void deploymentsOfTheApplicationLeaveTheFeatureLevelAlone() {
    start(1, report("1.0", "0 0 * * *"));
    sim.cluster()
        .join(
            sim.cluster().submit(tx -> tx.put(tx.cluster().withFeatureLevel(FeatureLevel.OLDEST))));

    deploy(report("1.1", "* * * * *").job("charge", List.of("amount"), call -> ""));

    assertThat(swarm.jobs().call("charge", OLD_CALL, SETTLE)).isEmpty();
    assertThat(reports()).isPositive();
    assertThat(swarm.view().cluster().featureLevel()).isEqualTo(FeatureLevel.OLDEST);
  }

  private int reports() {
    return swarm.services().get("report").job().iteration();
  }

  private CompletableFuture<String> call(Map<String, String> arguments) {
    return swarm
        .jobs()
        .callAsync("charge", arguments, Duration.ofMinutes(30))
        .toCompletableFuture();
  }

  @Test
  void aPauseOutlastsChangedDeclarationsAndTheRemovalOfTheWorker() {
    start(1, report("1", "* * * * *").sharded("orders", 2, Lease::awaitEnd));
    swarm.workers().pause("report");
    swarm.workers().pause("ORDERS");
    Instant since = swarm.workers().get("report").pausedSince();
    int before = reports();
    Workers.Builder next = report("2", "@delay 10s").sharded("orders", 3, Lease::awaitEnd);

    deploy(next);
    assertThat(reports()).isEqualTo(before);
    deploy(Workers.builder());
    deploy(next);
    long revision = swarm.view().revision();
    swarm.workers().pause("report");
    sim.pass(Duration.ofMinutes(10));

    assertThat(swarm.workers().list())
        .hasSize(2)
        .allMatch(worker ->
            worker.members().isEmpty() && worker.runs().isEmpty() && worker.nextDue() == null);
    assertThat(swarm.workers().get("report").pausedSince()).isNotNull().isEqualTo(since);
    assertThat(swarm.view().revision()).isEqualTo(revision);
    assertThatThrownBy(() -> swarm.services().scale("orders", 3)).hasMessageContaining("resume it");

    swarm.workers().resume("report");
    swarm.workers().resume("orders");
    sim.pass(SETTLE);
    assertThat(reports()).isPositive();
    assertThat(sim.running("orders"))
        .extracting(task -> task.slot().toString())
        .containsExactlyInAnyOrder("1", "2", "3");
  }

  @ParameterizedTest
  @CsvSource({
    "@every 1h, false, false, 0",
    "@every 1h, false, true, 3",
    "@every 1h, true, true, 3",
    "@delay 1h, false, false, 0",
    "@delay 1h, false, true, 1"
  })
  void resumingMakesUpPausedRunsOnlyOnRequest(
      String cron, boolean skips, boolean makeUp, int runs) {
    start(
        1,
        skips
            ? report("1", cron).skipMissedRuns("report").skipOverlappingRuns("report")
            : report("1", cron));
    swarm.workers().pause("report");
    int before = reports();
    sim.pass(Duration.ofHours(3));

    if (makeUp) {
      swarm.workers().resumeAndMakeUp("report");
    } else {
      swarm.workers().resume("report");
    }
    sim.pass(SETTLE);

    assertThat(reports()).isEqualTo(before + runs);
    sim.pass(Duration.ofHours(1));
    assertThat(reports()).isEqualTo(before + runs + 1);
  }

  @Test
  void theCallsOfAPausedJobWaitButAnOperatorCanStartARun() {
    start(1, charge(OLD_CALL));
    swarm.workers().pause("charge");
    CompletableFuture<String> waiting = call(OLD_CALL);

    assertThatThrownBy(() -> swarm.jobs().call("charge", OLD_CALL, SETTLE))
        .hasMessageContaining("is paused");
    assertThatThrownBy(() -> swarm.jobs().run("charge", OLD_CALL))
        .hasMessageContaining("is paused");
    assertThat(swarm.workers().start("charge", OLD_CALL).iteration()).isEqualTo(1);
    swarm.workers().resume("charge");
    sim.pass(SETTLE);
    assertThat(waiting).isCompleted();
  }

  @Test
  void aPauseWithoutAMajorityFails() {
    start(1, charge(OLD_CALL));
    sim.cluster().powerOff("m1", false);
    sim.cluster().powerOff("m2", false);
    sim.pass(SETTLE);

    assertThatThrownBy(() -> swarm.workers().pause("charge"))
        .isInstanceOf(UnavailableException.class)
        .hasMessageContaining("no majority");
  }

  @Test
  void anOperatorsChangeLastsUntilMoreThanTheVersionChanges() {
    start(1, report("1", "0 1 * * *"));
    JobSchedule own = JobSchedule.of("0 5 * * *");
    swarm.services().update("report", spec -> spec.withJob(spec.job().withSchedule(own)));

    for (String version : List.of("2", "3", "1")) {
      deploy(report(version, "0 1 * * *"));
      assertThat(swarm.workers().get("report").schedule()).isEqualTo(own);
    }
    deploy(report("4", "0 2 * * *"));
    assertThat(swarm.workers().get("report").schedule().cron()).isEqualTo("0 2 * * *");
  }

  @ParameterizedTest
  @ValueSource(strings = {"1", "3"})
  void aCorrectedBuildOrARollbackUnblocksARunThatNoMemberCouldTake(String version) {
    start(
        1,
        report("2", "* * * * *")
            .customize("report", spec -> spec.withConstraint("node.hostname==none")));
    sim.pass(Duration.ofMinutes(2));
    assertThat(swarm.services().health("report").runProblems()).asString().contains("cannot start");

    deploy(report(version, "* * * * *"));

    assertThat(swarm.services().get("report").job().run(1).state())
        .isEqualTo(JobRun.State.COMPLETED);
    assertThat(swarm.services().get("report").job().waiting()).isEmpty();
  }

  @Test
  void aBuildThatSkipsMissedRunsSkipsTheOutageBeforeIt() {
    start(1, report("1", "@every 1h"));
    MEMBERS.forEach(member -> sim.cluster().powerOff(member, false));
    sim.pass(Duration.ofMinutes(200));

    MEMBERS.forEach(member -> powerOn(member, report("2", "@every 1h").skipMissedRuns("report")));
    sim.pass(SETTLE);

    assertThat(swarm.jobs().runs("report")).noneMatch(run -> run.state() == JobRun.State.COMPLETED);
  }

  @Test
  void aWorkerMakesUpEveryRunOfALongOutageWithoutDelayingAWait() {
    Workers.Builder build = report("1", "* * * * *");
    start(1, build);
    Instant begin = sim.swarm().time().now().minus(SETTLE);
    MEMBERS.forEach(member -> sim.cluster().powerOff(member, false));
    sim.pass(Duration.ofMinutes(350));

    MEMBERS.forEach(member -> powerOn(member, build));
    sim.pass(SETTLE);
    swarm.services().awaitConverged("report", Duration.ofSeconds(10));
    assertThat(reports()).isLessThan(100);
    assertThat(swarm.services().get("report").job().waiting()).hasSizeBetween(1, 100);

    // The backlog survives another outage.
    MEMBERS.forEach(member -> sim.cluster().powerOff(member, false));
    sim.pass(Duration.ofMinutes(30));
    MEMBERS.forEach(member -> powerOn(member, build));
    sim.pass(Duration.ofSeconds(20 * 60 + 30));

    assertThat(reports()).isEqualTo(Duration.between(begin, swarm.time().now()).toMinutes());
    assertThat(swarm.view().records("swarm4j.backlog")).isEmpty();
  }

  @Test
  void resumingMakesUpMoreThanAHundredRuns() {
    start(1, report("1", "* * * * *"));
    swarm.workers().pause("report");
    int before = reports();
    sim.pass(Duration.ofMinutes(250));

    swarm.workers().resumeAndMakeUp("report");
    sim.pass(Duration.ofMinutes(15));

    assertThat(reports()).isEqualTo(before + 265);
  }

  @ParameterizedTest
  @ValueSource(longs = {1, 2, 3, 4, 5, 6})
  void callsRunOnlyOnCodeThatUnderstandsThemWhileMembersCrashAndChangeBuilds(long seed) {
    start(seed, charge(OLD_CALL));
    deploy("m3", charge(NEW_CALL));
    Random random = new Random(seed);
    List<CompletableFuture<String>> calls = new ArrayList<>();
    for (int round = 0; round < 10; round++) {
      for (int i = 0; i < 3; i++) {
        calls.add(call(OLD_CALL));
        calls.add(call(NEW_CALL));
      }
      watchRuns(random.nextInt(random.nextBoolean() ? 30 : 3_000));
      String member = MEMBERS.get(round % 2 == 0 ? 1 : random.nextInt(3));
      sim.cluster().powerOff(member, false);
      watchRuns(random.nextInt(random.nextBoolean() ? 30 : 40_000));
      boolean isNew = member.equals("m3") || (member.equals("m2") && round % 4 == 0);
      powerOn(member, charge(isNew ? NEW_CALL : OLD_CALL));
      watchRuns(30_000);
    }
    watchRuns(60_000);

    assertThat(calls).allSatisfy(call -> assertThat(call).isCompleted());
  }

  private void watchRuns(int millis) {
    assertThat(
            sim.cluster()
                .await(
                    () -> MEMBERS.stream().anyMatch(this::runsAWrongCall),
                    Duration.ofMillis(millis)))
        .isFalse();
  }

  private boolean runsAWrongCall(String member) {
    View view = sim.cluster().view();
    JobPolicy own = builds.get(member).specs().get(0).job();
    return sim.cluster().runtime(member).runningTasks().stream()
        .map(view::task)
        .filter(Objects::nonNull)
        .map(task -> view.serviceNamed("charge").job().run(task.iteration()))
        .anyMatch(run -> !own.faults(JobVariables.arguments(run.parameters())).isEmpty());
  }

  @Test
  void aCallFailsWhenTheLastCodeThatUnderstandsItIsGone() {
    start(1, charge(OLD_CALL));
    deploy("m3", charge(NEW_CALL));
    sim.cluster().powerOff("m3", false);
    CompletableFuture<String> stranded = call(NEW_CALL);
    sim.pass(SETTLE);
    assertThat(stranded).isNotDone();

    powerOn("m3", charge(OLD_CALL));
    watchRuns(60_000);

    assertThatThrownBy(() -> stranded.getNow(""))
        .hasMessageContaining("no member declares the job with the parameters [amount, currency]");
    assertThatThrownBy(() -> swarm.jobs().run("charge", NEW_CALL))
        .isInstanceOf(InvalidSpecException.class);
  }

  @Test
  void aWaitingCallMovesToAnotherMemberThatGetsItsCode() {
    start(1, charge(OLD_CALL));
    deploy("m3", charge(NEW_CALL));
    swarm.nodes().availability("m3", Node.Availability.DRAIN);
    CompletableFuture<String> waiting = call(NEW_CALL);
    sim.pass(SETTLE);

    deploy("m2", charge(NEW_CALL));

    assertThat(waiting).isCompleted();
    assertThat(swarm.workers().get("charge").runs().get(0).member()).isEqualTo("m2");
  }

  @Test
  void requestsOutlastAPauseAndBuildsThatLackTheirJobOrTheirParameters() {
    start(1, charge(OLD_CALL));
    swarm.workers().pause("charge");

    swarm.jobs().enqueue("charge", OLD_CALL);

    assertThat(swarm.jobs().queues().get(0).problem()).contains("paused");

    deploy(report("1.1", "0 0 * * *"));
    assertThat(swarm.jobs().queues().get(0).problem()).contains("no longer declared");
    deploy(charge(NEW_CALL));
    swarm.workers().resume("charge");
    swarm.jobs().enqueue("charge", NEW_CALL);
    sim.pass(SETTLE);
    assertThat(swarm.jobs().requests("charge", null, null, 10))
        .singleElement()
        .extracting(JobRequest::problem)
        .asString()
        .contains("[amount]");

    deploy("m1", charge(OLD_CALL));
    assertThat(swarm.jobs().queues()).isEmpty();
    assertThat(swarm.jobs().runs("charge"))
        .extracting(JobRun::state)
        .containsExactly(JobRun.State.COMPLETED, JobRun.State.COMPLETED);
  }

  @Test
  void requestsWhoseOnlyMemberIsLostGiveUpTheirPlaces() {
    start(1, charge(OLD_CALL));
    deploy("m3", charge(NEW_CALL));
    for (int i = 0; i < 20; i++) {
      swarm.jobs().enqueue("charge", NEW_CALL);
    }
    swarm.jobs().enqueue("charge", OLD_CALL);

    sim.cluster().powerOff("m3", false);
    sim.pass(SETTLE.multipliedBy(2));
    assertThat(swarm.jobs().requests("charge", null, null, 100))
        .hasSize(20)
        .allMatch(
            request -> request.state() == JobRequest.State.WAITING && request.failures() == 0);

    powerOn("m3", charge(NEW_CALL));
    sim.pass(SETTLE);
    assertThat(swarm.jobs().queues()).isEmpty();
  }
}
