package io.swarm4j.examples.bench;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.LocalDate;
import java.util.List;
import javax.xml.parsers.DocumentBuilderFactory;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.w3c.dom.Document;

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
  void theChartThatAPageShowsIsDrawnFromOldAndNewRows() throws Exception {
    Path page =
        Files.writeString(
            dir.resolve("performance.md"),
            """
            ![Ratios](images/ratios.svg)
            <!-- figures -->
            | old <size> | 320 MB | Docker 160 MB, ratio 2.0 | 2026-01-01 |
            | updates/s | 1.0 of etcd's | etcd 1,000/s | 2026-01-01 |
            <!-- end of figures -->
            """);
    var faster = new Measurement("updates/s", "of etcd's", new double[] {3}, true, 3, "etcd");

    FiguresPage.update(page, List.of(faster), LocalDate.EPOCH);

    Document chart =
        DocumentBuilderFactory.newInstance()
            .newDocumentBuilder()
            .parse(dir.resolve("images/ratios.svg").toFile());
    assertThat(chart.getDocumentElement().getTextContent())
        .containsSubsequence("old <size> (Docker)", "2.0×", "updates/s (etcd)", "3.0×");
  }

  @Test
  void aHigherRateButALowerTimeOrSizePutsSwarm4jAhead() {
    List<String> rows =
        List.of(
            "| updates/s | 4.0 of etcd's puts | etcd 5,900/s | 2026-01-01 |",
            "| latency | 0.50 of etcd's | etcd 1.8 ms | 2026-01-01 |",
            "| lb | 5,000 requests/s | nginx 10,000 requests/s, ratio 0.50 | 2026-01-01 |",
            "| queue | 700 jobs/s | db-scheduler 2,800 jobs/s, ratio 0.25 | 2026-01-01 |",
            "| memory | 640 MB | Docker 160 MB, ratio 4.0 | 2026-01-01 |",
            "| idle | 0.0 % of a core | Docker 0.50 % of a core, ratio 0.0 | 2026-01-01 |",
            "| start | 42 ms | SwarmKit 2,100 ms | 2026-01-01 |",
            "| alone | 42 ms | | 2026-01-01 |");

    assertThat(RatioChart.bars(rows))
        .containsExactly(
            new RatioChart.Bar("updates/s (etcd puts)", 4),
            new RatioChart.Bar("latency (etcd)", 2),
            new RatioChart.Bar("lb (nginx)", 0.5),
            new RatioChart.Bar("queue (db-scheduler)", 0.25),
            new RatioChart.Bar("memory (Docker)", 0.25));
  }

  @Test
  void theChartOmitsRowsWhoseManagersShareAJvm() {
    String row = "| commit in one JVM: updates/s | 3.6 of etcd's | etcd 5,500/s | 2026-01-01 |";

    assertThat(RatioChart.bars(List.of(row))).isEmpty();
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
