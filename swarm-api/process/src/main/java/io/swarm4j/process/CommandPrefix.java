package io.swarm4j.process;

import io.swarm4j.time.internal.Subprocess;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Builds the command prefix that starts a process as it would start in a container: in its own
 * session and with no signals ignored. The prefix also sets the task's {@link LimitMark}.
 *
 * <p>A JVM that was started by {@code nohup}, in the background of a shell script or by some init
 * systems ignores certain signals, and its child processes inherit that. Neither the JDK nor a
 * POSIX shell can undo this, so the prefix uses {@code env} or {@code perl}. Thread-safe; methods
 * may block.
 */
final class CommandPrefix {
  private static final Logger LOG = LoggerFactory.getLogger(CommandPrefix.class);
  private static final long PROBE_SECONDS = 10;

  /**
   * Alternative command prefixes that restore the default handling of all signals and then execute
   * the remaining arguments.
   */
  static final List<List<String>> RESETS =
      List.of(
          List.of("env", "--default-signal"), // This option requires coreutils 8.31 or later.
          List.of(
              "perl", "-e", "$SIG{$_} = 'DEFAULT' for keys %SIG; exec { $ARGV[0] } @ARGV", "--"));

  private final boolean setsid =
      List.of("/usr/bin/setsid", "/bin/setsid").stream()
          .anyMatch(file -> Files.isExecutable(Path.of(file)));

  private final LimitMark limitMark = new LimitMark();
  private @Nullable List<String> reset;

  /**
   * Returns the words to put before a task's command, so that the process starts in its own session
   * and with default signal handling.
   *
   * @param mark the marker that identifies the task's processes
   */
  List<String> words(String mark) {
    List<String> words = new ArrayList<>();
    if (ProcFs.ignoresSignals()) {
      words.addAll(reset());
    }
    words.addAll(limitMark.words(mark));
    if (setsid) {
      words.add("setsid");
    }
    return words;
  }

  /**
   * Returns whether the process has got past the {@code env} or {@code perl} prefix of its command,
   * which restores the default signal handling. Until then, the process may ignore a signal that is
   * sent to it.
   */
  synchronized boolean hasResetSignals(long pid) {
    List<String> known = reset;
    return known == null
        || known.isEmpty()
        || !ProcFs.commandLine(pid).startsWith(String.join("\0", known) + "\0");
  }

  boolean setsLimitMark() {
    return !limitMark.words("").isEmpty();
  }

  private synchronized List<String> reset() {
    List<String> known = reset;
    if (known == null) {
      known = RESETS.stream().filter(CommandPrefix::works).findFirst().orElse(List.of());
      if (known.isEmpty() && !works(List.of())) {
        return known; // No process can be started at the moment, so the next start checks again.
      }
      reset = known;
      if (known.isEmpty()) {
        LOG.warn(
            "this JVM was started with some signals ignored, for example by nohup, and its tasks"
                + " will ignore them too; start the JVM without ignoring signals, or install perl"
                + " or coreutils 8.31 or later");
      }
    }
    return known;
  }

  static boolean works(List<String> means) {
    List<String> words = new ArrayList<>(means);
    words.add("true");
    try {
      ProcessBuilder probe = new ProcessBuilder(words).redirectErrorStream(true);
      return Subprocess.run(probe, "", Duration.ofSeconds(PROBE_SECONDS)).exitCode() == 0;
    } catch (IOException absent) {
      return false;
    }
  }
}
