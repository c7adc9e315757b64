package io.swarm4j.process;

import io.swarm4j.process.ProcFs.MarkedProcess;
import io.swarm4j.time.internal.Subprocess;
import java.io.IOException;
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
 * Signals tasks with all processes that they have started, also those that left their group.
 *
 * <p>A task's first process leads a session of its own. A process that leaves that session is still
 * found by its parent, by the task's mark in its environment, or by its {@link LimitMark}. Without
 * {@code /proc}, only the group and the descendants of the first process are. Blocks; thread-safe.
 */
final class ProcessTree {
  private static final Logger LOG = LoggerFactory.getLogger(ProcessTree.class);
  private static final long KILL_SECONDS = 5;
  private static final int MAX_ROUNDS = 24;
  private static final int MAX_FREEZE_ROUNDS = 200;

  /** Rounds without a wait: most processes are dead by the time of the next look. */
  private static final int QUICK_ROUNDS = 4;

  private static final String OTHER_USER = "; they may belong to another user";

  private final AtomicLong asked = new AtomicLong();
  private final Object scanning = new Object();
  private long scannedFor;
  private List<MarkedProcess> scanned = List.of();

  /** Sends a signal, such as {@code TERM}, to a session's first group, or else to its leader. */
  void signal(Process leader, String signal) {
    String pid = Long.toString(leader.pid());
    String script = "kill -s \"$1\" -- \"-$2\" 2>/dev/null || kill -s \"$1\" \"$2\"";
    try {
      ProcessBuilder kill =
          new ProcessBuilder("sh", "-c", script, "sh", plain(signal), pid)
              .redirectErrorStream(true);
      if (Subprocess.run(kill, "", Duration.ofSeconds(KILL_SECONDS)).exitCode() != 0) {
        end(leader, signal);
      }
    } catch (IOException noShell) {
      end(leader, signal);
    }
  }

  private static void end(Process leader, String signal) {
    if (leader.isAlive()) {
      LOG.debug("signal={} cannot be sent to pid={}; it is ended", signal, leader.pid());
      leader.descendants().forEach(ProcessHandle::destroy);
      leader.destroy();
    }
  }

  /** The name without its prefix. */
  static String plain(String signal) {
    String upper = signal.toUpperCase(Locale.ROOT);
    return upper.startsWith("SIG") ? upper.substring("SIG".length()) : upper;
  }

  /**
   * Suspends all processes of a task, and returns when they stand still.
   *
   * @throws IOException if some do not
   */
  void freeze(Process leader, String mark) throws IOException {
    List<Long> running = List.of();
    boolean confirmed = false;
    for (int round = 0; round < MAX_FREEZE_ROUNDS; round++) {
      // A thread that waits in the kernel, as for a child of vfork, stops before it runs again.
      String still = round < QUICK_ROUNDS ? "[TtZX]*" : "[TtZXD]*";
      List<Long> members = members(leader, mark);
      running = members.stream().filter(pid -> !ProcFs.threadStates(pid).matches(still)).toList();
      if (running.isEmpty() && confirmed) {
        return;
      }
      confirmed = running.isEmpty(); // the next look finds what was forked during this one
      send("STOP", confirmed ? members : running);
    }
    throw new IOException("the processes " + running + " cannot be suspended" + OTHER_USER);
  }

  /** Lets all processes of a task continue, children first: a parent may react to their state. */
  void thaw(Process leader, String mark) throws IOException {
    List<Long> members = new ArrayList<>(members(leader, mark));
    Collections.reverse(members);
    send("CONT", members);
  }

  private static void send(String signal, List<Long> pids) throws IOException {
    if (!pids.isEmpty()) {
      List<String> words = new ArrayList<>(List.of("sh", "-c", "kill \"$@\"", "sh", "-s", signal));
      pids.forEach(pid -> words.add(pid.toString()));
      // It also fails for processes that have just ended, so callers look at the effect.
      Subprocess.run(
          new ProcessBuilder(words).redirectErrorStream(true),
          "",
          Duration.ofSeconds(KILL_SECONDS));
    }
  }

  /** The processes of a task, each before its children. */
  List<Long> members(Process leader, String mark) {
    List<MarkedProcess> all = scan();
    if (all.isEmpty()) {
      return Stream.concat(Stream.of(leader.toHandle()), leader.descendants())
          .map(ProcessHandle::pid)
          .toList();
    }
    return withDescendants(
        all, ofTask(leader.pid(), mark).or(it -> it.pid() == leader.pid() && leader.isAlive()));
  }

  private static Predicate<MarkedProcess> ofTask(long leader, String mark) {
    return MarkedProcess.carrying(mark).or(process -> process.session() == leader);
  }

  /** Those that match, their descendants, and the sessions that they lead. */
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
   * @throws IOException if some are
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
   * Kills what is left of a task whose first process has just ended.
   *
   * @param leader the number that this process had
   * @return whether anything was left
   */
  boolean killRemains(long leader, String mark) {
    return killAll(ofTask(leader, mark));
  }

  /** Kills all that match, with all that they have started; returns whether there were any. */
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

  /** Java takes 300 ms to notice the end of a process that is not its child, if it is reaped. */
  private static void awaitEnd(List<ProcessHandle> handles) {
    try {
      CompletableFuture.allOf(
              handles.stream().map(ProcessHandle::onExit).toArray(CompletableFuture[]::new))
          .get(1, TimeUnit.SECONDS);
    } catch (InterruptedException stop) {
      Thread.currentThread().interrupt();
    } catch (ExecutionException | TimeoutException slow) {
      LOG.debug("processes {} take their time to die", handles);
    }
  }

  /** All processes, as they were at some time after the call; callers at once share one look. */
  private List<MarkedProcess> scan() {
    long mine = asked.incrementAndGet();
    synchronized (scanning) {
      if (scannedFor < mine) {
        scannedFor = asked.get();
        scanned = new ArrayList<>(ProcFs.processes(true));
      }
      return scanned;
    }
  }
}
