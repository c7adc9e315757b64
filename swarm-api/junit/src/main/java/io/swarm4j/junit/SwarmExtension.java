package io.swarm4j.junit;

import io.swarm4j.junit.SwarmTest.Kind;
import java.util.Optional;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.extension.AfterAllCallback;
import org.junit.jupiter.api.extension.AfterEachCallback;
import org.junit.jupiter.api.extension.AfterTestExecutionCallback;
import org.junit.jupiter.api.extension.BeforeAllCallback;
import org.junit.jupiter.api.extension.BeforeEachCallback;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.extension.ExtensionConfigurationException;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.extension.ExtensionContext.Namespace;
import org.junit.jupiter.api.extension.ParameterContext;
import org.junit.jupiter.api.extension.ParameterResolver;
import org.junit.jupiter.api.extension.TestInstanceFactoryContext;
import org.junit.jupiter.api.extension.TestInstancePreConstructCallback;
import org.junit.jupiter.api.extension.TestTemplateInvocationContext;
import org.junit.jupiter.api.extension.TestTemplateInvocationContextProvider;
import org.junit.platform.commons.support.AnnotationSupport;

/**
 * The JUnit extension behind {@link SwarmTest}, which registers it automatically. For an annotated
 * method, the extension creates one invocation for each seed, or a single invocation for a real
 * swarm. For an annotated class, it manages the swarm that the tests of the class share.
 */
public final class SwarmExtension
    implements TestTemplateInvocationContextProvider,
        TestInstancePreConstructCallback,
        BeforeAllCallback,
        BeforeEachCallback,
        ParameterResolver,
        AfterTestExecutionCallback,
        AfterEachCallback,
        AfterAllCallback {
  private static final String SEED = "swarm4j.seed";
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
    } else if (test.kind() != Kind.IN_JVM && (test.freePorts() || test.properties().length > 0)) {
      throw new ExtensionConfigurationException(
          "a simulated swarm opens no ports; set kind = IN_JVM, or remove freePorts and properties");
    }
    if (test.kind() == Kind.IN_JVM) {
      return Stream.of(new RealRun(test));
    }
    return seeds(context, test).mapToObj(seed -> new SimulatedRun(test, seed));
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
        && (test.shared() || test.properties().length > 0 || usesSpring(factory.getTestClass()))) {
      var unused = shared(context);
    }
  }

  private static boolean usesSpring(Class<?> testClass) {
    return AnnotationSupport.findRepeatableAnnotations(testClass, ExtendWith.class).stream()
        .flatMap(extensions -> Stream.of(extensions.value()))
        .anyMatch(extension -> extension.getSimpleName().equals("SpringExtension"));
  }

  @Override
  public void beforeAll(ExtensionContext context) {
    var unused = shared(context);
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
                        id -> ClassUse.begin(annotation(owner).orElseThrow(), owner),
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
    }
  }

  @Override
  public boolean supportsParameter(ParameterContext parameter, ExtensionContext context) {
    return RealRun.TYPES.contains(parameter.getParameter().getType()) && owner(context).isPresent();
  }

  @Override
  public Object resolveParameter(ParameterContext parameter, ExtensionContext context) {
    return shared(context).orElseThrow().parameter(parameter.getParameter().getType());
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
