package io.swarm4j.process;

import io.swarm4j.process.ProcFs.MarkedProcess;
import io.swarm4j.time.Time;
import io.swarm4j.time.internal.MonotonicTime;
import io.swarm4j.time.internal.RealThread;
import io.swarm4j.time.internal.Subprocess;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Finds and signals all processes of a task, including those that have left the task's process
 * group.
 *
 * <p>The task's main process leads its own Unix session. A process that leaves that session is
 * still found in one of three ways: through its parent, through an environment variable that
 * identifies the task, or through a resource limit that identifies the task (see {@link
 * LimitMark}). On a system without {@code /proc}, only the process group and the descendants of the
 * main process are found.
 *
 * <p>This class is thread-safe, and its methods block. While the JVM has no free file descriptor,
 * they wait for one, because no process can be found or signalled without it.
 */
final class ProcessTree {
  private static final Logger LOG = LoggerFactory.getLogger(ProcessTree.class);
  private static final long KILL_SECONDS = 5;
  private static final Duration SCAN_RETRY = Duration.ofMillis(100);
  private static final int MAX_ROUNDS = 24;
  private static final int MAX_FREEZE_ROUNDS = 200;

  /**
   * The number of initial scans of the process table for which special rules apply. {@link
   * #killAll} does not wait after these scans, because most killed processes are gone by the next
   * scan. {@link #freeze} requires in these scans that every thread has stopped, whereas later
   * scans also accept threads in uninterruptible sleep.
   */
  private static final int QUICK_ROUNDS = 4;

  private static final String OTHER_USER = "; they may belong to another user";

  private final Time time;
  private final AtomicLong scanRequests = new AtomicLong();
  private final Object scanning = new Object();
  private long scannedFor;
  private List<MarkedProcess> scanned = List.of();

  ProcessTree(Time time) {
    this.time = time;
  }

  /**
   * Sends a signal, such as {@code TERM}, to the process group of {@code leader}, or to that
   * process alone if it leads no group. If the signal cannot be sent, terminates the process and
   * its descendants instead.
   */
  void signal(Process leader, String signal) {
    if (trySignal(leader, signal) || !leader.isAlive()) {
      return;
    }
    // The search outlasts a lack of file descriptors, so a second attempt may succeed.
    List<ProcessHandle> family = family(leader);
    if (leader.isAlive() && !trySignal(leader, signal)) {
      LOG.debug(
          "signal={} cannot be sent to pid={}; terminating the process instead",
          signal,
          leader.pid());
      family.forEach(ProcessHandle::destroy);
    }
  }

  private static boolean trySignal(Process leader, String signal) {
    String pid = Long.toString(leader.pid());
    String script = "kill -s \"$1\" -- \"-$2\" 2>/dev/null || kill -s \"$1\" \"$2\"";
    try {
      ProcessBuilder kill =
          new ProcessBuilder("sh", "-c", script, "sh", signalName(signal), pid)
              .redirectErrorStream(true);
      return Subprocess.run(kill, "", Duration.ofSeconds(KILL_SECONDS)).exitCode() == 0;
    } catch (IOException noShell) {
      return false;
    }
  }

  /** Returns a process, its descendants, and the members of the sessions that they lead. */
  List<ProcessHandle> family(Process leader) {
    return handles(members(leader, _ -> false));
  }

  /** Returns the name of a signal in upper case and without the prefix {@code SIG}. */
  static String signalName(String signal) {
    String upper = signal.toUpperCase(Locale.ROOT);
    return upper.startsWith("SIG") ? upper.substring("SIG".length()) : upper;
  }

  /**
   * Suspends all processes of a task, and returns when they have stopped running.
   *
   * @throws IOException if some processes cannot be suspended
   */
  void freeze(Process leader, String mark) throws IOException {
    List<Long> running = List.of();
    boolean confirmed = false;
    for (int round = 0; round < MAX_FREEZE_ROUNDS; round++) {
      // Matches the /proc thread states that count as suspended. After the first few rounds, this
      // includes uninterruptible sleep (D), for example of a thread that waits for a vfork child.
      // Such a thread will handle the stop signal before it runs again.
      String still = round < QUICK_ROUNDS ? "[TtZX]*" : "[TtZXD]*";
      List<Long> members = members(leader, mark);
      running = members.stream().filter(pid -> !ProcFs.threadStates(pid).matches(still)).toList();
      if (running.isEmpty() && confirmed) {
        return;
      }
      // Confirm with one more scan, which finds processes that were forked during this one.
      confirmed = running.isEmpty();
      send("STOP", confirmed ? members : running);
    }
    throw new IOException("the processes " + running + " cannot be suspended" + OTHER_USER);
  }

  /**
   * Resumes all processes of a task. Children are resumed first, because a parent may react to a
   * stopped child.
   */
  void thaw(Process leader, String mark) throws IOException {
    List<Long> members = new ArrayList<>(members(leader, mark));
    Collections.reverse(members);
    send("CONT", members);
  }

  private static void send(String signal, List<Long> pids) throws IOException {
    if (!pids.isEmpty()) {
      List<String> words = new ArrayList<>(List.of("sh", "-c", "kill \"$@\"", "sh", "-s", signal));
      pids.forEach(pid -> words.add(pid.toString()));
      // The exit code is ignored, because kill also fails for a process that has just exited.
      Subprocess.run(
          new ProcessBuilder(words).redirectErrorStream(true),
          "",
          Duration.ofSeconds(KILL_SECONDS));
    }
  }

  /** Returns the pids of all processes of a task, with each parent before its children. */
  List<Long> members(Process leader, String mark) {
    return members(leader, ofTask(leader.pid(), mark));
  }

  private List<Long> members(Process leader, Predicate<MarkedProcess> others) {
    List<MarkedProcess> all = scan();
    if (all.isEmpty()) {
      return Stream.concat(Stream.of(leader.toHandle()), leader.descendants())
          .map(ProcessHandle::pid)
          .toList();
    }
    return withDescendants(all, others.or(it -> it.pid() == leader.pid() && leader.isAlive()));
  }

  private static Predicate<MarkedProcess> ofTask(long leader, String mark) {
    return MarkedProcess.carrying(mark).or(process -> process.session() == leader);
  }

  /**
   * Returns the pids of the processes that match the condition, of their descendants, and of the
   * members of the sessions that they lead. Parents come before their children, and this JVM is
   * never included.
   */
  private static List<Long> withDescendants(
      List<MarkedProcess> all, Predicate<MarkedProcess> condition) {
    long self = ProcessHandle.current().pid();
    Map<Long, Long> parents = new LinkedHashMap<>();
    for (int known = -1; known < parents.size(); ) {
      known = parents.size();
      for (MarkedProcess process : all) {
        if (process.pid() != self
            && (parents.containsKey(process.parent())
                || parents.containsKey(process.session())
                || condition.test(process))) {
          parents.put(process.pid(), process.parent());
        }
      }
    }
    return parents.keySet().stream()
        .sorted(Comparator.comparingLong(pid -> depth(pid, parents)))
        .toList();
  }

  private static long depth(long pid, Map<Long, Long> parents) {
    return Stream.iterate(pid, parents::containsKey, parents::get).limit(parents.size()).count();
  }

  /**
   * Kills all processes of a task, and returns when none is left.
   *
   * @throws IOException if some processes cannot be killed
   */
  void kill(Process leader, String mark) throws IOException {
    List<ProcessHandle> members = handles(members(leader, mark));
    members.forEach(ProcessHandle::destroyForcibly);
    signal(leader, "KILL");
    leader.destroyForcibly();
    Predicate<MarkedProcess> left =
        ofTask(leader.pid(), mark)
            .or(it -> members.stream().anyMatch(old -> old.pid() == it.pid() && old.isAlive()));
    if (killAll(left)) {
      List<Long> survivors = withDescendants(scan(), left);
      if (!survivors.isEmpty()) {
        throw new IOException("the processes " + survivors + " cannot be killed" + OTHER_USER);
      }
    }
  }

  /**
   * Kills the remaining processes of a task whose main process has just exited.
   *
   * @param leader the pid that the main process had
   * @param mark the marker that identifies the task's processes
   * @return whether there were any remaining processes
   */
  boolean killRemains(long leader, String mark) {
    return killAll(ofTask(leader, mark));
  }

  /**
   * Kills all processes that match the condition, together with their descendants, and returns
   * whether there were any.
   */
  boolean killAll(Predicate<MarkedProcess> condition) {
    for (int round = 0; round < MAX_ROUNDS; round++) {
      List<Long> left = withDescendants(scan(), condition);
      if (left.isEmpty()) {
        return round > 0;
      }
      List<ProcessHandle> handles = handles(left);
      handles.forEach(ProcessHandle::destroyForcibly);
      if (round >= QUICK_ROUNDS) {
        awaitEnd(handles);
      }
    }
    LOG.warn("some processes of a task cannot be killed");
    return true;
  }

  private static List<ProcessHandle> handles(List<Long> pids) {
    return pids.stream().flatMap(pid -> ProcessHandle.of(pid).stream()).toList();
  }

  /**
   * Waits up to one second for the processes to exit. This is slow, because the JDK takes 300 ms to
   * notice the exit of a process that is not its own child, and notices it only after the process
   * has been reaped.
   */
  private static void awaitEnd(List<ProcessHandle> handles) {
    try {
      CompletableFuture.allOf(
              handles.stream().map(ProcessHandle::onExit).toArray(CompletableFuture[]::new))
          .get(1, TimeUnit.SECONDS);
    } catch (InterruptedException stop) {
      Thread.currentThread().interrupt();
    } catch (ExecutionException | TimeoutException slow) {
      LOG.debug("the killed processes {} have not all exited after one second", handles);
    }
  }

  /**
   * Returns all processes of this machine from a scan that began after this call. Concurrent
   * callers share one scan.
   *
   * @throws UncheckedIOException if the thread is interrupted while it waits for a file descriptor
   */
  private List<MarkedProcess> scan() {
    long mine = scanRequests.incrementAndGet();
    synchronized (scanning) {
      for (boolean first = true; scannedFor < mine; first = false) {
        try {
          long requests = scanRequests.get();
          scanned = ProcFs.processes();
          scannedFor = requests;
        } catch (IOException shortage) {
          if (first) {
            LOG.warn(
                "the processes of a task cannot be found or stopped until a file descriptor is free;"
                    + " raise the limit of open files: {}",
                shortage.getMessage());
          }
          RealThread.sleepUntil(time, MonotonicTime.now(time).plus(SCAN_RETRY));
          if (Thread.currentThread().isInterrupted()) {
            throw new UncheckedIOException(shortage);
          }
        }
      }
      return scanned;
    }
  }
}
