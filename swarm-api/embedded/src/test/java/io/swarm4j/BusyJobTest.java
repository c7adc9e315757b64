package io.swarm4j;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.swarm4j.model.ConflictException;
import io.swarm4j.model.JobPolicy;
import io.swarm4j.model.JobRun;
import io.swarm4j.model.Service;
import io.swarm4j.model.ServiceMode;
import io.swarm4j.model.ServiceSpec;
import io.swarm4j.model.Task;
import io.swarm4j.orchestrator.internal.JobWrites;
import io.swarm4j.orchestrator.internal.ServiceWrites;
import io.swarm4j.store.Transaction;
import io.swarm4j.time.VirtualTime;
import java.util.Map;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Named;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Tests a follower's writes to a job that starts another run just before each of them. */
class BusyJobTest {
  private static final ServiceSpec JOB =
      ServiceSpec.of("work", "work:1")
          .withMode(new ServiceMode.ReplicatedJob(1, 1))
          .withJob(JobPolicy.builder().onRequest(true).concurrentRuns(100).build());

  private final LaggingFollower swarm = new LaggingFollower(new VirtualTime(1));

  @BeforeEach
  void keepBusy() {
    swarm.leader.services().create(JOB);
    swarm.leader.jobs().enqueue("work", Map.of());
    swarm.catchUp();
    swarm.beforeEachWrite(BusyJobTest::startRun);
  }

  @AfterEach
  void close() throws Exception {
    swarm.close();
  }

  private static void startRun(Transaction tx) {
    JobWrites.start(tx, tx.serviceNamed("work"), null, Map.of());
  }

  /** Makes the leader start a run before the first write, and do more before the second. */
  private void beforeSecondWrite(Consumer<Transaction> change) {
    swarm.beforeEachWrite(tx -> {
      startRun(tx);
      if (swarm.sends() == 2) {
        change.accept(tx);
      }
    });
  }

  private Service job() {
    return swarm.leader.services().get("work");
  }

  @Test
  void aCancellationNeedsOneRetryAndLosesNoOtherRun() {
    assertThat(swarm.follower.jobs().cancel("work", 1).state()).isEqualTo(JobRun.State.CANCELLED);

    assertThat(swarm.sends()).isEqualTo(2);
    assertThat(job().job().active()).extracting(JobRun::iteration).containsExactly(3, 2);
    assertThat(swarm.leader.jobs().queues().get(0).failed()).isEqualTo(1);
  }

  static Stream<Named<Consumer<Swarm>>> updates() {
    ServiceSpec next = JOB.withImage("work:2");
    return Stream.of(
        Named.of("update", at -> at.services().update("work", spec -> spec.withImage("work:2"))),
        Named.of("apply", at -> at.services().apply(next)),
        Named.of("transaction", at -> at.transact("t", tx -> tx.apply(next))),
        Named.of(
            "asynchronous transaction",
            at -> {
              at.transactAsync("t", tx -> tx.apply(next));
              at.transact("later", tx -> tx.enqueue("work", Map.of()));
            }));
  }

  @ParameterizedTest
  @MethodSource("updates")
  void anUpdateKeepsTheRunsThatHaveStartedMeanwhile(Consumer<Swarm> update) {
    update.accept(swarm.follower);

    assertThat(job().spec().task().container().image()).isEqualTo("work:2");
    assertThat(swarm.sends()).isLessThanOrEqualTo(3);
    assertThat(job().job().active()).hasSize(job().job().iteration());
    assertThat(job().job().iteration()).isGreaterThan(swarm.sends());
  }

  @Test
  void anUpdateStillConflictsWithAnotherUpdate() {
    beforeSecondWrite(
        tx -> ServiceWrites.update(tx, tx.serviceNamed("work"), JOB.withEnv("BY", "leader")));

    swarm.follower.services().update("work", spec -> spec.withEnv("ALSO", "follower"));

    assertThat(job().spec().task().container().env()).containsKeys("BY", "ALSO");
  }

  @Test
  void anUpdateOfAVersionStillConflictsWithARun() {
    long version = job().meta().version();

    assertThatThrownBy(
            () -> swarm.follower.services().update("work", version, JOB.withImage("work:2")))
        .isInstanceOf(ConflictException.class);
  }

  @Test
  void aCancellationKeepsTheOutcomeOfARunThatHasEndedMeanwhile() {
    beforeSecondWrite(tx -> {
      Service job = tx.serviceNamed("work");
      JobWrites.end(tx, job, job.job().run(2), JobRun.State.COMPLETED, "done");
    });
    swarm.leader.jobs().run("work", Map.of());
    swarm.catchUp();

    assertThat(swarm.follower.jobs().cancel("work", 2).state()).isEqualTo(JobRun.State.COMPLETED);
  }

  @Test
  void aCancellationStopsATaskThatTheRunHasGotMeanwhile() {
    beforeSecondWrite(tx -> {
      Service job = tx.serviceNamed("work");
      ServiceWrites.update(tx, job, job.spec().withMode(new ServiceMode.ReplicatedJob(2, 2)));
    });

    swarm.follower.jobs().cancel("work", 1);

    assertThat(swarm.leader.view().tasks())
        .filteredOn(task -> task.iteration() == 1)
        .hasSize(2)
        .noneMatch(Task::isDesiredAlive);
  }
}
