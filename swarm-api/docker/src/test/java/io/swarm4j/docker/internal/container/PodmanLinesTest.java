package io.swarm4j.docker.internal.container;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayOutputStream;
import org.junit.jupiter.api.Test;

class PodmanLinesTest {
  private static final String AT = "2026-11-26T09:24:16.829459969Z ";
  private static final String LATER = "2026-11-26T10:24:17.000000000+01:00 ";

  private static String joined(String log) {
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    PodmanLines lines = new PodmanLines(out::writeBytes);
    for (byte each : log.getBytes(UTF_8)) {
      lines.add(new byte[] {each});
    }
    lines.flush();
    return out.toString(UTF_8);
  }

  @Test
  void aLineKeepsTheTimeOfItsFirstPieceAlone() {
    assertThat(joined(AT + "ä" + AT + "$1" + LATER + "c\n" + LATER + "next" + LATER + " end"))
        .isEqualTo(AT + "ä$1c\n" + LATER + "next end");
  }

  @Test
  void timesThatTheProgramHasWrittenStay() {
    String log =
        LATER + AT + "expires " + AT.replace("2026", "2027") + AT.replace("-11", "-13") + "\n";

    assertThat(joined(log)).isEqualTo(log);
  }
}
