package io.swarm4j.agent.jvm;

import io.swarm4j.agent.jvm.ThreadCreations.Purpose;
import java.lang.management.ThreadInfo;
import java.util.Arrays;
import java.util.List;
import java.util.function.Supplier;
import java.util.regex.Pattern;

/**
 * Decides whether a thread belongs to a task if the task started it without calling {@code spawn},
 * for example through a library.
 *
 * <p>Normally such a thread does not belong to the task. Applications, libraries and the JDK start
 * shared threads lazily, from whichever thread needs them first, and shared threads must outlive
 * the task.
 *
 * <p>The exception is a fenced task, whose work must never overlap with that of its replacement. A
 * thread belongs to such a task if {@link ThreadCreations} has seen the task's code create the
 * thread for itself. The task does not wait for an idle worker of an executor or timer, nor for a
 * named daemon thread that runs none of the task's code.
 */
final class ThreadOwnership {
  /** The name prefixes of JDK threads that run callbacks for all parts of the program. */
  private static final List<String> SHARED =
      List.of("ForkJoinPool.commonPool", "HttpClient-", "process reaper", "Keep-Alive-");

  private static final Pattern UNNAMED = Pattern.compile("(Thread|Timer)-\\d+");
  private static final String POOL = "java.util.concurrent.ThreadPoolExecutor";
  private static final String DELAYS =
      "java.util.concurrent.ScheduledThreadPoolExecutor$DelayedWorkQueue";
  private static final String TIMER = "java.util.TimerThread";

  private final TaskCode code;
  private final ThreadCreations creations;
  private final Supplier<List<Thread>> liveThreads;
  private final boolean fenced;
  private volatile boolean released;

  ThreadOwnership(TaskCode code, boolean fenced, Supplier<List<Thread>> liveThreads) {
    this.code = code;
    this.fenced = fenced;
    this.liveThreads = liveThreads;
    this.creations = new ThreadCreations(code, liveThreads);
  }

  /** Must be called on each spawned thread before it runs the task's code. */
  void enter() {
    if (fenced) {
      creations.observeCurrentThread();
    }
  }

  /** Leaves all threads that were not spawned to the application, because the run is over. */
  void release() {
    released = true;
  }

  /** Checks whether the calling thread, which is in the task's group, may serve others too. */
  boolean mayShareCurrentThread() {
    Thread current = Thread.currentThread();
    // A thread reads its own stack without pausing the JVM.
    return fenced
        && mayBeShared(creations.purposeOf(current, liveThreads.get()), current.getStackTrace());
  }

  private static boolean mayBeShared(Purpose purpose, StackTraceElement[] stack) {
    return switch (purpose) {
      case POSSIBLY_SHARED -> true;
      case OWN_POOL -> false;
      // Other callers can add workers to a pool in the task's group, which leaves no record.
      case OWN_THREAD -> has(stack, POOL, "runWorker");
    };
  }

  /** Selects the threads that belong to an executor that the code of a fenced task has created. */
  List<Thread> ofOwnExecutors(List<Thread> threads) {
    if (!fenced) {
      return List.of();
    }
    List<Thread> live = liveThreads.get();
    return threads.stream()
        .filter(thread -> creations.purposeOf(thread, live) == Purpose.OWN_POOL)
        .toList();
  }

  /** Checks whether the user should learn that a thread outlives the task. */
  boolean deservesWarning(Thread thread) {
    return !released && (fenced || !thread.isDaemon());
  }

  /** Checks whether threads that were not spawned can belong to the task. */
  boolean claimsUnspawned() {
    return fenced && !released;
  }

  /** Returns a number that grows whenever the task constructs a thread that can belong to it. */
  long constructed() {
    return claimsUnspawned() ? creations.ownCount() : 0;
  }

  /**
   * Checks whether a thread can work for the task, so that its stack has to be examined.
   *
   * @param live the threads of the task's group
   */
  boolean mayWorkForTheTask(Thread thread, List<Thread> live) {
    return claimsUnspawned() && creations.purposeOf(thread, live) != Purpose.POSSIBLY_SHARED;
  }

  /** Checks whether a thread is shared by the whole JVM, and therefore never belongs to a task. */
  static boolean isSharedByJvm(Thread thread) {
    return SHARED.stream().anyMatch(thread.getName()::startsWith);
  }

  /**
   * Checks whether a thread is doing work for the task, or is waiting to run scheduled work. The
   * thread must have passed {@link #mayWorkForTheTask}.
   */
  boolean worksForTheTask(Thread thread, ThreadInfo dump, List<Thread> live) {
    StackTraceElement[] stack = dump.getStackTrace();
    if (mayBeShared(creations.purposeOf(thread, live), stack)) {
      return false;
    }
    if (thread.isDaemon() && !UNNAMED.matcher(thread.getName()).matches()) {
      return Arrays.stream(stack).anyMatch(frame -> code.contains(frame.getClassName()));
    }
    Thread.State state = dump.getThreadState();
    if (has(stack, DELAYS, "take") || waitsInTimer(stack)) {
      // Counts a timer or scheduled executor thread as working unless it waits without a timeout. A
      // wait with a timeout means that work is scheduled.
      return state != Thread.State.WAITING;
    }
    return state != Thread.State.TERMINATED && !has(stack, POOL, "getTask");
  }

  /**
   * Checks whether a thread is an executor or timer thread that is waiting for work. An interrupt
   * does not end such a thread.
   */
  static boolean waitsForWork(StackTraceElement[] stack) {
    return has(stack, POOL, "getTask") || waitsInTimer(stack);
  }

  private static boolean waitsInTimer(StackTraceElement[] stack) {
    return Arrays.stream(stack)
        .map(StackTraceElement::getClassName)
        .filter(name -> !name.equals(Object.class.getName()))
        .limit(1)
        .anyMatch(TIMER::equals);
  }

  private static boolean has(StackTraceElement[] stack, String className, String method) {
    return Arrays.stream(stack)
        .anyMatch(frame ->
            frame.getClassName().equals(className) && frame.getMethodName().equals(method));
  }
}
