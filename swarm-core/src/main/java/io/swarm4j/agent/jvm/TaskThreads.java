package io.swarm4j.agent.jvm;

import io.swarm4j.model.Task;
import io.swarm4j.model.TaskId;
import io.swarm4j.time.Time;
import java.lang.management.ManagementFactory;
import java.lang.management.ThreadInfo;
import java.lang.management.ThreadMXBean;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ThreadFactory;
import java.util.function.BiConsumer;

/**
 * Tracks the threads of a task through a dedicated thread group. The group contains the threads
 * that the task spawns, and all threads that those threads start. This class is thread-safe.
 */
final class TaskThreads {
  /** The tasks whose runtime was closed while their threads were still running. */
  private static final Set<AbandonedTask> ABANDONED = new LinkedHashSet<>();

  /** The group is no subclass, which would keep the application's class loader in memory. */
  private final ThreadGroup group = new ThreadGroup("swarm-task");

  private final ThreadFactory factory;
  private final ThreadOwnership ownership;
  private final BiConsumer<List<Thread>, List<Thread>> remaining;
  private final Set<Thread> spawned = new LinkedHashSet<>();

  /** The spawned threads that have finished their work and are about to terminate. */
  private final Set<Thread> finished = new LinkedHashSet<>();

  /**
   * The last measured CPU time in nanoseconds, by thread id, of the group's threads that were not
   * started through {@link #spawn}.
   */
  private final Map<Long, Long> measured = new HashMap<>();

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
      String name,
      TaskCode code,
      boolean fenced,
      BiConsumer<List<Thread>, List<Thread>> remaining) {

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

  /** Starts a thread that belongs to the task. */
  synchronized Thread spawn(Runnable work) {
    Thread thread =
        factory.newThread(() -> {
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
    List<Thread> own = alive.stream().filter(ownership::isOfOwnExecutor).toList();
    remaining.accept(
        own,
        alive.stream()
            .filter(each -> !own.contains(each) && ownership.deservesWarning(each))
            .toList());
  }

  /** Reports the executors that keep the task from ending, because nothing shuts them down. */
  void reportOwnExecutors(List<Thread> waiting) {
    remaining.accept(waiting.stream().filter(ownership::isOfOwnExecutor).toList(), List.of());
  }

  /** Returns the spawned threads that have not finished their work. */
  synchronized List<Thread> spawned() {
    return List.copyOf(spawned);
  }

  /** Returns the threads of which only a stack dump can tell whether they work for the task. */
  synchronized List<Thread> candidates() {
    return unspawnedThreads().stream().filter(ownership::mayWorkForTheTask).toList();
  }

  /**
   * Takes a snapshot of the live threads in the task's thread group. The snapshot separates the
   * threads that keep the task from ending from those that are idle.
   */
  Snapshot snapshot() {
    Map<Long, ThreadInfo> dumps = StackDumps.SHARED.of(candidates());
    List<Thread> working;
    List<Thread> others;
    synchronized (this) {
      working = new ArrayList<>(spawned);
      others = unspawnedThreads();
    }
    List<Thread> idle = new ArrayList<>();
    List<Thread> claimed = new ArrayList<>();
    List<Thread> unexamined = new ArrayList<>();
    boolean calm = working.isEmpty();
    for (Thread thread : others) {
      ThreadInfo dump = dumps.get(thread.threadId());
      if (!ownership.mayWorkForTheTask(thread)) {
        idle.add(thread);
      } else if (dump == null) {
        unexamined.add(thread);
        calm = false;
      } else if (ownership.worksForTheTask(thread, dump)) {
        claimed.add(thread);
        calm &= ThreadOwnership.waitsForWork(dump.getStackTrace());
      } else {
        idle.add(thread);
      }
    }
    working.addAll(claimed);
    working.addAll(unexamined);
    return new Snapshot(working, idle, claimed, unexamined, calm);
  }

  /**
   * Returns the threads of the group that were not started through {@link #spawn}, except for
   * threads that the JDK shares.
   */
  private List<Thread> unspawnedThreads() {
    return liveThreads().stream()
        .filter(thread -> !spawned.contains(thread) && !finished.contains(thread))
        .filter(thread -> !ThreadOwnership.isSharedByJvm(thread))
        .toList();
  }

  private List<Thread> liveThreads() {

    Thread[] all = new Thread[32];
    int count = group.enumerate(all);
    while (count == all.length) {
      all = new Thread[2 * count];
      count = group.enumerate(all);
    }
    return Arrays.asList(all).subList(0, count);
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
    ABANDONED.removeIf(left -> left.threads().liveThreads().isEmpty());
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

  /** Returns the number of live threads in the task's group, without those that the JDK shares. */
  synchronized int count() {
    return spawned.size() + unspawnedThreads().size();
  }

  /**
   * Returns the CPU time that the task's threads have used, in nanoseconds.
   *
   * <p>The JVM discards the CPU time of a thread when the thread ends. An ended thread is therefore
   * counted with the time that the previous call measured, unless the thread was started through
   * {@link #spawn}.
   */
  synchronized long cpuNanos() {
    measureUnspawned();
    return nanosOfEnded
        + measured.values().stream().mapToLong(Long::longValue).sum()
        + spawned.stream().mapToLong(TaskThreads::cpuNanos).sum();
  }

  /**
   * Records the CPU time of the threads that, unlike spawned threads, do not record it when they
   * end.
   */
  synchronized void measureUnspawned() {
    Map<Long, Long> before = new HashMap<>(measured);
    measured.clear();
    for (Thread thread : unspawnedThreads()) {
      Long earlier = before.remove(thread.threadId());
      measured.put(thread.threadId(), Math.max(earlier == null ? 0 : earlier, cpuNanos(thread)));
    }
    nanosOfEnded += before.values().stream().mapToLong(Long::longValue).sum();
  }

  private static long cpuNanos(Thread thread) {
    ThreadMXBean bean = ManagementFactory.getThreadMXBean();
    return bean.isThreadCpuTimeSupported()
        ? Math.max(0, bean.getThreadCpuTime(thread.threadId()))
        : 0;
  }
}
