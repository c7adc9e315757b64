package io.swarm4j.agent.jvm;

import io.swarm4j.agent.internal.CodeAdapter;
import java.util.Arrays;
import java.util.Collection;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * Decides whether a thread that a task has started works for that task.
 *
 * <p>Applications, libraries and the JDK start shared threads on first use, from whichever thread
 * calls them. These must outlive the task, so as a rule no such thread is the task's. A fence is
 * worth more than that: a named daemon belongs to a fenced task while it runs the task's code, and
 * any other thread unless it is a worker with nothing to do.
 */
final class ThreadOwnership {
  /** Threads of the JDK that run callbacks of all parts of the program. */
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

  private final Set<String> domains;
  private final boolean fenced;

  /**
   * For a task whose code is the classes that share the first two parts of their package, such as
   * {@code com.acme}, with one of {@code entryPoints}.
   */
  ThreadOwnership(Collection<?> entryPoints, boolean fenced) {
    this.fenced = fenced;
    domains =
        entryPoints.stream()
            .map(code -> domain(CodeAdapter.originOf(code).getName()))
            .collect(Collectors.toUnmodifiableSet());
  }

  private static String domain(String className) {
    int first = className.indexOf('.');
    int second = className.indexOf('.', first + 1);
    return className.substring(0, Math.max(0, second < 0 ? first : second));
  }

  /** Whether a thread is never a task's, whatever it runs. */
  static boolean servesTheJvm(Thread thread) {
    return SHARED.stream().anyMatch(thread.getName()::startsWith);
  }

  /** Whether a thread does work of the task now, or waits for the time to do some. */
  boolean worksForTheTask(Thread thread) {
    if (!fenced) {
      return false;
    }
    StackTraceElement[] stack = thread.getStackTrace();
    if (thread.isDaemon() && !UNNAMED.matcher(thread.getName()).matches()) {
      return Arrays.stream(stack).anyMatch(frame -> domains.contains(domain(frame.getClassName())));
    }
    Thread.State state = thread.getState();
    if (has(stack, DELAYS, "take") || waitsInTimer(stack)) {
      return state != Thread.State.WAITING; // a timed wait is one for scheduled work
    }
    return state != Thread.State.TERMINATED && !has(stack, POOL, "getTask");
  }

  /** Whether a thread belongs to an executor or timer, which an interrupt does not end. */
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
