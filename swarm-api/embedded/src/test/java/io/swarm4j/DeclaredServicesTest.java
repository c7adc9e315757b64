package io.swarm4j;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.swarm4j.internal.workers.Declaration;
import io.swarm4j.model.ClusterSpec;
import io.swarm4j.model.ConflictException;
import io.swarm4j.model.InvalidSpecException;
import io.swarm4j.model.JobRun;
import io.swarm4j.model.NodeDescription;
import io.swarm4j.model.NodeId;
import io.swarm4j.model.NotFoundException;
import io.swarm4j.model.SecretSpec;
import io.swarm4j.model.Service;
import io.swarm4j.model.ServiceSpec;
import io.swarm4j.model.Task;
import io.swarm4j.model.TaskId;
import io.swarm4j.model.UnavailableException;
import io.swarm4j.sim.SimulatedImage;
import io.swarm4j.sim.SimulatedRuntime;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests how the leader reconciles the workers that three members declare, under virtual time. */
class DeclaredServicesTest {
  private static final List<String> MEMBERS = List.of("m1", "m2", "m3");
  private static final Duration SETTLE = Duration.ofMinutes(2);
  private static final Workers NONE = Workers.builder().build();

  private SimulatedSwarm sim;
  private Swarm swarm;

  private void start(long seed, Workers workers) {
    sim =
        SimulatedSwarm.builder()
            .seed(seed)
            .managers(3)
            .workers(0)
            .cluster(ClusterSpec.DEFAULT.withOrphanAfter(Duration.ofHours(1)))
            .image(
                "swarm4j/worker/report:scheduled", SimulatedImage.exits(Duration.ofSeconds(2), 0))
            .image("swarm4j/worker/greet:job", SimulatedImage.exits(Duration.ofSeconds(3), 0))
            .start();
    swarm = sim.swarm();
    MEMBERS.forEach(member -> describe(member, workers));
    sim.pass(SETTLE);
  }

  @AfterEach
  void close() {
    sim.close();
  }

  private void describe(String member, Workers workers) {
    SimulatedRuntime runtime = sim.cluster().runtime(member);
    List<String> images =
        workers.specs().stream().map(spec -> spec.task().container().image()).toList();
    runtime.describeAs(
        runtime
            .describe()
            .withImages(new NodeDescription.Images(images, false))
            .withDeclared(workers.specs().stream().map(Declaration::encode).toList()));
  }

  private void stop(String member) {
    sim.cluster().powerOff(member, false);
  }

  private void resume(String member, Workers workers) {
    sim.cluster().powerOn(member);
    describe(member, workers);
  }

  private void redeploy(String member, Workers workers) {
    stop(member);
    sim.pass(Duration.ofSeconds(5));
    resume(member, workers);
    sim.pass(SETTLE);
  }

  private static Workers shards(int count) {
    return Workers.builder().sharded("consume", count, Lease::awaitEnd).build();
  }

  private static Workers billing() {
    return Workers.builder().singleton("billing", Lease::awaitEnd).build();
  }

  private static Workers.Builder report(String cron) {
    return Workers.builder().scheduled("report", cron, call -> {});
  }

  private String cron() {
    return swarm.services().get("report").spec().effectiveJob().schedule().cron();
  }

  private List<String> hosts(String service) {
    return sim.running(service).stream()
        .map(task -> sim.cluster().machineOf(task.nodeId()))
        .toList();
  }

  private void assertShards(int count) {
    assertThat(sim.running("consume"))
        .extracting(task -> task.slot().toString())
        .containsExactlyInAnyOrderElementsOf(
            IntStream.rangeClosed(1, count).mapToObj(Integer::toString).toList());
  }

  @Test
  void workerNodeRunsDeclaredServicesButOnlyManagersDefineThem() {
    sim = SimulatedSwarm.builder().seed(1).managers(1).workers(1).start();
    swarm = sim.swarm();
    describe("m1", NONE);
    describe("w1", shards(2));
    sim.pass(SETTLE);
    assertThat(swarm.services().list()).isEmpty();

    describe("m1", shards(2));
    sim.pass(SETTLE);

    assertThat(hosts("consume")).contains("w1");
  }

  @Test
  void restartsWithTheSameDeclarationChangeNothing() {
    start(1, billing());
    Service before = swarm.services().get("billing");

    MEMBERS.forEach(member -> redeploy(member, billing()));

    Service after = swarm.services().get("billing");
    assertThat(after.id()).isEqualTo(before.id());
    assertThat(after.specVersion()).isEqualTo(before.specVersion());
    assertThat(sim.running("billing")).hasSize(1);
  }

  @Test
  void aNewWorkerRunsOnlyWhereItsCodeIsAndWaitsForThatMember() {
    start(1, NONE);
    redeploy("m2", shards(4));
    assertThat(hosts("consume")).hasSize(4).containsOnly("m2");

    redeploy("m1", NONE);
    stop("m2");
    sim.pass(Duration.ofMinutes(30));
    assertThat(sim.running("consume")).isEmpty();
    assertThat(swarm.services().list()).extracting(Service::name).containsExactly("consume");

    resume("m2", shards(4));
    sim.pass(SETTLE);
    assertThat(hosts("consume")).hasSize(4).containsOnly("m2");
  }

  @Test
  void aWorkerIsRemovedWithItsLastDeclaration() {
    start(1, billing());
    redeploy("m1", NONE);
    redeploy("m2", NONE);
    assertThat(hosts("billing")).containsExactly("m3");

    redeploy("m3", NONE);

    assertThat(swarm.view().services()).isEmpty();
  }

  @Test
  void declarationOfAMemberThatNeverReturnsIsEventuallyDropped() {
    start(1, NONE);
    redeploy("m3", billing());

    stop("m3");
    sim.pass(Duration.ofMinutes(65));

    assertThat(swarm.services().list()).isEmpty();
  }

  @Test
  void anOldMemberUndoesNothingDuringOrAfterAnUpgradeButADowngradeDoes() {
    Workers old = report("0 0 1 * * *").build();
    Workers next = report("0 0 2 * * *").build();
    start(1, old);

    redeploy("m1", next);
    assertThat(cron()).isEqualTo("0 0 2 * * *");
    redeploy("m2", old);
    assertThat(cron()).isEqualTo("0 0 2 * * *");
    redeploy("m2", next);
    redeploy("m3", next);
    redeploy("m1", old);
    redeploy("m2", old);
    assertThat(cron()).isEqualTo("0 0 2 * * *");

    redeploy("m3", old);
    assertThat(cron()).isEqualTo("0 0 1 * * *");
    redeploy("m3", next);
    assertThat(cron()).as("what was given up is old now").isEqualTo("0 0 1 * * *");
  }

  @Test
  void versionsOrderDeclarationsThatTheSwarmHasNeverSeen() {
    start(1, report("0 0 2 * * *").version("1.10").build());

    redeploy("m1", report("0 0 1 * * *").version("1.9.3-SNAPSHOT").build());
    assertThat(cron()).isEqualTo("0 0 2 * * *");
    redeploy("m2", report("0 0 1 * * *").version("2").build());
    assertThat(cron()).isEqualTo("0 0 1 * * *");
  }

  @Test
  void theEarlierShardsReturnWhileNoMemberCanRunTheNewOnes() {
    start(1, shards(4));
    redeploy("m1", shards(6));
    assertShards(6);
    assertThat(hosts("consume")).containsOnly("m1");

    stop("m1");
    sim.pass(SETTLE);
    assertShards(4);

    resume("m1", shards(6));
    sim.pass(SETTLE);
    assertShards(6);
  }

  @Test
  void aWorkerCanBecomeAnotherKind() {
    start(1, Workers.builder().singleton("report", Lease::awaitEnd).build());

    redeploy("m1", report("0 * * * * *").build());
    assertThat(swarm.jobs().runs("report")).anyMatch(run -> run.state() == JobRun.State.COMPLETED);
    redeploy("m2", Workers.builder().sharded("report", 2, Lease::awaitEnd).build());

    assertThat(hosts("report")).containsExactly("m2", "m2");
  }

  /** Upgrades, downgrades, powers off and deposes members in random order. */
  @ParameterizedTest
  @ValueSource(longs = {1, 2, 3, 4, 5, 6})
  void shardsOfDifferentCountsNeverRunTogether(long seed) {
    start(seed, shards(4));
    Random random = new Random(seed);
    Map<TaskId, String> images = new HashMap<>();
    Set<String> generations = new HashSet<>();
    for (int round = 0; round < 8; round++) {
      String member = MEMBERS.get(random.nextInt(3));
      boolean crash = random.nextBoolean();
      Workers next = shards(2 + random.nextInt(5));
      if (crash) {
        stop(member);
      } else {
        sim.cluster().halt(member);
        describe(MEMBERS.get((MEMBERS.indexOf(member) + 1) % 3), next);
      }
      Runnable check = () -> generations.addAll(oneGeneration(images));
      watch(Duration.ofSeconds(1 + random.nextInt(40)), check);
      stop(member);
      resume(member, next);
      watch(Duration.ofSeconds(1 + random.nextInt(20)), check);
    }
    MEMBERS.forEach(member -> redeploy(member, shards(3)));

    assertShards(3);
    assertThat(generations).hasSizeGreaterThan(1);
  }

  private void watch(Duration span, Runnable check) {
    boolean _ =
        sim.cluster()
            .await(
                () -> {
                  check.run();
                  return false;
                },
                span);
  }

  private Set<String> oneGeneration(Map<TaskId, String> images) {
    for (Task task : sim.cluster().view().tasks()) {
      images.computeIfAbsent(
          task.id(), id -> sim.cluster().view().specOf(task).task().container().image());
    }
    Set<String> running = new HashSet<>();
    MEMBERS.forEach(member ->
        sim.cluster().runtime(member).runningTasks().forEach(id -> running.add(images.get(id))));
    assertThat(running).hasSizeLessThanOrEqualTo(1);
    return running;
  }

  @ParameterizedTest
  @ValueSource(longs = {1, 2, 3, 4})
  void eachDueTimeHasOneCompletedRunThroughLostMembersAndALostQuorum(long seed) {
    Workers workers = report("*/5 * * * * *").build();
    start(seed, workers);
    Random random = new Random(seed);
    TreeMap<Integer, JobRun> runs = new TreeMap<>();
    Runnable note =
        () ->
            sim.cluster()
                .view()
                .serviceNamed("report")
                .job()
                .runs()
                .forEach(run -> runs.put(run.iteration(), run));
    for (int round = 0; round < 4; round++) {
      List<String> lost = new ArrayList<>(MEMBERS);
      Collections.shuffle(lost, random);
      lost = lost.subList(0, 1 + round % 2);
      lost.forEach(this::stop);
      watch(Duration.ofSeconds(1 + random.nextInt(60)), note);
      lost.forEach(member -> resume(member, workers));
      watch(Duration.ofMillis(30_000 + random.nextInt(5_000)), note);
    }
    watch(Duration.ofMinutes(4), note);

    List<JobRun> ended = runs.values().stream().filter(run -> !run.isActive()).toList();
    Instant first = ended.get(0).due();
    assertThat(ended).hasSizeGreaterThan(80).allMatch(run -> run.state() == JobRun.State.COMPLETED);
    assertThat(ended)
        .extracting(JobRun::due)
        .isEqualTo(
            IntStream.range(0, ended.size()).mapToObj(i -> first.plusSeconds(5L * i)).toList());
    assertThat(swarm.services().get("report").job().waiting()).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(longs = {1, 2, 3, 4, 5, 6})
  void eachCallHasOneRunThroughALeaderThatIsLost(long seed) {
    start(seed, Workers.builder().job("greet", List.of(), call -> "").build());

    List<CompletableFuture<String>> calls = new ArrayList<>();
    for (int i = 0; i < 40; i++) {
      calls.add(
          swarm.jobs().callAsync("greet", Map.of(), Duration.ofMinutes(5)).toCompletableFuture());
    }
    sim.pass(Duration.ofMillis(new Random(seed).nextInt(seed % 2 == 0 ? 20 : 4_000)));
    stop(Objects.requireNonNull(sim.cluster().leaderName()));
    sim.pass(Duration.ofMinutes(3));

    assertThat(calls).allSatisfy(call -> assertThat(call).isCompletedWithValue(""));
    assertThat(swarm.services().get("greet").job().iteration()).isEqualTo(40);
  }

  @Test
  void callFailsWithTheReasonOnTimeoutCancellationOrAnUnknownJob() {
    start(1, Workers.builder().job("greet", List.of(), call -> "").build());

    assertThatThrownBy(() -> swarm.jobs().call("greet", Map.of(), Duration.ofSeconds(1)))
        .isInstanceOf(UnavailableException.class)
        .hasMessageContaining("run 1 of job greet has not ended, and is cancelled");
    sim.pass(Duration.ofSeconds(1));
    assertThat(swarm.jobs().runs("greet").get(0).state()).isEqualTo(JobRun.State.CANCELLED);

    CompletableFuture<String> call =
        swarm.jobs().callAsync("greet", Map.of(), SETTLE).toCompletableFuture();
    sim.pass(Duration.ofSeconds(1));
    swarm.jobs().cancel("greet", 2);
    sim.pass(Duration.ofSeconds(1));
    assertThatThrownBy(() -> call.getNow(""))
        .hasCauseInstanceOf(ConflictException.class)
        .hasMessageContaining("cancelled on request");
    assertThatThrownBy(() -> swarm.jobs().call("unknown", Map.of(), SETTLE))
        .isInstanceOf(NotFoundException.class);
  }

  @Test
  void operatorMayChangeAWorkersPlacementButNotItsReplicasOrFence() {
    start(1, billing());
    Services services = swarm.services();

    assertThatThrownBy(() -> services.scale("billing", 2))
        .isInstanceOf(InvalidSpecException.class)
        .hasMessageContaining("billing is a declared worker; change its declaration");
    assertThatThrownBy(() -> services.update("billing", spec -> spec.withDisconnect(null)))
        .hasMessageContaining("a fence");
    assertThatThrownBy(() -> services.create(services.get("billing").spec().withName("copy")))
        .hasMessageContaining("swarm4j.worker");
    services.update("billing", spec -> spec.withConstraint("node.hostname==m3"));
    redeploy("m1", billing());
    assertThat(hosts("billing")).containsExactly("m3");

    long token = sim.running("billing").get(0).generation();
    services.remove("billing");
    sim.pass(SETTLE);
    assertThat(sim.running("billing")).singleElement().matches(task -> task.generation() > token);
  }

  @Test
  void historyDoesNotKeepTheDeclarationsOfARemovedNode() {
    start(1, NONE);
    sim.cluster().join(sim.cluster().addWorker("w1", Map.of()));
    describe("w1", billing());
    sim.pass(SETTLE);
    NodeId node = sim.cluster().node("w1");
    assertThat(swarm.view().node(node).description().declared()).hasSize(1);
    long before = swarm.view().revision();

    sim.cluster().removeWorker("w1");
    sim.pass(SETTLE);

    assertThat(swarm.history().at(before).node(node).description().declared()).isEmpty();
  }

  @Test
  void aDeclarationThatIsRefusedHarmsNothingAndIsTriedAgain() {
    start(1, NONE);
    Service own = swarm.services().create(ServiceSpec.of("billing", "mine").withReplicas(0));
    Workers workers =
        Workers.builder()
            .singleton("billing", Lease::awaitEnd)
            .singleton("mailer", Lease::awaitEnd)
            .customize("mailer", spec -> spec.withSecret("smtp"))
            .build();

    redeploy("m1", workers);
    assertThat(swarm.services().list()).extracting(Service::spec).containsExactly(own.spec());

    swarm.services().remove("billing");
    swarm.secrets().create(SecretSpec.of("smtp", "password"));
    sim.pass(SETTLE);
    assertThat(hosts("billing")).containsExactly("m1");
    assertThat(hosts("mailer")).containsExactly("m1");
  }
}
