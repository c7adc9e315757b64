package io.swarm4j.junit;

import java.lang.annotation.Annotation;
import java.lang.reflect.AnnotatedElement;
import java.lang.reflect.Method;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.TestTemplate;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.extension.Extension;
import org.junit.jupiter.api.extension.ExtensionConfigurationException;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.extension.ExtensionContext.Namespace;
import org.junit.jupiter.api.extension.TestTemplateInvocationContext;
import org.junit.jupiter.api.extension.TestTemplateInvocationContextProvider;
import org.junit.platform.commons.support.AnnotationSupport;
import org.junit.platform.commons.support.ReflectionSupport;

/**
 * Gives each invocation of a {@link SwarmTest} method its {@link SwarmRun}.
 *
 * <p>Normally the annotation creates the invocations, and each run is an extension of its
 * invocation. If something else makes JUnit call the method, such as a repetition or a test
 * factory, the invocation is <em>foreign</em>, and {@link SwarmExtension} passes its callbacks on
 * to the run.
 */
final class MethodRuns {
  private static final String SEED = "swarm4j.seed";
  private static final Namespace NAMESPACE = Namespace.create(MethodRuns.class);

  /** The key of an entry that a template has if the annotation creates invocations for it. */
  private static final String HAS_OWN = "has own invocations";

  private MethodRuns() {}

  /** The run of an invocation. Closing it closes a swarm whose test has never begun. */
  @SuppressWarnings("deprecation") // JUnit before 5.13 closes only a CloseableResource
  private record Entry(SwarmRun<?> run, boolean foreign)
      implements AutoCloseable, ExtensionContext.Store.CloseableResource {
    @Override
    public void close() {
      run.discard();
    }
  }

  private record OwnInvocation(SwarmRun<?> run, ExtensionContext template)
      implements TestTemplateInvocationContext {
    /** Also records the run, because only this method learns the index of the invocation. */
    @Override
    public String getDisplayName(int index) {
      String id = template.getUniqueId() + "/[test-template-invocation:#" + index + "]";
      template.getStore(NAMESPACE).put(id, new Entry(run, false));
      return run.name();
    }

    @Override
    public List<Extension> getAdditionalExtensions() {
      return List.of(run);
    }
  }

  /** Checks whether the method of a template gets its invocations from another provider. */
  static boolean hasOtherProvider(ExtensionContext template) {
    Method method = template.getRequiredTestMethod();
    return hasOtherTemplate(method, new HashSet<>())
        || AnnotationSupport.findRepeatableAnnotations(method, ExtendWith.class).stream()
            .flatMap(extensions -> Stream.of(extensions.value()))
            .filter(TestTemplateInvocationContextProvider.class::isAssignableFrom)
            .filter(type -> type != SwarmExtension.class)
            .map(
                type -> (TestTemplateInvocationContextProvider) ReflectionSupport.newInstance(type))
            .anyMatch(provider -> provider.supportsTestTemplate(template));
  }

  private static boolean hasOtherTemplate(AnnotatedElement element, Set<Class<?>> visited) {
    for (Annotation annotation : element.getAnnotations()) {
      Class<?> type = annotation.annotationType();
      if (type != SwarmTest.class
          && visited.add(type)
          && (AnnotationSupport.isAnnotated(type, SwarmTest.class)
              ? hasOtherTemplate(type, visited)
              : AnnotationSupport.isAnnotated(type, TestTemplate.class))) {
        return true;
      }
    }
    return false;
  }

  /** Returns one invocation for each seed, or a single invocation for a real swarm. */
  static Stream<TestTemplateInvocationContext> invocations(ExtensionContext template) {
    template.getStore(NAMESPACE).put(HAS_OWN, true);
    return runs(template).map(run -> new OwnInvocation(run, template));
  }

  private static Stream<SwarmRun<?>> runs(ExtensionContext context) {
    SwarmTest test = Contexts.annotation(context).orElseThrow();
    boolean real = RealSwarm.isWanted(test, RealRun.users(context));
    if (test.shared()) {
      throw new ExtensionConfigurationException(
          "@SwarmTest(shared = true) is on a method; put it on the class, and use @Test here");
    } else if (!real && (test.freePorts() || test.properties().length > 0)) {
      throw new ExtensionConfigurationException(
          "a simulated swarm opens no ports; set kind = IN_JVM, or remove freePorts and properties");
    } else if (real && test.kind() == SwarmTest.Kind.DETECTED && test.seeds() != 1) {
      throw new ExtensionConfigurationException(
          "@SwarmTest has seeds = "
              + test.seeds()
              + ", but its stack or images make the swarm real; set kind = SIMULATED, or remove seeds");
    }
    if (real) {
      return Stream.of(new RealRun(test));
    }
    long first = seeds(context, test).findFirst().orElseThrow();
    return seeds(context, test).mapToObj(seed -> new SimulatedRun(test, seed, seed == first));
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

  /**
   * Returns the invocation of an annotated method to which a context belongs. The context of a
   * template is not an invocation, and neither is the plain test that is skipped.
   */
  static Optional<ExtensionContext> invocationOf(ExtensionContext context) {
    return Contexts.owningMethod(context)
        .filter(owner -> !Contexts.hasSegment(owner, "test-template"))
        .filter(owner -> !Contexts.hasSegment(owner, "method"));
  }

  /** Creates the run of a foreign invocation, unless it exists, and returns it. */
  static Optional<SwarmRun<?>> beginForeign(ExtensionContext context) {
    invocationOf(context)
        .filter(invocation -> entry(invocation).isEmpty())
        .ifPresent(MethodRuns::createForeign);
    return foreign(context);
  }

  private static void createForeign(ExtensionContext invocation) {
    ExtensionContext.Store store = invocation.getStore(NAMESPACE);
    List<SwarmRun<?>> runs = runs(invocation).limit(2).toList();
    if (runs.size() > 1 && store.get(HAS_OWN) == null) {
      throw new ExtensionConfigurationException(
          "@SwarmTest cannot run "
              + invocation.getRequiredTestMethod().getName()
              + " once for each seed, because another annotation decides how often the method runs;"
              + " remove seeds, or remove that annotation");
    }
    store.put(invocation.getUniqueId(), new Entry(runs.getFirst(), true));
  }

  /** Returns the run of a context if its invocation is foreign and the run has been created. */
  static Optional<SwarmRun<?>> foreign(ExtensionContext context) {
    return entry(context).filter(Entry::foreign).map(Entry::run);
  }

  /** Returns the run of a context if it has been created. */
  static Optional<SwarmRun<?>> find(ExtensionContext context) {
    return entry(context).map(Entry::run);
  }

  private static Optional<Entry> entry(ExtensionContext context) {
    return invocationOf(context)
        .map(invocation ->
            invocation.getStore(NAMESPACE).get(invocation.getUniqueId(), Entry.class));
  }
}
