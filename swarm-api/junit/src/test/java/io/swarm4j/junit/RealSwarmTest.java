package io.swarm4j.junit;

import static io.swarm4j.junit.SwarmTest.Kind.IN_JVM;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.fail;
import static org.junit.platform.engine.discovery.DiscoverySelectors.selectClass;

import io.swarm4j.Faults;
import io.swarm4j.Logs;
import io.swarm4j.Swarm;
import io.swarm4j.model.UnavailableException;
import io.swarm4j.stream.LogQuery;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.RepeatedTest;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.platform.engine.TestExecutionResult;
import org.junit.platform.launcher.TestExecutionListener;
import org.junit.platform.launcher.TestIdentifier;
import org.junit.platform.launcher.core.LauncherDiscoveryRequestBuilder;
import org.junit.platform.launcher.core.LauncherFactory;

/**
 * Tests {@link SwarmTest} with swarms that really run their tasks. The nested static classes are
 * fixtures that only these tests run.
 */
@Timeout(120)
class RealSwarmTest {
  @TempDir Path reports;

  static final class Talker implements SwarmSetup {
    @Override
    public void inJvm(Swarm.Builder swarm) {
      swarm.image(
          "talker",
          task -> {
            task.out().println("hello from " + task.name());
            task.serve(7000, client -> {});
            task.awaitStop();
          });
    }
  }

  static final class Crasher implements SwarmSetup {
    @Override
    public void inJvm(Swarm.Builder swarm) {
      swarm.image(
          "talker",
          task -> {
            task.err().println("no database");
            task.exit(3);
          });
    }
  }

  @SwarmTest(kind = IN_JVM, setup = Talker.class, stack = "shop.yml")
  void aStackIsAwaitedAndFaultsAreOffUnlessAskedFor(Swarm swarm) {
    assertThat(swarm.services().explain("shop_web").running()).isOne();
    assertThat(swarm.services().uri("web", 7000)).isEqualTo(swarm.services().uri("shop_web", 7000));
    assertThatThrownBy(swarm::faults).hasMessageContaining("no faults switched on");
  }

  @SwarmTest(kind = SwarmTest.Kind.SIMULATED, stack = "shop.yml")
  void aSimulatedSwarmTakesTheSameStack(Swarm swarm) {
    assertThat(swarm.services().explain("shop_web").running()).isOne();
  }

  static final class Failing {
    @SwarmTest(kind = IN_JVM, setup = Talker.class, stack = "shop.yml")
    void fails(Swarm swarm, Faults faults) {
      try (Logs logs = swarm.services().logs("shop_web", LogQuery.FOLLOW)) {
        assertThat(logs.hasNext()).isTrue();
      }
      faults.isolation("web");
      faults.powerOff("w1");
      throw new AssertionError("on purpose");
    }
  }

  @Test
  void aFailureShowsFaultsHistoryExplanationAndLogsAndWritesThemDown() throws IOException {
    List<Throwable> failures = run(Failing.class);

    Path folder = reports.resolve(Failing.class.getName()).resolve("fails");
    assertThat(failures).hasSize(1);
    assertThat(failures.get(0).getSuppressed()).hasSize(1);
    assertThat(failures.get(0).getSuppressed()[0].getMessage())
        .containsPattern("\\d\\.\\d{3} s  begins: isolation of shop_web")
        .containsSubsequence("power-off of w1", "history:", "shop_web.1", "explain:", "node m1")
        .containsSubsequence("last lines of shop_web.1 on w1", "hello from", folder.toString());
    assertThat(folder.resolve("timeline.txt"))
        .content()
        .containsSubsequence("shop_web.1", "FAULT begins: isolation", "FAILED", "on purpose");
    assertThat(folder.resolve("explain.txt")).content().contains("shop_web");
    try (Stream<Path> logs = Files.list(folder.resolve("logs"))) {
      assertThat(logs).anySatisfy(log -> assertThat(log).content().contains("hello from"));
    }
  }

  @SwarmTest(kind = IN_JVM, setup = Crasher.class, stack = "shop.yml")
  static final class NeverConverging {
    @Test
    void doesNotRun() {
      fail("has run");
    }
  }

  @Test
  void aStackThatDoesNotConvergeIsExplainedWithTheLinesOfItsTasks() {
    List<Throwable> failures = run(NeverConverging.class);

    assertThat(failures).hasSize(1);
    assertThat(failures.get(0))
        .hasMessageContaining("stack shop has not converged")
        .hasStackTraceContaining("no database");
  }

  @SwarmTest(kind = IN_JVM, setup = Talker.class, stack = "shop.yml")
  static final class Shared {
    static final List<Swarm> SEEN = new CopyOnWriteArrayList<>();

    @BeforeAll
    static void first(Swarm swarm) {
      SEEN.add(swarm);
    }

    @SwarmTest(kind = IN_JVM)
    void hasItsOwn(Swarm swarm) {
      assertThat(swarm.services().list()).isEmpty();
    }

    @Nested
    final class Inner {
      @RepeatedTest(2)
      void leavesAFaultBehind(Swarm swarm, Faults faults) {
        SEEN.add(swarm);
        assertThat(swarm.nodeAddresses()).containsKey("w2");
        faults.powerOff("w2");
      }
    }
  }

  @Test
  void sharedSwarmIsHealedBetweenTestsAndClosedAfterTheClass() {
    Shared.SEEN.clear();

    assertThat(run(Shared.class)).isEmpty();

    Swarm swarm = Shared.SEEN.get(0);
    assertThat(Shared.SEEN).containsExactly(swarm, swarm, swarm);
    assertThatThrownBy(() -> swarm.faults().isolation("w1"))
        .isInstanceOf(UnavailableException.class);
    assertThat(reports).isEmptyDirectory();
  }

  static final class Mistaken {
    @SwarmTest(kind = IN_JVM, stack = "missing.yml")
    void hasNoFile() {}

    @SwarmTest(kind = IN_JVM, images = @SwarmTest.Image(name = "empty"))
    void hasNoProgram() {}

    @SwarmTest
    void isSimulated(Faults faults) {}
  }

  @SwarmTest
  static final class SimulatedClass {
    @Test
    void doesNotRun() {}
  }

  @Test
  void mistakesNameTheirRemedy() {
    assertThat(Stream.concat(run(Mistaken.class).stream(), run(SimulatedClass.class).stream()))
        .hasSize(4)
        .anySatisfy(failure -> assertThat(failure).hasMessageContaining("exactly one of jar"))
        .anySatisfy(failure -> assertThat(failure).hasMessageContaining("missing.yml, and no such"))
        .anySatisfy(
            failure -> assertThat(failure).hasMessageContaining("Faults is for kind = IN_JVM"))
        .anySatisfy(
            failure -> assertThat(failure).hasMessageContaining("SimulatedClass needs kind"));
  }

  private List<Throwable> run(Class<?> tests) {
    List<Throwable> failures = new ArrayList<>();
    LauncherFactory.create()
        .execute(
            LauncherDiscoveryRequestBuilder.request()
                .selectors(selectClass(tests))
                .configurationParameter("swarm4j.reports", reports.toString())
                .build(),
            new TestExecutionListener() {
              @Override
              public void executionFinished(TestIdentifier test, TestExecutionResult result) {
                result.getThrowable().ifPresent(failures::add);
              }
            });
    return failures;
  }
}
