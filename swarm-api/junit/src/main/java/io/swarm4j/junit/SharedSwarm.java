package io.swarm4j.junit;

import io.swarm4j.Faults;
import io.swarm4j.internal.Closeables;
import io.swarm4j.model.SwarmException;
import io.swarm4j.model.UnavailableException;
import io.swarm4j.time.AdjustableTime;
import java.lang.reflect.Executable;
import java.lang.reflect.Modifier;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Stream;
import org.junit.jupiter.api.extension.ExtensionConfigurationException;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.extension.InvocationInterceptor;
import org.junit.platform.commons.support.HierarchyTraversalMode;
import org.junit.platform.commons.support.ReflectionSupport;

/**
 * The real swarm that all tests of one class share, or of all classes with an equal {@link
 * SwarmTest#shared} annotation. Tests and lifecycle methods use the swarm in the turns of {@link
 * FaultScopes}, and each turn begins when the stack has recovered. This class is thread-safe.
 */
@SuppressWarnings("deprecation") // JUnit before 5.13 closes only a CloseableResource
final class SharedSwarm implements AutoCloseable, ExtensionContext.Store.CloseableResource {
  private final AtomicBoolean closed = new AtomicBoolean();
  private final RealSwarm swarm;
  private final FaultScopes scopes;

  // The following fields are accessed only during a turn.
  private boolean used;
  private boolean testHasRun;
  private int handledFaultEvents;

  /**
   * The services that were complete under each list of faults, and so can recover despite those
   * faults.
   */
  private final Map<List<Faults.Active>, List<String>> recoverableUnder = new HashMap<>();

  SharedSwarm(SwarmTest test, ExtensionContext context) {
    if (!RealSwarm.isWanted(test)) {
      throw new ExtensionConfigurationException(
          "@SwarmTest on the class "
              + context.getRequiredTestClass().getSimpleName()
              + " needs kind = IN_JVM; a simulated swarm belongs to one method and seed");
    }
    this.swarm = RealSwarm.start(test, context, members(context.getRequiredTestClass()));
    this.scopes = new FaultScopes(swarm::activeFaults);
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

  Map<String, String> properties() {
    return swarm.properties();
  }

  /**
   * Runs a constructor or a lifecycle method of a class in a turn of its own.
   *
   * @param forNextTest whether the code is a constructor whose instance serves only one test
   */
  <T> T inTurn(ExtensionContext type, boolean forNextTest, InvocationInterceptor.Invocation<T> code)
      throws Throwable {
    scopes.enter(type.getUniqueId(), forNextTest);
    try {
      recover();
      return code.proceed();
    } catch (Throwable failure) {
      Closeables.undoAfter(failure, this::endFaultsOfConstructors);
      throw failure;
    } finally {
      scopes.leave();
    }
  }

  /**
   * Waits until a class may use the swarm, and assigns it the faults that begin before the next
   * turn. This serves code that JUnit does not let an extension intercept, such as other
   * extensions.
   */
  void admit(ExtensionContext type) {
    if (scopes.isTurnOfThisThread()) {
      return; // Another extension resolves a parameter within an intercepted call.
    }
    try {
      scopes.enter(type.getUniqueId(), false);
    } catch (InterruptedException stop) {
      Thread.currentThread().interrupt();
      throw new UnavailableException("the wait for the shared swarm was interrupted", stop);
    }
    try {
      recover();
    } finally {
      scopes.leave();
    }
    scopes.expectFaultsOf(type.getUniqueId());
    type.getStore(ExtensionContext.Namespace.create(this))
        .getOrComputeIfAbsent(type.getUniqueId(), id -> new EndOfClass(this, type));
  }

  /** Ends the faults of a class when JUnit closes the store of that class. */
  private record EndOfClass(SharedSwarm swarm, ExtensionContext type)
      implements AutoCloseable, ExtensionContext.Store.CloseableResource {
    @Override
    public void close() {
      swarm.endFaultsOf(type);
    }
  }

  void beforeEach(ExtensionContext test) throws InterruptedException {
    scopes.enter(test.getUniqueId(), false);
    scopes.adoptFaultsOfConstructors();
    swarm.testBegins();
    if (used && swarm.activeFaults().isEmpty()) {
      swarm.awaitRecovery();
      testHasRun = false;
      handledFaultEvents = swarm.faultEvents();
    }
    recover();
    swarm.testBegins();
    used = true;
    testHasRun = true;
  }

  /**
   * Waits for the services that can recover under the faults in force. A failure is only a warning,
   * because the code that follows may repair the stack, or may not need it.
   */
  private void recover() {
    List<Faults.Active> faults = swarm.activeFaults();
    boolean hadFaults = swarm.faultEvents() != handledFaultEvents;
    try {
      if (faults.isEmpty() && (hadFaults || testHasRun)) {
        swarm.awaitRecovery();
      } else if (hadFaults) {
        swarm.awaitRecovery(recoverableUnder.getOrDefault(faults, List.of()));
      }
      recoverableUnder.keySet().removeIf(former -> !faults.containsAll(former));
      if (!faults.isEmpty()) {
        recoverableUnder.put(faults, swarm.completeServices());
      }
    } catch (SwarmException broken) {
      StackFile.print(List.of("the stack has not recovered: " + broken.getMessage()));
    }
    handledFaultEvents = swarm.faultEvents();
    testHasRun = false;
  }

  void explainFailure(ExtensionContext context) {
    context
        .getExecutionException()
        .ifPresent(
            failure ->
                swarm.attachReport(
                    failure, context, scopes.faultsOf(context.getUniqueId())::contains));
  }

  /** Reports a failure of the test, ends the faults that the test has begun, and ends its turn. */
  void afterEach(ExtensionContext test) {
    if (scopes.isTurnOf(test.getUniqueId())) {
      try {
        explainFailure(test);
        swarm.heal(scopes.faultsOf(test.getUniqueId())::contains);
      } finally {
        scopes.leave();
      }
    }
  }

  void endFaultsOf(ExtensionContext type) {
    end(scopes.faultsOf(type.getUniqueId()));
  }

  /** Ends the faults of a test instance whose test has not run. */
  void endFaultsOfConstructors() {
    end(scopes.faultsOfConstructors());
  }

  private void end(List<Faults.Active> faults) {
    try {
      if (!faults.isEmpty()) {
        swarm.heal(faults::contains);
      }
    } finally {
      scopes.faultsEnded();
    }
  }

  @Override
  public void close() {
    if (closed.compareAndSet(false, true)) {
      swarm.close();
    }
  }
}
