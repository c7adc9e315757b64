package io.swarm4j.junit;

import io.swarm4j.os.internal.Closeables;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.extension.AfterTestExecutionCallback;
import org.junit.jupiter.api.extension.BeforeEachCallback;
import org.junit.jupiter.api.extension.ExtensionConfigurationException;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.extension.InvocationInterceptor;
import org.junit.jupiter.api.extension.ParameterContext;
import org.junit.jupiter.api.extension.ParameterResolver;
import org.junit.platform.commons.support.ReflectionSupport;

/**
 * One invocation of a {@link SwarmTest} method with its own swarm. The swarm is started when the
 * first parameter needs it, or at the latest before the test.
 */
abstract class SwarmRun<T>
    implements InvocationInterceptor,
        ParameterResolver,
        BeforeEachCallback,
        AfterTestExecutionCallback,
        org.junit.jupiter.api.extension.AfterEachCallback {
  private final SwarmTest test;
  private volatile @Nullable T swarm;

  SwarmRun(SwarmTest test) {
    this.test = test;
  }

  SwarmTest test() {
    return test;
  }

  static SwarmSetup setup(SwarmTest test) {
    try {
      return ReflectionSupport.newInstance(test.setup());
    } catch (RuntimeException failed) {
      throw new ExtensionConfigurationException(
          test.setup().getName() + " needs a constructor without parameters", failed);
    }
  }

  /** Returns the name under which JUnit shows the invocation. */
  abstract String name();

  abstract T start(ExtensionContext context);

  abstract void close(T running);

  /** Returns a supplier of the value for each type of test parameter that this run can provide. */
  abstract Map<Class<?>, Supplier<Object>> parameters(T running);

  /**
   * Returns the parameter types that this extension claims to resolve for JUnit. If {@link
   * #parameters} has no value for such a type, a test that requests the type fails with a
   * configuration error.
   */
  abstract List<Class<?>> types();

  /** Called directly after the test method, while the swarm is still running. */
  void finish(T running, ExtensionContext context) {}

  /** Called after the test's {@code AfterEach} methods, immediately before the swarm is closed. */
  void beforeClose(T running, ExtensionContext context) {}

  /** Runs one of the dynamic tests that the method has created. */
  abstract void runDynamic(ExtensionContext dynamic, Invocation<Void> code) throws Throwable;

  /**
   * Returns the exception that JUnit is to report for a failure of the test or a lifecycle method.
   *
   * @param abandoned whether the method still runs, because JUnit has abandoned its thread
   */
  Throwable explain(Throwable failure, ExtensionContext context, boolean abandoned) {
    return failure;
  }

  /** Returns the swarm, or null if it has not started or has been closed. */
  final @Nullable T running() {
    return swarm;
  }

  /** Closes a swarm that a constructor has started for a test which then did not begin. */
  void discard() {
    T running = swarm;
    swarm = null;
    if (running != null) {
      close(running);
    }
  }

  @Override
  public ExtensionContextScope getTestInstantiationExtensionContextScope(ExtensionContext root) {
    return ExtensionContextScope.TEST_METHOD;
  }

  @Override
  public void beforeEach(ExtensionContext context) {
    swarm(context);
  }

  final T swarm(ExtensionContext context) {
    T running = swarm;
    if (running == null) {
      running = start(context);
      swarm = running;
    }
    return running;
  }

  @Override
  public boolean supportsParameter(ParameterContext parameter, ExtensionContext context) {
    return types().contains(parameter.getParameter().getType());
  }

  @Override
  public Object resolveParameter(ParameterContext parameter, ExtensionContext context) {
    Supplier<Object> value = parameters(swarm(context)).get(parameter.getParameter().getType());
    if (value == null) {
      throw new ExtensionConfigurationException(
          "a swarm test of kind "
              + (this instanceof RealRun ? SwarmTest.Kind.IN_JVM : SwarmTest.Kind.SIMULATED)
              + " has no parameter of type "
              + parameter.getParameter().getType().getSimpleName()
              + "; Faults is for kind = IN_JVM, FaultScript for kind = SIMULATED. The clock is an AdjustableTime for IN_JVM, and a VirtualTime otherwise");
    }
    return value.get();
  }

  @Override
  public void afterTestExecution(ExtensionContext context) {
    T running = swarm;
    if (running != null) {
      finish(running, context);
    }
  }

  @Override
  public void afterEach(ExtensionContext context) {
    T running = swarm;
    swarm = null;
    if (running != null) {
      Closeables.runAll(() -> beforeClose(running, context), () -> close(running));
    }
  }
}
