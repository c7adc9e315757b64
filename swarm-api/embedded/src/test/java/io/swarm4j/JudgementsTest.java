package io.swarm4j;

import static org.assertj.core.api.Assertions.assertThat;

import io.swarm4j.internal.explain.Judgements;
import io.swarm4j.internal.host.SwarmInternals;
import io.swarm4j.model.JobPolicy;
import io.swarm4j.model.RestartPolicy;
import io.swarm4j.model.ServiceMode;
import io.swarm4j.model.ServiceSpec;
import io.swarm4j.model.UpdatePolicy;
import io.swarm4j.sim.SimulatedImage;
import java.time.Duration;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Checks that a state from the history is judged as it was judged when it was the present. */
class JudgementsTest {
  private static final Duration STEP = Duration.ofMillis(370);

  private final SimulatedSwarm sim =
      SimulatedSwarm.builder()
          .workers(2)
          .image("works", SimulatedImage.exits(Duration.ofSeconds(2), 0))
          .image("crashes", SimulatedImage.exits(Duration.ofMillis(1500), 1))
          .image("slow", SimulatedImage.builder().startDelay(Duration.ofMinutes(1)).build())
          .start();
  private final Swarm swarm = sim.swarm();
  private final Map<Instant, String> recorded = new LinkedHashMap<>();

  @AfterEach
  void close() {
    sim.close();
  }

  private static String inShort(Judgements judged) {
    Judgements.OfService status = judged.of(judged.view().serviceNamed("app"));
    return status.condition()
        + " ready="
        + status.ready()
        + " current="
        + status.current()
        + " completed="
        + status.account().completed()
        + " looping="
        + status.looping().size();
  }

  private void record(int seconds) {
    for (long i = 0; i < Duration.ofSeconds(seconds).dividedBy(STEP); i++) {
      sim.pass(STEP);
      recorded.put(swarm.time().now(), inShort(SwarmInternals.judgementsOf(swarm)));
      sim.pass(Duration.ofNanos(1)); // A following request must not have the recorded time.
    }
  }

  private void assertThePastIsAsRecorded(String... including) {
    assertThat(recorded.values()).contains(including);
    recorded.forEach((time, then) ->
        assertThat(inShort(SwarmInternals.judgementsAt(swarm, time)))
            .as("at %s", time)
            .isEqualTo(then));
  }

  @Test
  void aCrashLoopLastsFromTheSecondCrashUntilTheServiceIsFixed() {
    swarm.services().create(ServiceSpec.of("app", "crashes"));
    record(60);
    assertThat(recorded.values().stream().dropWhile(text -> text.endsWith("looping=0")))
        .containsOnly("BAD ready=0 current=0 completed=0 looping=1");
    assertThat(swarm.tasks().explain("app.1").toString()).contains("crash loop");

    swarm.services().update("app", spec -> spec.withImage("nginx"));
    record(20);

    assertThePastIsAsRecorded("GOOD ready=1 current=1 completed=0 looping=0");
  }

  @Test
  void rollbacksAreJudgedAlikeAfterTheServiceHasDroppedTheirRecords() {
    UpdatePolicy policy =
        UpdatePolicy.DEFAULT.withFailureAction(UpdatePolicy.FailureAction.ROLLBACK);
    swarm.services().create(ServiceSpec.of("app", "nginx").withReplicas(2).withUpdate(policy));
    for (int i = 0; i < 15; i++) {
      String round = String.valueOf(i);
      record(2);
      swarm.services().update("app", spec -> spec.withImage("crashes").withEnv("ROUND", round));
      record(20);
    }

    assertThePastIsAsRecorded("GOOD ready=2 current=2 completed=0 looping=0");
  }

  @ParameterizedTest
  @ValueSource(strings = {"works", "crashes"})
  void aJobHasTheRunOfThatTimeEvenIfItNoLongerKeepsThatRun(String image) {
    swarm
        .services()
        .create(
            ServiceSpec.of("app", image)
                .withMode(new ServiceMode.ReplicatedJob(2, 3))
                .withRestart(RestartPolicy.RestartCondition.NONE)
                .withJob(JobPolicy.builder().onRequest(true).keepRuns(2).build()));
    for (int i = 0; i < 4; i++) {
      record(1);
      swarm.jobs().run("app", Map.of());
      record(8);
    }

    assertThePastIsAsRecorded(
        image.equals("works")
            ? "GOOD ready=0 current=3 completed=3 looping=0"
            : "BAD ready=0 current=0 completed=0 looping=0");
  }

  @Test
  void aProblemDoesNotRepeatTheStateOfItsTask() {
    swarm.services().create(ServiceSpec.of("app", "slow"));
    sim.pass(Duration.ofSeconds(5));

    assertThat(swarm.services().explain("app").inWords().problems())
        .containsExactly("app.1 is starting");
  }

  @Test
  void aTaskOnALostNodeIsExplainedSinceTheLossOfTheNode() {
    swarm.services().create(ServiceSpec.of("app", "nginx").withConstraint("node.hostname==w1"));
    sim.pass(Duration.ofHours(1));
    String task = swarm.tasks().get("app.1").id().toString();

    swarm.nodes().halt("w1");
    sim.pass(Duration.ofMinutes(1));

    assertThat(swarm.tasks().explain(task).account().since())
        .isEqualTo(swarm.nodes().get("w1").status().since());
  }
}
