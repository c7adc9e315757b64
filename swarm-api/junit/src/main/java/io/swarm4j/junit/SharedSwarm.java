package io.swarm4j.junit;

import io.swarm4j.Faults;
import io.swarm4j.time.AdjustableTime;
import java.lang.reflect.Executable;
import java.lang.reflect.Modifier;
import java.util.List;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Stream;
import org.junit.jupiter.api.extension.ExtensionConfigurationException;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.platform.commons.support.HierarchyTraversalMode;
import org.junit.platform.commons.support.ReflectionSupport;

/**
 * The real swarm that all tests of one class share, or of all classes with an equal {@link
 * SwarmTest#shared} annotation. A semaphore makes the tests use the swarm one after another. This
 * class is thread-safe.
 */
@SuppressWarnings("deprecation") // JUnit before 5.13 closes only a CloseableResource
final class SharedSwarm implements AutoCloseable, ExtensionContext.Store.CloseableResource {
  private final AtomicBoolean closed = new AtomicBoolean();
  private final RealSwarm swarm;
  private final Semaphore turn = new Semaphore(1);
  private volatile String currentTest = "";
  private volatile boolean used;

  SharedSwarm(SwarmTest test, ExtensionContext context) {
    if (!RealSwarm.isWanted(test)) {
      throw new ExtensionConfigurationException(
          "@SwarmTest on the class "
              + context.getRequiredTestClass().getSimpleName()
              + " needs kind = IN_JVM; a simulated swarm belongs to one method and seed");
    }
    this.swarm = RealSwarm.start(test, context, members(context.getRequiredTestClass()));
  }

  /**
   * Returns the key that identifies the shared swarm of a test class. Test classes with equal keys
   * use the same swarm for the whole test run.
   */
  static Object key(SwarmTest test, Class<?> testClass) {
    return List.of(test, StackFile.files(test, testClass));
  }

  SystemProperties setProperties(ExtensionContext context) {
    return swarm.setProperties(context);
  }

  private static Stream<Executable> members(Class<?> type) {
    return Stream.of(
            Stream.<Executable>of(type.getDeclaredConstructors()),
            ReflectionSupport.findMethods(type, method -> true, HierarchyTraversalMode.TOP_DOWN)
                .stream(),
            ReflectionSupport.findNestedClasses(
                    type, nested -> !Modifier.isStatic(nested.getModifiers()))
                .stream()
                .flatMap(SharedSwarm::members))
        .flatMap(members -> members);
  }

  Object parameter(Class<?> type) {
    if (type == AdjustableTime.class) {
      return swarm.time();
    }
    return type == Faults.class ? swarm.swarm().faults() : swarm.swarm();
  }

  void beforeEach(ExtensionContext test) throws InterruptedException {
    turn.acquire();
    currentTest = test.getUniqueId();
    swarm.testBegins();
    if (used) {
      swarm.awaitRecovery();
      swarm.testBegins();
    }
    used = true;
  }

  void explainFailure(ExtensionContext context) {
    context.getExecutionException().ifPresent(failure -> swarm.attachReport(failure, context));
  }

  /**
   * Reports a failure of the test, ends the faults that the test has left active, and lets the next
   * test use the swarm.
   */
  void afterEach(ExtensionContext test) {
    if (currentTest.equals(test.getUniqueId())) {
      try {
        explainFailure(test);
        swarm.heal();
      } finally {
        currentTest = "";
        turn.release();
      }
    }
  }

  @Override
  public void close() {
    if (closed.compareAndSet(false, true)) {
      swarm.close();
    }
  }
}
