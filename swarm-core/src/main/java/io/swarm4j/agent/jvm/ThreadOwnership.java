package io.swarm4j.agent.jvm;

import io.swarm4j.agent.internal.CodeAdapter;
import java.util.Arrays;
import java.util.Collection;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * Decides whether a thread belongs to a task if the task started it without calling {@code spawn},
 * for example through a library.
 *
 * <p>Normally such a thread does not belong to the task. Applications, libraries and the JDK start
 * shared threads lazily, from whichever thread needs them first, and shared threads must outlive
 * the task.
 *
 * <p>The exception is a fenced task, whose work must never overlap with that of its replacement.
 * For a fenced task, a named daemon thread belongs to the task while the thread runs the task's
 * code. Any other thread belongs to the task unless it is an idle worker of an executor or timer.
 */
final class ThreadOwnership {
  /** The name prefixes of JDK threads that run callbacks for all parts of the program. */
  private static final List<String> SHARED =
      List.of(
          "ForkJoinPool.commonPool",
          "HttpClient-",
          "CompletableFutureDelayScheduler",
          "process reaper",
          "Keep-Alive-");

  private static final Pattern UNNAMED = Pattern.compile("(Thread|Timer)-\\d+");
  private static final String POOL = "java.util.concurrent.ThreadPoolExecutor";
  private static final String DELAYS =
      "java.util.concurrent.ScheduledThreadPoolExecutor$DelayedWorkQueue";
  private static final String TIMER = "java.util.TimerThread";

  private final Set<String> rootPackages;
  private final boolean fenced;

  /**
   * Creates the rules that decide which threads belong to one task.
   *
   * @param entryPoints the objects that implement the task. Another class is considered part of the
   *     task's code if its package begins with the same two segments, such as {@code com.acme}, as
   *     the package of one of these objects
   */
  ThreadOwnership(Collection<?> entryPoints, boolean fenced) {
    this.fenced = fenced;
    rootPackages =
        entryPoints.stream()
            .map(code -> rootPackage(CodeAdapter.originOf(code).getName()))
            .collect(Collectors.toUnmodifiableSet());
  }

  private static String rootPackage(String className) {
    int first = className.indexOf('.');
    int second = className.indexOf('.', first + 1);
    return className.substring(0, Math.max(0, second < 0 ? first : second));
  }

  /** Checks whether a thread is shared by the whole JVM, and therefore never belongs to a task. */
  static boolean isSharedByJvm(Thread thread) {
    return SHARED.stream().anyMatch(thread.getName()::startsWith);
  }

  /**
   * Checks whether a thread is doing work for the task, or is waiting to run scheduled work. This
   * matters only for a task that must never run at the same time as its replacement. For any other
   * task, this method always returns false.
   */
  boolean worksForTheTask(Thread thread) {
    if (!fenced) {
      return false;
    }
    StackTraceElement[] stack = thread.getStackTrace();
    if (thread.isDaemon() && !UNNAMED.matcher(thread.getName()).matches()) {
      return Arrays.stream(stack)
          .anyMatch(frame -> rootPackages.contains(rootPackage(frame.getClassName())));
    }
    Thread.State state = thread.getState();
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
  static boolean waitsForWork(Thread thread) {
    StackTraceElement[] stack = thread.getStackTrace();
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
        .anyMatch(
            frame ->
                frame.getClassName().equals(className) && frame.getMethodName().equals(method));
  }
}
