package io.swarm4j;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.swarm4j.model.ConflictException;
import io.swarm4j.model.InvalidSpecException;
import io.swarm4j.model.JobRun;
import io.swarm4j.model.NotFoundException;
import io.swarm4j.model.TaskState;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@Timeout(120)
class WorkerOperationsTest {
  private static final Duration LIMIT = Duration.ofMinutes(1);

  private static Swarm start(Workers.Builder workers) {
    Swarm swarm = Swarm.builder().network(false).declare(workers.build()).start();
    assertThat(swarm.await(view -> view.serviceNamed("work") != null, LIMIT)).isTrue();
    return swarm;
  }

  @ParameterizedTest
  @ValueSource(strings = {"schedule", "call", "start"})
  void aRetryHasTheDueTimeKeyAndArgumentsOfTheFailedRun(String origin) {
    List<String> attempts = new CopyOnWriteArrayList<>();
    Workers.Function code =
        call -> {
          attempts.add(call.uniqueKey() + " " + call.due() + " " + call.task().env("item"));
          if (attempts.size() < 3) {
            throw new IllegalStateException("no database");
          }
          return "done";
        };
    try (Swarm swarm =
        start(
            origin.equals("schedule")
                ? Workers.builder().scheduled("Work", "@delay 1h", code::apply)
                : Workers.builder().job("Work", List.of("item"), code))) {
      WorkerOperations workers = swarm.workers();
      if (origin.equals("call")) {
        assertThatThrownBy(() -> swarm.jobs().call("work", Map.of("item", "tea"), LIMIT))
            .hasMessageContaining("no database");
      } else if (origin.equals("start")) {
        workers.start("work", Map.of("item", "tea"));
      }
      assertThat(swarm.await(view -> !view.tasks().isEmpty(), LIMIT)).isTrue();
      for (int run = 1; run < 3; run++) {
        assertThat(swarm.jobs().await("work", run, LIMIT).state()).isEqualTo(JobRun.State.FAILED);
        workers.retry("work", run);
      }

      assertThat(swarm.jobs().await("work", 3, LIMIT).state()).isEqualTo(JobRun.State.COMPLETED);
      assertThat(attempts)
          .hasSize(3)
          .containsOnly(attempts.get(0))
          .allMatch(each -> each.startsWith("work/"));
      assertThat(workers.get("work").lastError()).contains("IllegalStateException: no database");
      assertThatThrownBy(() -> workers.retry("work", 1))
          .isInstanceOf(ConflictException.class)
          .hasMessageContaining("run 3, which has completed");
      assertThatThrownBy(() -> workers.retry("work", 9)).isInstanceOf(NotFoundException.class);
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"singleton", "sharded", "scheduled", "job"})
  void theCodeAfterAwaitEndAndIsHeldRunsAfterAKill(String kind) throws Exception {
    CompletableFuture<Lease> started = new CompletableFuture<>();
    CompletableFuture<Boolean> held = new CompletableFuture<>();
    Workers.Code<Lease> code =
        lease -> {
          started.complete(lease);
          try {
            lease.awaitEnd();
            held.complete(lease.isHeld());
          } catch (InterruptedException | Error thrown) {
            held.completeExceptionally(thrown);
          }
        };
    Workers.Builder workers =
        switch (kind) {
          case "singleton" -> Workers.builder().singleton("work", code);
          case "sharded" -> Workers.builder().sharded("work", 1, code::run);
          case "scheduled" -> Workers.builder().scheduled("work", "@delay 1h", code::run);
          default ->
              Workers.builder()
                  .job(
                      "work",
                      List.of(),
                      call -> {
                        code.run(call);
                        return "";
                      });
        };
    try (Swarm swarm = start(workers)) {
      if (kind.equals("job")) {
        swarm.workers().start("work", Map.of());
      }
      var task = started.get().task().id();
      assertThat(swarm.await(view -> view.task(task).state() == TaskState.RUNNING, LIMIT)).isTrue();

      swarm.tasks().kill(task.toString());

      assertThat(held.get()).isFalse();
    }
  }

  @Test
  void anOmittedOptionalParameterHasItsDefault() {
    Workers.Builder workers =
        Workers.builder()
            .job("work", List.of("currency"), call -> call.parameter("currency"))
            .optional("work", "currency", "USD");
    assertThatThrownBy(() -> workers.optional("work", "amount", "1"))
        .isInstanceOf(InvalidSpecException.class);
    try (Swarm swarm = start(workers)) {
      assertThat(swarm.jobs().call("work", Map.of(), LIMIT)).isEqualTo("USD");
      assertThat(swarm.jobs().call("work", Map.of("currency", "JPY"), LIMIT)).isEqualTo("JPY");
    }
  }
}
