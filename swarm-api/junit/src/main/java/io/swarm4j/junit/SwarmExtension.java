package io.swarm4j.junit;

import io.swarm4j.junit.FaultScopes.Kind;
import java.lang.reflect.Constructor;
import java.lang.reflect.Method;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.extension.AfterAllCallback;
import org.junit.jupiter.api.extension.AfterEachCallback;
import org.junit.jupiter.api.extension.AfterTestExecutionCallback;
import org.junit.jupiter.api.extension.BeforeAllCallback;
import org.junit.jupiter.api.extension.BeforeEachCallback;
import org.junit.jupiter.api.extension.ConditionEvaluationResult;
import org.junit.jupiter.api.extension.DynamicTestInvocationContext;
import org.junit.jupiter.api.extension.ExecutionCondition;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.extension.ExtensionContext.Namespace;
import org.junit.jupiter.api.extension.InvocationInterceptor;
import org.junit.jupiter.api.extension.LifecycleMethodExecutionExceptionHandler;
import org.junit.jupiter.api.extension.ParameterContext;
import org.junit.jupiter.api.extension.ParameterResolver;
import org.junit.jupiter.api.extension.ReflectiveInvocationContext;
import org.junit.jupiter.api.extension.TestExecutionExceptionHandler;
import org.junit.jupiter.api.extension.TestInstanceFactoryContext;
import org.junit.jupiter.api.extension.TestInstancePreConstructCallback;
import org.junit.jupiter.api.extension.TestInstancePreDestroyCallback;
import org.junit.jupiter.api.extension.TestTemplateInvocationContext;
import org.junit.jupiter.api.extension.TestTemplateInvocationContextProvider;
import org.junit.platform.commons.support.ReflectionSupport;

/**
 * The JUnit extension behind {@link SwarmTest}, which registers it automatically. For an annotated
 * method, the extension creates one invocation for each seed, or a single invocation for a real
 * swarm. If another annotation makes JUnit call the method, each of those calls gets a swarm
 * instead. For an annotated class, it manages the swarm that the tests of the class share.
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
        TestExecutionExceptionHandler,
        LifecycleMethodExecutionExceptionHandler,
        AfterTestExecutionCallback,
        AfterEachCallback,
        AfterAllCallback {
  private static final String PARALLEL = "junit.jupiter.execution.parallel.enabled";
  private static final Namespace NAMESPACE = Namespace.create(SwarmExtension.class);

  /** Creates the extension. JUnit calls this constructor. */
  public SwarmExtension() {}

  @Override
  public boolean supportsTestTemplate(ExtensionContext context) {
    return Contexts.annotation(context).isPresent() && !MethodRuns.hasOtherProvider(context);
  }

  @Override
  public Stream<TestTemplateInvocationContext> provideTestTemplateInvocationContexts(
      ExtensionContext context) {
    return MethodRuns.invocations(context);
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
      Contexts.annotation(context).ifPresent(test -> startFirst(test, context));
    } else if (Contexts.annotation(context).isPresent() && Contexts.hasSegment(context, "method")) {
      return ConditionEvaluationResult.disabled(
          "the method runs as a @SwarmTest; remove its annotation @Test");
    }
    return ConditionEvaluationResult.enabled("@SwarmTest skips no tests");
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
   * Asks for the context of the test while its instance is created, so that a constructor can get
   * the swarm of that test.
   *
   * @since 0.9.0
   */
  @Override
  public ExtensionContextScope getTestInstantiationExtensionContextScope(ExtensionContext root) {
    return ExtensionContextScope.TEST_METHOD;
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
    ExtensionContext type = Contexts.ofInstance(context, factory.getTestClass());
    SwarmTest test = Contexts.owningClass(type).flatMap(Contexts::annotation).orElse(null);
    if (test != null
        && (test.shared()
            || test.properties().length > 0
            || OtherExtensions.of(factory.getTestClass()).includeSpring())) {
      shared(type).ifPresent(swarm -> discardOutdatedBeans(type, swarm));
    }
  }

  private static void discardOutdatedBeans(ExtensionContext type, SharedSwarm swarm) {
    if (OtherExtensions.HAS_SPRING && !swarm.properties().isEmpty()) {
      SpringContexts.discardOutdated(type.getRequiredTestClass(), swarm.properties());
    }
  }

  @Override
  public void beforeAll(ExtensionContext context) {
    if (Contexts.annotation(context).isPresent()) {
      IneffectiveUses.checkNestedClasses(context.getRequiredTestClass());
    }
    shared(context)
        .ifPresent(swarm -> {
          discardOutdatedBeans(context, swarm);
          swarm.admit(context, false);
        });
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
    Step.run(context, () -> inTurn(context, Kind.CLASS, invocation));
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
    Step.run(context, () -> inTurn(context, Kind.CLASS, invocation));
  }

  /**
   * Runs a {@code BeforeEach} method, and refuses the faults of its thread once JUnit has abandoned
   * it.
   *
   * @since 0.9.0
   */
  @Override
  public void interceptBeforeEachMethod(
      Invocation<Void> invocation,
      ReflectiveInvocationContext<Method> call,
      ExtensionContext context)
      throws Throwable {
    Step.run(context, invocation);
  }

  /**
   * Runs an {@code AfterEach} method, and refuses the faults of its thread once JUnit has abandoned
   * it.
   *
   * @since 0.9.0
   */
  @Override
  public void interceptAfterEachMethod(
      Invocation<Void> invocation,
      ReflectiveInvocationContext<Method> call,
      ExtensionContext context)
      throws Throwable {
    Step.run(context, invocation);
  }

  /**
   * Runs a test, and refuses the faults of its thread once JUnit has abandoned it.
   *
   * @since 0.9.0
   */
  @Override
  public void interceptTestMethod(
      Invocation<Void> invocation,
      ReflectiveInvocationContext<Method> call,
      ExtensionContext context)
      throws Throwable {
    Step.run(context, invocation);
  }

  /**
   * Runs an invocation of a test template, and refuses the faults of its thread once JUnit has
   * abandoned it.
   *
   * @since 0.9.0
   */
  @Override
  public void interceptTestTemplateMethod(
      Invocation<Void> invocation,
      ReflectiveInvocationContext<Method> call,
      ExtensionContext context)
      throws Throwable {
    Step.run(context, invocation);
  }

  /**
   * Runs a test factory, and refuses the faults of its thread once JUnit has abandoned it.
   *
   * @since 0.9.0
   */
  @Override
  public <T> T interceptTestFactoryMethod(
      Invocation<T> invocation, ReflectiveInvocationContext<Method> call, ExtensionContext context)
      throws Throwable {
    return Step.run(context, invocation);
  }

  /**
   * Runs a dynamic test when the stack has recovered from faults, and then ends the faults that the
   * test has begun.
   *
   * @since 0.9.0
   */
  @Override
  public void interceptDynamicTest(
      Invocation<Void> invocation, DynamicTestInvocationContext call, ExtensionContext context)
      throws Throwable {
    Invocation<Void> step = () -> Step.run(context, invocation);
    Optional<SwarmRun<?>> run = MethodRuns.find(context);
    Optional<SharedSwarm> swarm = started(context);
    if (run.isPresent()) {
      run.get().runDynamic(context, step);
    } else if (swarm.isPresent()) {
      swarm.get().runDynamic(context, step);
    } else {
      invocation.proceed();
    }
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
    ExtensionContext type = Contexts.ofInstance(context, call.getTargetClass());
    boolean perClass =
        type.getTestInstanceLifecycle().equals(Optional.of(TestInstance.Lifecycle.PER_CLASS));
    boolean parallel = type.getConfigurationParameter(PARALLEL, Boolean::valueOf).orElse(false);
    Optional<SwarmRun<?>> run = MethodRuns.beginForeign(context);
    Invocation<T> inTurn =
        () ->
            inTurn(
                type,
                perClass ? Kind.CLASS : Kind.CONSTRUCTOR,
                () -> {
                  T instance = invocation.proceed();
                  if (parallel && OtherExtensions.HAS_SPRING && started(type).isPresent()) {
                    // Spring would start the application after this turn, during the faults of
                    // other classes.
                    SpringBeans.load(type);
                  }
                  return instance;
                });
    return run.isPresent()
        ? run.get().interceptTestClassConstructor(inTurn, call, context)
        : inTurn.proceed();
  }

  private static <T extends @Nullable Object> T inTurn(
      ExtensionContext type, Kind kind, Invocation<T> code) throws Throwable {
    Optional<SharedSwarm> swarm = started(type);
    return swarm.isPresent() ? swarm.get().inTurn(type, kind, code) : code.proceed();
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

  /** Returns the swarm of the class that owns a context, unless that swarm has not started. */
  private static Optional<SharedSwarm> started(ExtensionContext context) {
    try {
      return Contexts.owningClass(context)
          .map(owner -> owner.getStore(NAMESPACE).get(owner.getUniqueId(), ClassUse.class))
          .map(ClassUse::swarm);
    } catch (RuntimeException alreadyReported) {
      return Optional.empty();
    }
  }

  /**
   * Returns the swarm of the class that owns a context, and starts that swarm on first use. Returns
   * empty for a method that has its own swarm.
   */
  private static Optional<SharedSwarm> shared(ExtensionContext context) {
    return Contexts.owningClass(context)
        .map(owner ->
            owner
                .getStore(NAMESPACE)
                .getOrComputeIfAbsent(
                    owner.getUniqueId(),
                    _ -> ClassUse.begin(Contexts.annotation(owner).orElseThrow(), owner, false),
                    ClassUse.class)
                .swarm());
  }

  @Override
  public void beforeEach(ExtensionContext context) throws InterruptedException {
    MethodRuns.beginForeign(context).ifPresent(run -> run.beforeEach(context));
    Optional<SharedSwarm> shared = shared(context);
    if (shared.isPresent()) {
      shared.get().beforeEach(context);
      if (OtherExtensions.HAS_SPRING) {
        SpringBeans.check(
            context,
            Contexts.owningClass(context).flatMap(Contexts::annotation).orElseThrow(),
            shared.get().properties());
      }
    }
  }

  @Override
  public boolean supportsParameter(ParameterContext parameter, ExtensionContext context) {
    if (MethodRuns.invocationOf(context).isPresent()) {
      return MethodRuns.beginForeign(context)
          .filter(run -> run.supportsParameter(parameter, context))
          .isPresent();
    }
    return RealRun.TYPES.contains(parameter.getParameter().getType())
        && Contexts.owningClass(userOf(parameter, context)).isPresent();
  }

  private static ExtensionContext userOf(ParameterContext parameter, ExtensionContext context) {
    return parameter.getDeclaringExecutable() instanceof Constructor<?> constructor
        ? Contexts.ofInstance(context, constructor.getDeclaringClass())
        : context;
  }

  @Override
  public Object resolveParameter(ParameterContext parameter, ExtensionContext context) {
    Optional<SwarmRun<?>> run = MethodRuns.foreign(context);
    if (run.isPresent()) {
      return run.get().resolveParameter(parameter, context);
    }
    ExtensionContext user = userOf(parameter, context);
    SharedSwarm swarm = shared(user).orElseThrow();
    if (user.getTestMethod().isEmpty()) {
      swarm.admit(user, true);
    }
    return swarm.parameter(parameter.getParameter().getType());
  }

  /**
   * Rethrows the failure of a test, or names the loss of a container that has preceded it.
   *
   * @since 0.9.0
   */
  @Override
  public void handleTestExecutionException(ExtensionContext context, Throwable failure)
      throws Throwable {
    throw explain(failure, context);
  }

  /**
   * Rethrows the failure of a {@code BeforeAll} method, or names the loss of a container that has
   * preceded it.
   *
   * @since 0.9.0
   */
  @Override
  public void handleBeforeAllMethodExecutionException(ExtensionContext context, Throwable failure)
      throws Throwable {
    throw explain(failure, context);
  }

  /**
   * Rethrows the failure of a {@code BeforeEach} method, or names the loss of a container that has
   * preceded it.
   *
   * @since 0.9.0
   */
  @Override
  public void handleBeforeEachMethodExecutionException(ExtensionContext context, Throwable failure)
      throws Throwable {
    throw explain(failure, context);
  }

  /**
   * Rethrows the failure of an {@code AfterEach} method, or names the loss of a container that has
   * preceded it.
   *
   * @since 0.9.0
   */
  @Override
  public void handleAfterEachMethodExecutionException(ExtensionContext context, Throwable failure)
      throws Throwable {
    throw explain(failure, context);
  }

  /**
   * Rethrows the failure of an {@code AfterAll} method, or names the loss of a container that has
   * preceded it.
   *
   * @since 0.9.0
   */
  @Override
  public void handleAfterAllMethodExecutionException(ExtensionContext context, Throwable failure)
      throws Throwable {
    throw explain(failure, context);
  }

  /**
   * Returns the exception to report for a failure. If JUnit has abandoned the failed method, its
   * faults end at once, because the methods that clean up could otherwise wait for its thread.
   */
  private static Throwable explain(Throwable failure, ExtensionContext context) {
    boolean abandoned = Step.abandonEarlier(context);
    return MethodRuns.find(context)
        .map(run -> run.explain(failure, context, abandoned))
        .or(() -> started(context).map(swarm -> swarm.explain(failure, context, abandoned)))
        .orElse(failure);
  }

  @Override
  public void afterTestExecution(ExtensionContext context) {
    Step.abandonEarlier(context);
    MethodRuns.foreign(context).ifPresent(run -> run.afterTestExecution(context));
    shared(context).ifPresent(swarm -> swarm.explainFailure(context));
  }

  @Override
  public void afterEach(ExtensionContext context) {
    Step.abandonEarlier(context);
    MethodRuns.foreign(context).ifPresent(run -> run.afterEach(context));
    shared(context).ifPresent(swarm -> swarm.afterEach(context));
  }

  @Override
  public void afterAll(ExtensionContext context) {
    Step.abandonEarlier(context);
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
}
