package io.swarm4j.agent;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;

/**
 * The processes of a task, as a table like the output of {@code ps}.
 *
 * @param titles the names of the columns
 * @param rows one row for each process, with a value for each column
 * @since 0.2.0
 */
public record ProcessTable(List<String> titles, List<List<String>> rows) {
  private static final List<String> USUAL = List.of("UID", "PID", "PPID", "TIME", "CMD");

  public ProcessTable {
    titles = List.copyOf(titles);
    rows = List.copyOf(rows);
  }

  /** Returns a table with a single process, of which only the id and the command are known. */
  public static ProcessTable of(long pid, String command) {
    return new ProcessTable(USUAL, List.of(List.of("-", Long.toString(pid), "-", "-", command)));
  }

  /** Returns a table with a process on this machine and all of its descendants. */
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

  /**
   * Parses the process list of a task, which is the output of an exec request that sets {@link
   * ExecSpec#processes}.
   *
   * <p>The columns may be separated by tabs, or by spaces as in the output of {@code ps}. In the
   * latter format, the last column may contain spaces.
   */
  public static ProcessTable parse(String text) {
    List<List<String>> lines = new ArrayList<>();
    String blanks = text.lines().findFirst().orElse("").contains("\t") ? "\t" : "\\s+";
    text.lines()
        .filter(line -> !line.isBlank())
        .forEach(line -> {
          int columns = lines.isEmpty() ? 0 : lines.getFirst().size();
          lines.add(Arrays.asList(line.strip().split(blanks, columns)));
        });
    return lines.isEmpty()
        ? new ProcessTable(USUAL, List.of())
        : new ProcessTable(lines.getFirst(), lines.subList(1, lines.size()));
  }
}
