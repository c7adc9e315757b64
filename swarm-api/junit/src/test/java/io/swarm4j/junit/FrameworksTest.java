package io.swarm4j.junit;

import static io.swarm4j.junit.SwarmTest.Kind.IN_JVM;
import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.platform.engine.discovery.DiscoverySelectors.selectClass;

import io.swarm4j.SimulatedSwarm;
import io.swarm4j.StandIn;
import io.swarm4j.Swarm;
import io.swarm4j.model.ServiceSpec;
import io.swarm4j.model.TaskState;
import io.swarm4j.time.AdjustableTime;
import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.time.LocalTime;
import java.time.ZoneOffset;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.extension.BeforeAllCallback;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.platform.engine.TestExecutionResult;
import org.junit.platform.launcher.TestExecutionListener;
import org.junit.platform.launcher.TestIdentifier;
import org.junit.platform.launcher.core.LauncherConfig;
import org.junit.platform.launcher.core.LauncherDiscoveryRequestBuilder;
import org.junit.platform.launcher.core.LauncherFactory;

/**
 * Tests the extension beside other extensions and in parallel classes. The static classes in here
 * are run by the tests only.
 */
@Tag("slow")
@Timeout(180)
class FrameworksTest {
  private static final String PROPERTY = "frameworks.url";
  private static final List<String> EVENTS = new CopyOnWriteArrayList<>();
  private static volatile CountDownLatch bothBegan;
  private static volatile CountDownLatch oneEnded = new CountDownLatch(1);

  @BeforeEach
  void reset() {
    EVENTS.clear();
    bothBegan = new CountDownLatch(2);
    oneEnded = new CountDownLatch(1);
  }

  static final class Framework implements BeforeAllCallback {
    @Override
    public void beforeAll(ExtensionContext context) {
      EVENTS.add("framework saw " + System.getProperty(PROPERTY));
    }
  }

  @ExtendWith(Framework.class)
  @SwarmTest(kind = IN_JVM, workers = 0, properties = PROPERTY + "=outer")
  static final class FrameworkAbove {
    @Test
    void runs() {}

    @Nested
    @SwarmTest(kind = IN_JVM, workers = 0, properties = PROPERTY + "=inner")
    final class Inner {
      @Test
      void runs() {
        EVENTS.add("test saw " + System.getProperty(PROPERTY));
      }
    }
  }

  @Test
  void aFrameworkAboveTheAnnotationSeesTheProperties() {
    assertThat(run(false, FrameworkAbove.class)).isEmpty();

    assertThat(EVENTS).startsWith("framework saw outer").endsWith("test saw inner");
    assertThat(System.getProperty(PROPERTY)).isNull();
  }

  @ExtendWith(Framework.class)
  @SwarmTest(kind = IN_JVM, stack = "missing.yml", properties = PROPERTY + "=a")
  static final class Broken {
    @Test
    void runs() {}
  }

  @ExtendWith(Framework.class)
  @SwarmTest(kind = IN_JVM, stack = "missing.yml", properties = PROPERTY + "=a")
  @EnabledIfSystemProperty(named = "frameworks.unset", matches = "yes")
  static final class Skipped {
    @Test
    void runs() {}
  }

  @Test
  void noFrameworkStartsIfTheSwarmFailsAndNoSwarmStartsIfTheClassIsSkipped() {
    assertThat(run(false, Broken.class, Skipped.class))
        .singleElement()
        .asString()
        .contains("of Broken: there is no file");

    assertThat(EVENTS).isEmpty();
  }

  static final class NeedsFramework implements SwarmSetup {
    @Override
    public void inJvm(Swarm.Builder swarm) {
      if (EVENTS.isEmpty()) {
        throw new IllegalStateException("the container has not started");
      }
    }

    @Override
    public Map<String, InetSocketAddress> externalServers() {
      return Map.of();
    }
  }

  @ExtendWith(Framework.class)
  @SwarmTest(
      kind = IN_JVM,
      workers = 0,
      setup = NeedsFramework.class,
      shared = true,
      properties = PROPERTY + "=a")
  static final class Prepared {
    @Test
    void runs() {
      EVENTS.add("test saw " + System.getProperty(PROPERTY));
    }
  }

  @Test
  void anExtensionAboveTheAnnotationCanStillStartExternalServers() {
    assertThat(run(false, Prepared.class)).isEmpty();

    assertThat(EVENTS).endsWith("test saw a");
  }

  @SwarmTest(kind = IN_JVM, workers = 0, properties = PROPERTY + "=a")
  static final class Brief {
    @Test
    void runs() throws InterruptedException {
      bothBegan.countDown();
      assertThat(bothBegan.await(120, SECONDS)).isTrue();
    }
  }

  abstract static class OutlivesTheOther {
    @Test
    void runs() throws InterruptedException {
      bothBegan.countDown();
      assertThat(oneEnded.await(120, SECONDS)).isTrue();
      EVENTS.add("test saw " + System.getProperty(PROPERTY));
    }
  }

  @SwarmTest(kind = IN_JVM, workers = 0, properties = PROPERTY + "=a")
  static final class UsesA extends OutlivesTheOther {}

  @SwarmTest(kind = IN_JVM, workers = 0, properties = PROPERTY + "=b")
  static final class UsesB extends OutlivesTheOther {}

  @Test
  void aPropertyLastsUntilItsLastParallelClassHasEnded() {
    assertThat(run(true, Brief.class, UsesA.class)).isEmpty();

    assertThat(EVENTS).containsExactly("test saw a");
    assertThat(System.getProperty(PROPERTY)).isNull();
  }

  @Test
  void parallelClassesCannotSetAPropertyToDifferentValues() {
    assertThat(run(true, UsesA.class, UsesB.class))
        .singleElement()
        .asString()
        .contains("UsesA", "UsesB", PROPERTY + " to different values", "@ResourceLock");

    assertThat(EVENTS).hasSize(1);
    assertThat(System.getProperty(PROPERTY)).isNull();
  }

  static final class Images implements SwarmSetup {
    @Override
    public void inJvm(Swarm.Builder swarm) {
      // The seed outlasts the time after which a running task counts as converged.
      swarm.image("seed", task -> assertThat(new CountDownLatch(1).await(1, SECONDS)).isFalse());
      swarm.image("report", task -> {});
    }
  }

  static final class Seeded {
    @SwarmTest(
        kind = IN_JVM,
        workers = 0,
        stack = "seeded.yml",
        setup = Images.class,
        awaitCompleted = "seed")
    void runs(Swarm swarm, AdjustableTime time) {
      assertThat(swarm.services().tasks("seeded_seed").get(0).state())
          .isEqualTo(TaskState.COMPLETE);

      swarm.services().create(ServiceSpec.of("report", "report").withSchedule("30 2 * * *"));
      var due = time.advanceTo(LocalTime.of(2, 30), ZoneOffset.UTC);
      assertThat(
              swarm.await(
                  view ->
                      swarm.jobs().runs("report").stream().anyMatch(run -> due.equals(run.due())),
                  Duration.ofMinutes(1)))
          .isTrue();
    }

    @SwarmTest(kind = SwarmTest.Kind.SIMULATED, stack = "seeded.yml", seeds = 3)
    void simulates() {}

    @SwarmTest(kind = IN_JVM, stack = "seeded.yml", awaitCompleted = "sead")
    void misspells() {}
  }

  @Test
  void aTestPrintsTheWarningsWaitsForItsSeedAndMovesTheClock() {
    PrintStream err = System.err;
    ByteArrayOutputStream printed = new ByteArrayOutputStream();
    System.setErr(new PrintStream(printed, true, UTF_8));
    try {
      assertThat(run(false, Seeded.class))
          .singleElement()
          .asString()
          .contains("sead", "name one of [seed]");
    } finally {
      System.setErr(err);
    }

    assertThat(printed.toString(UTF_8).lines().filter(line -> line.startsWith("swarm4j: warning")))
        .filteredOn(line -> line.contains("services.seed.environment"))
        .hasSize(2);
  }

  static final class OtherProduct implements SwarmSetup {
    @Override
    public void inJvm(Swarm.Builder swarm) {
      StandIn.announce("Idle", "1.0", "mysql", "9");
      swarm.image("mysql:9", task -> task.awaitStop());
    }
  }

  static final class FailsOnAStandIn {
    @SwarmTest(
        kind = IN_JVM,
        workers = 0,
        stack = "seeded.yml",
        setup = OtherProduct.class,
        variables = "IMAGE=mysql:9")
    void fails() {
      throw new IllegalStateException("unknown collation");
    }
  }

  @Test
  void theReportOfAFailedTestBeginsWithTheDifferenceOfAStandIn() {
    assertThat(run(false, FailsOnAStandIn.class).get(0).getSuppressed()[0])
        .hasMessageStartingWith("Idle 1.0 stands in for mysql:9, which is another product")
        .hasMessageContaining("run the image as a container");
  }

  static List<Throwable> run(boolean parallel, Class<?>... tests) {
    List<Throwable> failures = new CopyOnWriteArrayList<>();
    String prefix = "junit.jupiter.execution.parallel.";
    // The build's listeners would report the class that is disabled on purpose as a skipped test.
    LauncherFactory.create(
            LauncherConfig.builder().enableTestExecutionListenerAutoRegistration(false).build())
        .execute(
            LauncherDiscoveryRequestBuilder.request()
                .selectors(Stream.of(tests).map(test -> selectClass(test)).toList())
                .configurationParameter(prefix + "enabled", "" + parallel)
                .configurationParameter(prefix + "mode.classes.default", "concurrent")
                .configurationParameter(prefix + "config.strategy", "fixed")
                .configurationParameter(prefix + "config.fixed.parallelism", "4")
                .build(),
            new TestExecutionListener() {
              @Override
              public void executionFinished(TestIdentifier test, TestExecutionResult result) {
                result.getThrowable().ifPresent(failures::add);
                if (test.isContainer()) {
                  oneEnded.countDown();
                }
              }
            });
    return failures;
  }

  @SwarmTest(kind = IN_JVM, workers = 0)
  static class Outer {
    @Test
    void hasASwarm() {}

    @SwarmTest(stack = "scopes.yml", seeds = 2)
    void simulatesOnPurpose(SimulatedSwarm sim) {}

    static class Forgotten {
      @Test
      void hasNoSwarm() {}
    }

    static class Inheriting extends Outer {}

    static class WithoutTests {}
  }

  @Test
  void anAnnotationThatStartsNoServerForATestWarnsOnce() {
    PrintStream err = System.err;
    ByteArrayOutputStream printed = new ByteArrayOutputStream();
    System.setErr(new PrintStream(printed, true, UTF_8));
    try {
      assertThat(run(false, Outer.class)).isEmpty();
    } finally {
      System.setErr(err);
    }

    assertThat(printed.toString(UTF_8).lines().filter(line -> line.contains("@SwarmTest")))
        .singleElement()
        .asString()
        .contains("Forgotten", "@Nested");
  }

  static final class Unsaid {
    @SwarmTest(stack = "scopes.yml")
    void expectsServers(Swarm swarm) {}
  }

  @Test
  void aStackIsRealUnlessTheTestAsksForASimulation() {
    assertThat(run(false, Unsaid.class)).singleElement().asString().contains("no such image");
  }
}
