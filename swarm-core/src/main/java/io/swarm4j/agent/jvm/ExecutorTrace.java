package io.swarm4j.agent.jvm;

import io.swarm4j.agent.jvm.ClassCode.Body;
import io.swarm4j.agent.jvm.ClassCode.Instruction;
import io.swarm4j.agent.jvm.ClassCode.Kind;
import java.lang.StackWalker.StackFrame;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Finds out whether the methods on a stack have created the executor that they are calling.
 *
 * <p>An executor starts its threads on behalf of its first callers. Neither such a thread nor the
 * stack that creates it shows whether the executor is the caller's or the application's. This class
 * therefore reads the callers' instructions in order, and follows each new executor through
 * variables, arguments, constructors and factory methods. An executor from any other source counts
 * as the application's. An instance examines one stack.
 */
final class ExecutorTrace {
  private static final Pattern EXECUTOR =
      Pattern.compile(".*(Executor|ExecutorService|Pool|Scheduler);?");
  private static final Pattern PARAMETER = Pattern.compile("\\[*(L[^;]+;|\\w)");
  private static final Set<String> ONCE = Set.of("compareAndSet", "getAndSet", "computeIfAbsent");
  private static final int MAX_DEPTH = 3;

  private final Function<String, @Nullable ClassCode> classes;
  private final boolean defaultFactory;
  private final Map<String, Boolean> fields = new HashMap<>();
  private boolean createdAny;

  /**
   * Prepares the examination of one stack.
   *
   * @param classes returns the code for an internal class name, or null for a class of a library
   * @param defaultFactory whether the executor has the JDK's default thread factory. Its threads
   *     are in the task's thread group only if the executor was created during the task
   */
  ExecutorTrace(Function<String, @Nullable ClassCode> classes, boolean defaultFactory) {
    this.classes = classes;
    this.defaultFactory = defaultFactory;
  }

  /** Checks whether the first frame calls an executor that it or the following frames created. */
  boolean callsNewExecutor(List<StackFrame> frames) {
    boolean isNew = false;
    for (int i = frames.size() - 1; i >= 0; i--) {
      StackFrame frame = frames.get(i);
      isNew = follow(bodyOf(frame), frame.getDescriptor(), frame.getByteCodeIndex(), isNew, 0);
    }
    return isNew;
  }

  /** Checks whether a method initializes something on first use, so that later callers share it. */
  boolean initializesLazily(StackFrame frame) {
    return initializesLazily(bodyOf(frame), frame.getByteCodeIndex());
  }

  private static boolean initializesLazily(Body body, int end) {
    Set<String> tested = new HashSet<>();
    Set<String> written = new HashSet<>();
    String read = null;
    for (Instruction step : body.instructions()) {
      if (step.kind() == Kind.WRITE_FIELD) {
        if (written.add(step.variable()) && tested.contains(step.variable())) {
          return true;
        }
      } else if (step.offset() <= end && ONCE.contains(step.name())) {
        return true;
      } else if (step.offset() <= end && step.kind() == Kind.TEST && read != null) {
        tested.add(read);
      }
      if (step.kind() != Kind.STORE && step.kind() != Kind.LOAD) {
        read = step.kind() == Kind.READ_FIELD ? step.variable() : null;
      }
    }
    return false;
  }

  private Body bodyOf(StackFrame frame) {
    return bodyOf(
        frame.getClassName().replace('.', '/'), frame.getMethodName(), frame.getDescriptor());
  }

  private Body bodyOf(String owner, String name, String descriptor) {
    ClassCode code = classes.apply(owner);
    return code == null ? new Body(true, List.of()) : code.method(name, descriptor);
  }

  /** Returns whether the last executor that a method mentions before the offset is a new one. */
  private boolean follow(Body body, String descriptor, int end, boolean argumentIsNew, int depth) {
    Map<String, Boolean> locals = parameters(body, descriptor, argumentIsNew);
    boolean lastIsNew = false;
    Boolean previous = null; // Null unless the previous instruction has yielded an executor.
    for (Instruction step : body.instructions()) {
      if (step.offset() >= end) {
        break;
      }
      Boolean value = null;
      switch (step.kind()) {
        case LOAD -> value = locals.get(step.name());
        case STORE -> assign(locals, step.name(), previous);
        case WRITE_FIELD -> assign(fields, step.variable(), previous);
        case READ_FIELD -> {
          if (isExecutor(step.descriptor())) {
            value = fields.computeIfAbsent(step.variable(), _ -> false);
          }
        }
        case CAST -> {
          if (isExecutor(step.owner())) {
            value = previous != null ? previous : defaultFactory && createdAny;
          }
        }
        case CALL -> value = call(step, lastIsNew, depth);
        case TEST, OTHER -> {}
      }
      previous = value;
      lastIsNew = value == null ? lastIsNew : value;
    }
    return lastIsNew;
  }

  private static void assign(Map<String, Boolean> variables, String name, @Nullable Boolean isNew) {
    if (isNew == null) {
      variables.remove(name);
    } else {
      // A variable that may hold the application's executor on another branch stays that way.
      variables.merge(name, isNew, Boolean::logicalAnd);
    }
  }

  /** Returns whether a call yields a new executor, or null if it yields no executor. */
  private @Nullable Boolean call(Instruction call, boolean argumentIsNew, int depth) {
    boolean constructs = call.name().equals("<init>");
    boolean yields = isExecutor(constructs ? call.owner() : call.descriptor());
    boolean isNew = false;
    if ((constructs || yields) && depth < MAX_DEPTH) {
      Body body = bodyOf(call.owner(), call.name(), call.descriptor());
      isNew =
          !initializesLazily(body, Integer.MAX_VALUE)
              && follow(body, call.descriptor(), Integer.MAX_VALUE, argumentIsNew, depth + 1);
    }
    if (!yields) {
      return null;
    } else if (constructs || call.owner().equals("java/util/concurrent/Executors")) {
      boolean wraps =
          parameterTypes(call.descriptor()).stream().anyMatch(ExecutorTrace::isExecutor);
      isNew = !wraps || argumentIsNew;
    }
    createdAny |= isNew;
    return isNew;
  }

  private static Map<String, Boolean> parameters(Body body, String descriptor, boolean isNew) {
    Map<String, Boolean> locals = new HashMap<>();
    int number = body.isStatic() ? 0 : 1;
    for (String type : parameterTypes(descriptor)) {
      if (isExecutor(type)) {
        locals.put(Integer.toString(number), isNew);
      }
      number += type.equals("J") || type.equals("D") ? 2 : 1;
    }
    if (locals.size() > 1) {
      locals.replaceAll((_, _) -> false);
    }
    return locals;
  }

  private static List<String> parameterTypes(String descriptor) {
    String types = descriptor.substring(1, descriptor.indexOf(')'));
    return PARAMETER.matcher(types).results().map(MatchResult::group).toList();
  }

  private static boolean isExecutor(String type) {
    return EXECUTOR.matcher(type).matches();
  }
}
