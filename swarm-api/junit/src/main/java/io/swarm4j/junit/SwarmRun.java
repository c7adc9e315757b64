package io.swarm4j.junit;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.extension.AfterTestExecutionCallback;
import org.junit.jupiter.api.extension.BeforeEachCallback;
import org.junit.jupiter.api.extension.Extension;
import org.junit.jupiter.api.extension.ExtensionConfigurationException;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.extension.ParameterContext;
import org.junit.jupiter.api.extension.ParameterResolver;
import org.junit.jupiter.api.extension.TestTemplateInvocationContext;
import org.junit.platform.commons.support.ReflectionSupport;

/**
 * One invocation of a {@link SwarmTest} method with its own swarm. The swarm is started when the
 * first parameter needs it, or at the latest before the test.
 */
abstract class SwarmRun<T extends AutoCloseable>
    implements TestTemplateInvocationContext,
        ParameterResolver,
        BeforeEachCallback,
        AfterTestExecutionCallback,
        org.junit.jupiter.api.extension.AfterEachCallback {
  private final SwarmTest test;
  private @Nullable T swarm;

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

  abstract T start(ExtensionContext context);

  /** Returns a supplier of the value for each type of test parameter that this run can provide. */
  abstract Map<Class<?>, Supplier<Object>> parameters(T running);

  /**
   * Returns the parameter types that this extension claims to resolve for JUnit. If {@link
   * #parameters} has no value for such a type, a test that requests the type fails with a
   * configuration error.
   */
  abstract List<Class<?>> types();

  /** Called directly after the test method, while the swarm is still running. */
  void finish(T running, ExtensionContext context) throws Exception {}

  /** Called after the test's {@code AfterEach} methods, immediately before the swarm is closed. */
  void beforeClose(T running, ExtensionContext context) {}

  @Override
  public List<Extension> getAdditionalExtensions() {
    return new ArrayList<>(List.of(this));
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
              + (RealSwarm.isWanted(test) ? SwarmTest.Kind.IN_JVM : test.kind())
              + " has no parameter of type "
              + parameter.getParameter().getType().getSimpleName()
              + "; Faults is for kind = IN_JVM, FaultScript for kind = SIMULATED. The clock is an AdjustableTime for IN_JVM, and a VirtualTime otherwise");
    }
    return value.get();
  }

  @Override
  public void afterTestExecution(ExtensionContext context) throws Exception {
    T running = swarm;
    if (running != null) {
      finish(running, context);
    }
  }

  @Override
  public void afterEach(ExtensionContext context) throws Exception {
    T running = swarm;
    swarm = null;
    if (running != null) {
      try (running) {
        beforeClose(running, context);
      }
    }
  }
}
