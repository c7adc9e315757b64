package io.swarm4j.agent.jvm;

import io.swarm4j.model.Task;
import io.swarm4j.model.TaskId;
import io.swarm4j.time.Time;
import java.lang.management.ManagementFactory;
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
import org.jspecify.annotations.Nullable;

/**
 * The threads of a task: those that it spawns, and those that they start, which inherit its thread
 * group. Thread-safe.
 */
final class TaskThreads {
  private final Group group = new Group();
  private final ThreadFactory factory;
  private final ThreadOwnership ownership;
  private final Set<Thread> spawned = new LinkedHashSet<>();

  /** Spawned threads that have done their work and are about to die. */
  private final Set<Thread> finished = new LinkedHashSet<>();

  /** CPU time of the threads that were not spawned, as last measured, by thread id. */
  private final Map<Long, Long> measured = new HashMap<>();

  private long nanosOfEnded;

  /**
   * Without a thread yet.
   *
   * @param name name of the threads that it spawns
   */
  TaskThreads(Time time, String name, ThreadOwnership ownership) {
    this.factory = time.newThreads(name, group);
    this.ownership = ownership;
  }

  /**
   * The threads of the group at one moment.
   *
   * @param working they do the task's work, or will: the task has not ended
   * @param idle they neither work for the task nor serve the JVM as a whole
   * @param claimed those of {@code working} that were not spawned
   */
  record Census(List<Thread> working, List<Thread> idle, List<Thread> claimed) {}

  /** Starts a thread. */
  synchronized Thread spawn(Runnable work) {
    Thread thread =
        factory.newThread(
            () -> {
              try {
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

  /** Whether the caller is one of the task's threads. */
  boolean isCurrent() {
    Thread current = Thread.currentThread();
    return group.parentOf(current.getThreadGroup()) && !ThreadOwnership.servesTheJvm(current);
  }

  /** Sorts the threads that live now. */
  Census census() {
    List<Thread> working;
    List<Thread> others;
    synchronized (this) {
      working = new ArrayList<>(spawned);
      others = others();
    }
    List<Thread> idle = new ArrayList<>();
    List<Thread> claimed = new ArrayList<>();
    for (Thread thread : others) {
      if (ownership.worksForTheTask(thread)) {
        claimed.add(thread);
      } else if (thread.isAlive()) {
        idle.add(thread);
      }
    }
    working.addAll(claimed);
    return new Census(working, idle, claimed);
  }

  /** The threads of the group that were not spawned, without those of the JDK's shared services. */
  private List<Thread> others() {
    return threadsOf(group).stream()
        .filter(thread -> !spawned.contains(thread) && !finished.contains(thread))
        .filter(thread -> !ThreadOwnership.servesTheJvm(thread))
        .toList();
  }

  private static List<Thread> threadsOf(ThreadGroup group) {
    Thread[] all = new Thread[32];
    int count = group.enumerate(all);
    while (count == all.length) {
      all = new Thread[2 * count];
      count = group.enumerate(all);
    }
    return Arrays.asList(all).subList(0, count);
  }

  /** The runtime of {@code task} is closed while threads live; see {@link #predecessorOf}. */
  void leaveBehind(Task task) {
    group.remnant = new Remnant(task, this);
  }

  /**
   * An earlier task of the same slot whose threads still work in this JVM, although its node was
   * halted or closed. No manager can know of it.
   */
  static Optional<TaskId> predecessorOf(Task task) {
    ThreadGroup root = Thread.currentThread().getThreadGroup();
    while (root.getParent() != null) {
      root = root.getParent();
    }
    for (Thread thread : threadsOf(root)) {
      Remnant left = thread.getThreadGroup() instanceof Group own ? own.remnant : null;
      if (left != null
          && left.task().serviceId().equals(task.serviceId())
          && left.task().slot().equals(task.slot())
          && !left.threads().census().working().isEmpty()) {
        return Optional.of(left.task().id());
      }
    }
    return Optional.empty();
  }

  private record Remnant(Task task, TaskThreads threads) {}

  /** Threads that have done their work and may not have died yet. */
  synchronized List<Thread> dying() {
    return List.copyOf(finished);
  }

  /** How many threads it has. */
  synchronized int count() {
    return spawned.size() + others().size();
  }

  /**
   * The CPU time used so far. The JVM forgets that of a thread when it ends, so a thread that was
   * not spawned then counts with what it had used at the last call.
   */
  synchronized long cpuNanos() {
    Map<Long, Long> before = new HashMap<>(measured);
    measured.clear();
    for (Thread thread : others()) {
      Long earlier = before.remove(thread.getId());
      measured.put(thread.getId(), Math.max(earlier == null ? 0 : earlier, cpuNanos(thread)));
    }
    nanosOfEnded += before.values().stream().mapToLong(Long::longValue).sum();
    return nanosOfEnded
        + measured.values().stream().mapToLong(Long::longValue).sum()
        + spawned.stream().mapToLong(TaskThreads::cpuNanos).sum();
  }

  private static long cpuNanos(Thread thread) {
    ThreadMXBean bean = ManagementFactory.getThreadMXBean();
    return bean.isThreadCpuTimeSupported() ? Math.max(0, bean.getThreadCpuTime(thread.getId())) : 0;
  }

  /**
   * It is never destroyed, because a thread factory that outlives the task may still use it. Java
   * 17 keeps such a group for ever, so it refers to a task only if that is left behind.
   */
  private static final class Group extends ThreadGroup {
    private volatile @Nullable Remnant remnant;

    Group() {
      super("swarm-task");
    }

    @Override
    public void uncaughtException(Thread thread, Throwable failure) {
      if (!(failure instanceof ExitSignal)) {
        super.uncaughtException(thread, failure);
      }
    }
  }
}
