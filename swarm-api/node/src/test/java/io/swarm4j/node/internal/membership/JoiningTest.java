package io.swarm4j.node.internal.membership;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.swarm4j.model.NotFoundException;
import io.swarm4j.model.UnavailableException;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(30)
class JoiningTest {

  @Test
  void aTaskThatIsInterruptedWaitsForNoAnswer() {
    Thread.currentThread().interrupt();

    assertThatThrownBy(() -> Joining.awaitForTask(new CompletableFuture<String>()))
        .isInstanceOf(UnavailableException.class)
        .hasMessageContaining("interrupted");
    assertThat(Thread.interrupted()).as("is still interrupted").isTrue();
  }

  @Test
  void aTaskGetsTheAnswerOrTheReasonThatThereIsNone() {
    assertThat(Joining.awaitForTask(CompletableFuture.completedFuture("10.0.0.7")))
        .isEqualTo("10.0.0.7");
    assertThatThrownBy(() ->
            Joining.awaitForTask(
                CompletableFuture.failedFuture(new NotFoundException("no such name"))))
        .isInstanceOf(NotFoundException.class);
  }
}
