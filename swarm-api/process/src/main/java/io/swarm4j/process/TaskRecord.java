package io.swarm4j.process;

import io.swarm4j.os.internal.LocalFiles;
import java.io.IOException;
import java.io.Reader;
import java.io.StringWriter;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Properties;

/**
 * The state of a task that is stored on disk, so that a restarted runtime can find the processes
 * and control groups that a crash has left behind.
 *
 * @param pid the pid of the task's main process, or 0 if it has not started
 * @param start the start time of that process, which distinguishes it from a later process with the
 *     same pid
 * @param mark the marker that identifies the task's processes
 * @param cgroups the folders of the task's control groups
 */
record TaskRecord(long pid, String start, String mark, List<Path> cgroups) {
  private static final String FILE = "state";
  private static final String PID = "pid";
  private static final String START = "start";
  private static final String MARK = "mark";
  private static final String CGROUPS = "cgroups";
  private static final String SEPARATOR = ":";

  TaskRecord {
    cgroups = List.copyOf(cgroups);
  }

  /** Writes this record atomically to the task's folder. */
  void write(Path folder) throws IOException {
    Properties values = new Properties();
    values.setProperty(PID, Long.toString(pid));
    values.setProperty(START, start);
    values.setProperty(MARK, mark);
    values.setProperty(
        CGROUPS, String.join(SEPARATOR, cgroups.stream().map(Path::toString).toList()));
    StringWriter text = new StringWriter();
    values.store(text, null);
    LocalFiles.replace(folder.resolve(FILE), text.toString().getBytes(StandardCharsets.UTF_8));
  }

  /**
   * Reads the record from a task's folder. Returns an empty record if the file is missing or
   * unreadable.
   */
  static TaskRecord read(Path folder) {
    Properties values = new Properties();
    try (Reader text = Files.newBufferedReader(folder.resolve(FILE), StandardCharsets.UTF_8)) {
      values.load(text);
      return new TaskRecord(
          Long.parseLong(values.getProperty(PID, "0")),
          values.getProperty(START, ""),
          values.getProperty(MARK, ""),
          values.getProperty(CGROUPS, "").isEmpty()
              ? List.of()
              : List.of(values.getProperty(CGROUPS).split(SEPARATOR)).stream()
                  .map(Path::of)
                  .toList());
    } catch (IOException | IllegalArgumentException unusable) {
      return new TaskRecord(0, "", "", List.of());
    }
  }

  /**
   * Returns whether the task's main process is still running. An unrelated process that has reused
   * its pid does not count.
   */
  boolean isAlive() {
    return pid > 0 && !start.isEmpty() && ProcFs.start(pid).filter(start::equals).isPresent();
  }
}
