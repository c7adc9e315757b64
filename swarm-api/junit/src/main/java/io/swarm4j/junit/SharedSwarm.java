package io.swarm4j.junit;

import io.swarm4j.Faults;
import io.swarm4j.junit.FaultScopes.Kind;
import io.swarm4j.junit.FaultScopes.Turn;
import io.swarm4j.model.SwarmException;
import io.swarm4j.model.UnavailableException;
import io.swarm4j.os.internal.Closeables;
import io.swarm4j.time.AdjustableTime;
import java.lang.reflect.Executable;
import java.lang.reflect.Modifier;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.extension.ExtensionConfigurationException;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.extension.InvocationInterceptor;
import org.junit.platform.commons.support.HierarchyTraversalMode;
import org.junit.platform.commons.support.ReflectionSupport;

/**
 * The real swarm that all tests of one class share, or of all classes with an equal {@link
 * SwarmTest#shared} annotation, or the dynamic tests of one factory. Tests and lifecycle methods
 * use the swarm in the turns of {@link FaultScopes}, and each turn begins when the stack has
 * recovered. This class is thread-safe.
 */
final class SharedSwarm implements AutoCloseable {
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

  private SharedSwarm(RealSwarm swarm) {
    this.swarm = swarm;
    this.scopes = new FaultScopes(swarm::activeFaults);
  }

  /** Starts the swarm of a class. */
  static SharedSwarm start(SwarmTest test, ExtensionContext context) {
    if (!RealSwarm.isWanted(test, members(context.getRequiredTestClass()))) {
      throw new ExtensionConfigurationException(
          "@SwarmTest on the class "
              + context.getRequiredTestClass().getSimpleName()
              + " needs kind = IN_JVM; a simulated swarm belongs to one method and seed");
    }
    return new SharedSwarm(RealSwarm.start(test, context, members(context.getRequiredTestClass())));
  }

  /** Lets the dynamic tests of a factory take turns on the swarm that the factory owns. */
  static SharedSwarm ofFactory(RealSwarm swarm, ExtensionContext factory)
      throws InterruptedException {
    SharedSwarm shared = new SharedSwarm(swarm);
    var _ = shared.scopes.enter(factory.getUniqueId(), Kind.TEST);
    return shared;
  }

  /**
   * Checks whether the swarm can wait for a later execution of the launcher. A swarm with fixed
   * ports cannot, because other forks and other swarms wait for those ports.
   */
  boolean canBeKept() {
    return !swarm.hasFixedPorts() && swarm.isIntact();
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
            ReflectionSupport.findMethods(type, _ -> true, HierarchyTraversalMode.TOP_DOWN)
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

  private Turn enter(ExtensionContext context, Kind kind) throws InterruptedException {
    Step.abandonEarlier(context);
    Contexts.path(context).stream()
        .filter(Contexts::isInvocationOfClass)
        .forEach(this::endWithStore);
    return scopes.enter(context.getUniqueId(), kind);
  }

  /** Runs a constructor or a lifecycle method of a class in a turn of its own. */
  <T extends @Nullable Object> T inTurn(
      ExtensionContext type, Kind kind, InvocationInterceptor.Invocation<T> code) throws Throwable {
    Turn turn = enter(type, kind);
    try {
      Step.whenOver(() -> scopes.leave(turn));
      Step.refuseAbandonedThread();
      recover();
      Step.refuseAbandonedThread();
      return code.proceed();
    } catch (Throwable failure) {
      Closeables.undoAfter(failure, this::endFaultsOfConstructors);
      throw failure;
    } finally {
      scopes.leave(turn);
    }
  }

  /**
   * Waits until a class may use the swarm. This serves code that JUnit does not let an extension
   * intercept, such as other extensions and the lifecycle methods of a class's invocation.
   *
   * @param claimsFaults whether the faults that begin before the next turn belong to the class,
   *     even if that turn is the first one of an invocation
   */
  void admit(ExtensionContext type, boolean claimsFaults) {
    if (scopes.isTurnOfThisThread()) {
      return; // Another extension resolves a parameter within an intercepted call.
    }
    // An invocation can keep its turn, because it has all the resource locks that its tests need.
    boolean keepsTurn = Contexts.isInvocationOfClass(type);
    Turn turn;
    try {
      turn = enter(type, keepsTurn ? Kind.OPEN_ENDED : Kind.CLASS);
    } catch (InterruptedException stop) {
      Thread.currentThread().interrupt();
      throw new UnavailableException("the wait for the shared swarm was interrupted", stop);
    }
    try {
      recover();
    } finally {
      if (!keepsTurn) {
        scopes.leave(turn);
      }
    }
    endWithStore(type);
    if (!keepsTurn && (claimsFaults || !Contexts.hasSegment(type, "class-template"))) {
      scopes.expectFaultsOf(type.getUniqueId());
    }
  }

  /** Makes the faults of a class or of its invocation end when JUnit closes the context's store. */
  private void endWithStore(ExtensionContext type) {
    type.getStore(ExtensionContext.Namespace.create(this))
        .getOrComputeIfAbsent(
            type.getUniqueId(),
            _ -> {
              claimFaultsOfInvocation(type);
              return new EndOfClass(this, type);
            });
  }

  /**
   * Assigns an invocation of a class the faults of its lifecycle methods. JUnit calls such a method
   * without notice if it has no parameter of the swarm.
   */
  private void claimFaultsOfInvocation(ExtensionContext type) {
    if (Contexts.isInvocationOfClass(type)) {
      scopes.claimFaultsBetweenTurns(type.getUniqueId());
    }
  }

  /** Waits for the recovery, because the next invocation may begin a fault without notice. */
  private void recoverAfter(ExtensionContext invocation) {
    try {
      Turn turn = scopes.enter(invocation.getUniqueId(), Kind.CLASS);
      try {
        recover();
      } finally {
        scopes.leave(turn);
      }
    } catch (InterruptedException stop) {
      Thread.currentThread().interrupt();
    }
  }

  @SuppressWarnings("deprecation") // JUnit before 5.13 closes only a CloseableResource
  private record EndOfClass(SharedSwarm swarm, ExtensionContext type)
      implements AutoCloseable, ExtensionContext.Store.CloseableResource {
    @Override
    public void close() {
      Turn open = swarm.scopes.turnOf(type.getUniqueId(), Kind.OPEN_ENDED);
      try {
        swarm.claimFaultsOfInvocation(type);
        swarm.endFaultsOf(type);
      } finally {
        if (open != null) {
          swarm.scopes.leave(open);
        }
      }
      if (Contexts.isInvocationOfClass(type)) {
        swarm.recoverAfter(type);
      }
    }
  }

  void beforeEach(ExtensionContext test) throws InterruptedException {
    var _ = enter(test, Kind.TEST);
    scopes.adoptFaultsOfConstructors();
    prepare(test, used);
    used = true;
    testHasRun = true;
  }

  /**
   * Waits until a test can begin.
   *
   * @param mustRecover whether the test fails if the stack does not converge without faults
   */
  private void prepare(ExtensionContext test, boolean mustRecover) {
    swarm.testBegins();
    swarm.requireIntact(test);
    if (mustRecover && swarm.activeFaults().isEmpty()) {
      swarm.awaitRecovery();
      testHasRun = false;
      handledFaultEvents = swarm.faultEvents();
    }
    recover();
    swarm.testBegins();
  }

  /**
   * Runs a dynamic test in a turn within that of its factory. The test waits for the recovery from
   * faults only, because dynamic tests are often steps that continue each other's changes. Without
   * fault injection, the test needs no turn and can run beside other dynamic tests.
   */
  void runDynamic(ExtensionContext test, InvocationInterceptor.Invocation<Void> code)
      throws Throwable {
    if (!swarm.injectsFaults()) {
      runAndEnd(test, () -> swarm.requireIntact(test), code);
      return;
    }
    Turn turn = enter(test, Kind.TEST);
    try {
      testHasRun = false;
      runAndEnd(test, () -> prepare(test, swarm.faultEvents() != handledFaultEvents), code);
    } finally {
      testHasRun = true;
      scopes.leave(turn);
    }
  }

  private void runAndEnd(
      ExtensionContext dynamic, Runnable preparation, InvocationInterceptor.Invocation<Void> code)
      throws Throwable {
    try {
      preparation.run();
      code.proceed();
    } catch (Throwable failure) {
      Throwable reported = explain(failure, dynamic, true);
      Closeables.undoAfter(reported, () -> endFaultsOf(dynamic));
      throw reported;
    }
    List<Faults.Active> open = scopes.faultsOf(dynamic.getUniqueId());
    if (!open.isEmpty()) {
      // The next step of a scenario may rely on the fault, and could pass without it.
      StackFile.print(
          List.of(
              "the dynamic test '"
                  + dynamic.getDisplayName()
                  + "' has left a fault open, and that fault ends now; close it in the test, or"
                  + " begin it in the @TestFactory method if later dynamic tests need it"));
    }
    swarm.endTest(dynamic, open::contains);
  }

  /**
   * Returns the exception that JUnit is to report for a failure.
   *
   * @param endsFaults whether to attach the report and end the faults of the context at once
   */
  Throwable explain(Throwable failure, ExtensionContext context, boolean endsFaults) {
    Throwable reported = swarm.withLosses(failure);
    if (endsFaults) {
      attachReport(reported, context);
    }
    return reported;
  }

  /**
   * Waits for the services that can recover under the faults in force. A failure is only a warning,
   * because the code that follows may repair the stack, or may not need it.
   */
  private void recover() {
    List<Faults.Active> faults = swarm.activeFaults();
    boolean hadFaults = swarm.faultEvents() != handledFaultEvents;
    try {
      if (swarm.hasKnownLosses()) {
        return; // The stack may never recover, and its tests fail anyway.
      } else if (faults.isEmpty() && (hadFaults || testHasRun)) {
        swarm.awaitRecovery();
      } else if (hadFaults) {
        swarm.awaitRecovery(recoverableUnder.getOrDefault(faults, List.of()));
      }
      recoverableUnder.keySet().removeIf(former -> !faults.containsAll(former));
      if (!faults.isEmpty()) {
        recoverableUnder.put(faults, swarm.completeServices());
      }
    } catch (SwarmException broken) {
      if (Thread.currentThread().isInterrupted()) {
        return; // The next turn waits instead.
      }
      StackFile.print(List.of("the stack has not recovered: " + broken.getMessage()));
    }
    handledFaultEvents = swarm.faultEvents();
    testHasRun = false;
  }

  void explainFailure(ExtensionContext context) {
    context.getExecutionException().ifPresent(failure -> attachReport(failure, context));
  }

  private void attachReport(Throwable failure, ExtensionContext context) {
    swarm.attachReport(failure, context, scopes.faultsOf(context.getUniqueId())::contains);
    scopes.faultsEnded();
  }

  /** Reports a failure of the test, ends the faults that the test has begun, and ends its turn. */
  void afterEach(ExtensionContext test) {
    Turn turn = scopes.turnOf(test.getUniqueId(), Kind.TEST);
    if (turn != null) {
      try {
        explainFailure(test);
        swarm.endTest(test, scopes.faultsOf(test.getUniqueId())::contains);
      } finally {
        scopes.leave(turn);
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
