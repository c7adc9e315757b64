package io.swarm4j.junit;

import static io.swarm4j.junit.SwarmTest.Kind.IN_JVM;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.swarm4j.Faults;
import io.swarm4j.Swarm;
import io.swarm4j.internal.runtime.TrackedFaults;
import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.util.List;
import java.util.concurrent.CyclicBarrier;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Disabled;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.RepeatedTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.junit.jupiter.api.parallel.ResourceLock;
import org.junit.jupiter.api.parallel.Resources;
import org.junit.jupiter.params.AfterParameterizedClassInvocation;
import org.junit.jupiter.params.BeforeParameterizedClassInvocation;
import org.junit.jupiter.params.Parameter;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Tests how long the faults of each lifecycle method last. The static classes in here are run by
 * the tests only.
 */
@Tag("slow")
@Timeout(240)
class FaultScopesTest {
  static final class Servers implements SwarmSetup {
    @Override
    public void inJvm(Swarm.Builder swarm) {
      swarm.image(
          "server",
          task -> {
            task.serve(7000, client -> {});
            task.awaitStop();
          },
          image -> image.expose(7000));
    }
  }

  @SwarmTest(kind = IN_JVM, workers = 0, stack = "scopes.yml", setup = Servers.class, shared = true)
  abstract static class Shared {}

  /** Asserts that exactly the given services are in an outage, and that all others are ready. */
  static void assertDown(Swarm swarm, String... services) {
    assertThat(((TrackedFaults) swarm.faults()).active()).hasSameSizeAs(services);
    assertThat(
            Stream.of("a", "b", "c")
                .filter(name -> !swarm.services().health("scopes_" + name).isComplete()))
        .containsExactly(services);
  }

  static class InBeforeAll extends Shared {
    @BeforeAll
    static void begin(Swarm swarm) {
      assertDown(swarm);
      swarm.faults().outage("a");
    }

    @RepeatedTest(2)
    void runs(Swarm swarm) {
      assertDown(swarm, "a");
      swarm.faults().outage("b");
    }

    @AfterAll
    static void end(Swarm swarm) {
      assertDown(swarm, "a");
      swarm.faults().outage("c");
    }

    @Nested
    @TestInstance(TestInstance.Lifecycle.PER_CLASS)
    final class Inner {
      @BeforeAll
      void begin(Swarm swarm) {
        assertDown(swarm, "a");
        swarm.faults().outage("b");
      }

      @RepeatedTest(2)
      void runs(Swarm swarm) {
        assertDown(swarm, "a", "b");
        swarm.faults().kill("c");
      }

      @AfterAll
      void end(Swarm swarm) {
        assertDown(swarm, "a", "b");
      }
    }
  }

  static final class AroundEachTest extends Shared {
    AroundEachTest(Swarm swarm) {
      assertDown(swarm);
      swarm.faults().outage("a");
    }

    @BeforeEach
    void begin(Swarm swarm) {
      assertDown(swarm, "a");
      swarm.faults().outage("b");
    }

    @RepeatedTest(2)
    void runs(Swarm swarm) {
      assertDown(swarm, "a", "b");
    }

    @Test
    @Disabled("its constructor still begins a fault")
    void isSkipped() {}

    @AfterEach
    void end(Swarm swarm) {
      assertDown(swarm, "a", "b");
      swarm.faults().outage("c");
    }

    @AfterAll
    static void endAll(Swarm swarm) {
      assertDown(swarm);
    }
  }

  @TestInstance(TestInstance.Lifecycle.PER_CLASS)
  static final class InTheOnlyConstructor extends Shared {
    InTheOnlyConstructor(Swarm swarm) {
      assertDown(swarm);
      swarm.faults().outage("c");
    }

    @RepeatedTest(2)
    void runs(Swarm swarm) {
      assertDown(swarm, "c");
    }
  }

  static final class InTests extends Shared {
    @BeforeAll
    static void begin(Swarm swarm) {
      assertDown(swarm);
    }

    @RepeatedTest(2)
    void runs(Swarm swarm) {
      assertDown(swarm);
      swarm.faults().outage("b");
    }

    @AfterAll
    static void end(Swarm swarm) {
      assertDown(swarm);
    }
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aFaultLastsForTheScopeInWhichItBegan(boolean parallel) {
    assertThat(
            FrameworksTest.run(
                parallel,
                InBeforeAll.class,
                AroundEachTest.class,
                InTheOnlyConstructor.class,
                InTests.class))
        .isEmpty();
  }

  static final class FailingTests extends Shared {
    @BeforeAll
    static void begin(Faults faults) {
      faults.outage("a");
    }

    @RepeatedTest(2)
    void fails(Swarm swarm) {
      assertDown(swarm, "a");
      throw new IllegalStateException("on purpose");
    }
  }

  static final class FailingSetUp extends Shared {
    @BeforeAll
    static void begin(Faults faults) {
      faults.outage("b");
      throw new IllegalStateException("on purpose");
    }

    @Test
    void neverRuns() {}
  }

  @Test
  void aFailureEndsOnlyTheFaultsOfItsOwnScope() {
    assertThat(FrameworksTest.run(false, FailingTests.class, FailingSetUp.class, InTests.class))
        .extracting(Throwable::getMessage)
        .containsExactly("on purpose", "on purpose", "on purpose");
  }

  @ParameterizedClass
  @ValueSource(strings = {"a", "b"})
  static final class InEachInvocation extends Shared {
    @Parameter String service;

    @BeforeParameterizedClassInvocation
    static void begin(String service, Swarm swarm) {
      assertDown(swarm);
      swarm.faults().outage(service);
    }

    @RepeatedTest(2)
    void runs(Swarm swarm) {
      assertDown(swarm, service);
    }
  }

  @ParameterizedClass
  @ValueSource(strings = {"a", "b"})
  @TestInstance(TestInstance.Lifecycle.PER_CLASS)
  static final class ThroughAField extends Shared {
    private final Swarm swarm;
    @Parameter String service;

    ThroughAField(Swarm swarm) {
      this.swarm = swarm;
    }

    @BeforeParameterizedClassInvocation
    void begin(String name) {
      swarm.faults().outage(name);
    }

    @RepeatedTest(2)
    void runs() {
      assertDown(swarm, service);
    }

    @AfterParameterizedClassInvocation
    void end() {
      swarm.faults().outage("c");
    }
  }

  @Test
  void theFaultOfAParameterizedClassLastsForOneInvocation() {
    assertThat(FrameworksTest.run(false, InEachInvocation.class, ThroughAField.class)).isEmpty();
  }

  static final class InDynamicTests extends Shared {
    @TestFactory
    Stream<DynamicTest> scenarios(Swarm swarm) {
      return Stream.of("a", "b", "c")
          .map(service ->
              DynamicTest.dynamicTest(
                  service,
                  () -> {
                    assertDown(swarm);
                    swarm.faults().outage(service);
                    assertThat(service).isNotEqualTo("b");
                  }));
    }
  }

  @Test
  @ResourceLock(Resources.SYSTEM_ERR)
  void aDynamicTestWaitsForTheRecoveryAndGetsItsOwnReportOrAWarning() {
    PrintStream former = System.err;
    ByteArrayOutputStream printed = new ByteArrayOutputStream();
    List<Throwable> failures;
    System.setErr(new PrintStream(printed, true, UTF_8));
    try {
      failures = FrameworksTest.run(false, InDynamicTests.class);
    } finally {
      System.setErr(former);
    }

    assertThat(printed.toString(UTF_8)).contains("the dynamic test 'a' has left a fault open");
    assertThat(failures)
        .singleElement()
        .satisfies(failure ->
            assertThat(failure.getSuppressed()[0])
                .hasMessageContaining("begins: outage of scopes_b")
                .hasMessageEndingWith("scenarios-2"));
  }

  @SwarmTest(kind = IN_JVM, workers = 0)
  @Execution(ExecutionMode.CONCURRENT)
  static final class ConcurrentClients {
    @TestFactory
    Stream<DynamicTest> clients() {
      CyclicBarrier both = new CyclicBarrier(2);
      return Stream.of("a", "b")
          .map(name -> DynamicTest.dynamicTest(name, () -> both.await(1, TimeUnit.MINUTES)));
    }
  }

  @Test
  void dynamicTestsWithoutFaultInjectionRunInParallel() {
    assertThat(FrameworksTest.run(true, ConcurrentClients.class)).isEmpty();
  }

  @Test
  void aFaultBeginsAndEndsWholeOnAnInterruptedThread() {
    assertThat(FrameworksTest.run(false, Interrupted.class)).isEmpty();
  }

  static final class Interrupted extends Shared {
    @RepeatedTest(2)
    void runs(Swarm swarm) {
      assertDown(swarm);
      Thread.currentThread().interrupt();

      swarm.faults().outage("a").close();
      swarm.faults().outage("b");

      assertThat(Thread.interrupted()).isTrue();
      assertThat(((TrackedFaults) swarm.faults()).active()).hasSize(1);
      assertThat(swarm.services().health("scopes_b").isComplete()).isFalse();
    }
  }
}
