package io.swarm4j;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.swarm4j.agent.ExecSpec;
import io.swarm4j.agent.ExecStreams;
import io.swarm4j.agent.internal.protocol.ToTask;
import io.swarm4j.model.ServiceSpec;
import io.swarm4j.model.UnavailableException;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.PipedInputStream;
import java.io.PipedOutputStream;
import java.io.SequenceInputStream;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Semaphore;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Checks that a call which was cut short does not look like a success, with tasks that are Java
 * code.
 */
@Timeout(120)
class CutShortTest {
  private static final Duration LIMIT = Duration.ofMinutes(1);

  private final CompletableFuture<Object> imported = new CompletableFuture<>();
  private final Semaphore release = new Semaphore(0);
  private final Swarm swarm =
      Swarm.builder()
          .network(false)
          .image(
              "db",
              task -> task.awaitStop(),
              image ->
                  image
                      .command(
                          "import",
                          (task, words, streams) -> {
                            try {
                              imported.complete(streams.stdin().readAllBytes().length);
                            } catch (IOException cutOff) {
                              imported.complete(cutOff);
                            }
                            return 0;
                          })
                      .command(
                          "head",
                          (task, words, streams) ->
                              streams.stdin().readNBytes(Integer.parseInt(words.getLast())).length
                                      == 0
                                  ? 0
                                  : 7)
                      .command(
                          "wait",
                          (task, words, streams) -> {
                            release.acquire();
                            return 0;
                          })
                      .command(
                          "resist",
                          (task, words, streams) -> {
                            release.acquireUninterruptibly();
                            return 0;
                          }))
          .start();

  @BeforeEach
  void deploy() {
    swarm.services().create(ServiceSpec.of("db", "db"));
    swarm.services().awaitConverged("db", LIMIT);
  }

  @AfterEach
  void close() {
    release.release(2);
    swarm.close();
  }

  private static ExecStreams withFailingInput(Exception failure) {
    InputStream failing =
        new InputStream() {
          @Override
          public int read() throws IOException {
            return read(new byte[1], 0, 1);
          }

          @Override
          public int read(byte[] into, int offset, int length) throws IOException {
            if (failure instanceof IOException checked) {
              throw checked;
            }
            throw (RuntimeException) failure;
          }
        };
    InputStream input =
        new SequenceInputStream(new ByteArrayInputStream(new byte[100_000]), failing);
    return new ExecStreams(input, OutputStream.nullOutputStream(), OutputStream.nullOutputStream());
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void aFailingInputFailsTheExecAndGivesTheCommandNoNormalEnd(boolean checked) {
    Exception failure = checked ? new IOException("broken") : new IllegalStateException("broken");

    assertThat(swarm.tasks().exec("db.1", List.of("import"), withFailingInput(failure)))
        .failsWithin(LIMIT)
        .withThrowableThat()
        .havingCause()
        .isInstanceOf(UnavailableException.class)
        .withCause(failure);
    assertThat(imported).succeedsWithin(LIMIT).isInstanceOf(IOException.class);
  }

  private CompletionStage<Integer> head(int count, ExecStreams streams) {
    return swarm.tasks().exec("db.1", List.of("head", Integer.toString(count)), streams);
  }

  private static ExecStreams from(InputStream input) {
    return new ExecStreams(input, OutputStream.nullOutputStream(), OutputStream.nullOutputStream());
  }

  private static ExecStreams zeros(int count) {
    return from(new ByteArrayInputStream(new byte[count]));
  }

  @ParameterizedTest
  @ValueSource(ints = {2, 5_000_000})
  void aCommandThatLeavesInputUnreadFailsUnlessThatIsAllowed(int size) {
    assertThat(head(size - 1, zeros(size)))
        .failsWithin(LIMIT)
        .withThrowableThat()
        .havingCause()
        .isInstanceOf(UnavailableException.class)
        .withMessageContainingAll("code 7", "allowingUnreadInput");
    assertThat(head(1, zeros(size).allowingUnreadInput())).succeedsWithin(LIMIT).isEqualTo(7);
    ExecSpec terminal = ExecSpec.of("head", "1").withTty(true);
    assertThat(swarm.tasks().exec("db.1", terminal, zeros(size)).exit()).succeedsWithin(LIMIT);
  }

  @ParameterizedTest
  @ValueSource(ints = {0, 1, (int) ToTask.FIRST_INPUT_CREDIT, 1_000_000})
  void aCommandThatReadsExactlyItsInputSucceeds(int size) {
    for (int attempt = 0; attempt < 20; attempt++) {
      assertThat(head(size, zeros(size))).succeedsWithin(LIMIT);
    }
  }

  @Test
  void aCommandThatEndsWhileItsInputIsStillOpenFails() throws IOException {
    try (PipedOutputStream producer = new PipedOutputStream()) {
      CompletionStage<Integer> exit = head(1, from(new PipedInputStream(producer)));
      producer.write(1);
      producer.flush();

      assertThat(exit)
          .failsWithin(LIMIT)
          .withThrowableThat()
          .withMessageContaining("before all its input was sent");
    }
  }

  @Test
  void aTimeoutSaysWhetherTheCommandHasStopped() {
    Duration brief = Duration.ofMillis(50);

    assertThatThrownBy(() -> swarm.tasks().exec("db.1", List.of("wait"), brief))
        .isInstanceOf(UnavailableException.class)
        .hasMessageContaining("has been stopped");
    assertThatThrownBy(() -> swarm.tasks().exec("db.1", List.of("resist"), brief))
        .isInstanceOf(UnavailableException.class)
        .hasMessageContaining("may still be running");
  }

  @Test
  void aWaitThatHasTimedOutIsFalseAsACondition() {
    swarm.services().create(ServiceSpec.of("nowhere", "db").withConstraint("node.hostname==none"));
    Convergence late = swarm.services().await("nowhere", Duration.ofMillis(1));
    Convergence inTime = swarm.services().await("db", LIMIT);

    assertThat(List.of(late.asBoolean(), inTime.asBoolean())).containsExactly(false, true);
    assertThat(new StackConvergence(Map.of("a", late, "b", inTime)).asBoolean()).isFalse();
    assertThat(new StackConvergence(Map.of("b", inTime)).asBoolean()).isTrue();
  }
}
