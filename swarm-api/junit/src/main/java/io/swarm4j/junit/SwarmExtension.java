package io.swarm4j.junit;

import java.lang.reflect.Constructor;
import java.lang.reflect.Method;
import java.util.Optional;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.extension.AfterAllCallback;
import org.junit.jupiter.api.extension.AfterEachCallback;
import org.junit.jupiter.api.extension.AfterTestExecutionCallback;
import org.junit.jupiter.api.extension.BeforeAllCallback;
import org.junit.jupiter.api.extension.BeforeEachCallback;
import org.junit.jupiter.api.extension.ConditionEvaluationResult;
import org.junit.jupiter.api.extension.ExecutionCondition;
import org.junit.jupiter.api.extension.ExtensionConfigurationException;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.extension.ExtensionContext.Namespace;
import org.junit.jupiter.api.extension.InvocationInterceptor;
import org.junit.jupiter.api.extension.ParameterContext;
import org.junit.jupiter.api.extension.ParameterResolver;
import org.junit.jupiter.api.extension.ReflectiveInvocationContext;
import org.junit.jupiter.api.extension.TestInstanceFactoryContext;
import org.junit.jupiter.api.extension.TestInstancePreConstructCallback;
import org.junit.jupiter.api.extension.TestInstancePreDestroyCallback;
import org.junit.jupiter.api.extension.TestTemplateInvocationContext;
import org.junit.jupiter.api.extension.TestTemplateInvocationContextProvider;
import org.junit.platform.commons.support.AnnotationSupport;
import org.junit.platform.commons.support.ReflectionSupport;

/**
 * The JUnit extension behind {@link SwarmTest}, which registers it automatically. For an annotated
 * method, the extension creates one invocation for each seed, or a single invocation for a real
 * swarm. For an annotated class, it manages the swarm that the tests of the class share.
 */
public final class SwarmExtension
    implements TestTemplateInvocationContextProvider,
        ExecutionCondition,
        TestInstancePreConstructCallback,
        TestInstancePreDestroyCallback,
        InvocationInterceptor,
        BeforeAllCallback,
        BeforeEachCallback,
        ParameterResolver,
        AfterTestExecutionCallback,
        AfterEachCallback,
        AfterAllCallback {
  private static final String SEED = "swarm4j.seed";
  private static final String PARALLEL = "junit.jupiter.execution.parallel.enabled";
  private static final Namespace NAMESPACE = Namespace.create(SwarmExtension.class);

  @Override
  public boolean supportsTestTemplate(ExtensionContext context) {
    return AnnotationSupport.isAnnotated(context.getElement(), SwarmTest.class);
  }

  @Override
  public Stream<TestTemplateInvocationContext> provideTestTemplateInvocationContexts(
      ExtensionContext context) {
    SwarmTest test = annotation(context).orElseThrow();
    if (test.shared()) {
      throw new ExtensionConfigurationException(
          "@SwarmTest(shared = true) is on a method; put it on the class, and use @Test here");
    } else if (!RealSwarm.isWanted(test) && (test.freePorts() || test.properties().length > 0)) {
      throw new ExtensionConfigurationException(
          "a simulated swarm opens no ports; set kind = IN_JVM, or remove freePorts and properties");
    }
    if (RealSwarm.isWanted(test)) {
      return Stream.of(new RealRun(test));
    }
    long first = seeds(context, test).findFirst().orElseThrow();
    return seeds(context, test).mapToObj(seed -> new SimulatedRun(test, seed, seed == first));
  }

  /**
   * Starts the swarm of a class before the callbacks of other extensions, which may start an
   * application. JUnit runs callbacks in the order of the annotations, but evaluates all conditions
   * before them.
   *
   * <p>JUnit finds a method with both {@code @Test} and {@code @SwarmTest} twice. This method
   * disables the plain test, which would have no swarm, and never disables any other test.
   *
   * @since 0.6.0
   */
  @Override
  public ConditionEvaluationResult evaluateExecutionCondition(ExtensionContext context) {
    if (context.getTestMethod().isEmpty()) {
      annotation(context).ifPresent(test -> startFirst(test, context));
    } else if (annotation(context).isPresent() && isPlainTest(context)) {
      return ConditionEvaluationResult.disabled(
          "the method runs as a @SwarmTest; remove its annotation @Test");
    }
    return ConditionEvaluationResult.enabled("@SwarmTest skips no tests");
  }

  private static boolean isPlainTest(ExtensionContext context) {
    return context
        .getParent()
        .filter(parent -> context.getUniqueId().startsWith(parent.getUniqueId() + "/[method:"))
        .isPresent();
  }

  private static void startFirst(SwarmTest test, ExtensionContext context) {
    OtherExtensions others = OtherExtensions.of(context.getRequiredTestClass());
    if (!others.actFirst() || others.willSkip(context)) {
      return;
    }
    // An earlier extension may also prepare what the swarm needs, as Testcontainers does for
    // external servers. A failed start is then repeated after that extension, unless an
    // application could start without its properties in the meantime.
    boolean retriable =
        !others.startApplicationFirst() && (test.properties().length == 0 || hasServers(test));
    try {
      context
          .getStore(NAMESPACE)
          .put(context.getUniqueId(), ClassUse.begin(test, context, retriable));
    } catch (RuntimeException failure) {
      if (!retriable) {
        throw failure;
      }
    }
  }

  private static boolean hasServers(SwarmTest test) {
    return ReflectionSupport.findMethod(test.setup(), "externalServers")
        .filter(method -> method.getDeclaringClass() != SwarmSetup.class)
        .isPresent();
  }

  /**
   * Starts the swarm of a class early if the application needs it while the test instance is
   * created. With {@code @TestInstance(PER_CLASS)}, that happens before {@link #beforeAll}.
   *
   * @since 0.5.0
   */
  @Override
  public void preConstructTestInstance(
      TestInstanceFactoryContext factory, ExtensionContext context) {
    SwarmTest test = owner(context).flatMap(SwarmExtension::annotation).orElse(null);
    if (test != null
        && (test.shared()
            || test.properties().length > 0
            || OtherExtensions.of(factory.getTestClass()).includeSpring())) {
      var unused = shared(context);
    }
  }

  @Override
  public void beforeAll(ExtensionContext context) {
    shared(context).ifPresent(swarm -> swarm.admit(context));
  }

  /**
   * Runs a {@code BeforeAll} method when the stack has recovered and no other class has a fault in
   * force.
   *
   * @since 0.8.0
   */
  @Override
  public void interceptBeforeAllMethod(
      Invocation<Void> invocation,
      ReflectiveInvocationContext<Method> call,
      ExtensionContext context)
      throws Throwable {
    inTurn(context, false, invocation);
  }

  /**
   * Runs an {@code AfterAll} method when the stack has recovered and no other class has a fault in
   * force.
   *
   * @since 0.8.0
   */
  @Override
  public void interceptAfterAllMethod(
      Invocation<Void> invocation,
      ReflectiveInvocationContext<Method> call,
      ExtensionContext context)
      throws Throwable {
    inTurn(context, false, invocation);
  }

  /**
   * Creates a test instance when the stack has recovered and no other class has a fault in force.
   *
   * @since 0.8.0
   */
  @Override
  public <T> T interceptTestClassConstructor(
      Invocation<T> invocation,
      ReflectiveInvocationContext<Constructor<T>> call,
      ExtensionContext context)
      throws Throwable {
    boolean perClass =
        context.getTestInstanceLifecycle().equals(Optional.of(TestInstance.Lifecycle.PER_CLASS));
    boolean parallel = context.getConfigurationParameter(PARALLEL, Boolean::valueOf).orElse(false);
    return inTurn(
        context,
        !perClass,
        () -> {
          T instance = invocation.proceed();
          if (parallel && OtherExtensions.HAS_SPRING && started(context).isPresent()) {
            // Spring would start the application after this turn, during the faults of other
            // classes.
            SpringBeans.load(context);
          }
          return instance;
        });
  }

  private static <T> T inTurn(ExtensionContext context, boolean forNextTest, Invocation<T> code)
      throws Throwable {
    Optional<SharedSwarm> swarm = started(context);
    return swarm.isPresent() ? swarm.get().inTurn(context, forNextTest, code) : code.proceed();
  }

  /**
   * Ends the faults that a constructor has begun for a test which was then skipped.
   *
   * @since 0.8.0
   */
  @Override
  public void preDestroyTestInstance(ExtensionContext context) {
    context
        .getParent()
        .flatMap(SwarmExtension::started)
        .ifPresent(SharedSwarm::endFaultsOfConstructors);
  }

  /** Returns the swarm of the nearest annotated class, unless that swarm has not started. */
  private static Optional<SharedSwarm> started(ExtensionContext context) {
    try {
      return owner(context)
          .map(owner -> owner.getStore(NAMESPACE).get(owner.getUniqueId(), ClassUse.class))
          .map(ClassUse::swarm);
    } catch (RuntimeException alreadyReported) {
      return Optional.empty();
    }
  }

  /**
   * Returns the shared swarm of the nearest annotated class, and starts that swarm on first use.
   * Returns empty for a method that has its own swarm.
   */
  private static Optional<SharedSwarm> shared(ExtensionContext context) {
    return owner(context)
        .map(
            owner ->
                owner
                    .getStore(NAMESPACE)
                    .getOrComputeIfAbsent(
                        owner.getUniqueId(),
                        id -> ClassUse.begin(annotation(owner).orElseThrow(), owner, false),
                        ClassUse.class)
                    .swarm());
  }

  private static Optional<ExtensionContext> owner(ExtensionContext context) {
    if (annotation(context).isEmpty()) {
      return context.getParent().flatMap(SwarmExtension::owner);
    }
    return context.getTestMethod().isPresent() ? Optional.empty() : Optional.of(context);
  }

  private static Optional<SwarmTest> annotation(ExtensionContext context) {
    return AnnotationSupport.findAnnotation(context.getElement(), SwarmTest.class);
  }

  @Override
  public void beforeEach(ExtensionContext context) throws InterruptedException {
    Optional<SharedSwarm> shared = shared(context);
    if (shared.isPresent()) {
      shared.get().beforeEach(context);
      if (OtherExtensions.HAS_SPRING) {
        SpringBeans.check(
            context,
            owner(context).flatMap(SwarmExtension::annotation).orElseThrow(),
            shared.get().properties());
      }
    }
  }

  @Override
  public boolean supportsParameter(ParameterContext parameter, ExtensionContext context) {
    return RealRun.TYPES.contains(parameter.getParameter().getType()) && owner(context).isPresent();
  }

  @Override
  public Object resolveParameter(ParameterContext parameter, ExtensionContext context) {
    SharedSwarm swarm = shared(context).orElseThrow();
    if (context.getTestMethod().isEmpty()) {
      swarm.admit(context);
    }
    return swarm.parameter(parameter.getParameter().getType());
  }

  @Override
  public void afterTestExecution(ExtensionContext context) {
    shared(context).ifPresent(swarm -> swarm.explainFailure(context));
  }

  @Override
  public void afterEach(ExtensionContext context) {
    shared(context).ifPresent(swarm -> swarm.afterEach(context));
  }

  @Override
  public void afterAll(ExtensionContext context) {
    ClassUse own;
    try {
      own = context.getStore(NAMESPACE).remove(context.getUniqueId(), ClassUse.class);
    } catch (RuntimeException neverStarted) {
      // The swarm never started. JUnit's store rethrows that failure, which is ignored because it
      // has already been reported.
      return;
    }
    if (own != null) {
      try (own) {
        own.swarm().explainFailure(context);
        own.swarm().endFaultsOf(context);
      }
    }
  }

  private static LongStream seeds(ExtensionContext context, SwarmTest test) {
    String only =
        context.getConfigurationParameter(SEED).orElseGet(() -> System.getProperty(SEED, ""));
    if (!only.isBlank()) {
      try {
        return LongStream.of(Long.parseLong(only.strip()));
      } catch (NumberFormatException invalid) {
        throw new ExtensionConfigurationException(
            SEED + " is '" + only + "', which is not a number", invalid);
      }
    }
    if (test.seeds() < 1) {
      throw new ExtensionConfigurationException(
          "@SwarmTest(seeds = " + test.seeds() + ") is invalid; set seeds to 1 or more");
    }
    return LongStream.range(test.firstSeed(), test.firstSeed() + test.seeds());
  }
}
