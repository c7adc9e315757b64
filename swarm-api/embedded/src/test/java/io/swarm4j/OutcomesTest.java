package io.swarm4j;

import static java.time.Duration.ofMillis;
import static java.time.Duration.ofMinutes;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.swarm4j.Convergence.Converged;
import io.swarm4j.Convergence.JobFailed;
import io.swarm4j.Convergence.Paused;
import io.swarm4j.Convergence.Removed;
import io.swarm4j.Convergence.TimedOut;
import io.swarm4j.ServiceAccount.Standing;
import io.swarm4j.model.JobPolicy;
import io.swarm4j.model.JobSchedule;
import io.swarm4j.model.JobSchedule.Concurrency;
import io.swarm4j.model.JobSchedule.MissedRuns;
import io.swarm4j.model.Node.Availability;
import io.swarm4j.model.NotFoundException;
import io.swarm4j.model.Placement;
import io.swarm4j.model.ResourceRequirements;
import io.swarm4j.model.Resources;
import io.swarm4j.model.RestartPolicy;
import io.swarm4j.model.RestartPolicy.RestartCondition;
import io.swarm4j.model.ServiceMode;
import io.swarm4j.model.ServiceSpec;
import io.swarm4j.model.TaskState;
import io.swarm4j.model.UnavailableException;
import io.swarm4j.sim.SimulatedImage;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class OutcomesTest {
  private final SimulatedSwarm sim =
      SimulatedSwarm.builder()
          .workers(2)
          .image("flaky", SimulatedImage.exits(ofSeconds(2), 7))
          .image("broken", SimulatedImage.exits(ofMillis(20), 1))
          .image("returns", SimulatedImage.exits(ofMillis(20), 0))
          .image("migrate", SimulatedImage.exits(ofSeconds(2), 0))
          .start();
  private final Services services = sim.swarm().services();

  @AfterEach
  void close() {
    sim.close();
  }

  private Convergence outcome(ServiceSpec spec, Duration limit) {
    services.create(spec);
    return services.await(spec.name(), limit);
  }

  private static ServiceSpec restarting(String image, RestartPolicy policy) {
    ServiceSpec spec = ServiceSpec.of(image, image);
    return spec.withTask(spec.task().withRestart(policy));
  }

  @Test
  void awaitDistinguishesATaskThatFailsImmediatelyFromARunningTask() {
    assertThat(outcome(ServiceSpec.of("broken", "broken"), ofSeconds(12)))
        .isInstanceOf(TimedOut.class)
        .asString()
        .startsWith("broken: 0 of 1 running after 12 s; broken.1 failed: task: non-zero exit (1)")
        .contains("; broken.1 is waiting: it starts in ");
    assertThat(outcome(ServiceSpec.of("fine", "fine"), ofSeconds(12)))
        .hasToString("fine: 1 of 1 running");
  }

  @Test
  void outcomeSuggestsAwaitStopIfTheTasksCodeReturnsImmediately() {
    assertThat(outcome(ServiceSpec.of("returns", "returns"), ofSeconds(12)))
        .isInstanceOf(TimedOut.class)
        .asString()
        .contains("the previous task exited with code 0", "awaitStop");
  }

  @Test
  void aTaskThatFollowsAFailedOneCountsOnceItHasOutlivedIt() {
    services.create(ServiceSpec.of("flaky", "flaky"));
    sim.pass(ofSeconds(20));

    assertThat(services.await("flaky", ofMinutes(1))).isInstanceOf(TimedOut.class);
  }

  @Test
  void theFirstMomentCanBeAskedFor() {
    services.create(ServiceSpec.of("web", "web").withReplicas(3));
    Duration begin = sim.elapsed();
    assertThat(services.await("web", ofSeconds(5), Duration.ZERO)).isInstanceOf(Converged.class);
    Duration first = sim.elapsed().minus(begin);
    assertThat(services.await("web", ofSeconds(5))).isInstanceOf(Converged.class);
    Duration steady = sim.elapsed().minus(begin);
    assertThat(services.await("web", ofSeconds(30), ofSeconds(20))).isInstanceOf(Converged.class);

    assertThat(steady.minus(first)).isBetween(ofMillis(100), ofSeconds(1));
    assertThat(sim.elapsed().minus(begin)).isGreaterThanOrEqualTo(ofSeconds(20));
  }

  @Test
  void awaitReturnsPausedImmediatelyIfTheServiceWillNotRestart() {
    services.create(
        restarting("flaky", RestartPolicy.builder().maxAttempts(2).delay(ofSeconds(1)).build()));
    services.create(
        restarting("broken", RestartPolicy.builder().condition(RestartCondition.NONE).build()));
    sim.pass(ofSeconds(30));
    Duration begin = sim.elapsed();

    assertThat(services.await("flaky", ofMinutes(60)))
        .isInstanceOf(Paused.class)
        .asString()
        .startsWith(
            "flaky: stopped, all restart attempts are used up (2); a forced update starts it again;"
                + " flaky.1 failed: ");
    assertThat(services.await("broken", ofMinutes(60))).isInstanceOf(Paused.class);
    assertThat(sim.elapsed().minus(begin)).isLessThan(ofSeconds(1));
    assertThat(services.explain("flaky").standing()).isEqualTo(Standing.STOPPED);
  }

  @Test
  void aTaskThatHasDoneItsWorkNeedsNoSuccessor() {
    services.create(
        restarting(
            "migrate", RestartPolicy.builder().condition(RestartCondition.ON_FAILURE).build()));
    sim.pass(ofSeconds(10));

    assertThat(services.await("migrate", ofMinutes(1)))
        .isInstanceOfSatisfying(Converged.class, done -> assertThat(done.tasks()).isZero())
        .hasToString("migrate: 1 of 1 has completed");
  }

  @Test
  void outcomeOfAnUnschedulableServiceNamesTheUnmetRequirement() {
    ServiceSpec big = ServiceSpec.of("big", "big").withReplicas(3);
    ServiceSpec agent = ServiceSpec.of("agent", "agent").withMode(new ServiceMode.Global());
    ServiceSpec ssd =
        agent.withTask(agent.task().withPlacement(Placement.constrained("node.labels.disk==ssd")));

    assertThat(
            outcome(
                big.withTask(
                    big.task()
                        .withResources(
                            new ResourceRequirements(null, Resources.of(3, 9L << 30), 0))),
                ofSeconds(10)))
        .isInstanceOf(Converged.class);
    services.scale("big", 5);
    assertThat(services.await("big", ofSeconds(10)))
        .hasToString(
            "big: 3 of 5 running after 10 s; big.4 and 1 more are waiting: no node has 9 GiB free (most: 7 GiB"
                + " on m1) (would help: reserve 1 CPU instead of 3 CPUs, and reserve 7 GiB instead of"
                + " 9 GiB of memory)");
    assertThat(outcome(ssd, ofSeconds(10)))
        .hasToString(
            "agent: 0 of 0 running after 10 s; no node satisfies the scheduling constraints"
                + " node.labels.disk==ssd");
    assertThat(outcome(ServiceSpec.of("fast", "fast").withConstraint("disk==ssd"), ofSeconds(10)))
        .hasToString(
            "fast: 0 of 1 running after 10 s; fast.1 is waiting: no node satisfies the scheduling constraints"
                + " disk==ssd (nodes have no attribute 'disk'; use node.labels.disk to match a node label)"
                + " (would help: remove the constraint disk==ssd)");
    sim.swarm().nodes().update("w2", spec -> spec.withLabels(Map.of("disk", "ssd")));
    assertThat(services.await("agent", ofSeconds(10))).hasToString("agent: 1 of 1 running");
  }

  @Test
  void pausedNodesAreNamedOnlyWhereTheyAreMissed() {
    sim.swarm().nodes().availability("w1", Availability.PAUSE);
    ServiceSpec agent = ServiceSpec.of("agent", "agent").withMode(new ServiceMode.Global());
    assertThat(outcome(agent, ofSeconds(10))).hasToString("agent: 2 of 2 running");

    sim.swarm().nodes().availability("w2", Availability.DRAIN);
    sim.swarm().nodes().availability("m1", Availability.PAUSE);

    assertThat(outcome(ServiceSpec.of("web", "web"), ofSeconds(10)))
        .asString()
        .startsWith("web: 0 of 1 running after 10 s")
        .contains("m1 is paused", "w1 is paused", "w2 is drained", "the paused nodes m1, w1");
  }

  @Test
  void aServiceThatNeverWasOrIsGoneHasAnOutcome() {
    assertThatThrownBy(() -> services.await("ghost", ofSeconds(1)))
        .isInstanceOf(NotFoundException.class)
        .hasMessageContaining("ghost");

    ServiceSpec unplaceable = ServiceSpec.of("web", "web");
    services.create(
        unplaceable.withTask(
            unplaceable.task().withPlacement(Placement.constrained("node.labels.x==y"))));
    CompletableFuture<Convergence> waiting =
        services.awaitAsync("web", ofMinutes(5)).toCompletableFuture();
    sim.pass(ofSeconds(1));
    services.remove("web");
    services.create(ServiceSpec.of("web", "web"));
    sim.pass(ofSeconds(1));

    assertThat(waiting).isCompletedWithValue(new Removed());
  }

  @Test
  void serviceWithZeroReplicasIsConverged() {
    assertThat(outcome(ServiceSpec.of("web", "web").withReplicas(0), ofSeconds(1)))
        .isInstanceOfSatisfying(Converged.class, done -> assertThat(done.tasks()).isZero());
  }

  @Test
  void aJobIsWaitedForUntilItsLastRunIsOver() {
    ServiceSpec job = ServiceSpec.of("migrate", "migrate");
    assertThat(outcome(job.withMode(new ServiceMode.ReplicatedJob(2, 4)), ofMinutes(1)))
        .hasToString("migrate: 4 of 4 have completed");

    ServiceSpec faulty =
        restarting("broken", RestartPolicy.builder().condition(RestartCondition.NONE).build());
    assertThat(outcome(faulty.withMode(new ServiceMode.GlobalJob()), ofMinutes(1)))
        .isInstanceOf(JobFailed.class)
        .asString()
        .startsWith("broken: ");

    ServiceSpec nightly = job.withName("nightly").withMode(new ServiceMode.ReplicatedJob(1, 1));
    JobSchedule yearly = new JobSchedule("0 0 1 1 *", "UTC", MissedRuns.SKIP, Concurrency.FORBID);
    assertThat(outcome(nightly.withJob(JobPolicy.builder().schedule(yearly).build()), ofSeconds(1)))
        .as("nothing is to be done before it is due")
        .isInstanceOf(Converged.class);
  }

  @Test
  void awaitDuringADrainReturnsWhenAllTasksRunOnOtherNodes() {
    services.create(ServiceSpec.of("web", "web").withReplicas(6));
    services.awaitConverged("web", ofSeconds(10));

    sim.swarm().nodes().availability("w1", Availability.DRAIN);
    assertThat(services.await("web", ofMinutes(1))).hasToString("web: 6 of 6 running");

    assertThat(sim.running("web"))
        .hasSize(6)
        .noneMatch(task -> sim.swarm().view().node(task.nodeId()).hostname().equals("w1"));
  }

  @Test
  void taskCountsAsRunningOnlyAfterItsNodeReportsToTheNewLeader() {
    try (SimulatedSwarm three = SimulatedSwarm.builder().managers(3).start()) {
      Services all = three.swarm().services();
      all.create(ServiceSpec.of("web", "web").withReplicas(3));
      assertThat(all.await("web", ofSeconds(10))).hasToString("web: 3 of 3 running");
      String leader = three.cluster().leaderName();
      three.cluster().powerOff(leader, false);
      three.pass(ofSeconds(3));

      assertThat(all.await("web", ofSeconds(3)))
          .isInstanceOf(TimedOut.class)
          .asString()
          .contains("its node " + leader + " has not reported yet");
      assertThat(all.await("web", ofMinutes(2))).hasToString("web: 3 of 3 running");
    }
  }

  @Test
  void awaitFollowsASpecThatIsUpdatedDuringTheWait() {
    services.create(restarting("flaky", RestartPolicy.DEFAULT));
    CompletableFuture<Convergence> waiting =
        services.awaitAsync("flaky", ofMinutes(5)).toCompletableFuture();
    services.update(
        "flaky",
        spec ->
            spec.withReplicas(2)
                .withTask(spec.task().withContainer(spec.task().container().withImage("mended"))));
    sim.pass(ofMinutes(1));

    assertThat(waiting.join())
        .isInstanceOfSatisfying(
            Converged.class,
            done -> {
              assertThat(done.tasks()).isEqualTo(2);
              assertThat(done.service().spec().task().container().image()).isEqualTo("mended");
            });
  }

  @Test
  void pendingAwaitsFailWhenTheSwarmIsClosed() {
    services.create(ServiceSpec.of("web", "web"));
    CompletableFuture<Convergence> waiting =
        services.awaitAsync("web", ofMinutes(5)).toCompletableFuture();
    CompletableFuture<Boolean> condition =
        sim.swarm().awaitAsync(view -> false, ofMinutes(5)).toCompletableFuture();
    sim.close();

    for (CompletableFuture<?> each : new CompletableFuture<?>[] {waiting, condition}) {
      assertThatThrownBy(each::join)
          .hasCauseInstanceOf(UnavailableException.class)
          .hasMessageContaining("the swarm is closed");
    }
    assertThatThrownBy(() -> services.await("web", ofSeconds(1)))
        .isInstanceOf(UnavailableException.class);
  }

  @Test
  void serviceExplanationStatesDesiredAndActualStateAndProblems() {
    services.create(ServiceSpec.of("web", "web").withReplicas(2));
    services.awaitConverged("web", ofSeconds(10));

    assertThat(services.explain("web"))
        .asString()
        .startsWith("web: 2 of 2 running; nothing is left to do (since 2026-01-01T00:00:0");
    assertThat(services.explain("web"))
        .satisfies(account -> {
          assertThat(account.standing()).isEqualTo(Standing.REACHED);
          assertThat(account.since()).isBeforeOrEqualTo(sim.swarm().time().now());
        });
    ServiceSpec spec = ServiceSpec.of("late", "web");
    services.create(
        spec.withTask(spec.task().withPlacement(Placement.constrained("node.labels.x==y"))));
    sim.pass(ofSeconds(1));
    assertThat(services.explain("late").problems())
        .singleElement()
        .satisfies(problem -> {
          assertThat(problem.name()).isEqualTo("late.1");
          assertThat(problem.state()).isEqualTo(TaskState.PENDING);
        });
  }

  @Test
  void taskExplanationStatesDesiredAndActualStateAndTheReason() {
    ServiceSpec spec = ServiceSpec.of("late", "web");
    services.create(
        spec.withTask(spec.task().withPlacement(Placement.constrained("node.labels.x==y"))));
    services.create(restarting("flaky", RestartPolicy.builder().delay(ofSeconds(20)).build()));
    sim.pass(ofSeconds(5));

    String wait = "no suitable node (scheduling constraints not satisfied on ";
    assertThat(accounts("late"))
        .singleElement()
        .asString()
        .startsWith(
            "late.1: should run; is waiting; it starts as soon as a node can run it (since 2026-")
        .contains(wait, "no node satisfies the scheduling constraints node.labels.x==y");
    assertThat(accounts("flaky"))
        .satisfiesExactly(
            next ->
                assertThat(next)
                    .startsWith("flaky.1: should get ready to start; is waiting, assigned to ")
                    .contains("; it starts in 1"),
            failed ->
                assertThat(failed)
                    .startsWith("flaky.1: should not run; failed on ")
                    .contains(" has taken its place and is waiting, assigned to ")
                    .endsWith("; task: non-zero exit (7)"));
  }

  private List<String> accounts(String service) {
    return services.tasks(service).stream()
        .map(task -> sim.swarm().tasks().explain(task.id().toString()).toString())
        .toList();
  }
}
