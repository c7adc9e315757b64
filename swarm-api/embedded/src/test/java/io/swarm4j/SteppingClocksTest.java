package io.swarm4j;

import static java.time.Duration.ofDays;
import static java.time.Duration.ofMinutes;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;

import io.swarm4j.model.DisconnectPolicy;
import io.swarm4j.model.JobPolicy;
import io.swarm4j.model.JobRun;
import io.swarm4j.model.JobSchedule;
import io.swarm4j.model.Node.Availability;
import io.swarm4j.model.RestartPolicy;
import io.swarm4j.model.Service;
import io.swarm4j.model.ServiceMode;
import io.swarm4j.model.ServiceSpec;
import io.swarm4j.model.Task;
import io.swarm4j.sim.SimulatedImage;
import io.swarm4j.store.Change;
import io.swarm4j.store.ChangeFeed;
import io.swarm4j.store.Commit;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests schedules and timeouts while the managers' wall clocks jump. */
class SteppingClocksTest {
  private static final ServiceSpec JOB =
      ServiceSpec.of("job", "quick").withMode(new ServiceMode.ReplicatedJob(1, 1));

  private SimulatedSwarm sim;

  private void start(int managers) {
    sim =
        SimulatedSwarm.builder()
            .managers(managers)
            .workers(2)
            .image("quick", SimulatedImage.exits(ofSeconds(1), 0))
            .start();
    sim.pass(ofSeconds(15));
  }

  @AfterEach
  void close() {
    sim.close();
  }

  private Instant now() {
    return sim.swarm().time().now();
  }

  private void setLeadersClock(Duration error) {
    sim.cluster().skewClock(sim.cluster().leaderName(), error);
  }

  private void schedule(String cron) {
    JobSchedule all =
        new JobSchedule(
            cron, "UTC", JobSchedule.MissedRuns.RUN_ONCE, JobSchedule.Concurrency.ALLOW);
    sim.swarm()
        .services()
        .create(JOB.withJob(JobPolicy.builder().schedule(all).keepRuns(50).build()));
  }

  private List<Instant> dues() {
    return sim.swarm().jobs().runs("job").stream().map(JobRun::due).sorted().toList();
  }

  @ParameterizedTest
  @ValueSource(ints = {-1, 1})
  void aScheduleKeepsTheTimeOfTheOtherManagers(int days) {
    start(3);
    schedule("* * * * *");
    setLeadersClock(ofDays(days));

    sim.pass(ofMinutes(5));

    assertThat(dues()).hasSize(5).allMatch(due -> !due.isAfter(now()));
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aNewLeaderWhoseClockIsAheadRunsNothingEarly(boolean afterRestartOfAll) {
    start(3);
    schedule("0 12 * * *");
    for (String ahead : List.of("m1", "m2", "m3")) {
      sim.cluster().skewClock(ahead, ofDays(1));
      for (int i = 0; i < 4; i++) {
        if (afterRestartOfAll) {
          List.of("m1", "m2", "m3").forEach(sim.cluster()::kill);
          List.of("m1", "m2", "m3").forEach(sim.cluster()::powerOn);
        } else {
          sim.cluster().deposeLeader();
        }
        sim.pass(ofSeconds(20));
      }
      sim.cluster().skewClock(ahead, Duration.ZERO);
      sim.pass(ofSeconds(30));
    }

    assertThat(dues()).isEmpty();
  }

  @ParameterizedTest
  @CsvSource({"m1, 3600", "m2, 3600", "m1, 25", "m2, 25", "m1, -3600", "m2, -3600"})
  void singleWrongClockCausesNoEarlyOrDuplicateRunWhileAManagerIsDown(String wrong, int seconds) {
    start(3);
    schedule("*/10 * * * * *");
    List<Instant> started = new ArrayList<>();
    List<Instant> early = new ArrayList<>();
    sim.swarm()
        .watch(
            sim.swarm().view().revision(),
            change -> change.after() instanceof Service,
            new ChangeFeed.Listener() {
              private int last;

              @Override
              public void changed(Commit commit, List<Change> changes) {
                JobRun run = commit.after().serviceNamed("job").job().latest();
                if (run != null && run.iteration() > last) {
                  last = run.iteration();
                  started.add(run.due());
                  Stream.of(run.due()).filter(now().plusSeconds(1)::isBefore).forEach(early::add);
                }
              }

              @Override
              public void lost(long revision) {
                throw new AssertionError("the watch has missed commits");
              }
            });
    sim.cluster().kill("m3");
    sim.pass(ofMinutes(1));
    sim.cluster().skewClock(wrong, ofSeconds(seconds));

    for (int i = 0; i < 5; i++) {
      List.of("m1", "m2").forEach(sim.cluster()::kill);
      List.of("m1", "m2").forEach(sim.cluster()::powerOn);
      sim.pass(ofSeconds(40));
    }
    sim.cluster().powerOn("m3");
    sim.pass(ofMinutes(1));

    assertThat(early).isEmpty();
    assertThat(started)
        .doesNotHaveDuplicates()
        .isSorted()
        .last()
        .matches(now().minusSeconds(15)::isBefore);
  }

  @Test
  void aScheduleContinuesWhenTheOnlyClockIsPutRight() {
    start(1);
    schedule("* * * * *");
    setLeadersClock(ofDays(1));
    sim.pass(ofMinutes(2));
    setLeadersClock(Duration.ZERO);
    Instant right = now();

    sim.pass(ofMinutes(3));

    assertThat(dues())
        .filteredOn(due -> due.isAfter(right) && !due.isAfter(now()))
        .hasSizeGreaterThanOrEqualTo(2);
  }

  @Test
  void noDueTimeRunsTwiceAfterTheOnlyClockIsSetBack() {
    start(1);
    schedule("* * * * *");
    sim.pass(ofMinutes(5));
    setLeadersClock(ofMinutes(-4));

    sim.pass(ofMinutes(6));

    assertThat(dues()).hasSize(7).doesNotHaveDuplicates();
  }

  @Test
  void aRunBeginsWithinAMinuteOfAStepToItsTime() {
    start(1);
    schedule("0 12 * * *");
    Instant due = sim.swarm().jobs().next("job").orElseThrow();
    setLeadersClock(Duration.between(now(), due).minusSeconds(5));

    sim.pass(ofMinutes(1));

    assertThat(dues()).containsExactly(due);
  }

  /** Each wait lasts ten minutes. The clock of the only manager jumps during the second minute. */
  @ParameterizedTest
  @CsvSource({
    "deadline, -1", "deadline, 1", "restart, -1", "restart, 1",
    "lost node, -1", "lost node, 1", "drain, -1", "drain, 1"
  })
  void aWaitIsNeitherLongerNorShorterForAStep(String wait, int days) {
    start(1);
    Task first = beginWait(wait);
    sim.pass(ofMinutes(1));
    setLeadersClock(ofDays(days));
    sim.swarm().nodes().update("w2", spec -> spec.withLabels(Map.of("looked", "again")));

    sim.pass(ofMinutes(8));
    assertThat(isOver(wait, first)).isFalse();
    sim.pass(ofMinutes(2));
    assertThat(isOver(wait, first)).isTrue();
  }

  @ParameterizedTest
  @ValueSource(strings = {"deadline", "restart", "lost node", "drain"})
  void aWaitThatBeganInTheFutureTakesItsTimeOnceMoreAtMost(String wait) {
    start(1);
    setLeadersClock(ofDays(1));
    Task first = beginWait(wait);
    sim.pass(ofMinutes(1));
    sim.cluster().kill("m1");
    sim.cluster().skewClock("m1", Duration.ZERO);
    sim.cluster().powerOn("m1");

    sim.pass(ofMinutes(8));
    assertThat(isOver(wait, first)).isFalse();
    sim.pass(ofMinutes(3));
    assertThat(isOver(wait, first)).isTrue();
  }

  /**
   * A follower starts with a wrong clock, and then adopts the time of the other managers. That jump
   * says nothing about the timestamps that the leader stores afterwards.
   */
  @ParameterizedTest
  @CsvSource({
    "deadline, -1", "deadline, 1", "restart, -1", "restart, 1",
    "lost node, -1", "lost node, 1", "drain, -1", "drain, 1"
  })
  void aNewLeaderKeepsAWaitAlthoughItsClockJumpedWhileItFollowed(String wait, int days) {
    start(3);
    String follower = sim.cluster().leaderName().equals("m2") ? "m3" : "m2";
    sim.cluster().kill(follower);
    sim.cluster().skewClock(follower, ofDays(days));
    sim.cluster().powerOn(follower);
    sim.pass(ofMinutes(1));
    sim.swarm().nodes().availability("m2", Availability.PAUSE);
    sim.swarm().nodes().availability("m3", Availability.PAUSE);
    Task first = beginWait(wait);
    Instant began = now();
    while (!follower.equals(sim.cluster().leaderName())) {
      sim.cluster().deposeLeader();
      sim.pass(ofSeconds(10));
    }

    sim.pass(Duration.between(now(), began.plus(ofMinutes(9))));
    assertThat(isOver(wait, first)).isFalse();
    sim.pass(ofMinutes(2));
    assertThat(isOver(wait, first)).isTrue();
  }

  private Task beginWait(String wait) {
    Duration time = ofMinutes(10);
    ServiceSpec web = ServiceSpec.of("web", "web");
    RestartPolicy delayed =
        RestartPolicy.DEFAULT.withDelay(time).withBackoff(RestartPolicy.Backoff.OFF);
    sim.swarm().nodes().availability("m1", Availability.PAUSE);
    sim.swarm()
        .nodes()
        .availability("w2", wait.equals("drain") ? Availability.PAUSE : Availability.ACTIVE);
    sim.swarm()
        .services()
        .create(
            switch (wait) {
              case "deadline" ->
                  web.withMode(JOB.mode()).withJob(JobPolicy.AT_ONCE.withDeadline(time));
              case "restart" -> web.withTask(web.task().withRestart(delayed));
              case "lost node" -> web.withDisconnect(new DisconnectPolicy.ReplaceAfter(time, null));
              default -> web;
            });
    sim.pass(ofSeconds(1));
    Task first = sim.running("web").get(0);
    String machine = sim.cluster().machineOf(first.nodeId());
    switch (wait) {
      case "restart" -> sim.cluster().crashTask(first.id(), 1);
      case "lost node" -> sim.cluster().powerOff(machine, false);
      case "drain" -> sim.swarm().nodes().drain(machine, time);
      default -> {}
    }
    return first;
  }

  private boolean isOver(String wait, Task first) {
    return wait.equals("restart")
        ? !sim.running("web").isEmpty()
        : sim.swarm().view().task(first.id()) == null
            || !sim.swarm().view().task(first.id()).isDesiredAlive();
  }
}
