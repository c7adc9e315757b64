package io.swarm4j.time.internal;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.io.InterruptedIOException;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@DisabledOnOs(OS.WINDOWS)
@Timeout(value = 60, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class SubprocessTest {
  private static final Duration SHORT = Duration.ofMillis(100);
  private static final Duration LONG = Duration.ofMinutes(5);
  private static final String MORE_THAN_A_PIPE_HOLDS = "x".repeat(1 << 20);

  private static ProcessBuilder shell(String script) {
    return new ProcessBuilder("sh", "-c", script);
  }

  @Test
  void aCommandMayAnswerWhileItStillReads() throws IOException {
    assertThat(Subprocess.run(shell("cat; exit 3"), MORE_THAN_A_PIPE_HOLDS, LONG))
        .isEqualTo(new Subprocess.Result(3, MORE_THAN_A_PIPE_HOLDS));
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "exec sleep 120",
        "cat > /dev/null; exec sleep 120",
        "exec sleep 120 >&- <&-",
        "while echo more; do :; done"
      })
  void theDeadlineHoldsWhateverACommandDoesWithItsPipes(String script) throws IOException {
    assertThatThrownBy(() -> Subprocess.run(shell(script), MORE_THAN_A_PIPE_HOLDS, SHORT))
        .isInstanceOf(InterruptedIOException.class)
        .hasMessageContainingAll(script, "within 100 ms");
    try (Subprocess interactive = Subprocess.start(shell(script))) {
      assertThatThrownBy(() -> interactive.ask(MORE_THAN_A_PIPE_HOLDS, "done", SHORT))
          .isInstanceOf(InterruptedIOException.class);
    }
  }

  @Test
  void aChildThatKeepsThePipesOpenIsNotWaitedFor() throws IOException {
    Subprocess.Result result =
        Subprocess.run(shell("exec 3<&0; sleep 120 <&3 & echo $!"), MORE_THAN_A_PIPE_HOLDS, LONG);

    assertThat(ProcessHandle.of(Long.parseLong(result.output().strip())))
        .hasValueSatisfying(child -> assertThat(child.destroyForcibly()).isTrue());
  }

  @Test
  void anInteractiveCommandAnswersUntilItEnds() throws IOException {
    try (Subprocess twice = Subprocess.start(shell("read a; echo $a.; read b; echo bye; exit 2"))) {
      assertThat(twice.ask("one\n", ".", LONG)).isEqualTo("one.\n");
      assertThatThrownBy(() -> twice.ask("two\n", ".", LONG))
          .hasMessageEndingWith("ended with 2: bye");
    }
  }
}
