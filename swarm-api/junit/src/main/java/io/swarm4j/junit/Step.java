package io.swarm4j.junit;

import io.swarm4j.model.ConflictException;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.extension.InvocationInterceptor.Invocation;

/**
 * One call of a test or lifecycle method. After a timeout in a separate thread, JUnit <em>abandons
 * </em> the call: it interrupts the thread, and continues without waiting for it.
 *
 * <p>JUnit does not announce that. But it runs the steps of a context one after another, and never
 * beside the contexts below. A step that still runs when JUnit continues in or below its context
 * has therefore been abandoned. This class is thread-safe.
 */
final class Step {
  /** The name of the threads of {@code Timeout} and of {@code assertTimeoutPreemptively}. */
  private static final String TIMEOUT_THREAD = "junit-timeout-thread-";

  private static final Map<Step, ExtensionContext> RUNNING = new ConcurrentHashMap<>();

  /** The step that runs on a thread, or whose own thread has created it. */
  private static final ThreadLocal<@Nullable Step> CURRENT =
      new InheritableThreadLocal<>() {
        @Override
        protected @Nullable Step childValue(@Nullable Step parent) {
          return parent != null && parent.isOfThisThread() ? parent : null;
        }
      };

  private final Thread thread = Thread.currentThread();
  private final CompletableFuture<Boolean> over = new CompletableFuture<>();

  private Step() {}

  /** Runs a test or lifecycle method as a step of its context. */
  static <T extends @Nullable Object> T run(ExtensionContext context, Invocation<T> code)
      throws Throwable {
    Step step = new Step();
    Step former = CURRENT.get();
    RUNNING.put(step, context);
    CURRENT.set(step);
    try {
      if (isOnTimeoutThread() && Thread.interrupted()) {
        throw new InterruptedException("the timeout has expired before the method began");
      }
      abandonEarlier(context);
      return code.proceed();
    } finally {
      CURRENT.set(former);
      step.end();
    }
  }

  private static boolean isOnTimeoutThread() {
    return Thread.currentThread().getName().startsWith(TIMEOUT_THREAD);
  }

  private boolean isOfThisThread() {
    return thread.equals(Thread.currentThread());
  }

  private void end() {
    over.complete(true);
    RUNNING.remove(this);
  }

  /**
   * Records that JUnit has continued in a context, and returns whether it has abandoned a step for
   * that.
   */
  static boolean abandonEarlier(ExtensionContext context) {
    List<ExtensionContext> path = Contexts.path(context);
    List<Step> abandoned =
        RUNNING.entrySet().stream()
            .filter(entry -> !entry.getKey().isOfThisThread() && path.contains(entry.getValue()))
            .map(Map.Entry::getKey)
            .toList();
    abandoned.forEach(Step::end);
    return !abandoned.isEmpty();
  }

  /** Runs an action when the step of this thread ends or is abandoned, if there is such a step. */
  static void whenOver(Runnable action) {
    Step step = CURRENT.get();
    if (step != null && step.isOfThisThread()) {
      var _ = step.over.thenRun(action);
    }
  }

  /** Throws if JUnit has abandoned the current thread. */
  static void refuseAbandonedThread() {
    Step step = CURRENT.get();
    if (step != null && step.over.isDone() && (step.isOfThisThread() || isOnTimeoutThread())) {
      throw new ConflictException(
          "the call is refused, because JUnit has abandoned this thread after a timeout, and the"
              + " swarm may serve another test by now");
    }
  }
}
