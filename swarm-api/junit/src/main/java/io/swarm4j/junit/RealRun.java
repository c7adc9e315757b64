package io.swarm4j.junit;

import io.swarm4j.Faults;
import io.swarm4j.Swarm;
import io.swarm4j.time.AdjustableTime;
import java.lang.reflect.Constructor;
import java.lang.reflect.Executable;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.extension.ReflectiveInvocationContext;
import org.junit.platform.commons.support.AnnotationSupport;
import org.junit.platform.commons.support.HierarchyTraversalMode;
import org.junit.platform.commons.support.ReflectionSupport;

/** One invocation of a {@link SwarmTest} method with its own real swarm in this JVM. */
final class RealRun extends SwarmRun<RealSwarm> {
  static final List<Class<?>> TYPES = List.of(Swarm.class, Faults.class, AdjustableTime.class);

  private @Nullable SystemProperties properties;
  private @Nullable SharedSwarm ofDynamicTests;

  RealRun(SwarmTest test) {
    super(test);
  }

  @Override
  String name() {
    return "in this JVM";
  }

  @Override
  RealSwarm start(ExtensionContext context) {
    RealSwarm started = RealSwarm.start(test(), context, users(context));
    started.testBegins();
    try {
      properties = started.setProperties(context);
    } catch (RuntimeException clash) {
      started.close();
      throw clash;
    }
    return started;
  }

  /** Returns the test's method, and the methods and constructors that JUnit calls around it. */
  static Stream<Executable> users(ExtensionContext context) {
    return Stream.concat(
        context.getTestMethod().stream(),
        Stream.<Class<?>>iterate(
                context.getRequiredTestClass(), Objects::nonNull, Class::getEnclosingClass)
            .flatMap(RealRun::aroundEachTest));
  }

  @Override
  public <T> T interceptTestClassConstructor(
      Invocation<T> invocation,
      ReflectiveInvocationContext<Constructor<T>> call,
      ExtensionContext context)
      throws Throwable {
    T instance = invocation.proceed();
    if (test().properties().length > 0 && properties == null && OtherExtensions.HAS_SPRING) {
      SpringBeans.loadWithoutProperties(
          Contexts.ofInstance(context, call.getTargetClass()), test());
    }
    return instance;
  }

  @Override
  public void beforeEach(ExtensionContext context) {
    RealSwarm running = swarm(context);
    if (OtherExtensions.HAS_SPRING) {
      SpringBeans.check(context, test(), running.properties());
    }
    running.requireIntact(context);
  }

  @Override
  void runDynamic(ExtensionContext dynamic, Invocation<Void> code) throws Throwable {
    sharedBy(Contexts.withClass(dynamic)).runDynamic(dynamic, code);
  }

  private synchronized SharedSwarm sharedBy(ExtensionContext factory) throws InterruptedException {
    if (ofDynamicTests == null) {
      ofDynamicTests = SharedSwarm.ofFactory(swarm(factory), factory);
    }
    return ofDynamicTests;
  }

  @Override
  Throwable explain(Throwable failure, ExtensionContext context, boolean abandoned) {
    RealSwarm running = running();
    if (running == null) {
      return failure;
    }
    Throwable reported = running.withLosses(failure);
    if (abandoned) {
      running.attachReport(reported, context, _ -> true);
    }
    return reported;
  }

  @Override
  void discard() {
    if (properties != null) {
      properties.restore();
    }
    super.discard();
  }

  private static Stream<Executable> aroundEachTest(Class<?> type) {
    return Stream.concat(
        Stream.of(type.getDeclaredConstructors()),
        ReflectionSupport.findMethods(
            type,
            method ->
                AnnotationSupport.isAnnotated(method, BeforeEach.class)
                    || AnnotationSupport.isAnnotated(method, AfterEach.class),
            HierarchyTraversalMode.TOP_DOWN)
            .stream());
  }

  @Override
  void close(RealSwarm running) {
    running.close();
  }

  @Override
  List<Class<?>> types() {
    return TYPES;
  }

  @Override
  Map<Class<?>, Supplier<Object>> parameters(RealSwarm running) {
    return Map.of(
        Swarm.class,
        running::swarm,
        Faults.class,
        running.swarm()::faults,
        AdjustableTime.class,
        running::time);
  }

  @Override
  void finish(RealSwarm running, ExtensionContext context) {
    context
        .getExecutionException()
        .ifPresent(failure -> running.attachReport(failure, context, _ -> true));
  }

  /**
   * Attaches the swarm's failure report to a failed test, and then ends all injected faults. The
   * report is attached a second time here, to cover failures in the {@code BeforeEach} and {@code
   * AfterEach} methods.
   */
  @Override
  void beforeClose(RealSwarm running, ExtensionContext context) {
    if (properties != null) {
      properties.restore();
    }
    finish(running, context);
    running.endTest(context, _ -> true);
  }
}
