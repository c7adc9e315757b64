package io.swarm4j.junit;

import static org.assertj.core.api.Assertions.assertThat;

import io.swarm4j.Swarm;
import io.swarm4j.internal.runtime.TrackedFaults;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.extension.ClassTemplateInvocationContext;
import org.junit.jupiter.api.extension.ClassTemplateInvocationContextProvider;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.extension.TestTemplateInvocationContext;
import org.junit.jupiter.api.extension.TestTemplateInvocationContextProvider;

/**
 * The code that the generated tests of {@link KindsOfTestsTest} call. Each scope begins a latency
 * whose milliseconds identify the scope, and leaves it open.
 */
public final class TableProbe {
  static final Map<String, List<Swarm>> SWARMS_BY_CELL = new ConcurrentHashMap<>();

  private TableProbe() {}

  /**
   * Checks that exactly the faults of the enclosing scopes are in force, and begins another one.
   */
  public static void scope(Swarm swarm, int own, int... enclosing) {
    assertThat(((TrackedFaults) swarm.faults()).active())
        .map(Object::toString)
        .containsExactlyElementsOf(
            IntStream.of(enclosing)
                .mapToObj(each -> "latency of " + each + " ms between m1 and m1")
                .toList());
    swarm.faults().between("m1", "m1").latency(Duration.ofMillis(own));
  }

  /** Records the run of a test, and checks the property and the value that a bean has read. */
  public static void test(String cell, Swarm swarm, int ofBean) {
    SWARMS_BY_CELL.computeIfAbsent(cell, first -> new CopyOnWriteArrayList<>()).add(swarm);
    assertThat(Integer.getInteger("table." + cell))
        .isIn(1, swarm.faults().proxy().getPort())
        .isEqualTo(ofBean);
  }

  /** Invokes a method or a class twice. */
  public static final class Twice
      implements TestTemplateInvocationContextProvider, ClassTemplateInvocationContextProvider {
    @Override
    public boolean supportsTestTemplate(ExtensionContext context) {
      return context.getRequiredTestMethod().isAnnotationPresent(ExtendWith.class);
    }

    @Override
    public Stream<TestTemplateInvocationContext> provideTestTemplateInvocationContexts(
        ExtensionContext context) {
      return Stream.of(new Plain(), new Plain());
    }

    @Override
    public boolean supportsClassTemplate(ExtensionContext context) {
      return true;
    }

    @Override
    public Stream<ClassTemplateInvocationContext> provideClassTemplateInvocationContexts(
        ExtensionContext context) {
      return Stream.of(new OfClass(), new OfClass());
    }
  }

  private static final class Plain implements TestTemplateInvocationContext {}

  private static final class OfClass implements ClassTemplateInvocationContext {}
}
