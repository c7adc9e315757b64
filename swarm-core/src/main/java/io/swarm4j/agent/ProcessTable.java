package io.swarm4j.agent;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.io.OutputStream;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;

/**
 * The processes of a task, in the columns in which {@code ps} shows them.
 *
 * @param titles names of the columns
 * @param rows one for each process, with a value for each column
 */
public record ProcessTable(List<String> titles, List<List<String>> rows) {
  private static final List<String> USUAL = List.of("UID", "PID", "PPID", "TIME", "CMD");

  public ProcessTable {
    titles = List.copyOf(titles);
    rows = List.copyOf(rows);
  }

  /** One process of which no more is known than what it runs. */
  public static ProcessTable of(long pid, String command) {
    return new ProcessTable(USUAL, List.of(List.of("-", Long.toString(pid), "-", "-", command)));
  }

  /** A process of this machine, and all that it has started. */
  public static ProcessTable of(ProcessHandle root) {
    return new ProcessTable(
        USUAL, Stream.concat(Stream.of(root), root.descendants()).map(ProcessTable::row).toList());
  }

  private static List<String> row(ProcessHandle process) {
    ProcessHandle.Info info = process.info();
    return List.of(
        info.user().orElse("-"),
        Long.toString(process.pid()),
        process.parent().map(parent -> Long.toString(parent.pid())).orElse("-"),
        info.totalCpuDuration().map(ProcessTable::clock).orElse("-"),
        info.commandLine().orElse("-"));
  }

  private static String clock(Duration time) {
    return String.format(
        Locale.ROOT, "%02d:%02d:%02d", time.toHours(), time.toMinutesPart(), time.toSecondsPart());
  }

  /** Writes it as lines of columns between tabs. */
  void writeTo(OutputStream out) throws IOException {
    StringBuilder text = new StringBuilder(line(titles));
    rows.forEach(row -> text.append(line(row)));
    out.write(text.toString().getBytes(UTF_8));
    out.flush();
  }

  private static String line(List<String> cells) {
    return String.join("\t", cells.stream().map(cell -> cell.replaceAll("\\s", " ")).toList())
        + "\n";
  }

  /**
   * Reads what {@link ExecSpec#processes} brings: lines with tabs, or what {@code ps} prints, where
   * blanks lie between columns and the last one may hold some.
   */
  public static ProcessTable parse(String text) {
    List<List<String>> lines = new ArrayList<>();
    String blanks = text.lines().findFirst().orElse("").contains("\t") ? "\t" : "\\s+";
    text.lines()
        .filter(line -> !line.isBlank())
        .forEach(
            line -> {
              int columns = lines.isEmpty() ? 0 : lines.get(0).size();
              lines.add(Arrays.asList(line.strip().split(blanks, columns)));
            });
    return lines.isEmpty()
        ? new ProcessTable(USUAL, List.of())
        : new ProcessTable(lines.get(0), lines.subList(1, lines.size()));
  }
}
