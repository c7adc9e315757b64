package io.swarm4j.process;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.DirectoryIteratorException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiFunction;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** What {@code /proc} tells of the processes of this machine; nothing where there is none. */
final class ProcFs {
  private static final Path PROC = Path.of("/proc");
  private static final String MARK = MarkedProcess.VARIABLE + "=";
  private static final long NANOS_PER_TICK = 10_000_000; // USER_HZ is 100
  private static final Pattern RESIDENT_SET = Pattern.compile("Max resident set +(\\w+) +(\\w+)");
  private static final int PARENT = 1;
  private static final int SESSION = 3;

  /** User and system time of the process, then of the children that it has reaped. */
  private static final List<Integer> CPU_TICKS = List.of(11, 12, 13, 14);

  private static final int THREADS = 17;
  private static final int START_TICKS = 19;

  /** Signals 32 and 33, which belong to the C library; it has what it starts ignore them. */
  private static final long OF_LIBC = 0x1_8000_0000L;

  private ProcFs() {}

  /**
   * All processes.
   *
   * @param marks whether their marks are wanted, which takes longer
   */
  static List<MarkedProcess> processes(boolean marks) {
    return all(
        (pid, fields) ->
            new MarkedProcess(
                pid,
                Long.parseLong(fields[PARENT]),
                Long.parseLong(fields[SESSION]),
                marks ? mark(pid) : "",
                marks ? residentSetLimit("" + pid).split(" ", 2)[0] : ""));
  }

  /** The CPU time of all processes. */
  static List<Accounted> accounts() {
    return all(
        (pid, fields) ->
            new Accounted(
                pid,
                Long.parseLong(fields[PARENT]),
                Long.parseLong(fields[SESSION]),
                NANOS_PER_TICK
                    * CPU_TICKS.stream().mapToLong(at -> Long.parseLong(fields[at])).sum()));
  }

  private static <T> List<T> all(BiFunction<Long, String[], T> reader) {
    List<T> found = new ArrayList<>();
    try (DirectoryStream<Path> each = Files.newDirectoryStream(PROC, "[0-9]*")) {
      for (Path entry : each) {
        long pid = Long.parseLong(entry.getFileName().toString());
        stat(pid).ifPresent(fields -> found.add(reader.apply(pid, fields)));
      }
    } catch (IOException notLinux) {
      return List.of();
    }
    return found;
  }

  /** When a process started, in a form that no other process with its number ever has. */
  static Optional<String> start(long pid) {
    Optional<String[]> stat = stat(pid);
    if (stat.isPresent()) {
      return Optional.of(
          read(PROC.resolve("sys/kernel/random/boot_id")).strip() + "/" + stat.get()[START_TICKS]);
    }
    return ProcessHandle.of(pid)
        .flatMap(handle -> handle.info().startInstant())
        .map(Object::toString);
  }

  /** The words of a process's command line, each with a zero after it; empty if it has ended. */
  static String commandLine(long pid) {
    return read(PROC.resolve(pid + "/cmdline"));
  }

  /** The soft and the hard limit of a process's resident set; empty if they are unknown. */
  static String residentSetLimit(String pid) {
    Matcher line = RESIDENT_SET.matcher(read(PROC.resolve(pid).resolve("limits")));
    return line.find() ? line.group(1) + " " + line.group(2) : "";
  }

  /** The state of each thread of a process, a letter each as {@code ps} has it. */
  static String threadStates(long pid) {
    StringBuilder states = new StringBuilder();
    try (DirectoryStream<Path> threads = Files.newDirectoryStream(PROC.resolve(pid + "/task"))) {
      for (Path thread : threads) {
        String text = read(thread.resolve("stat"));
        int name = text.lastIndexOf(") ");
        states.append(name < 0 ? "" : text.substring(name + 2, name + 3));
      }
    } catch (IOException | DirectoryIteratorException ended) {
      return "";
    }
    return states.toString();
  }

  /** The inodes of the sockets that processes have open. */
  static Set<String> sockets(List<Long> pids) {
    Set<String> inodes = new HashSet<>();
    for (long pid : pids) {
      try (DirectoryStream<Path> links = Files.newDirectoryStream(PROC.resolve(pid + "/fd"))) {
        links.forEach(link -> socket(link).ifPresent(inodes::add));
      } catch (IOException | DirectoryIteratorException goneOrNotOurs) {
        // it has none, as far as can be known
      }
    }
    return inodes;
  }

  private static Optional<String> socket(Path link) {
    try {
      String target = Files.readSymbolicLink(link).toString();
      return Optional.of(target.replaceAll("\\D", "")).filter(any -> target.startsWith("socket:"));
    } catch (IOException closed) {
      return Optional.empty();
    }
  }

  /** Memory in use by a process, in bytes. */
  static long residentBytes(long pid) {
    String kilobytes = status(Long.toString(pid), "VmRSS").replaceAll("\\D", "");
    return kilobytes.isEmpty() ? 0 : Long.parseLong(kilobytes) << 10;
  }

  /** Whether this process, and hence what it starts, ignores signals; true if that is unknown. */
  static boolean ignoresSignals() {
    String mask = status("self", "SigIgn");
    return mask.isEmpty() || (Long.parseUnsignedLong(mask, 16) & ~OF_LIBC) != 0;
  }

  /** A line of a process's status; empty if there is none. */
  private static String status(String pid, String name) {
    String prefix = name + ":";
    return read(PROC.resolve(pid).resolve("status"))
        .lines()
        .filter(line -> line.startsWith(prefix))
        .map(line -> line.substring(prefix.length()).strip())
        .findFirst()
        .orElse("");
  }

  /** The fields after the name, of which the first is the state; nothing of one that has ended. */
  private static Optional<String[]> stat(long pid) {
    String text = read(PROC.resolve(pid + "/stat"));
    int name = text.lastIndexOf(") "); // the name may hold anything, also parentheses
    if (name < 0) {
      return Optional.empty();
    }
    String[] fields = text.substring(name + 2).split(" ");
    boolean dead = fields[0].equals("Z") || fields[0].equals("X"); // says of its first thread
    return dead && Integer.parseInt(fields[THREADS]) <= 1 ? Optional.empty() : Optional.of(fields);
  }

  private static String mark(long pid) {
    for (String variable : read(PROC.resolve(pid + "/environ")).split("\0")) {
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
   * A process of this machine.
   *
   * @param session its session
   * @param mark the mark of the task that it belongs to, empty if it has none
   * @param limit what may be its {@link LimitMark}
   */
  record MarkedProcess(long pid, long parent, long session, String mark, String limit) {
    /** The variable whose value is the mark; processes hand it down to those that they start. */
    static final String VARIABLE = "SWARM_TASK_MARK";

    /** Those that carry a mark, in either form. */
    static Predicate<MarkedProcess> carrying(String mark) {
      String limit = LimitMark.of(mark);
      return process -> process.mark().equals(mark) || process.limit().equals(limit);
    }
  }

  /** A process with the CPU time of itself and of the children that it has reaped. */
  record Accounted(long pid, long parent, long session, long cpuNanos) {}
}
