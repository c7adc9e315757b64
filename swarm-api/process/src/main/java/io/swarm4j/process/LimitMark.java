package io.swarm4j.process;

import io.swarm4j.os.internal.MarkedProcesses;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.regex.Pattern;

/**
 * Encodes a task's process marker as a resource limit. This makes it possible to find processes
 * that have left the task's session and have lost their parent and their environment, as daemons
 * do.
 *
 * <p>The limit that is used is the maximum resident set size. Linux does not enforce it, but
 * preserves it across every fork, exec and change of user, and shows it to all users. Setting it
 * requires no privileges.
 */
final class LimitMark {
  /**
   * The lowest resident set size limit that can encode a task's marker. The value is far above any
   * real memory size, because some programs use the limit as a hint of how much memory they have.
   */
  private static final long LOWEST = 1L << 61;

  private static final Pattern NO_LOCK_LIMIT = Pattern.compile("Max file locks +\\S+ +unlimited");

  private final Optional<Path> prlimit =
      Executables.find("prlimit", Path.of("/"), Executables.PATH)
          .filter(_ -> ProcFs.residentSetLimit("self").endsWith(" unlimited"));

  /**
   * Whether the limit on file locks, which Linux ignores too, can be a second mark for the lease
   * guard.
   */
  private final boolean marksLocks =
      prlimit.isPresent()
          && NO_LOCK_LIMIT
              .matcher(MarkedProcesses.read(ProcessHandle.current().pid(), "limits"))
              .find();

  /**
   * Hashes the string that identifies a task's processes to a large decimal number. The number is
   * set as the resident set size limit of these processes, so that they can be found later.
   */
  static String of(String mark) {
    UUID hash = UUID.nameUUIDFromBytes(mark.getBytes(StandardCharsets.UTF_8));
    return Long.toString(LOWEST | (hash.getLeastSignificantBits() & (LOWEST - 1)));
  }

  /**
   * Returns the {@code prlimit} command to put before a task's command line. It encodes {@code
   * mark} in the limit on the resident set size, by which the task's processes can be found later.
   * Returns an empty list if that limit cannot be set on this machine.
   */
  List<String> words(String mark) {
    List<String> words = new ArrayList<>();
    prlimit.ifPresent(file -> words.addAll(List.of(file.toString(), "--rss=" + of(mark) + ":")));
    if (marksLocks) {
      words.add("--locks=" + of(mark) + ":");
    }
    return words;
  }
}
