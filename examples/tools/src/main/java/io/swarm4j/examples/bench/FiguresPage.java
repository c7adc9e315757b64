package io.swarm4j.examples.bench;

import com.sun.management.OperatingSystemMXBean;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.LocalDate;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Updates the table of benchmark results in a Markdown page. Each row shows Swarm4J's rounded
 * result, the result of a comparable program, and the date of the measurement.
 *
 * <p>An update only refreshes the rows that the table already has, so the page decides which
 * results appear. Rows are added only if the table is empty. If the page shows an image with the
 * file name {@code ratios.svg}, that file is redrawn as a {@link RatioChart} of the table.
 */
final class FiguresPage {
  private static final String BEGIN = "<!-- figures -->";
  private static final String END = "<!-- end of figures -->";
  private static final Pattern CHART = Pattern.compile("!\\[.*]\\(((?:[^()]*/)?ratios\\.svg)\\)");
  private static final List<String> HEAD =
      List.of("| figure | Swarm4J | peer | measured |", "| --- | --- | --- | --- |");

  private FiguresPage() {}

  /**
   * Writes benchmark results into the table of a page.
   *
   * @throws IllegalArgumentException if the page lacks the comments that mark the table
   */
  static void update(Path page, List<Measurement> figures, LocalDate day) throws IOException {
    List<String> lines = Files.readAllLines(page);
    int begin = lines.indexOf(BEGIN);
    int end = lines.indexOf(END);
    if (begin < 0 || end < begin) {
      throw new IllegalArgumentException(
          page
              + " has no table of figures; mark its position with the lines "
              + BEGIN
              + " and "
              + END);
    }
    Map<String, String> rows = new LinkedHashMap<>();
    for (String line : lines.subList(begin + 1, end)) {
      if (line.startsWith("| ") && !line.startsWith("| figure |") && !line.startsWith("| --- |")) {
        String[] cells = line.split("\\|", 4);
        rows.put(cells[1].strip() + cells[2].strip().replaceFirst("^\\S+", ""), line);
      }
    }
    boolean all = rows.isEmpty();
    for (Measurement figure : figures) {
      String key = figure.name() + " " + figure.unit();
      if (all || rows.containsKey(key)) {
        rows.put(key, row(figure, day));
      }
    }
    List<String> written = new ArrayList<>(lines.subList(0, begin + 1));
    written.addAll(HEAD);
    written.addAll(rows.values());
    written.addAll(lines.subList(end, lines.size()));
    Files.write(page, written);
    Matcher link = CHART.matcher(String.join("\n", lines));
    if (link.find()) {
      Path chart = page.toAbsolutePath().resolveSibling(link.group(1));
      Files.createDirectories(chart.getParent());
      Files.write(chart, RatioChart.svg(RatioChart.bars(rows.values())));
    }
  }

  private static String row(Measurement figure, LocalDate day) {
    return String.join(
        " | ",
        "| " + figure.name(),
        Measurement.rounded(figure.median()) + " " + figure.unit(),
        figure.peer(),
        day + " |");
  }

  /**
   * Returns a one-line description of this machine's CPUs, memory, operating system and Java
   * version.
   */
  static String machine() throws IOException {
    OperatingSystemMXBean system =
        (OperatingSystemMXBean) ManagementFactory.getOperatingSystemMXBean();
    return String.format(
        Locale.ROOT,
        "%d CPUs%s, %.0f GiB of memory, %s %s, Java %s",
        system.getAvailableProcessors(),
        processor(),
        system.getTotalMemorySize() / (double) (1L << 30),
        system.getName(),
        system.getVersion().replaceFirst("-.*", ""),
        Runtime.version().feature());
  }

  private static String processor() throws IOException {
    Path info = Path.of("/proc/cpuinfo");
    if (!Files.isReadable(info)) {
      return "";
    }
    try (Stream<String> lines = Files.lines(info)) {
      return lines
          .filter(line -> line.startsWith("model name"))
          .findFirst()
          .map(line -> " (" + line.substring(line.indexOf(':') + 1).strip() + ")")
          .orElse("");
    }
  }
}
