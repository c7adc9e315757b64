package io.swarm4j.agent.internal;

import io.swarm4j.os.internal.MarkedProcesses;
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
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A detached shell that kills the processes of one task at a deadline. The shell needs neither this
 * JVM nor a container engine, and outlives both.
 *
 * <p>The deadline is a value of {@code /proc/uptime} in hundredths of a second, called ticks. It is
 * passed in a deleted file, so a renewal cannot block and nothing is left behind. This class is not
 * thread-safe.
 */
final class GuardProcess {
  private static final Logger LOG = LoggerFactory.getLogger(LeaseGuard.class);
  private static final String NAME = "swarm4j-lease-guard";
  private static final String PATH = "/usr/bin:/bin";
  private static final Pattern CONTAINER =
      Pattern.compile("\0" + NAME + "\0cgroup\0([0-9a-f]{64})\0\0([^\0]+)\0");

  /** The id of the main process of a task that has ended. */
  static final long NO_PROCESS = -1;

  /**
   * The guard's program. The file has the deadline twice, which reveals a torn read.
   *
   * <p>After the deadline, the guard searches for the task's processes ten times a second. While
   * the main process is unknown, a start may be under way, so that lasts for as long as the
   * starting process lives, up to about an hour. If the task has a folder, the search then
   * continues once a second until the folder and the processes are gone.
   *
   * <p>The guard reads the environments only after it has killed the processes that it finds
   * otherwise, because that read can wait for the memory lock of an unrelated process.
   */
  private static final String SCRIPT =
      """
      trap '' HUP INT QUIT TERM USR1 USR2 PIPE ALRM TSTP
      file=$1 mark=$2 variable=$3 folder=$4 starter=$5
      shift 5
      for group; do echo $$ > "$group" || exit; done
      sleep 0.001 && cd / || exit
      exec 3<&0 2> /dev/null
      echo -1000 > /proc/self/oom_score_adj
      renice -n -20 -p $$ > /dev/null
      load() { read -r a b c d < /proc/self/fd/3 && [ "$a" = "$d" ] && deadline=$a main=$b birth=$c; }
      strike() {
        while read -r line; do
          case $line in *conmon-"$mark"*) ;; *"$mark"*) kill -s KILL "$1"; hit=1; return ;; esac
        done < "/proc/$1/$file"
      }
      kill_marked() {
        strike "$main"
        for found in $(grep -lsF -e "$mark" /proc/[0-9]*/"$file"); do
          found=${found%/*}
          strike "${found##*/}"
        done
      }
      add() {
        for found; do
          found=${found%/*}
          found=${found##*/}
          case "|$all|" in *"|$found|"*) ;; *) all=${all:+$all|}$found hit=1 ;; esac
        done
      }
      kill_relatives() {
        all=
        if read -r line < "/proc/$main/stat"; then
          set -- ${line##*") "}
          [ "${20}" = "$birth" ] && all=$main && kill -s STOP -- "$main" "-$main"
        elif [ "$main" -gt 0 ]; then
          all=$main
        fi
        kill_families $(grep -lsF -e "$mark" /proc/[0-9]*/"$file")
        all=
        kill_families $(grep -lsF -e "$variable" /proc/[0-9]*/environ)
      }
      kill_families() {
        former=
        add "$@"
        while [ "$all" != "$former" ]; do
          former=$all
          add $(grep -lsE "[)] . ([0-9]+ [0-9]+ )?($all) [^)]*\\$" /proc/[0-9]*/stat)
        done
        [ -z "$all" ] || (IFS='|'; kill -s KILL $all)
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
        while :; do
          hit=
          if [ -n "$variable" ]; then kill_relatives; else kill_marked; fi
          [ -z "$hit" ] || [ "$main" != 0 ] || main=-1
          [ $rounds -le 10 ] || { [ "$main" = 0 ] && [ -d "/proc/$starter" ]; } || rounds=10
          [ -z "$hit" ] || [ -z "$folder" ] || rounds=10
          if [ $((rounds -= 1)) -gt 0 ]; then sleep 0.1
          elif [ -d "$folder" ]; then sleep 1
          else break
          fi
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

  /**
   * Checks whether a guard works on this machine, by starting one for a task without processes.
   * This method blocks.
   *
   * @param starter as for {@link #start}
   */
  static boolean tryOne(long starter) {
    if (!Files.isReadable(Path.of("/proc/uptime"))
        || Stream.of(PATH.split(":"))
            .noneMatch(folder -> Files.isExecutable(Path.of(folder, "grep")))) {
      return false;
    }
    try {
      GuardProcess trial =
          start(
              MarkedProcesses.ofContainer(NAME + "-trial", ""), starter, now() + 6000, NO_PROCESS);
      boolean works = trial.works();
      trial.dismiss();
      trial.detach();
      return works;
    } catch (IOException failure) {
      LOG.info(
          "this node has no lease guard, because none could be started: {}", failure.getMessage());
      return false;
    }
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
                task.variable(),
                task.folder(),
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
      write(file, deadline, main, "0");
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

  /**
   * Passes a deadline to the shell.
   *
   * @param birth the start time of the main process, which tells it from a later process with its
   *     id
   */
  void renew(long deadline, long main, String birth) throws IOException {
    write(file, deadline, main, birth);
  }

  private static void write(RandomAccessFile file, long deadline, long main, String birth)
      throws IOException {
    file.seek(0);
    file.write(
        (deadline + " " + main + " " + birth + " " + deadline + "\n")
            .getBytes(StandardCharsets.US_ASCII));
  }

  /** Checks whether the shell is neither dead nor stopped. */
  boolean works() {
    return MarkedProcesses.isAlive(shell)
        && !MarkedProcesses.read(shell.pid(), "status").contains("\nState:\tT");
  }

  /** Ends the task's other guards, such as the guard of the node's previous process. */
  void dismissOthers(MarkedProcesses task) {
    shellsOf(task).filter(other -> !other.equals(shell)).forEach(ProcessHandle::destroyForcibly);
  }

  /** Returns the task's guards, whichever process has started them. */
  static Stream<ProcessHandle> shellsOf(MarkedProcesses task) {
    String words = String.join("\0", "", NAME, task.file(), task.mark(), "");
    return ProcessHandle.allProcesses()
        .filter(each -> MarkedProcesses.read(each.pid(), "cmdline").contains(words));
  }

  /** Returns the containers that have a guard on this machine. */
  static List<MarkedProcesses> guardedContainers() {
    return ProcessHandle.allProcesses()
        .map(each -> CONTAINER.matcher(MarkedProcesses.read(each.pid(), "cmdline")))
        .filter(Matcher::find)
        .map(words -> MarkedProcesses.ofContainer(words.group(1), words.group(2)))
        .distinct()
        .toList();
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
