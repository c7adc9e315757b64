package io.swarm4j;

import static org.assertj.core.api.Assertions.assertThat;

import io.swarm4j.agent.jvm.JvmTask;
import io.swarm4j.model.Cluster;
import io.swarm4j.model.Node.Availability;
import io.swarm4j.model.RestartPolicy;
import io.swarm4j.model.RestartPolicy.RestartCondition;
import io.swarm4j.model.SecretSpec;
import io.swarm4j.model.ServiceMode;
import io.swarm4j.model.ServiceSpec;
import io.swarm4j.model.Task;
import io.swarm4j.model.UpdatePolicy;
import io.swarm4j.sim.SimulatedImage;
import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Checks that a wait succeeds only when its work is done, and otherwise names the cause. */
class EvidenceOfWaitsTest extends Payroll {
  private static final Duration STOP_TIME = Duration.ofSeconds(8);
  private static final ServiceSpec ONCE =
      ServiceSpec.of("once", "once")
          .withRestart(RestartPolicy.DEFAULT.withCondition(RestartCondition.NONE));

  private Task scaleDownASlowTask() {
    sim.behave("db", SimulatedImage.builder().stopDelay(STOP_TIME).build());
    services.create(ServiceSpec.of("db", "db").withConstraint("node.hostname==w1"));
    sim.converged("db");
    Task task = sim.running("db").getFirst();
    services.scale("db", 0);
    return task;
  }

  @Test
  void aServiceConvergesOnlyWhenItsFormerTasksHaveStopped() {
    Task task = scaleDownASlowTask();

    assertThat(services.await("db", STOP_TIME.dividedBy(2)))
        .isInstanceOf(Convergence.TimedOut.class)
        .asString()
        .contains("db.1", "it is stopping on node w1");
    sim.converged("db");
    assertThat(sim.runtimes.get("w1").runningTasks()).doesNotContain(task.id());
  }

  @Test
  void aServiceWithAPortFailsItsWaitOnceItHasExitedForGood() {
    sim.behave("once", SimulatedImage.exits(Duration.ofMillis(10), 0));
    services.create(ONCE.withPort(8080, 80));
    Duration before = sim.time.elapsed();

    assertThat(services.await("once", SimSwarm.LONG))
        .isInstanceOf(Convergence.Paused.class)
        .asString()
        .contains("publishes a port, but has exited");
    assertThat(sim.time.elapsed().minus(before)).isLessThan(Duration.ofSeconds(5));
    services.awaitCompleted("once", SimSwarm.LONG);
    services.scale("once", 0);
    sim.converged("once");
  }

  @Test
  void aServiceWithoutAPortMayExit() {
    sim.behave("once", SimulatedImage.exits(Duration.ofMillis(10), 0));
    services.create(ONCE);

    assertThat(services.awaitConverged("once", SimSwarm.LONG).tasks()).isZero();
  }

  @ParameterizedTest
  @ValueSource(ints = {0, 173})
  void aRollbackNamesTheExitCodeEvenAfterTheTaskWasDeleted(int code) {
    create(2, policy(it -> it.failureAction(UpdatePolicy.FailureAction.ROLLBACK)));
    Cluster cluster = sim.swarm.view().cluster();
    sim.swarm.update(cluster.meta().version(), cluster.spec().withTaskHistoryLimit(1));
    sim.behave("payroll:2", SimulatedImage.exits(Duration.ofSeconds(1), code));

    image("payroll:2");
    sim.pass(SimSwarm.LONG);

    assertThat(services.tasks("pay")).noneMatch(task -> imageOf(task).equals("payroll:2"));
    assertThat(services.await("pay", SimSwarm.LONG))
        .isInstanceOf(Convergence.RolledBack.class)
        .asString()
        .contains(code == 0 ? "exited with code 0" : "non-zero exit (173)");
  }

  @Test
  void eachCauseOfAFailureIsLoggedOnce() {
    create(1, UpdatePolicy.DEFAULT);
    try (LoggedWarnings log = new LoggedWarnings()) {
      var _ = services.awaitAsync("pay", Duration.ofHours(1), Duration.ofHours(1));
      for (int code : new int[] {3, 3, 4, 3}) {
        sim.pass(Duration.ofMinutes(2));
        sim.crash(sim.running("pay").getFirst(), code);
      }

      assertThat(log.warnings())
          .filteredOn(line -> line.contains("has failed"))
          .satisfiesExactly(
              line -> assertThat(line).contains("exit (3)"),
              line -> assertThat(line).contains("exit (4)"));
    }
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void everyWaitAcceptsAnEndlessLimit(boolean virtual) {
    Swarm.Builder builder =
        Swarm.builder()
            .workers(1)
            .network(false)
            .image("idle", JvmTask::awaitStop, image -> image.command("true", (_, _, _) -> 0))
            .image("done", _ -> {});
    for (Duration endless :
        List.of(Duration.ofMillis(Long.MAX_VALUE), ChronoUnit.FOREVER.getDuration())) {
      Swarm swarm = virtual ? sim.swarm : builder.start();
      String name = "web" + endless.toSeconds();
      try {
        swarm.secrets().create(SecretSpec.of(name, "old"));
        swarm
            .stacks()
            .declare(
                name,
                ServiceSpec.of(name, "idle")
                    .withSecret(name)
                    .withUpdate(policy(it -> it.monitor(Duration.ofMillis(1)))));

        assertThat(swarm.services().await(name, endless).isConverged()).isTrue();
        assertThat(swarm.stacks().await(name, endless).isConverged()).isTrue();
        assertThat(swarm.await(view -> !view.tasks().isEmpty(), endless)).isTrue();
        assertThat(swarm.secrets().rotate(SecretSpec.of(name, "new"), endless).isComplete())
            .isTrue();
        assertThat(swarm.auditReport(endless)).isNotNull();
        swarm.nodes().availability("w1", Availability.DRAIN);
        assertThat(swarm.nodes().awaitDrained("w1", endless)).isTrue();
        if (!virtual) {
          swarm.services().awaitConverged(name, endless);
          assertThat(swarm.tasks().exec(name + ".1", List.of("true"), endless).exitCode()).isZero();
          swarm
              .services()
              .create(ServiceSpec.of("job", "done").withMode(new ServiceMode.ReplicatedJob(1, 1)));
          swarm.services().awaitCompleted("job", endless);
          assertThat(swarm.jobs().call("job", Map.of(), endless)).isEmpty();
        }
      } finally {
        if (!virtual) {
          swarm.close();
        }
      }
    }
  }
}
