package io.swarm4j.agent.internal;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class LineSplitterTest {
  private final List<String> lines = new ArrayList<>();
  private final LineSplitter splitter =
      new LineSplitter(line -> lines.add(new String(line, StandardCharsets.UTF_8)));

  private void write(String text) {
    byte[] bytes = text.getBytes(StandardCharsets.UTF_8);
    for (int from = 0; from < bytes.length; from += 7919) {
      splitter.write(bytes, from, Math.min(7919, bytes.length - from));
    }
  }

  @Test
  void lineOfUpToOneMebibyteIsNotSplit() {
    String longest = "x".repeat(LineSplitter.LONGEST_LINE);

    write("first\n" + longest + "\n\nlast");
    splitter.close();

    assertThat(lines).containsExactly("first", longest, "", "last");
  }

  @Test
  void overlongLineIsSplitIntoMarkedPiecesAtCharacterBoundaries() {
    for (String character : List.of("x", "ä", "€", "𝄞")) {
      lines.clear();
      String line = "-" + character.repeat(LineSplitter.LONGEST_LINE);
      write(line + "\n");

      assertThat(lines).hasSizeGreaterThan(1);
      int last = lines.size() - 1;
      assertThat(lines.subList(0, last)).allMatch(piece -> piece.endsWith(LineSplitter.GOES_ON));
      StringBuilder whole = new StringBuilder();
      lines.subList(0, last).forEach(piece -> whole.append(piece, 0, piece.length() - 1));
      assertThat(whole.append(lines.get(last)).toString().equals(line)).as(character).isTrue();
    }
  }
}
