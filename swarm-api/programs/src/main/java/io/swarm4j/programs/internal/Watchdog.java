package io.swarm4j.programs.internal;

import io.swarm4j.model.UnavailableException;
import io.swarm4j.time.internal.Subprocess;
import java.io.IOException;
import java.io.OutputStream;
import java.lang.ProcessBuilder.Redirect;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A watchdog shell process that kills a node's programs and deletes their temporary folders when
 * this JVM exits without closing it, even after {@code kill -9}. The shell detects the exit because
 * its standard input is closed.
 *
 * <p>A watchdog inside each program would not work for programs that are frozen or are not Java.
 * Thread-safe; methods may block.
 */
final class Watchdog implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(Watchdog.class);
  private static final long END_SECONDS = 2;

  /**
   * The shell script that kills the running tasks when this JVM dies. Each input line lists all
   * running tasks as {@code PID:LIMIT}. {@code LIMIT} is the value of a resource limit that
   * identifies the task. All of the task's processes inherit it, so the script can find them in
   * {@code /proc}. The script retries {@code rm} once, because a killed process may write files for
   * another moment.
   */
  private static final String SCRIPT =
      """
      trap '' HUP INT QUIT TERM
      tasks=
      while read -r line; do
        [ "$line" = closed ] && exit
        tasks=$line
      done
      limits=
      for task in $tasks; do
        kill -s KILL -- "-${task%:*}" || kill -s KILL "${task%:*}"
        limits="$limits -e ${task#*:}"
      done
      for round in ${limits:+1 2 3 4 5 6 7 8}; do
        files=$(grep -lsFw $limits /proc/[0-9]*/limits)
        [ "$files" ] || break
        for file in $files; do file=${file%/*}; kill -s KILL "${file##*/}"; done
      done
      rm -rf -- "$@" || { sleep 1; rm -rf -- "$@"; }
      """;

  private final Map<Long, String> running = new TreeMap<>();
  private @Nullable Process shell;

  /**
   * Starts the watchdog. If {@code setsid} is available, the watchdog runs in its own session, so
   * that it survives when this JVM's process group is killed.
   *
   * @param folders the folders that the watchdog deletes
   */
  synchronized void start(List<Path> folders) {
    List<String> words = new ArrayList<>();
    Stream.of("/usr/bin/setsid", "/bin/setsid")
        .filter(file -> Files.isExecutable(Path.of(file)))
        .findFirst()
        .ifPresent(words::add);
    words.addAll(List.of("/bin/sh", "-c", SCRIPT, "swarm4j-guard"));
    folders.forEach(folder -> words.add(folder.toAbsolutePath().toString()));
    try {
      shell =
          Subprocess.spawn(
              new ProcessBuilder(words)
                  .redirectOutput(Redirect.DISCARD)
                  .redirectError(Redirect.DISCARD));
    } catch (IOException failure) {
      throw new UnavailableException(
          "programs need /bin/sh, which Linux and macOS provide, but it cannot be started: "
              + failure.getMessage(),
          failure);
    }
  }

  /**
   * Registers a task that the watchdog must kill if this JVM dies.
   *
   * @param pid the pid of the task's main process
   * @param limit the value of the resource limit that marks all of the task's processes
   */
  synchronized void add(long pid, String limit) {
    running.put(pid, pid + ":" + limit);
    sendRunningTasks();
  }

  synchronized void remove(long pid) {
    if (running.remove(pid) != null) {
      sendRunningTasks();
    }
  }

  private void sendRunningTasks() {
    sendLine(String.join(" ", running.values()));
  }

  private void sendLine(String line) {
    if (shell != null) {
      try {
        OutputStream input = shell.getOutputStream();
        input.write((line + "\n").getBytes(StandardCharsets.US_ASCII));
        input.flush();
      } catch (IOException gone) {
        LOG.warn(
            "the watchdog process pid={} has exited, so programs will keep running if this JVM is"
                + " killed",
            shell.pid());
        shell = null;
      }
    }
  }

  @Override
  public synchronized void close() {
    Process open = shell;
    sendLine("closed");
    shell = null;
    try {
      if (open != null && !open.waitFor(END_SECONDS, TimeUnit.SECONDS)) {
        open.destroyForcibly();
      }
    } catch (InterruptedException stop) {
      Thread.currentThread().interrupt();
    }
  }
}
