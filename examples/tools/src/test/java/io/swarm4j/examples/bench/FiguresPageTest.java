package io.swarm4j.examples.bench;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.LocalDate;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class FiguresPageTest {
  @TempDir Path dir;

  private static final List<Measurement> FIGURES =
      List.of(
          new Measurement("again", "ms", new double[] {3, 1, 2.345}, false, 4, "etcd 5 ms"),
          new Measurement("new", "tasks/s", new double[] {3_289_902.6}, true, 100, ""));

  @Test
  void aRunReplacesTheRowsThatThePageHasAndKeepsTheRest() throws IOException {
    Path page = dir.resolve("performance.md");
    Files.writeString(
        page,
        """
        # Performance
        <!-- figures -->
        | figure | Swarm4J | peer | measured |
        | --- | --- | --- | --- |
        | old | 1.0 ms | | 2026-01-01 |
        | again | 7.0 ms | etcd 9 ms | 2026-01-01 |
        <!-- end of figures -->
        The rest.
        """);

    FiguresPage.update(page, FIGURES, LocalDate.of(2026, 2, 3));

    assertThat(page)
        .hasContent(
            """
            # Performance
            <!-- figures -->
            | figure | Swarm4J | peer | measured |
            | --- | --- | --- | --- |
            | old | 1.0 ms | | 2026-01-01 |
            | again | 2.3 ms | etcd 5 ms | 2026-02-03 |
            <!-- end of figures -->
            The rest.
            """);
  }

  @Test
  void anEmptyTableGetsAllFiguresRounded() throws IOException {
    Path page =
        Files.writeString(dir.resolve("all.md"), "<!-- figures -->\n<!-- end of figures -->\n");

    FiguresPage.update(page, FIGURES, LocalDate.of(2026, 2, 3));

    assertThat(page).content().contains("| again | 2.3 ms |", "| new | 3,300,000 tasks/s |");
  }

  @Test
  void aPageWithoutATableIsRefusedAndLeftAsItIs() throws IOException {
    Path page = Files.writeString(dir.resolve("other.md"), "text\n");

    assertThatThrownBy(() -> FiguresPage.update(page, List.of(), LocalDate.EPOCH))
        .isInstanceOf(IllegalArgumentException.class)
        .hasMessageContaining("has no table of figures");
    assertThat(page).hasContent("text\n");
  }
}
