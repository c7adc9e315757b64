package io.swarm4j.agent.jvm;

import io.swarm4j.agent.jvm.TaskThreads.Snapshot;
import io.swarm4j.time.Time;
import io.swarm4j.time.internal.MonotonicTime;
import io.swarm4j.time.internal.RealThread;
import io.swarm4j.time.internal.ThreadStarts;
import java.lang.management.ThreadInfo;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Ends the threads of a Java task after the task's exit status has been decided. The teardown
 * closes the task's resources, interrupts its threads, and waits until they have terminated.
 *
 * <p>An interrupt does not end every thread. The workers of an executor, for example, keep running.
 * Only if threads remain does the teardown run those stop hooks of the task that have not run yet.
 */
final class Teardown {
  private static final Logger LOG = LoggerFactory.getLogger(Teardown.class);

  /** How long the task's threads may take to end before they are reported as lingering. */
  private static final Duration TIMEOUT = Duration.ofSeconds(1);

  /**
   * How long to wait for idle threads to end on their own, as the workers of a closed executor do.
   */
  private static final Duration SETTLING = Duration.ofMillis(50);

  private static final long MAX_PAUSE_MILLIS = 250;
  private static final int MAX_THREADS = 3;
  private static final int MAX_FRAMES = 12;

  private final String task;
  private final Time time;
  private final TaskThreads threads;
  private final OwnedResources resources;
  private final Duration grace;
  private final List<Runnable> hooks = new ArrayList<>();

  /**
   * The threads that run stop hooks or close resources. They are interrupted only if the task is
   * killed, or if they outlast its grace period.
   */
  private final Set<Thread> cleaners = new HashSet<>();

  private volatile boolean killed;
  private volatile @Nullable Runnable postponed;
  private boolean hooksTaken;

  Teardown(String task, Time time, TaskThreads threads, OwnedResources resources, Duration grace) {
    this.grace = grace;
    this.task = task;
    this.time = time;
    this.threads = threads;
    this.resources = resources;
  }

  /**
   * Registers a hook that runs when the task stops. Returns false if it is too late, because {@link
   * #takeHooks} has already been called. The caller must then run the hook itself.
   */
  synchronized boolean addHook(Runnable hook) {
    return !hooksTaken && hooks.add(hook);
  }

  /** Removes and returns the registered stop hooks, so that exactly one caller runs them. */
  synchronized List<Runnable> takeHooks() {
    List<Runnable> taken = List.copyOf(hooks);
    hooks.clear();
    hooksTaken = true;
    return taken;
  }

  /** Makes the teardown begin with cleanup code for which the JVM had no thread. */
  void postpone(Runnable work) {
    postponed = work;
  }

  /**
   * Runs cleanup code on a new thread that belongs to the task, and returns that thread. Cleanup
   * code needs its own thread because it may block, like any other code of the task.
   */
  Thread startCleanup(Runnable work) {
    synchronized (cleaners) {
      Thread thread = threads.spawn(work);
      cleaners.add(thread);
      return thread;
    }
  }

  /**
   * Starts a cleanup thread as soon as the JVM has a thread. The task's code must not keep working
   * during that wait, so it is interrupted first.
   */
  private Thread awaitCleanupThread(Runnable work, Set<Thread> interrupted)
      throws InterruptedException {
    while (true) {
      try {
        return startCleanup(work);
      } catch (OutOfMemoryError noThread) {
        interruptSpawned(interrupted);
        RealThread.sleepUntil(time, MonotonicTime.now(time).plus(ThreadStarts.RETRY));
        if (Thread.interrupted()) {
          throw new InterruptedException();
        }
      }
    }
  }

  /** Interrupts the spawned threads that run the task's code, unless the set has them already. */
  void interruptSpawned(Set<Thread> interrupted) {
    for (Thread thread : threads.spawned()) {
      if (!isCleanupThread(thread) && interrupted.add(thread)) {
        thread.interrupt();
      }
    }
  }

  /** Checks whether a thread was started by {@link #startCleanup}. */
  boolean isCleanupThread(Thread thread) {
    synchronized (cleaners) {
      return cleaners.contains(thread);
    }
  }

  /**
   * Marks the task as killed. The teardown then also interrupts the threads that run the task's
   * stop hooks or close its resources.
   */
  void kill() {
    killed = true;
  }

  boolean isKilled() {
    return killed;
  }

  /**
   * Performs the teardown, and blocks until no thread works for the task any more.
   *
   * @param lingering receives a description of the threads that keep the task from ending, if they
   *     take longer than {@link #TIMEOUT}
   */
  void run(Consumer<String> lingering) throws InterruptedException {
    MonotonicTime start = MonotonicTime.now(time);
    MonotonicTime begin = start;
    // Samples the CPU time of the task's threads now, because the JVM discards it when a thread
    // ends.
    threads.measureUnspawned();
    Set<Thread> interrupted = new HashSet<>();
    Runnable first = postponed;
    if (first != null) {
      awaitCleanupThread(first, interrupted)
          .join(killed ? SETTLING.toMillis() : TIMEOUT.toMillis());
    }
    if (resources.seal()) {
      Thread closing = awaitCleanupThread(resources::closeAll, interrupted);
      closing.join(killed ? SETTLING.toMillis() : TIMEOUT.toMillis());
    }
    interruptSpawned(interrupted);
    awaitPromptEnd();
    List<Thread> told = null;
    MonotonicTime calmSince = null;
    for (long pause = 2; ; pause = Math.min(2 * pause, MAX_PAUSE_MILLIS)) {
      List<ExecutorService> executors = resources.busyExecutors();
      Snapshot census = threads.snapshot();
      List<Thread> working = census.working();
      if (working.isEmpty() && census.idle().isEmpty() && resources.busyExecutors().isEmpty()) {
        return;
      }
      boolean late = hasPassed(begin, TIMEOUT);
      boolean calm = executors.isEmpty() && census.calm();
      calmSince = !calm ? null : calmSince == null ? MonotonicTime.now(time) : calmSince;
      boolean settled = hasPassed(calmSince, SETTLING);
      if ((settled || late) && runHooks(interrupted)) {
        begin = MonotonicTime.now(time);
        calmSince = null;
        pause = 1;
        continue;
      } else if (settled && working.isEmpty()) {
        threads.reportRemaining(census.idle());
        return;
      }
      for (Thread thread : working) {
        if (census.unexamined().contains(thread)) {
          continue;
        }
        if (!interrupted.contains(thread) && census.claimed().contains(thread)) {
          LOG.warn(
              "task={} is fenced, so the thread \"{}\" that it has started is interrupted when the"
                  + " task ends; start shared threads outside of the task, and start the task's own"
                  + " threads with JvmTask.spawn",
              task,
              thread.getName());
        }
        boolean overdue = late && (killed || hasPassed(start, grace));
        if (isCleanupThread(thread) ? overdue : interrupted.add(thread) || late) {
          thread.interrupt();
        }
      }
      if (late && calm) {
        threads.reportOwnExecutors(working);
      }
      if (late
          && !(working.isEmpty() && executors.isEmpty())
          && !working.equals(told)
          && StackDumps.SHARED.tryReport()) {
        told = working;
        String description = describe(working, executors);
        if (!description.isEmpty()) {
          lingering.accept(description);
        }
      }
      await(census, executors, pause);
    }
  }

  /**
   * Gives the threads that the task has created a moment to end on their own, which saves their
   * stack dump. A killed task may have lost its lease, so its threads are examined at once.
   */
  private void awaitPromptEnd() throws InterruptedException {
    MonotonicTime begin = MonotonicTime.now(time);
    for (Thread thread : threads.candidates()) {
      if (!killed && !hasPassed(begin, SETTLING)) {
        thread.join(SETTLING.toMillis());
      }
    }
  }

  private boolean hasPassed(@Nullable MonotonicTime since, Duration span) {
    return since != null && since.until(MonotonicTime.now(time)).compareTo(span) >= 0;
  }

  private boolean runHooks(Set<Thread> interrupted) throws InterruptedException {
    List<Runnable> left = takeHooks();
    if (!left.isEmpty()) {
      awaitCleanupThread(() -> left.forEach(Runnable::run), interrupted);
    }
    return !left.isEmpty();
  }

  private static void await(Snapshot census, List<ExecutorService> executors, long millis)
      throws InterruptedException {
    if (!census.working().isEmpty()) {
      census.working().getFirst().join(millis);
    } else if (!executors.isEmpty()) {
      executors.getFirst().awaitTermination(millis, TimeUnit.MILLISECONDS);
    } else if (!census.idle().isEmpty()) {
      census.idle().getFirst().join(Math.min(millis, SETTLING.toMillis()));
    }
  }

  /**
   * Describes the threads (with their stacks) and executors that keep the task from ending, or
   * returns an empty string if there are none.
   */
  String describe() {
    return describe(threads.snapshot().working(), resources.busyExecutors());
  }

  private static String describe(List<Thread> working, List<ExecutorService> executors) {
    List<String> parts = new ArrayList<>();
    List<Thread> shown = working.stream().limit(MAX_THREADS).toList();
    Map<Long, ThreadInfo> dumps = StackDumps.SHARED.of(shown);
    shown.stream()
        .flatMap(thread -> Stream.ofNullable(dumps.get(thread.threadId())))
        .map(Teardown::describe)
        .forEach(parts::add);
    if (working.size() > MAX_THREADS) {
      parts.add((working.size() - MAX_THREADS) + " more threads have not ended");
    } else if (working.isEmpty()) {
      executors.forEach(executor -> parts.add("executor " + executor + " has not terminated"));
    }
    return String.join("; ", parts);
  }

  private static String describe(ThreadInfo thread) {
    StackTraceElement[] stack = thread.getStackTrace();
    String remedy =
        ThreadOwnership.waitsForWork(stack)
            ? " (if only this task uses it, pass its executor to JvmTask.own, or cancel its timer)"
            : "";

    // A blocked thread's top frames are mostly JDK code, so show the frames around the first caller
    // outside the JDK.
    int caller = 0;
    while (caller < stack.length && "java.base".equals(stack[caller].getModuleName())) {
      caller++;
    }
    int from = caller == stack.length ? 0 : Math.max(0, caller - MAX_FRAMES / 2);
    return "thread \""
        + thread.getThreadName()
        + "\" has not ended"
        + remedy
        + Arrays.stream(stack, from, Math.min(stack.length, from + MAX_FRAMES))
            .map(Teardown::describe)
            .collect(Collectors.joining());
  }

  private static String describe(StackTraceElement frame) {
    String line = frame.getLineNumber() > 0 ? ":" + frame.getLineNumber() : "";
    return ", at " + frame.getClassName() + "." + frame.getMethodName() + line;
  }
}
