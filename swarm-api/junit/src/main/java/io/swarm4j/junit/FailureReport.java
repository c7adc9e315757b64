package io.swarm4j.junit;

import io.swarm4j.Faults;
import io.swarm4j.HistoryEntry;
import io.swarm4j.Swarm;
import io.swarm4j.model.Node;
import io.swarm4j.model.internal.Printable;
import io.swarm4j.store.View;
import io.swarm4j.stream.LogEntry;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;

/**
 * A report of what happened in the real (not simulated) swarm of a failed test. All times in the
 * report are relative to the start of the test.
 */
final class FailureReport {
  private static final int SHOWN_HISTORY = 30;
  private static final int SHOWN_LINES = 10;
  private static final int SHOWN_WIDTH = 300;

  private final Instant start;
  private final Instant failed;
  private final List<Faults.Event> faults;
  private final List<HistoryEntry> history;
  private final List<String> state = new ArrayList<>();

  private record Line(Instant at, String text) {}

  /** Captures the current state and history of the swarm. */
  FailureReport(Swarm swarm, Instant start, List<Faults.Event> faults, List<?> warnings) {
    this.start = start;
    this.failed = swarm.time().now();
    this.faults = faults;
    this.history = swarm.knownHistory().during(Instant.EPOCH, failed);
    View view = swarm.knownView();
    view.services().stream()
        .map(service -> swarm.services().explain(service, view).toString())
        .sorted()
        .forEach(account -> state.addAll(account.lines().toList()));
    view.nodes().stream().map(FailureReport::describe).sorted().forEach(state::add);
    warnings.forEach(warning -> state.add("warning: " + warning));
  }

  private static String describe(Node node) {
    String state = node.status().state().name().toLowerCase(Locale.ROOT);
    String message = node.status().message();
    return "node "
        + node.hostname()
        + ": "
        + state
        + (node.manager() != null && node.manager().leader() ? ", leader" : "")
        + (message.isEmpty() ? "" : " (" + message + ")");
  }

  /** Returns the short form of the report, which is attached to the test's exception. */
  String summary(List<List<LogEntry>> logs) {
    StringBuilder text = new StringBuilder("the swarm when the test failed, ");
    text.append(time(failed).strip()).append(" after its start");
    section(text, "faults", format(faultLines().filter(line -> !line.at().isBefore(start))));
    section(text, "history", last(SHOWN_HISTORY, format(historyLines())));
    section(text, "explain", state);
    for (List<LogEntry> lines : logs) {
      LogEntry.Origin task = lines.getFirst().origin();
      section(
          text,
          "last lines of " + task.name() + " on " + task.hostname() + " (" + task.task() + ")",
          last(SHOWN_LINES, output(lines)).stream().map(FailureReport::shorten).toList());
    }
    return text.toString();
  }

  /**
   * Writes the full report to a directory, as a timeline, the status explanations and one log file
   * for each task.
   */
  void write(Path folder, Throwable failure, List<List<LogEntry>> logs) throws IOException {
    Path ofTasks = Files.createDirectories(folder.resolve("logs"));
    Stream<Line> end = Stream.of(new Line(failed, "FAILED: " + failure));
    Stream<Line> injected = faultLines().map(line -> new Line(line.at(), "FAULT " + line.text()));
    Files.write(
        folder.resolve("timeline.txt"),
        format(
            Stream.concat(Stream.concat(injected, historyLines()), end)
                .sorted(Comparator.comparing(Line::at))));
    Files.write(folder.resolve("explain.txt"), state);
    for (List<LogEntry> lines : logs) {
      LogEntry.Origin task = lines.getFirst().origin();
      Files.write(ofTasks.resolve(task.name() + "." + task.task() + ".log"), output(lines));
    }
  }

  private Stream<Line> faultLines() {
    return faults.stream().map(event -> new Line(event.at(), event.text()));
  }

  private Stream<Line> historyLines() {
    return history.stream().map(entry -> new Line(entry.at(), entry.toString()));
  }

  private List<String> output(List<LogEntry> lines) {
    return format(lines.stream().map(entry -> new Line(entry.at(), entry.text().stripTrailing())));
  }

  private List<String> format(Stream<Line> lines) {
    return lines
        .map(line -> time(line.at()) + "  " + Printable.line(line.text().replace("\t", "    ")))
        .toList();
  }

  private String time(Instant at) {
    return String.format(Locale.ROOT, "%8.3f s", Duration.between(start, at).toMillis() / 1000.0);
  }

  private static String shorten(String line) {
    return line.length() <= SHOWN_WIDTH ? line : line.substring(0, SHOWN_WIDTH) + "...";
  }

  private static List<String> last(int count, List<String> lines) {
    return lines.subList(Math.max(0, lines.size() - count), lines.size());
  }

  private static void section(StringBuilder text, String title, List<String> lines) {
    if (!lines.isEmpty()) {
      text.append("\n  ").append(title).append(':');
      lines.forEach(line -> text.append("\n    ").append(line));
    }
  }
}
