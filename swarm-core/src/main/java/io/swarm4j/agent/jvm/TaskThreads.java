package io.swarm4j.agent.jvm;

import io.swarm4j.agent.Container.Usage;
import io.swarm4j.model.Task;
import io.swarm4j.model.TaskId;
import io.swarm4j.time.Time;
import java.lang.management.ManagementFactory;
import java.lang.management.ThreadInfo;
import java.lang.management.ThreadMXBean;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ThreadFactory;
import java.util.function.BiConsumer;

/**
 * Tracks the threads of a task through a dedicated thread group. The group contains the threads
 * that the task spawns, and all threads that those threads start.
 *
 * <p>Listing the group is {@linkplain ThreadScans expensive}, so that happens only when the task's
 * usage is read, when the task ends, or if the task is fenced. This class is thread-safe, and never
 * lists the group while it holds its lock.
 */
final class TaskThreads {
  /** The tasks whose runtime was closed while their threads were still running. */
  private static final Set<AbandonedTask> ABANDONED = new LinkedHashSet<>();

  /** The group is no subclass, which would keep the application's class loader in memory. */
  private final ThreadGroup group = new ThreadGroup("swarm-task");

  private final Time time;
  private final String name;
  private final ThreadFactory factory;
  private final ThreadScans scans;
  private final ThreadOwnership ownership;
  private final BiConsumer<List<Thread>, List<Thread>> remaining;
  private final Set<Thread> spawned = new LinkedHashSet<>();

  /** The spawned threads that have finished their work and are about to terminate. */
  private final Set<Thread> finished = new LinkedHashSet<>();

  /**
   * The last measured CPU time in nanoseconds of the group's threads that were not started through
   * {@link #spawn}.
   */
  private final Map<Thread, Long> measured = new HashMap<>();

  private long nanosOfEnded;

  /**
   * Begins to track the threads of a task in a new thread group.
   *
   * @param name the name for the threads that the task spawns
   * @param remaining receives the threads that outlive the task, first those of its own executors
   *     and then the others
   */
  TaskThreads(
      Time time,
      ThreadScans scans,
      String name,
      TaskCode code,
      boolean fenced,
      BiConsumer<List<Thread>, List<Thread>> remaining) {

    this.time = time;
    this.name = name;
    this.scans = scans;
    this.factory = time.newThreads(name, group);
    this.ownership = new ThreadOwnership(code, fenced, this::liveThreads);
    this.remaining = remaining;
  }

  /**
   * A snapshot of the live threads in a task's thread group.
   *
   * @param working the threads that do or will do the task's work, and therefore keep the task from
   *     ending
   * @param idle the remaining threads, apart from those that the whole JVM shares
   * @param claimed the subset of {@code working} that was not started through {@link #spawn}
   * @param unexamined the subset of {@code working} that has appeared during the snapshot. These
   *     threads may be shared, and must not be interrupted yet
   * @param calm whether all working threads are executors or timers that wait for work
   */
  record Snapshot(
      List<Thread> working,
      List<Thread> idle,
      List<Thread> claimed,
      List<Thread> unexamined,
      boolean calm) {}

  /** Starts a platform thread that belongs to the task. */
  Thread spawn(Runnable work) {
    return start(factory, work);
  }

  /**
   * Starts a virtual thread that belongs to the task. It must run none of the task's code, because
   * the threads that it would start are outside the task's group, and it has no CPU time.
   */
  Thread spawnVirtual(String purpose, Runnable work) {
    return start(time.newVirtualThreads(name + "-" + purpose), work);
  }

  private synchronized Thread start(ThreadFactory kind, Runnable work) {
    Thread thread =
        kind.newThread(() -> {
          try {
            ownership.enter();
            work.run();
          } finally {
            finish(cpuNanos(Thread.currentThread()));
          }
        });
    thread.start();
    spawned.add(thread);
    return thread;
  }

  private synchronized void finish(long nanos) {
    nanosOfEnded += nanos;
    spawned.remove(Thread.currentThread());
    finished.removeIf(thread -> !thread.isAlive());
    finished.add(Thread.currentThread());
  }

  /** Checks whether the calling thread is one of the task's threads. */
  boolean isCurrent() {
    Thread current = Thread.currentThread();
    return group.parentOf(current.getThreadGroup())
        && !ThreadOwnership.isSharedByJvm(current)
        && (isSpawned(current) || !ownership.mayShareCurrentThread());
  }

  private synchronized boolean isSpawned(Thread thread) {
    return spawned.contains(thread);
  }

  /** Limits the task's threads to the spawned ones, because the run of a job is over. */
  void releaseUnspawned() {
    ownership.release();
  }

  /** Reports the threads that are still alive when the task has ended. */
  void reportRemaining(List<Thread> alive) {
    List<Thread> own = ownership.ofOwnExecutors(alive);
    remaining.accept(
        own,
        alive.stream()
            .filter(each -> !own.contains(each) && ownership.deservesWarning(each))
            .toList());
  }

  /** Reports the executors that keep the task from ending, because nothing shuts them down. */
  void reportOwnExecutors(List<Thread> waiting) {
    remaining.accept(ownership.ofOwnExecutors(waiting), List.of());
  }

  /** Returns the spawned threads that have not finished their work. */
  synchronized List<Thread> spawned() {
    return List.copyOf(spawned);
  }

  /** Returns the threads of which only a stack dump can tell whether they work for the task. */
  List<Thread> candidates() {
    if (!ownership.claimsUnspawned()) {
      return List.of();
    }
    List<Thread> live = liveThreads();
    return unspawned(live).stream()
        .filter(thread -> ownership.mayWorkForTheTask(thread, live))
        .toList();
  }

  /**
   * Takes a snapshot of the live threads in the task's thread group. The snapshot separates the
   * threads that keep the task from ending from those that are idle. The idle threads of a task
   * that is not fenced are listed only when no thread works any more.
   */
  Snapshot snapshot() {
    while (true) {
      // A scan misses both threads if one of them starts the other and ends. An empty result
      // therefore counts only if no thread was constructed or has ended during two scans.
      long constructed = ownership.constructed();
      List<Thread> candidates = candidates();
      Snapshot snapshot = examine(StackDumps.SHARED.of(candidates));
      if (!snapshot.working().isEmpty()
          || (ownership.constructed() == constructed
              && candidates.stream().allMatch(Thread::isAlive))) {
        return snapshot;
      }
    }
  }

  private Snapshot examine(Map<Long, ThreadInfo> dumps) {
    Set<Thread> working = new LinkedHashSet<>(spawned());
    if (!working.isEmpty() && !ownership.claimsUnspawned()) {
      return new Snapshot(List.copyOf(working), List.of(), List.of(), List.of(), false);
    }
    List<Thread> live = liveThreads();
    List<Thread> others;
    synchronized (this) {
      working.addAll(spawned);
      others = unspawned(live);
      measure(others);
    }
    List<Thread> idle = new ArrayList<>();
    List<Thread> claimed = new ArrayList<>();
    List<Thread> unexamined = new ArrayList<>();
    boolean calm = working.isEmpty();
    for (Thread thread : others) {
      ThreadInfo dump = dumps.get(thread.threadId());
      if (!ownership.mayWorkForTheTask(thread, live)) {
        idle.add(thread);
      } else if (dump == null) {
        unexamined.add(thread);
        calm = false;
      } else if (ownership.worksForTheTask(thread, dump, live)) {
        claimed.add(thread);
        calm &= ThreadOwnership.waitsForWork(dump.getStackTrace());
      } else {
        idle.add(thread);
      }
    }
    working.addAll(claimed);
    working.addAll(unexamined);
    return new Snapshot(List.copyOf(working), idle, claimed, unexamined, calm);
  }

  /**
   * Returns the threads of the group that were not started through {@link #spawn}, except for
   * threads that the JDK shares.
   */
  private synchronized List<Thread> unspawned(List<Thread> live) {
    return live.stream()
        .filter(thread -> !spawned.contains(thread) && !finished.contains(thread))
        .filter(Thread::isAlive)
        .filter(thread -> !ThreadOwnership.isSharedByJvm(thread))
        .toList();
  }

  private List<Thread> liveThreads() {
    return scans.now(group);
  }

  /**
   * Records the task, so that {@link #predecessorOf} can later detect that the task is still
   * running in this JVM. Called when the runtime is closed before all threads of the task have
   * ended.
   */
  void markAbandoned(Task task) {
    synchronized (ABANDONED) {
      forgetEndedTasks();
      ABANDONED.add(new AbandonedTask(task, this));
    }
  }

  private static void forgetEndedTasks() {
    ABANDONED.removeIf(
        left -> left.threads().spawned().isEmpty() && left.threads().liveThreads().isEmpty());
  }

  /**
   * Finds an earlier task of the same slot whose threads are still working in this JVM. Such
   * threads can remain after the earlier task's node was halted or closed, and the managers cannot
   * know about them. A task that must not overlap with its predecessor therefore has to check
   * locally.
   */
  static Optional<TaskId> predecessorOf(Task task) {
    List<AbandonedTask> abandoned;
    synchronized (ABANDONED) {
      forgetEndedTasks();
      abandoned = List.copyOf(ABANDONED);
    }
    for (AbandonedTask left : abandoned) {
      if (left.task().serviceId().equals(task.serviceId())
          && left.task().slot().equals(task.slot())
          && (!left.threads().spawned().isEmpty()
              || !left.threads().snapshot().working().isEmpty())) {
        return Optional.of(left.task().id());
      }
    }
    return Optional.empty();
  }

  private record AbandonedTask(Task task, TaskThreads threads) {}

  /** Returns the spawned threads that have finished their work but may not have terminated yet. */
  synchronized List<Thread> dying() {
    return List.copyOf(finished);
  }

  /**
   * Measures the task's threads in the background, and returns the result as {@link #lastUsage}
   * does.
   */
  CompletionStage<Usage> usage() {
    return scans
        .later(group)
        .thenApply(live -> {
          measure(unspawned(live));
          return lastUsage();
        });
  }

  /**
   * Returns the CPU time and the number of the task's threads, without those that the JDK shares.
   * The threads that were not started through {@link #spawn} count as they were last measured,
   * because the JVM discards the CPU time of a thread when the thread ends.
   */
  synchronized Usage lastUsage() {
    long nanos =
        nanosOfEnded
            + measured.values().stream().mapToLong(Long::longValue).sum()
            + spawned.stream().mapToLong(TaskThreads::cpuNanos).sum();
    return new Usage(nanos, 0, spawned.size() + measured.size());
  }

  /**
   * Records the CPU time of the threads that, unlike spawned threads, do not record it when they
   * end.
   */
  void measureUnspawned() {
    measure(unspawned(liveThreads()));
  }

  private synchronized void measure(List<Thread> unspawned) {
    // Scans can arrive out of order, so only its end removes a thread.
    unspawned.forEach(thread -> measured.merge(thread, cpuNanos(thread), Math::max));
    for (Thread thread : List.copyOf(measured.keySet())) {
      if (!thread.isAlive()) {
        nanosOfEnded += Objects.requireNonNull(measured.remove(thread));
      }
    }
  }

  private static long cpuNanos(Thread thread) {
    ThreadMXBean bean = ManagementFactory.getThreadMXBean();
    return bean.isThreadCpuTimeSupported() && !thread.isVirtual()
        ? Math.max(0, bean.getThreadCpuTime(thread.threadId()))
        : 0;
  }
}
