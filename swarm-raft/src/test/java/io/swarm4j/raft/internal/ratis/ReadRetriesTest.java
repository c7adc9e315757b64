package io.swarm4j.raft.internal.ratis;

import static org.assertj.core.api.Assertions.assertThat;

import io.swarm4j.time.VirtualTime;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ReadRetriesTest {
  private final VirtualTime time = new VirtualTime(1);
  private final ReadRetries retries = new ReadRetries(Runnable::run, time.newLoop("timers"));
  private final List<CompletableFuture<String>> attempts = new ArrayList<>();

  private CompletionStage<String> request() {
    CompletableFuture<String> attempt = new CompletableFuture<>();
    attempts.add(attempt);
    return attempt;
  }

  @ParameterizedTest
  @ValueSource(ints = {0, 1, 2})
  void unansweredRequestIsRepeatedUntilAnyAttemptIsAnswered(int answered) {
    CompletionStage<String> read = retries.send(this::request);
    time.advance(Duration.ofSeconds(11));
    assertThat(read).isNotDone();

    attempts.get(answered).complete("reply");
    time.advance(Duration.ofMinutes(1));

    assertThat(read).isCompletedWithValue("reply");
    assertThat(attempts).hasSize(3);
  }

  @Test
  void failedRequestIsNotRepeated() {
    CompletionStage<String> read = retries.send(this::request);

    attempts.get(0).completeExceptionally(new IOException("no leader"));
    time.advance(Duration.ofMinutes(1));

    assertThat(read).isCompletedExceptionally();
    assertThat(attempts).hasSize(1);
  }

  @Test
  void readFailsIfARepeatedAttemptThrows() {
    CompletionStage<String> read =
        retries.send(
            () -> {
              if (attempts.isEmpty()) {
                return request();
              }
              throw new OutOfMemoryError("unable to create native thread");
            });

    time.advance(Duration.ofSeconds(6));

    assertThat(read).isCompletedExceptionally();
  }
}
