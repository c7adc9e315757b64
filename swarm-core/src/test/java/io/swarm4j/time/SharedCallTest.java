package io.swarm4j.time;

import static org.assertj.core.api.Assertions.assertThat;

import io.swarm4j.time.internal.SharedCall;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

class SharedCallTest {
  private final List<CompletableFuture<String>> runs = new ArrayList<>();
  private final SharedCall<String> shared =
      new SharedCall<>(() -> {
        runs.add(new CompletableFuture<>());
        return runs.getLast();
      });

  @Test
  void callersThatArriveDuringARunShareTheNextOne() {
    CompletableFuture<String> first = shared.call();
    CompletableFuture<String> second = shared.call();
    CompletableFuture<String> third = shared.call();

    runs.getFirst().complete("old");
    assertThat(first).isCompletedWithValue("old");
    assertThat(second).isNotDone();

    runs.getLast().complete("new");
    assertThat(List.of(second.join(), third.join())).containsOnly("new");
    assertThat(runs).hasSize(2);
  }

  @Test
  void neitherAFailureNorACancellationAffectsTheNextCallers() {
    CompletableFuture<String> failing = shared.call();
    shared.call().cancel(true);
    CompletableFuture<String> patient = shared.call();

    runs.getFirst().completeExceptionally(new IllegalStateException());
    runs.getLast().complete("new");

    assertThat(failing).isCompletedExceptionally();
    assertThat(patient).isCompletedWithValue("new");
  }
}
