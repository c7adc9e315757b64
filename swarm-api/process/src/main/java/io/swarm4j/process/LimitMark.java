package io.swarm4j.process;

import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.UUID;

/**
 * A task's mark as a resource limit, which finds the processes that have left its session and lost
 * their parent and their environment, as daemons do.
 *
 * <p>Linux does not enforce the limit of the resident set, but hands it down through every fork,
 * exec and change of user, and shows it to all. Setting it needs no privilege.
 */
final class LimitMark {
  /** Far above any memory, for programs that take the limit as a hint. */
  private static final long LOWEST = 1L << 61;

  private final Optional<Path> prlimit =
      Executables.find("prlimit", Path.of("/"), Executables.PATH)
          .filter(any -> ProcFs.residentSetLimit("self").endsWith(" unlimited"));

  /** The limit that stands for a mark. */
  static String of(String mark) {
    UUID hash = UUID.nameUUIDFromBytes(mark.getBytes(StandardCharsets.UTF_8));
    return Long.toString(LOWEST | (hash.getLeastSignificantBits() & (LOWEST - 1)));
  }

  /** The words in front of a command that set it; none where that cannot be done. */
  List<String> words(String mark) {
    return prlimit.map(file -> List.of("" + file, "--rss=" + of(mark) + ":")).orElse(List.of());
  }
}
