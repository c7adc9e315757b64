package io.swarm4j.agent.internal;

import io.swarm4j.time.internal.Subprocess;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * A detached shell that kills the processes of one task at a deadline. The shell needs neither this
 * JVM nor a container engine, and outlives both.
 *
 * <p>The deadline is a value of {@code /proc/uptime} in hundredths of a second, called ticks. It is
 * passed in a deleted file, so a renewal cannot block and nothing is left behind. This class is not
 * thread-safe.
 */
final class GuardProcess {
  private static final String NAME = "swarm4j-lease-guard";
  private static final String PATH = "/usr/bin:/bin";

  /**
   * The guard's program. The file has the deadline twice, which reveals a torn read. While the main
   * process is unknown, a start may be under way, so the guard keeps searching for as long as the
   * starting process lives, up to about an hour.
   */
  private static final String SCRIPT =
      """
      trap '' HUP INT QUIT TERM USR1 USR2 PIPE ALRM TSTP
      file=$1 mark=$2 starter=$3
      shift 3
      for group; do echo $$ > "$group" || exit; done
      sleep 0.001 && cd / || exit
      exec 3<&0 2> /dev/null
      echo -1000 > /proc/self/oom_score_adj
      renice -n -20 -p $$ > /dev/null
      load() { read -r a b c < /proc/self/fd/3 && [ "$a" = "$c" ] && deadline=$a main=$b; }
      strike() {
        while read -r line; do
          case $line in *conmon-"$mark"*) ;; *"$mark"*) kill -s KILL "$1"; return ;; esac
        done < "/proc/$1/$file"
      }
      load || exit
      {
        while read -r now rest < /proc/uptime; do
          load || load
          left=$((deadline - ${now%.*} * 100 - 1${now#*.} + 100))
          if [ $left -le 0 ]; then break
          elif [ $left -ge 100 ]; then sleep 1
          else sleep 0.$((left / 10))$((left % 10))
          fi
        done
        rounds=36000
        while [ $((rounds -= 1)) -gt 0 ]; do
          strike "$main"
          for found in $(grep -lsF -e "$mark" /proc/[0-9]*/"$file"); do
            found=${found%/*}
            main=${found##*/}
            strike "$main"
          done
          [ $rounds -le 10 ] || { [ "$main" = 0 ] && [ -d "/proc/$starter" ]; } || rounds=10
          sleep 0.1
        done
      } > /dev/null &
      echo $!
      """;

  private final RandomAccessFile file;
  private final ProcessHandle shell;

  private GuardProcess(RandomAccessFile file, ProcessHandle shell) {
    this.file = file;
    this.shell = shell;
  }

  /** Checks whether this machine has the programs and files that the guard uses. */
  static boolean isSupported() {
    return Files.isReadable(Path.of("/proc/uptime"))
        && Stream.of("sh", "setsid", "sleep", "grep")
            .allMatch(
                name ->
                    Stream.of(PATH.split(":"))
                        .anyMatch(folder -> Files.isExecutable(Path.of(folder, name))));
  }

  /**
   * Returns the files that move a process out of the control groups by which a service is killed or
   * frozen.
   */
  static List<Path> rootGroups() {
    return Stream.of("", "unified", "systemd", "freezer")
        .map(tree -> Path.of("/sys/fs/cgroup", tree, "cgroup.procs"))
        .filter(Files::exists)
        .toList();
  }

  /** Returns the current time in ticks. */
  static long now() throws IOException {
    // Unlike a channel, this stream also works on a thread that has been interrupted.
    try (RandomAccessFile uptime = new RandomAccessFile("/proc/uptime", "r")) {
      byte[] bytes = new byte[64];
      String text = new String(bytes, 0, uptime.read(bytes), StandardCharsets.US_ASCII);
      return Long.parseLong(text.substring(0, text.indexOf(' ')).replace(".", ""));
    }
  }

  /**
   * Starts a guard, and blocks until it runs.
   *
   * @param starter the id of the process that starts the task. If that is not this JVM, the task
   *     can outlive the JVM's control group, so the guard leaves that group
   * @param main the id of the task's main process, or 0 if it is unknown
   */
  static GuardProcess start(MarkedProcesses task, long starter, long deadline, long main)
      throws IOException {
    List<String> words =
        new ArrayList<>(
            List.of(
                "/usr/bin/env",
                "-i",
                "PATH=" + PATH,
                "setsid",
                "sh",
                "-c",
                SCRIPT,
                NAME,
                task.file(),
                task.mark(),
                Long.toString(starter)));
    if (starter != ProcessHandle.current().pid()) {
      rootGroups().forEach(group -> words.add(group.toString()));
    }
    Path memory = Path.of("/dev/shm");
    Path path =
        Files.isWritable(memory)
            ? Files.createTempFile(memory, NAME, "")
            : Files.createTempFile(NAME, "");
    RandomAccessFile file = new RandomAccessFile(path.toFile(), "rw");
    try {
      write(file, deadline, main);
      String output =
          Subprocess.run(
                  new ProcessBuilder(words).redirectInput(path.toFile()).redirectErrorStream(true),
                  "",
                  Duration.ofSeconds(30))
              .output()
              .strip();
      return new GuardProcess(
          file,
          Optional.of(output)
              .filter(text -> text.matches("[0-9]+"))
              .flatMap(pid -> ProcessHandle.of(Long.parseLong(pid)))
              .orElseThrow(() -> new IOException("the shell has exited: " + output)));
    } catch (IOException failure) {
      file.close();
      throw failure;
    } finally {
      Files.deleteIfExists(path);
    }
  }

  void renew(long deadline, long main) throws IOException {
    write(file, deadline, main);
  }

  private static void write(RandomAccessFile file, long deadline, long main) throws IOException {
    file.seek(0);
    file.write((deadline + " " + main + " " + deadline + "\n").getBytes(StandardCharsets.US_ASCII));
  }

  /** Checks whether the shell is neither dead nor stopped. */
  boolean works() {
    return MarkedProcesses.isAlive(shell)
        && !MarkedProcesses.read(shell.pid(), "status").contains("\nState:\tT");
  }

  /** Ends the task's other guards, such as the guard of the node's previous process. */
  void dismissOthers(MarkedProcesses task) {
    String words = String.join("\0", "", NAME, task.file(), task.mark(), "");
    ProcessHandle.allProcesses()
        .filter(
            other ->
                !other.equals(shell)
                    && MarkedProcesses.read(other.pid(), "cmdline").contains(words))
        .forEach(ProcessHandle::destroyForcibly);
  }

  /** Ends the shell without killing the task. */
  void dismiss() {
    List<ProcessHandle> children = shell.children().toList();
    shell.destroyForcibly();
    children.forEach(ProcessHandle::destroyForcibly);
  }

  /** Closes the file. A shell that still runs keeps its last deadline. */
  void detach() throws IOException {
    file.close();
  }
}
