package io.swarm4j.examples.bench;

import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Draws the rows of a {@link FiguresPage} that have a ratio to a peer as an SVG bar chart.
 *
 * <p>A bar points to the right if Swarm4J is ahead, whether the row is a rate, a time or a size.
 * The scale is logarithmic, so that twice as good and twice as bad have bars of equal length. The
 * chart is drawn from the table and not from the latest run, because a run may update only some
 * rows.
 */
final class RatioChart {
  /**
   * Marks the name of a row whose managers share a JVM. The chart omits such a row, because the
   * peer runs as separate processes.
   */
  static final String IN_ONE_JVM = "in one JVM";

  /** Matches a result that is itself a ratio, such as {@code 2.9 of etcd's puts}. */
  private static final Pattern RATIO_AS_RESULT = Pattern.compile("([\\d.]+) of (\\w+)'s(.*)");

  /** Matches a peer's result that ends with a ratio, such as {@code Docker 160 MB, ratio 2.0}. */
  private static final Pattern RATIO_OF_PEER = Pattern.compile("([\\w-]+) .*, ratio ([\\d.]+)");

  private static final int WIDTH = 900;
  private static final int LABEL_END = 450;
  private static final int LEVEL_X = 680;
  private static final int LONGEST_BAR = 170;
  private static final int TOP = 56;
  private static final int ROW_HEIGHT = 24;

  private RatioChart() {}

  /**
   * One bar of the chart.
   *
   * @param lead how many times better Swarm4J is than the peer; below 1 if Swarm4J is behind
   */
  record Bar(String label, double lead) {}

  /** Returns the bars for those rows of the Markdown table that have a ratio. */
  static List<Bar> bars(Collection<String> rows) {
    return rows.stream().flatMap(row -> bar(row.split("\\|", -1)).stream()).toList();
  }

  private static Optional<Bar> bar(String[] cells) {
    String name = cells[1].strip();
    if (name.contains(IN_ONE_JVM)) {
      return Optional.empty();
    }
    boolean isRate = name.contains("/s") || cells[2].contains("/s");
    Matcher result = RATIO_AS_RESULT.matcher(cells[2].strip());
    Matcher peer = RATIO_OF_PEER.matcher(cells[3].strip());
    if (result.matches()) {
      return bar(name, result.group(2) + result.group(3), result.group(1), isRate);
    }
    return peer.matches() ? bar(name, peer.group(1), peer.group(2), isRate) : Optional.empty();
  }

  private static Optional<Bar> bar(String name, String peer, String ratioText, boolean isRate) {
    double ratio = Double.parseDouble(ratioText);
    // Omits a ratio of zero, which a logarithmic scale cannot show.
    return ratio == 0
        ? Optional.empty()
        : Optional.of(new Bar(name + " (" + peer + ")", isRate ? ratio : 1 / ratio));
  }

  /** Returns the lines of the SVG file. */
  static List<String> svg(List<Bar> bars) {
    int bottom = TOP + bars.size() * ROW_HEIGHT;
    double longest =
        bars.stream().mapToDouble(bar -> Math.abs(Math.log(bar.lead))).reduce(1, Math::max);
    List<String> lines = new ArrayList<>();
    lines.add(
        String.format(
            Locale.ROOT,
            "<svg xmlns=\"http://www.w3.org/2000/svg\" viewBox=\"0 0 %d %d\" width=\"%d\""
                + " font-family=\"sans-serif\" font-size=\"13\" fill=\"#222\">",
            WIDTH,
            bottom + ROW_HEIGHT / 2,
            WIDTH));
    lines.add("<rect width=\"100%\" height=\"100%\" fill=\"#fff\"/>");
    lines.add(
        text(12, 22, "start", "Swarm4J beside each peer, as a factor on a logarithmic scale"));
    lines.add(text(LEVEL_X - 8, TOP - 10, "end", "Swarm4J is behind"));
    lines.add(text(LEVEL_X + 8, TOP - 10, "start", "Swarm4J is ahead"));
    for (int i = 0; i < bars.size(); i++) {
      Bar bar = bars.get(i);
      int y = TOP + i * ROW_HEIGHT;
      int length = (int) Math.round(Math.abs(Math.log(bar.lead)) / longest * LONGEST_BAR);
      boolean ahead = bar.lead >= 1;
      String factor = String.format(Locale.ROOT, "%.1f×", ahead ? bar.lead : 1 / bar.lead);
      lines.add(text(LABEL_END, y + 16, "end", bar.label));
      lines.add(rectangle(ahead ? LEVEL_X : LEVEL_X - length, y + 4, length, 16, color(ahead)));
      lines.add(
          ahead
              ? text(LEVEL_X + length + 6, y + 16, "start", factor)
              : text(LEVEL_X - length - 6, y + 16, "end", factor));
    }
    lines.add(rectangle(LEVEL_X, TOP - ROW_HEIGHT, 1, bottom - TOP + ROW_HEIGHT, "#222"));
    lines.add("</svg>");
    return lines;
  }

  private static String color(boolean ahead) {
    return ahead ? "#2171b5" : "#d95f0e";
  }

  private static String rectangle(int x, int y, int width, int height, String color) {
    return String.format(
        Locale.ROOT,
        "<rect x=\"%d\" y=\"%d\" width=\"%d\" height=\"%d\" fill=\"%s\"/>",
        x,
        y,
        width,
        height,
        color);
  }

  private static String text(int x, int y, String anchor, String text) {
    return String.format(
        Locale.ROOT,
        "<text x=\"%d\" y=\"%d\" text-anchor=\"%s\">%s</text>",
        x,
        y,
        anchor,
        text.replace("&", "&amp;").replace("<", "&lt;"));
  }
}
