package io.swarm4j.junit;

import static java.util.concurrent.TimeUnit.MILLISECONDS;
import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;
import static org.junit.jupiter.api.Assertions.assertTimeoutPreemptively;
import static org.junit.jupiter.api.Timeout.ThreadMode.SEPARATE_THREAD;

import io.swarm4j.Faults;
import io.swarm4j.Swarm;
import io.swarm4j.internal.runtime.TrackedFaults;
import io.swarm4j.model.ConflictException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.RepeatedTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Tests each place in which JUnit can abandon a thread that ignores its interrupt. The static
 * classes in here are run by the tests only.
 */
@Tag("slow")
@Timeout(value = 240, threadMode = SEPARATE_THREAD)
@Tag("jvms")
class AbandonedThreadsTest {
  private static final int LIMIT_MILLIS = 500;
  private static volatile CompletableFuture<Boolean> laterTestRuns;
  private static volatile CompletableFuture<List<Throwable>> refusals;

  /** Blocks until a later test runs, and then tries to begin and to end faults. */
  static void overstay(Faults faults) {
    laterTestRuns.join();
    refusals.complete(
        Stream.of(catchThrowable(() -> faults.outage("b")), catchThrowable(faults::heal)).toList());
  }

  /** JUnit takes the thread mode of a lifecycle method from its class. */
  @Timeout(value = 120, threadMode = SEPARATE_THREAD)
  abstract static class Separate extends FaultScopesTest.Shared {}

  static final class InBeforeAll extends Separate {
    @BeforeAll
    @Timeout(value = LIMIT_MILLIS, unit = MILLISECONDS, threadMode = SEPARATE_THREAD)
    static void begin(Faults faults) {
      overstay(faults);
    }

    @Test
    void neverRuns() {}

    @AfterAll
    static void end(Faults faults) {}
  }

  static final class InAfterAll extends Separate {
    @Test
    void runs() {}

    @AfterAll
    @Timeout(value = LIMIT_MILLIS, unit = MILLISECONDS, threadMode = SEPARATE_THREAD)
    static void end(Faults faults) {
      overstay(faults);
    }
  }

  static final class InBeforeEach extends Separate {
    @BeforeEach
    void beginOutage(Faults faults) {
      faults.outage("a");
    }

    @Nested
    final class Inner {
      @BeforeEach
      @Timeout(value = LIMIT_MILLIS, unit = MILLISECONDS, threadMode = SEPARATE_THREAD)
      void begin(Faults faults) {
        overstay(faults);
      }

      @Test
      void neverRuns() {}
    }

    @AfterEach
    void cleansUpWithoutTheFault(Faults faults) {
      assertThat(((TrackedFaults) faults).active()).isEmpty();
    }
  }

  static final class InAfterEach extends Separate {
    @Test
    void runs() {}

    @AfterEach
    @Timeout(value = LIMIT_MILLIS, unit = MILLISECONDS, threadMode = SEPARATE_THREAD)
    void end(Faults faults) {
      overstay(faults);
    }
  }

  static final class InATest extends Separate {
    @Test
    @Timeout(value = LIMIT_MILLIS, unit = MILLISECONDS, threadMode = SEPARATE_THREAD)
    void runs(Faults faults) {
      overstay(faults);
    }
  }

  static final class InAnInvocation extends Separate {
    @RepeatedTest(1)
    @Timeout(value = LIMIT_MILLIS, unit = MILLISECONDS, threadMode = SEPARATE_THREAD)
    void runs(Faults faults) {
      overstay(faults);
    }
  }

  static final class InAFactory extends Separate {
    @TestFactory
    @Timeout(value = LIMIT_MILLIS, unit = MILLISECONDS, threadMode = SEPARATE_THREAD)
    List<DynamicTest> creates(Faults faults) {
      overstay(faults);
      return List.of();
    }
  }

  static final class InAnAssertion extends Separate {
    @Test
    void runs(Faults faults) {
      assertTimeoutPreemptively(Duration.ofMillis(LIMIT_MILLIS), () -> overstay(faults));
    }
  }

  static final class Later extends Separate {
    @Test
    void isNotDisturbed(Swarm swarm) throws Exception {
      swarm.faults().outage("c");
      laterTestRuns.complete(true);

      assertThat(refusals.get(60, SECONDS))
          .allSatisfy(refusal ->
              assertThat(refusal)
                  .isInstanceOf(ConflictException.class)
                  .hasMessageContaining("JUnit has abandoned this thread"));
      FaultScopesTest.assertDown(swarm, "c");
    }
  }

  @ParameterizedTest
  @ValueSource(
      classes = {
        InBeforeAll.class,
        InAfterAll.class,
        InBeforeEach.class,
        InAfterEach.class,
        InATest.class,
        InAnInvocation.class,
        InAFactory.class,
        InAnAssertion.class
      })
  void anAbandonedThreadNeitherBlocksNorDisturbsALaterTest(Class<?> test) {
    laterTestRuns = new CompletableFuture<>();
    refusals = new CompletableFuture<>();

    assertThat(FrameworksTest.run(false, test, Later.class))
        .singleElement()
        .satisfies(failure -> {
          assertThat(failure).hasMessageContaining("timed out");
          assertThat(failure.getSuppressed()).noneMatch(AssertionError.class::isInstance);
        });
    assertThat(refusals).isDone();
  }
}
