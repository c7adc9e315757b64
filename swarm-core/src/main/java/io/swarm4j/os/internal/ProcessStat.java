package io.swarm4j.os.internal;

import java.util.Optional;
import java.util.stream.IntStream;

/** The fields of Linux's {@code /proc/PID/stat}, or of the same file of a thread. */
public final class ProcessStat {
  // The kernel reports times in ticks of USER_HZ, which is 100 per second.
  private static final long NANOS_PER_TICK = 10_000_000;
  private static final int PARENT = 1;
  private static final int SESSION = 3;
  private static final int FIRST_CPU_TIME = 11;
  private static final int LAST_CPU_TIME = 14;
  private static final int THREADS = 17;
  private static final int START = 19;

  /** The fields that follow the command name, beginning with the state. */
  private final String[] fields;

  private ProcessStat(String[] fields) {
    this.fields = fields;
  }

  /** Reads the file of a process. The result is empty if it cannot be read. This method blocks. */
  public static Optional<ProcessStat> of(long pid) {
    return parse(MarkedProcesses.read(pid, "stat"));
  }

  /** Parses the content of the file. The result is empty if the text is empty or incomplete. */
  public static Optional<ProcessStat> parse(String text) {
    // The command name may contain any character, including parentheses.
    String[] fields = text.substring(text.lastIndexOf(')') + 1).strip().split(" ", -1);
    return fields.length > START ? Optional.of(new ProcessStat(fields)) : Optional.empty();
  }

  /** Returns the state as the letter that {@code ps} shows. */
  public String state() {
    return fields[0];
  }

  /**
   * Checks whether the process only waits for its parent. The state of a zombie describes only the
   * main thread, so a process with other threads has not exited.
   */
  public boolean hasExited() {
    return (state().equals("Z") || state().equals("X")) && number(THREADS) <= 1;
  }

  public long parent() {
    return number(PARENT);
  }

  public long session() {
    return number(SESSION);
  }

  /** Returns the user and system time of the process and of its reaped children. */
  public long cpuNanos() {
    return NANOS_PER_TICK
        * IntStream.rangeClosed(FIRST_CPU_TIME, LAST_CPU_TIME).mapToLong(this::number).sum();
  }

  /** Returns the start time of the process, in ticks since the machine's boot. */
  public String startTicks() {
    return fields[START];
  }

  private long number(int field) {
    return Long.parseLong(fields[field]);
  }
}
