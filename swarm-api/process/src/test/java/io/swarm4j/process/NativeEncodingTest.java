package io.swarm4j.process;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.swarm4j.agent.TaskFailure;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class NativeEncodingTest {
  private static final NativeEncoding ASCII = new NativeEncoding(US_ASCII);
  private static final List<String> COMMAND = List.of("echo", "grüezi");
  private static final Map<String, String> ENV = Map.of("PASSWORD", "sésame");

  @Test
  void aVariableThatWouldChangeIsRefusedByItsName() {
    assertThatThrownBy(() -> ASCII.requireEncodable(List.of("env"), ENV))
        .isInstanceOf(TaskFailure.class)
        .hasMessageContainingAll("variable PASSWORD", "US-ASCII", "LC_ALL=C.UTF-8")
        .hasMessageNotContaining("same");
  }

  @Test
  void anArgumentThatWouldChangeIsRefusedByItsPosition() {
    assertThatThrownBy(() -> ASCII.requireEncodable(COMMAND, Map.of()))
        .hasMessageContaining("word 2 of the command");
  }

  @Test
  void textThatTheCharsetCanEncodeIsAccepted() {
    assertThatCode(
            () -> {
              ASCII.requireEncodable(List.of("echo", "?"), Map.of("A", "b"));
              new NativeEncoding(UTF_8).requireEncodable(COMMAND, ENV);
            })
        .doesNotThrowAnyException();
  }
}
