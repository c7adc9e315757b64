package io.swarm4j.docker.internal.container;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class LogPiecesTest {
  private static final String AT = "2026-11-26T09:24:16.829459969Z ";

  private final List<String> lines = new ArrayList<>();
  private final LogPieces pieces =
      new LogPieces((at, bytes) -> lines.add(at + "|" + new String(bytes, UTF_8)));

  private static String line(String text) {
    return AT.strip() + "|" + text;
  }

  @Test
  void linesAreTheSameWhereverTheyAreCut() {
    byte[] log = (AT + "one two\n" + AT + "\n" + AT + AT + "three\n").getBytes(UTF_8);
    for (int size = 1; size <= log.length; size++) {
      lines.clear();
      for (int from = 0; from < log.length; from += size) {
        pieces.add(Arrays.copyOfRange(log, from, Math.min(log.length, from + size)));
      }
      assertThat(lines)
          .as("pieces of %d bytes", size)
          .containsExactly(line("one two"), line(""), line(AT + "three"));
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"\n", ""}) // The log driver "local" omits the newline.
  void aLineThatTheEngineKeepsInPiecesIsOneAgain(String end) {
    String piece = "x".repeat(16 * 1024);
    String later = AT.replace("16.8", "17.8");
    String log1 = AT + piece + later + piece + later + "rest" + end;
    String log2 = AT + piece + later + end + AT + "next\n";
    byte[] log = (log1 + log2).getBytes(UTF_8);
    for (int from = 0; from < log.length; from += 1000) {
      pieces.add(Arrays.copyOfRange(log, from, Math.min(log.length, from + 1000)));
    }
    assertThat(lines).containsExactly(line(piece + piece + "rest"), line(piece), line("next"));
  }

  @Test
  void theEndOfALongLineIsOnlyTakenForOneWhereItMayBe() {
    String piece = "x".repeat(16 * 1024);
    pieces.add((AT + "short").getBytes(UTF_8));
    assertThat(pieces.mayBeAtLineEnd()).isFalse();
    pieces.add(("\n" + AT + piece).getBytes(UTF_8));
    assertThat(pieces.mayBeAtLineEnd()).isFalse();
    pieces.add((AT + "rest").getBytes(UTF_8));
    assertThat(pieces.mayBeAtLineEnd()).isTrue();

    pieces.finish();
    assertThat(pieces.mayBeAtLineEnd()).isFalse();
    pieces.add((AT + "next\n").getBytes(UTF_8));

    assertThat(lines).containsExactly(line("short"), line(piece + "rest"), line("next"));
  }

  @Test
  void linesWithoutATimestampOrALineEndAreNotLost() {
    pieces.add((AT + "one\nno time\nbare\n" + AT + "end").getBytes(UTF_8));
    assertThat(lines).containsExactly(line("one"), line("no time"), line("bare"));
    pieces.finish();
    pieces.finish();
    assertThat(lines).containsExactly(line("one"), line("no time"), line("bare"), line("end"));
  }
}
