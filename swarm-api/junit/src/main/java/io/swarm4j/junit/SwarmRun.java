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

/** One run of a test with a swarm of its own, which is started with the first parameter. */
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

  /** What a parameter of each type gets. */
  abstract Map<Class<?>, Supplier<Object>> parameters(T running);

  /** The types of {@link #parameters}. */
  abstract List<Class<?>> types();

  /** Called after the test, before its swarm is closed. */
  void finish(T running, ExtensionContext context) throws Exception {}

  /** Called after the methods that follow the test, right before its swarm is closed. */
  void beforeClose(T running, ExtensionContext context) {}

  @Override
  public List<Extension> getAdditionalExtensions() {
    return new ArrayList<>(List.of(this));
  }

  @Override
  public void beforeEach(ExtensionContext context) {
    swarm(context);
  }

  private T swarm(ExtensionContext context) {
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
              + test.kind()
              + " has no parameter of type "
              + parameter.getParameter().getType().getSimpleName()
              + "; Faults is for kind = IN_JVM, FaultScript for kind = SIMULATED");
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
