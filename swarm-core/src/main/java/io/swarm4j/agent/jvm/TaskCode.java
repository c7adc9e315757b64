package io.swarm4j.agent.jvm;

import io.swarm4j.agent.internal.CodeAdapter;
import java.lang.StackWalker.StackFrame;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Tells the code of a task from the libraries that it calls, and decides from the stack that
 * constructs a thread whether the task's code creates that thread for itself. This class is
 * thread-safe.
 */
final class TaskCode {
  private static final List<String> LANGUAGE = List.of("java.lang.", "java.util.", "kotlin.");
  private static final String SWARM = "io.swarm4j.";
  private static final String BEAN_FACTORY = "org.springframework.beans.factory.";
  private static final String DEFAULT_FACTORY =
      "java.util.concurrent.Executors$DefaultThreadFactory";

  /** Matches the descriptor of a method that is written for one task, not for shared use. */
  private static final Pattern TAKES_TASK =
      Pattern.compile("Lio/swarm4j/(Lease|Shard|Call|agent/jvm/JvmTask);");

  private final List<Class<?>> origins;
  private final Map<String, ClassCode> classes = new ConcurrentHashMap<>();

  /**
   * Describes the code of one task.
   *
   * @param entryPoints the objects that implement the task. Another class is considered part of the
   *     task's code if its package begins with the same two segments, such as {@code com.acme}, as
   *     the package of one of these objects
   */
  TaskCode(Collection<?> entryPoints) {
    origins = entryPoints.stream().<Class<?>>map(CodeAdapter::originOf).toList();
  }

  boolean contains(String className) {
    return origins.stream().anyMatch(origin -> areRelated(origin.getName(), className));
  }

  private static boolean areRelated(String origin, String className) {
    if (className.startsWith(SWARM)) {
      return topLevel(origin).equals(topLevel(className));
    }
    int first = origin.indexOf('.');
    String root = origin.substring(0, Math.max(first, origin.indexOf('.', first + 1)) + 1);
    return root.isEmpty() ? !className.contains(".") : className.startsWith(root);
  }

  private static String topLevel(String className) {
    return className.split("\\$", 2)[0];
  }

  /** Checks whether the stack that constructs a thread is that of a growing thread pool. */
  static boolean growsPool(List<StackFrame> stack) {
    return stack.stream().anyMatch(TaskCode::addsWorker);
  }

  private static boolean addsWorker(StackFrame frame) {
    return frame.getClassName().startsWith("java.util.concurrent.")
        && List.of("addWorker", "createWorker").contains(frame.getMethodName());
  }

  /**
   * Checks whether the task's code creates a thread for itself, directly or through an executor
   * that the code has created. That is not so if a library creates the thread, or if a class, a
   * bean or a field is being initialized on first use.
   *
   * @param stack the frames from the thread's constructor outwards
   */
  boolean createsForItself(List<StackFrame> stack) {
    if (stack.stream().anyMatch(TaskCode::initializesSharedObject)) {
      return false;
    }
    boolean pooled = growsPool(stack);
    List<StackFrame> callers = callersOfFactory(stack, pooled);
    List<StackFrame> own =
        callers.stream().takeWhile(frame -> contains(frame.getClassName())).toList();
    if (own.isEmpty() || !isEntry(callers.subList(own.size() - 1, callers.size()))) {
      return false;
    }
    Class<?> user = own.getFirst().getDeclaringClass();
    ExecutorTrace trace =
        new ExecutorTrace(
            name -> read(user, name),
            stack.stream().anyMatch(frame -> frame.getClassName().equals(DEFAULT_FACTORY)));
    return own.stream()
            .limit(own.size() - 1L)
            .filter(frame -> !TAKES_TASK.matcher(frame.getDescriptor()).find())
            .noneMatch(trace::initializesLazily)
        && (!pooled || trace.callsNewExecutor(own));
  }

  private static boolean initializesSharedObject(StackFrame frame) {
    return frame.getMethodName().equals("<clinit>")
        || frame.getClassName().startsWith(BEAN_FACTORY);
  }

  /** Returns a stack without the thread factory, the executor and the language's own classes. */
  private static List<StackFrame> callersOfFactory(List<StackFrame> stack, boolean pooled) {
    int first = 0;
    for (int i = 0; i < stack.size(); i++) {
      if (addsWorker(stack.get(i)) || stack.get(i).getMethodName().equals("newThread")) {
        first = i + 1;
      }
    }
    Stream<StackFrame> callers =
        stack.stream()
            .skip(first)
            .filter(frame -> LANGUAGE.stream().noneMatch(frame.getClassName()::startsWith));
    return callers
        .dropWhile(frame -> pooled && Executor.class.isAssignableFrom(frame.getDeclaringClass()))
        .toList();
  }

  /** Checks whether the first frame runs for the task, rather than as a callback of a library. */
  private boolean isEntry(List<StackFrame> frames) {
    Class<?> type = frames.getFirst().getDeclaringClass();
    return frames.stream().skip(1).allMatch(frame -> frame.getClassName().startsWith(SWARM))
        || origins.stream()
            .anyMatch(origin ->
                origin.isAssignableFrom(type)
                    || origin.getName().startsWith(type.getName() + "$$Lambda"));
  }

  private @Nullable ClassCode read(Class<?> user, String internalName) {
    return contains(internalName.replace('/', '.'))
        ? classes.computeIfAbsent(internalName, name -> new ClassCode(user, name))
        : null;
  }
}
