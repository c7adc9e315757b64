package io.swarm4j;

import static java.time.Duration.ofMillis;
import static java.time.Duration.ofMinutes;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;

import io.swarm4j.Convergence.Converged;
import io.swarm4j.Convergence.Paused;
import io.swarm4j.Convergence.TimedOut;
import io.swarm4j.compose.ComposeFile;
import io.swarm4j.compose.ComposeOptions;
import io.swarm4j.model.Dependency;
import io.swarm4j.model.DisconnectPolicy;
import io.swarm4j.model.Node.Availability;
import io.swarm4j.model.Node.NodeRole;
import io.swarm4j.model.Node.NodeState;
import io.swarm4j.model.NodeId;
import io.swarm4j.model.RestartPolicy;
import io.swarm4j.model.RestartPolicy.RestartCondition;
import io.swarm4j.model.ServiceMode;
import io.swarm4j.model.ServiceSpec;
import io.swarm4j.model.Task;
import io.swarm4j.model.TaskState;
import io.swarm4j.model.UpdatePolicy;
import io.swarm4j.model.UpdatePolicy.FailureAction;
import io.swarm4j.model.UpdateStatus;
import io.swarm4j.sim.InjectedFault;
import io.swarm4j.sim.SimulatedImage;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Compares the reported convergence of a service with what actually runs on the simulated machines.
 */
class ConvergenceRulesTest {
  private final SimulatedSwarm sim =
      SimulatedSwarm.builder()
          .managers(3)
          .workers(2)
          .image("broken", SimulatedImage.exits(ofMillis(20), 1))
          .image("crashes:2", SimulatedImage.exits(ofSeconds(2), 1))
          .image("crashes:20", SimulatedImage.exits(ofSeconds(20), 1))
          .image("batch", SimulatedImage.exits(ofSeconds(5), 0))
          .start();
  private final Swarm swarm = sim.swarm();
  private final Services services = swarm.services();

  /** The kinds of service under test. Each service has one task on each of the five nodes. */
  enum Kind {
    REPLICATED,
    FENCED,
    GLOBAL;

    ServiceSpec of(String image) {
      ServiceSpec spec = ServiceSpec.of("web", image);
      return switch (this) {
        case REPLICATED -> spec.withReplicas(5);
        case FENCED ->
            spec.withReplicas(5).withDisconnect(new DisconnectPolicy.Fence(ofSeconds(30)));
        case GLOBAL -> spec.withMode(new ServiceMode.Global());
      };
    }
  }

  @AfterEach
  void close() {
    sim.close();
  }

  private void run(ServiceSpec spec) {
    services.create(spec);
    sim.awaitConverged(spec.name());
  }

  private void assertConvergesTo(int tasks) {
    assertThat(services.await("web", ofMinutes(3)))
        .isInstanceOfSatisfying(Converged.class, done -> assertThat(done.tasks()).isEqualTo(tasks));
    assertThat(
            sim.cluster().running().stream()
                .flatMap(machine -> sim.cluster().runtime(machine).runningTasks().stream()))
        .hasSize(tasks);
    assertThat(services.health("web").isComplete()).isTrue();
  }

  private Duration timeOf(Runnable action) {
    Duration begin = sim.elapsed();
    action.run();
    return sim.elapsed().minus(begin);
  }

  private UpdateStatus update() {
    return services.get("web").updateStatus();
  }

  @ParameterizedTest
  @CsvSource({
    "REPLICATED, false",
    "REPLICATED, true",
    "FENCED, false",
    "GLOBAL, false",
    "GLOBAL, true"
  })
  void tasksOfAHaltedNodeDoNotCount(Kind kind, boolean leader) {
    run(kind.of("web"));

    swarm.nodes().halt(leader ? sim.cluster().leaderName() : "w1");

    assertThat(services.health("web").ready()).isLessThan(5);
    assertThat(services.await("web", ofSeconds(5))).isInstanceOf(TimedOut.class);
    assertConvergesTo(kind == Kind.GLOBAL ? 4 : 5);
  }

  @Test
  void aServiceWhoseTaskCannotBeReplacedDoesNotConvergeAfterAHalt() {
    run(ServiceSpec.of("web", "web").withConstraint("node.hostname==w1"));

    swarm.nodes().halt("w1");

    assertThat(services.await("web", ofSeconds(2))).asString().contains("w1 is not connected");
    assertThat(services.await("web", ofMinutes(2))).isInstanceOf(TimedOut.class);
  }

  @Test
  void withoutALeaderNothingHasConverged() {
    run(Kind.REPLICATED.of("web"));

    sim.cluster().powerOff("m1", false);
    sim.cluster().powerOff("m2", false);
    sim.pass(ofSeconds(10));

    assertThat(services.await("web", ofSeconds(30)))
        .isInstanceOf(TimedOut.class)
        .asString()
        .contains("no manager leads");
  }

  @ParameterizedTest
  @CsvSource({"REPLICATED, false", "REPLICATED, true", "FENCED, false", "FENCED, true"})
  void tasksOfANodeThatShutsDownAreReplacedAtOnce(Kind kind, boolean leader) {
    run(kind.of("web"));
    String node = leader ? sim.cluster().leaderName() : "w1";

    InjectedFault.shutdown(node).begin(sim.cluster());
    sim.pass(ofSeconds(1));

    assertThat(sim.cluster().runtime(node).runningTasks()).isEmpty();
    assertThat(services.tasks("web"))
        .filteredOn(task -> !task.state().isTerminal())
        .hasSize(5)
        .allMatch(task -> task.nodeId() != null && !task.nodeId().equals(sim.cluster().node(node)))
        .allMatch(task -> task.desiredState() == TaskState.RUNNING);
    assertConvergesTo(5);
  }

  @Test
  void aJobContinuesAtOnceWhenItsNodeShutsDown() {
    services.create(ServiceSpec.of("job", "batch").withMode(new ServiceMode.ReplicatedJob(5, 5)));
    sim.pass(ofSeconds(1));

    InjectedFault.shutdown("w1").begin(sim.cluster());

    assertThat(services.await("job", ofSeconds(8))).isInstanceOf(Converged.class);
  }

  @ParameterizedTest
  @EnumSource(Kind.class)
  void tasksOfAnEarlierLifeOfANodeDoNotCount(Kind kind) {
    run(kind.of("web"));
    NodeId node = sim.cluster().node("w1");

    swarm.nodes().halt("w1");
    sim.cluster().powerOn("w1");
    assertThat(
            sim.cluster()
                .await(
                    () -> swarm.view().node(node).status().state() == NodeState.READY,
                    ofSeconds(10)))
        .isTrue();

    assertThat(services.health("web").ready()).isEqualTo(4);
    assertConvergesTo(5);
  }

  @ParameterizedTest
  @EnumSource(Kind.class)
  void aTaskThatDoesNotListenIsNotDoneAndNamesThePort(Kind kind) {
    services.create(kind.of("app").withEnv(SimulatedImage.LISTEN_DELAY, "P9D").withPort(8080, 80));

    assertThat(services.await("web", ofMinutes(1)))
        .isInstanceOf(TimedOut.class)
        .asString()
        .contains("does not listen on port 80");
    assertThat(services.health("web").ready()).isZero();
    assertThat(services.explain("web").standing()).isEqualTo(ServiceAccount.Standing.UNDER_WAY);
  }

  @ParameterizedTest
  @EnumSource(Kind.class)
  void aTaskThatListensLateIsDoneThen(Kind kind) {
    services.create(
        kind.of("app").withEnv(SimulatedImage.LISTEN_DELAY, "PT20S").withPort(8080, 80));

    assertThat(timeOf(() -> assertConvergesTo(5))).isBetween(ofSeconds(20), ofSeconds(23));
  }

  @ParameterizedTest
  @CsvSource({"REPLICATED, crashes:2", "GLOBAL, crashes:2", "REPLICATED, broken", "GLOBAL, broken"})
  void aReleaseThatKeepsCrashingHasNotConverged(Kind kind, String image) {
    UpdatePolicy anyway =
        UpdatePolicy.builder().parallelism(0).failureAction(FailureAction.CONTINUE).build();
    run(kind.of("web").withUpdate(anyway));

    services.update("web", spec -> spec.withImage(image));

    assertThat(services.await("web", ofMinutes(5)))
        .isInstanceOf(TimedOut.class)
        .asString()
        .contains("non-zero exit (1)");
  }

  @ParameterizedTest
  @EnumSource(Kind.class)
  void aCrashLoopThatIsSlowerThanTheMonitoringTimeHasNotConverged(Kind kind) {
    services.create(kind.of("crashes:20"));
    sim.pass(ofMinutes(1));

    assertThat(services.await("web", ofMinutes(5))).isInstanceOf(TimedOut.class);
    for (int i = 0; i < 30; i++) {
      sim.pass(ofSeconds(2));
      assertThat(services.health("web").isComplete()).isFalse();
    }
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aRollOutStaysOpenUntilATaskOfItHasRun(boolean rollback) {
    services.create(ServiceSpec.of("web", "web:1").withConstraint("node.labels.disk==ssd"));
    sim.pass(ofSeconds(1));
    services.update("web", spec -> spec.withImage("web:2"));
    if (rollback) {
      sim.pass(ofSeconds(1));
      services.rollback("web");
    }
    sim.pass(ofMinutes(1));
    sim.cluster().deposeLeader();
    sim.pass(ofMinutes(1));

    assertThat(update().state())
        .isEqualTo(rollback ? UpdateStatus.State.ROLLBACK_STARTED : UpdateStatus.State.UPDATING);

    swarm.nodes().join(new NodeOptions("w3", NodeRole.WORKER, Map.of("disk", "ssd")));

    assertConvergesTo(1);
    assertThat(update().state())
        .isEqualTo(rollback ? UpdateStatus.State.ROLLBACK_COMPLETED : UpdateStatus.State.COMPLETED);
  }

  @Test
  void anUpdateOfAServiceWithoutTasksCompletes() {
    run(ServiceSpec.of("web", "web:1").withReplicas(0));

    services.update("web", spec -> spec.withImage("web:2"));

    assertConvergesTo(0);
  }

  @Test
  void anUpdateThatWaitsForAPausedNodeNamesIt() {
    run(Kind.GLOBAL.of("web:1"));
    swarm.nodes().availability("w2", Availability.PAUSE);
    services.update("web", spec -> spec.withImage("web:2"));

    assertThat(services.await("web", ofMinutes(2)))
        .isInstanceOfSatisfying(
            TimedOut.class, late -> assertThat(late.waited()).isEqualTo(ofMinutes(2)))
        .asString()
        .contains("paused node w2");

    swarm.nodes().availability("w2", Availability.ACTIVE);
    assertConvergesTo(5);
    assertThat(sim.running("web")).extracting(Task::specVersion).containsOnly(2L);
  }

  @ParameterizedTest
  @EnumSource(Kind.class)
  void aServiceWhoseOnlyNodeIsPausedNamesItAndIsWaitedFor(Kind kind) {
    swarm.nodes().availability("w2", Availability.PAUSE);
    services.create(kind.of("web").withConstraint("node.hostname==w2"));

    assertNamesThePauseAndConvergesWhenItEnds("paused node w2");
  }

  private void assertNamesThePauseAndConvergesWhenItEnds(String cause) {
    CompletableFuture<Convergence> patient =
        services.awaitAsync("web", ofMinutes(60)).toCompletableFuture();
    assertThat(services.await("web", ofMinutes(1)))
        .isInstanceOf(TimedOut.class)
        .asString()
        .contains(cause);

    swarm.nodes().availability("w2", Availability.ACTIVE);

    assertThat(swarm.await(view -> patient.isDone(), ofMinutes(5))).isTrue();
    assertThat(patient.join().isConverged()).isTrue();
  }

  @ParameterizedTest
  @CsvSource({
    "replicated-job, service_completed_successfully, replicated",
    "global-job, service_completed_successfully, global",
    "replicated-job, service_completed_successfully, replicated-job"
  })
  void aFailedDependencyEndsTheWaitOfAllThatFollow(String first, String condition, String mode) {
    String text =
        """
        services:
          migrate:
            image: broken
            deploy: {mode: FIRST, restart_policy: {condition: none}}
          api:
            image: api
            depends_on: {migrate: {condition: CONDITION}}
          web:
            image: web
            deploy: {mode: MODE}
            depends_on: [api]
        """
            .replace("FIRST", first)
            .replace("CONDITION", condition)
            .replace("MODE", mode);
    swarm.stacks().deploy(ComposeFile.read("shop.yml", text, ComposeOptions.of("shop")));

    Duration waited =
        timeOf(
            () -> assertThat(swarm.stacks().await("shop", ofMinutes(60)).isConverged()).isFalse());

    assertThat(waited).isLessThan(ofSeconds(5));
    assertThat(services.await("shop_web", ofMinutes(60)))
        .isInstanceOf(Paused.class)
        .asString()
        .contains("it depends on shop_api: it depends on shop_migrate: run 1 failed");
  }

  @Test
  void aDependencyThatWaitsForAPausedNodeIsNamedAndWaitedFor() {
    swarm.nodes().availability("w2", Availability.PAUSE);
    services.create(ServiceSpec.of("db", "db").withConstraint("node.hostname==w2"));
    services.create(dependingOnDb());

    assertNamesThePauseAndConvergesWhenItEnds("it depends on db: it waits for the paused node w2");
  }

  private static ServiceSpec dependingOnDb() {
    ServiceSpec web = ServiceSpec.of("web", "web");
    Dependency db = new Dependency("db", Dependency.DependencyCondition.HEALTHY, false);
    return web.withTask(web.task().withDependsOn(List.of(db)));
  }

  @Test
  void aDependencyThatIsGivenUpEndsTheWait() {
    ServiceSpec db = ServiceSpec.of("db", "broken");
    RestartPolicy never = RestartPolicy.builder().condition(RestartCondition.NONE).build();
    services.create(db.withTask(db.task().withRestart(never)));
    sim.pass(ofSeconds(1));
    services.create(dependingOnDb());

    assertThat(services.await("web", ofMinutes(60)))
        .isInstanceOf(Paused.class)
        .asString()
        .contains("it depends on db");

    services.update("db", spec -> spec.withImage("db"));
    sim.awaitConverged("db");
    assertThat(services.await("web", ofMinutes(1))).isInstanceOf(Converged.class);
  }
}
