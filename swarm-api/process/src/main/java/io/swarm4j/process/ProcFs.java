package io.swarm4j.process;

import io.swarm4j.os.internal.MarkedProcesses;
import io.swarm4j.os.internal.ProcessStat;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.AccessDeniedException;
import java.nio.file.DirectoryIteratorException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Reads information about this machine's processes from {@code /proc}. On a system without {@code
 * /proc}, most methods return empty results.
 */
final class ProcFs {
  private static final Path PROC = Path.of("/proc");
  private static final String MARK = MarkedProcess.VARIABLE + "=";

  private static final Pattern RESIDENT_SET = Pattern.compile("Max resident set +(\\w+) +(\\w+)");

  /**
   * The bit mask of signals 32 and 33, which are left out when checking which signals a process
   * ignores. The C library reserves these two signals, and sets them to ignored in the processes
   * that it spawns.
   */
  private static final long LIBC_SIGNALS = 0x1_8000_0000L;

  private ProcFs() {}

  /**
   * Returns all processes of this machine.
   *
   * @throws IOException if this JVM lacks a file descriptor, so that the list would be incomplete
   */
  static List<MarkedProcess> processes() throws IOException {
    return all((pid, stat) ->
        new MarkedProcess(
            pid,
            stat.parent(),
            stat.session(),
            markIn(MarkedProcesses.readOrThrow(pid, "environ")),
            residentSetLimitIn(MarkedProcesses.readOrThrow(pid, "limits")).split(" ", 2)[0]));
  }

  /** Returns the CPU time that each process has used, or an empty list if that is unknown. */
  static List<Accounted> accounts() {
    try {
      return all((pid, stat) -> new Accounted(pid, stat.parent(), stat.session(), stat.cpuNanos()));
    } catch (IOException unknown) {
      return List.of();
    }
  }

  private interface ProcessReader<T> {
    T read(long pid, ProcessStat stat) throws IOException;
  }

  private static <T> List<T> all(ProcessReader<T> reader) throws IOException {
    List<T> found = new ArrayList<>();
    for (long pid : pids()) {
      Optional<ProcessStat> stat = living(MarkedProcesses.readOrThrow(pid, "stat"));
      if (stat.isPresent()) {
        found.add(reader.read(pid, stat.get()));
      }
    }
    return found;
  }

  private static List<Long> pids() throws IOException {
    try {
      return MarkedProcesses.allPids();
    } catch (IOException failure) {
      // Unlike File.list, a directory stream reports whether access to /proc is denied.
      try (var _ = Files.newDirectoryStream(PROC)) {
        throw failure;
      } catch (AccessDeniedException hidden) {
        return List.of();
      }
    }
  }

  /**
   * Returns a string that identifies when the process started, or an empty optional if the process
   * does not exist. The string distinguishes the process from any other process with the same pid,
   * even after a reboot.
   */
  static Optional<String> start(long pid) {
    Optional<ProcessStat> stat = living(read(PROC.resolve(pid + "/stat")));
    if (stat.isPresent()) {
      return Optional.of(
          read(PROC.resolve("sys/kernel/random/boot_id")).strip() + "/" + stat.get().startTicks());
    }
    return ProcessHandle.of(pid)
        .flatMap(handle -> handle.info().startInstant())
        .map(Object::toString);
  }

  /**
   * Returns the command line of a process with a NUL character after each argument, or an empty
   * string if the process has exited.
   */
  static String commandLine(long pid) {
    return read(PROC.resolve(pid + "/cmdline"));
  }

  /**
   * Returns the soft and hard limits of a process's resident set size, separated by a space, or an
   * empty string if they are unknown.
   */
  static String residentSetLimit(String pid) {
    return residentSetLimitIn(read(PROC.resolve(pid).resolve("limits")));
  }

  private static String residentSetLimitIn(String limits) {
    Matcher line = RESIDENT_SET.matcher(limits);
    return line.find() ? line.group(1) + " " + line.group(2) : "";
  }

  /**
   * Returns the states of a process's threads, with one letter per thread, as {@code ps} shows
   * them.
   */
  static String threadStates(long pid) {
    StringBuilder states = new StringBuilder();
    try (DirectoryStream<Path> threads = Files.newDirectoryStream(PROC.resolve(pid + "/task"))) {
      for (Path thread : threads) {
        ProcessStat.parse(read(thread.resolve("stat")))
            .map(ProcessStat::state)
            .ifPresent(states::append);
      }
    } catch (IOException | DirectoryIteratorException ended) {
      return "";
    }
    return states.toString();
  }

  /** Returns the inode numbers of the sockets that the given processes have open. */
  static Set<String> sockets(List<Long> pids) {
    Set<String> inodes = new HashSet<>();
    for (long pid : pids) {
      try (DirectoryStream<Path> links = Files.newDirectoryStream(PROC.resolve(pid + "/fd"))) {
        links.forEach(link -> socket(link).ifPresent(inodes::add));
      } catch (IOException | DirectoryIteratorException goneOrNotOurs) {
        // The process has exited or belongs to another user, so its sockets are unknown.
      }
    }
    return inodes;
  }

  private static Optional<String> socket(Path link) {
    try {
      String target = Files.readSymbolicLink(link).toString();
      return Optional.of(target.replaceAll("\\D", "")).filter(_ -> target.startsWith("socket:"));
    } catch (IOException closed) {
      return Optional.empty();
    }
  }

  /** Returns the resident memory of a process in bytes, or 0 if it is unknown. */
  static long residentBytes(long pid) {
    String kilobytes = status(Long.toString(pid), "VmRSS").replaceAll("\\D", "");
    return kilobytes.isEmpty() ? 0 : Long.parseLong(kilobytes) << 10;
  }

  /**
   * Returns whether this JVM ignores any signal, which its child processes would inherit. Returns
   * true if that cannot be determined.
   */
  static boolean ignoresSignals() {
    String mask = status("self", "SigIgn");
    return mask.isEmpty() || (Long.parseUnsignedLong(mask, 16) & ~LIBC_SIGNALS) != 0;
  }

  /**
   * Returns the value of the named field in {@code /proc/<pid>/status}, or an empty string if there
   * is no such field.
   */
  private static String status(String pid, String name) {
    String prefix = name + ":";
    return read(PROC.resolve(pid).resolve("status"))
        .lines()
        .filter(line -> line.startsWith(prefix))
        .map(line -> line.substring(prefix.length()).strip())
        .findFirst()
        .orElse("");
  }

  /** Parses the {@code stat} file of a process. The result is empty if the process has exited. */
  private static Optional<ProcessStat> living(String text) {
    return ProcessStat.parse(text).filter(stat -> !stat.hasExited());
  }

  private static String markIn(String environment) {
    for (String variable : environment.split("\0")) {
      if (variable.startsWith(MARK)) {
        return variable.substring(MARK.length());
      }
    }
    return "";
  }

  private static String read(Path file) {
    try {
      return new String(Files.readAllBytes(file), StandardCharsets.ISO_8859_1);
    } catch (IOException goneOrNotOurs) {
      return "";
    }
  }

  /**
   * A process of this machine, with the information that is needed to find out which task it
   * belongs to. A task's processes carry a marker that identifies the task, either in their
   * environment or encoded in a resource limit.
   *
   * @param session the id of the process's session
   * @param mark the marker in the process's environment; empty if it has none
   * @param limit the process's soft limit of the resident set size, which may encode the marker as
   *     {@link LimitMark} describes
   */
  record MarkedProcess(long pid, long parent, long session, String mark, String limit) {
    /** The environment variable that contains the task marker. Child processes inherit it. */
    static final String VARIABLE = "SWARM_TASK_MARK";

    /**
     * Returns a predicate that matches the processes of the task that {@code mark} identifies. A
     * process matches if it has the marker in its environment, or in a resource limit as described
     * in {@link LimitMark}.
     */
    static Predicate<MarkedProcess> carrying(String mark) {
      String limit = LimitMark.of(mark);
      return process -> process.mark().equals(mark) || process.limit().equals(limit);
    }
  }

  /** A process with the CPU time that it and its reaped children have used. */
  record Accounted(long pid, long parent, long session, long cpuNanos) {}
}
