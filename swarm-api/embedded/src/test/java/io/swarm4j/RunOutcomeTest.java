package io.swarm4j;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.swarm4j.internal.jobs.JobsApi;
import io.swarm4j.internal.workers.CallContext;
import io.swarm4j.model.ConflictException;
import io.swarm4j.model.JobRun;
import io.swarm4j.model.RestartPolicy;
import io.swarm4j.model.Task;
import io.swarm4j.model.TaskState;
import io.swarm4j.model.internal.JobVariables;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests what an operator learns about a run, and that a retry never repeats completed work. */
@Timeout(120)
class RunOutcomeTest {
  private static final Duration LIMIT = Duration.ofMinutes(1);

  private final CountDownLatch begun = new CountDownLatch(1);
  private final CountDownLatch release = new CountDownLatch(1);
  private final AtomicInteger attempts = new AtomicInteger();

  private static Swarm start(Workers.Builder workers) {
    Swarm swarm = Swarm.builder().network(false).declare(workers.build()).start();
    assertThat(swarm.await(view -> view.serviceNamed("work") != null, LIMIT)).isTrue();
    return swarm;
  }

  private String work(Call call, String reaction) throws InterruptedException {
    if (attempts.incrementAndGet() > 1) {
      return "again";
    }
    begun.countDown();
    switch (reaction) {
      case "finishes" -> release.await();
      case "awaitsEnd" -> call.awaitEnd();
      case "throws" -> {
        release.await();
        throw new IllegalStateException("no database");
      }
      case "isInterrupted" -> new CountDownLatch(1).await();
      default -> {
        try {
          new CountDownLatch(1).await();
        } catch (InterruptedException swallowed) {
          return "half";
        }
      }
    }
    return "paid";
  }

  @ParameterizedTest
  @CsvSource({
    "job, CANCELLED, finishes, true",
    "job, TIMED_OUT, finishes, true",
    "scheduled, CANCELLED, finishes, true",
    "scheduled, TIMED_OUT, finishes, true",
    "job, CANCELLED, awaitsEnd, false",
    "scheduled, CANCELLED, awaitsEnd, false",
    "scheduled, TIMED_OUT, awaitsEnd, false",
    "job, CANCELLED, throws, false",
    "job, CANCELLED, isInterrupted, false",
    "job, CANCELLED, swallowsTheInterrupt, false",
    "scheduled, CANCELLED, swallowsTheInterrupt, false"
  })
  @Tag("slow")
  void aStoppedRunIsRetriedUnlessItsCodeHasCompleted(
      String kind, JobRun.State state, String reaction, boolean completed) throws Exception {
    Workers.Builder builder =
        kind.equals("job")
            ? Workers.builder().job("work", List.of(), call -> work(call, reaction))
            : Workers.builder().scheduled("work", "0 0 0 29 2 *", call -> work(call, reaction));
    builder.customize(
        "work",
        spec -> spec.withStopGrace(reaction.contains("Interrupt") ? Duration.ofMillis(50) : LIMIT));
    if (state == JobRun.State.TIMED_OUT) {
      builder.customize(
          "work", spec -> spec.withJob(spec.job().withDeadline(Duration.ofSeconds(1))));
    }
    try (Swarm swarm = start(builder)) {
      WorkerOperations workers = swarm.workers();
      workers.start("work", Map.of());
      begun.await();
      if (state == JobRun.State.CANCELLED) {
        workers.cancel("work", 1);
      }
      assertThat(swarm.jobs().await("work", 1, LIMIT).state()).isEqualTo(state);
      // The retry of a schedule arrives while the code is still running.
      CompletableFuture<JobRun> retry = new CompletableFuture<>();
      Thread operator =
          new Thread(() -> {
            try {
              retry.complete(workers.retry("work", 1));
            } catch (ConflictException refused) {
              retry.completeExceptionally(refused);
            }
          });
      if (kind.equals("scheduled")) {
        operator.start();
        while (operator.isAlive() && operator.getState() == Thread.State.RUNNABLE) {
          Thread.onSpinWait();
        }
      }
      release.countDown();
      if (kind.equals("job")) {
        assertThat(swarm.await(view -> view.tasks().stream().noneMatch(Task::holdsNode), LIMIT))
            .isTrue();
        operator.start();
      }

      if (completed) {
        assertThatThrownBy(retry::get)
            .hasMessageContaining("has completed its work, although its state is " + state);
      } else {
        assertThat(swarm.jobs().await("work", retry.get().iteration(), LIMIT).state())
            .isEqualTo(JobRun.State.COMPLETED);
      }
      List<WorkerStatus.Run> runs = workers.get("work").runs();
      WorkerStatus.Run first = runs.get(runs.size() - 1);
      assertThat(first.run().state()).isEqualTo(state);
      assertThat(first.completed()).isEqualTo(completed);
      assertThat(attempts).hasValue(completed ? 1 : 2);
    }
  }

  @Test
  void anActiveRunShowsTheErrorOfItsLastAttempt() {
    Workers.Function failing =
        call -> {
          throw new IllegalStateException("no database");
        };
    RestartPolicy later =
        RestartPolicy.builder()
            .condition(RestartPolicy.RestartCondition.ON_FAILURE)
            .delay(Duration.ofHours(1))
            .build();
    try (Swarm swarm =
        start(
            Workers.builder()
                .job("work", List.of(), failing)
                .customize("work", spec -> spec.withTask(spec.task().withRestart(later))))) {
      swarm.workers().start("work", Map.of());
      assertThat(
              swarm.await(
                  view -> view.tasks().stream().anyMatch(task -> task.state() == TaskState.FAILED),
                  LIMIT))
          .isTrue();

      WorkerStatus.Run run = swarm.workers().get("work").runs().get(0);
      assertThat(run.run().state()).isEqualTo(JobRun.State.RUNNING);
      assertThat(run.error()).contains("no database");
    }
  }

  @Test
  void aRetryAndARunOfATransactionContinueTheCallersTrace() {
    Workers.Function failing =
        call -> {
          throw new IllegalStateException("no database");
        };
    try (Swarm swarm = start(Workers.builder().job("work", List.of(), failing))) {
      ((JobsApi) swarm.jobs())
          .host()
          .setCallContext(
              new CallContext() {
                @Override
                public String trace(String job) {
                  return "id=7";
                }
              });
      swarm.transact("order-1", tx -> tx.run("work", Map.of()));
      assertThat(swarm.jobs().await("work", 1, LIMIT).state()).isEqualTo(JobRun.State.FAILED);
      swarm.workers().retry("work", 1);

      assertThat(swarm.jobs().runs("work"))
          .hasSize(2)
          .allSatisfy(
              run -> assertThat(run.parameters()).containsEntry(JobVariables.TRACE, "id=7"));
    }
  }
}
