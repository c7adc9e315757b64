package io.swarm4j;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.swarm4j.model.ChangePolicy;
import io.swarm4j.model.ConflictException;
import io.swarm4j.model.FileTarget;
import io.swarm4j.model.NotFoundException;
import io.swarm4j.model.RestartPolicy.RestartCondition;
import io.swarm4j.model.ScopeQuota;
import io.swarm4j.model.SecretReference;
import io.swarm4j.model.SecretSpec;
import io.swarm4j.model.ServiceSpec;
import io.swarm4j.model.UpdatePolicy;
import io.swarm4j.sim.SimulatedRuntime;
import io.swarm4j.time.VirtualTime;
import java.time.Duration;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Covers what a caller learns from the log and from the exception while a service fails. */
class FailedWaitsTest {
  private static final Duration LIMIT = Duration.ofMinutes(1);
  private static final ServiceSpec DB =
      ServiceSpec.of("db", "talks")
          .withSecret("key")
          .withEnv("TOKEN", "a-value-of-the-spec")
          .withRestart(RestartCondition.NONE);

  private static Swarm talkingSwarm() {
    Swarm swarm =
        Swarm.builder()
            .network(false)
            .image(
                "talks",
                task -> {
                  IntStream.rangeClosed(1, 30)
                      .forEach(line -> task.out().println("line " + line + "."));
                  task.out().println("denied for correct-horse and a-value-of-the-spec");
                  task.exit(1);
                })
            .start();
    swarm.secrets().apply(SecretSpec.of("key", "correct-horse"));
    return swarm;
  }

  @Test
  void theExceptionEndsWithTheRedactedLastLinesWhichAreNotStored() {
    try (Swarm swarm = talkingSwarm()) {
      swarm.stacks().declare("shop", DB);

      for (Runnable wait :
          new Runnable[] {
            () -> swarm.services().awaitConverged("db", LIMIT),
            () -> swarm.services().awaitCompleted("db", LIMIT),
            () -> swarm.services().awaitConvergedAsync("db", LIMIT).toCompletableFuture().join(),
            () -> swarm.stacks().awaitConverged("shop", LIMIT),
            () -> swarm.stacks().awaitConvergedAsync("shop", LIMIT).toCompletableFuture().join()
          }) {
        assertThatThrownBy(wait::run)
            .hasMessageContainingAll("the last lines of db.1:", "line 12.", "(hidden: secret key)")
            .hasMessageNotContainingAny("line 11.", "horse", "a-value-of");
      }
      assertThat(swarm.services().await("db", LIMIT).toString()).doesNotContain("line 30.");
      assertThat(swarm.services().tasks("db").toString()).doesNotContain("line 30.");
    }
  }

  @Test
  void theLinesAreOmittedIfASecretHasChangedSince() {
    try (Swarm swarm = talkingSwarm()) {
      swarm
          .services()
          .apply(
              DB.withSecret(new SecretReference("key", FileTarget.of("key"), ChangePolicy.NONE)));
      assertThat(swarm.services().await("db", LIMIT).isConverged()).isFalse();
      swarm.secrets().apply(SecretSpec.of("key", "another"));

      assertThatThrownBy(() -> swarm.services().awaitConverged("db", LIMIT))
          .isInstanceOf(ConflictException.class)
          .hasMessageNotContainingAny("line 30.", "horse");
    }
  }

  @Test
  void aTenantsExceptionHasNoLines() {
    try (Swarm swarm = talkingSwarm()) {
      Swarm team = swarm.scopes().create("team", ScopeQuota.NONE);
      team.services().apply(ServiceSpec.of("db", "talks").withRestart(RestartCondition.NONE));

      assertThatThrownBy(() -> team.services().awaitConverged("db", LIMIT))
          .hasMessageContaining("non-zero exit (1)")
          .hasMessageNotContaining("line 30.");
    }
  }

  private static Swarm crashingSwarm() {
    return Swarm.builder()
        .time(new VirtualTime(1))
        .runtime((node, time, loop) -> {
          SimulatedRuntime runtime = SimulatedRuntime.instant(loop, time.newChance());
          runtime.failStarts(1);
          return runtime;
        })
        .start();
  }

  @Test
  void onlyTheFirstFailureOfASpecIsLogged() {
    try (Swarm swarm = crashingSwarm();
        LoggedWarnings log = new LoggedWarnings()) {
      for (String image : new String[] {"typo:1", "typo:1", "typo:2"}) {
        swarm
            .services()
            .apply(
                ServiceSpec.of("web", image)
                    .withReplicas(3)
                    .withUpdate(
                        UpdatePolicy.DEFAULT.withFailureAction(
                            UpdatePolicy.FailureAction.CONTINUE)));
        assertThat(swarm.services().await("web", LIMIT).isConverged()).isFalse();
      }

      assertThat(log.warnings())
          .filteredOn(line -> line.contains("has failed"))
          .satisfiesExactly(
              first -> assertThat(first).contains("web.", "typo:1"),
              second -> assertThat(second).contains("typo:2"));
    }
  }

  @Test
  void manyFailingServicesShareAFewLines() {
    try (Swarm swarm = crashingSwarm();
        LoggedWarnings log = new LoggedWarnings()) {
      swarm
          .stacks()
          .declare(
              "shop",
              IntStream.range(0, 50)
                  .mapToObj(i -> ServiceSpec.of("web" + i, "typo"))
                  .toArray(ServiceSpec[]::new));
      assertThat(swarm.stacks().await("shop", Duration.ofSeconds(30)).isConverged()).isFalse();

      assertThat(log.warnings()).hasSize(11).last().asString().contains("further services");
    }
  }

  @Test
  void theUriOfAPortThatFreePortsHasReplacedNamesTheTargetPort() {
    try (Swarm swarm = crashingSwarm()) {
      swarm
          .services()
          .apply(
              ServiceSpec.of("web", "app")
                  .withPort(40123, 8080)
                  .withEnv("SWARM_MOVED_PORTS", "8081=40123"));

      assertThatThrownBy(() -> swarm.services().uri("web", 8081))
          .isInstanceOf(NotFoundException.class)
          .hasMessageContainingAll("freePorts", "target port 8080");
    }
  }
}
