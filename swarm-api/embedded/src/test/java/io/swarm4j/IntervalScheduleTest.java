package io.swarm4j;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.swarm4j.model.JobRun;
import io.swarm4j.model.JobSchedule;
import io.swarm4j.model.ServiceMode;
import io.swarm4j.model.ServiceSpec;
import io.swarm4j.sim.SimulatedImage;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests fixed rates and fixed delays with runs of 20 seconds, under virtual time. */
class IntervalScheduleTest {
  private final SimulatedSwarm sim =
      SimulatedSwarm.builder()
          .seed(1)
          .managers(3)
          .workers(1)
          .image("app", SimulatedImage.exits(Duration.ofSeconds(20), 0))
          .image("broken", SimulatedImage.exits(Duration.ofSeconds(20), 3))
          .start();
  private final Swarm swarm = sim.swarm();

  @AfterEach
  void close() {
    sim.close();
  }

  private List<JobRun> runsOfTenMinutes(String schedule) {
    swarm.services().create(ServiceSpec.of("poll", "app").withSchedule(schedule));
    sim.pass(Duration.ofMinutes(10));
    return swarm.jobs().runs("poll");
  }

  @Test
  void aFixedRateCountsFromDueTimeToDueTime() {
    List<JobRun> runs = runsOfTenMinutes("@every 1m30s");

    assertThat(runs).hasSizeBetween(6, 7);
    for (int i = 1; i < runs.size(); i++) {
      assertThat(runs.get(i - 1).due()).isEqualTo(runs.get(i).due().plusSeconds(90));
    }
  }

  @Test
  void aFixedDelayBeginsAtOnceAndCountsFromTheEndOfEachRun() {
    List<JobRun> runs = runsOfTenMinutes("@delay 90s");

    assertThat(runs).hasSize(6);
    for (int i = 1; i < runs.size(); i++) {
      assertThat(runs.get(i - 1).due()).isEqualTo(runs.get(i).endedAt().plusSeconds(90));
    }
    assertThat(swarm.jobs().next("poll")).contains(runs.get(0).endedAt().plusSeconds(90));
  }

  @Test
  void aFixedDelayContinuesWithOneRunAfterAnOutage() {
    int before = runsOfTenMinutes("@delay 90s").size();
    List<String> managers = List.of("m1", "m2", "m3");

    managers.forEach(manager -> sim.cluster().powerOff(manager, false));
    sim.pass(Duration.ofMinutes(10));
    managers.forEach(manager -> sim.cluster().powerOn(manager));
    sim.pass(Duration.ofSeconds(80));

    assertThat(swarm.jobs().runs("poll")).hasSize(before + 1);
  }

  @Test
  void anOutageIsFollowedByItsLastRunAndOneEntryForTheOthers() {
    swarm.services().create(ServiceSpec.of("backup", "app").withSchedule("30 * * * *"));
    List<String> managers = List.of("m1", "m2", "m3");

    managers.forEach(manager -> sim.cluster().powerOff(manager, false));
    sim.pass(Duration.ofHours(5));
    managers.forEach(manager -> sim.cluster().powerOn(manager));
    sim.pass(Duration.ofMinutes(2));

    assertThat(swarm.jobs().runs("backup"))
        .satisfiesExactlyInAnyOrder(
            run -> assertThat(run.state()).isEqualTo(JobRun.State.COMPLETED),
            run -> assertThat(run.message()).startsWith("skipped 4 missed runs"));
  }

  @Test
  void onlyAChangeOfMoreThanLabelsRunsAFinishedJobAgain() {
    swarm
        .services()
        .create(ServiceSpec.of("migrate", "app").withMode(new ServiceMode.ReplicatedJob(1, 1)));
    sim.pass(Duration.ofMinutes(1));

    swarm.services().update("migrate", spec -> spec.withLabel("owner", "billing"));
    sim.pass(Duration.ofMinutes(1));
    assertThat(swarm.jobs().runs("migrate")).hasSize(1);
    swarm.services().awaitConverged("migrate", Duration.ofSeconds(1));

    swarm.services().update("migrate", spec -> spec.withEnv("TARGET", "2"));
    sim.pass(Duration.ofMinutes(1));
    assertThat(swarm.jobs().runs("migrate")).hasSize(2);
  }

  @Test
  void aRunThatEndsAtItsDeadlineNamesItsLastErrorAndIsFollowedByTheNext() {
    ServiceSpec job = ServiceSpec.of("poll", "broken").withSchedule("@delay 1m");
    swarm.services().create(job.withJob(job.job().withDeadline(Duration.ofMinutes(1))));
    sim.pass(Duration.ofSeconds(210));

    assertThat(swarm.jobs().runs("poll"))
        .hasSize(2)
        .allSatisfy(
            run -> assertThat(run.message()).contains("deadline of 1m; the last error was: ", "3"));
  }

  @Test
  void anExplanationNamesTheZoneAndTheNextDueTime() {
    runsOfTenMinutes("@every 1000d");

    assertThat(swarm.services().explain("poll").toString()).contains("zone UTC is next due at 20");
  }

  @ParameterizedTest
  @ValueSource(strings = {"@every", "@every 5", "@every 0s", "@delay 500ms", "@delay -5s"})
  void aMalformedIntervalIsRefusedWithAnExample(String schedule) {
    assertThatThrownBy(() -> JobSchedule.of(schedule))
        .hasMessageContainingAll(schedule, "@every 90s");
  }
}
