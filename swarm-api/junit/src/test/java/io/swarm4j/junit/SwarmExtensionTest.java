package io.swarm4j.junit;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.platform.engine.discovery.DiscoverySelectors.selectClass;

import io.swarm4j.Faults;
import io.swarm4j.SimulatedSwarm;
import io.swarm4j.Swarm;
import io.swarm4j.model.Node.NodeState;
import io.swarm4j.model.ServiceSpec;
import io.swarm4j.sim.FaultScript;
import io.swarm4j.sim.InjectedFault;
import io.swarm4j.time.VirtualTime;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.RepeatedTest;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtensionConfigurationException;
import org.junit.platform.engine.TestExecutionResult;
import org.junit.platform.launcher.LauncherDiscoveryRequest;
import org.junit.platform.launcher.TestExecutionListener;
import org.junit.platform.launcher.TestIdentifier;
import org.junit.platform.launcher.core.LauncherConfig;
import org.junit.platform.launcher.core.LauncherDiscoveryRequestBuilder;
import org.junit.platform.launcher.core.LauncherFactory;

class SwarmExtensionTest {
  private static final Duration LIMIT = Duration.ofMinutes(5);

  @SwarmTest(managers = 3, workers = 5, seeds = 3)
  void aServiceSurvivesTheLossOfANode(Swarm swarm, FaultScript faults) {
    swarm.services().create(ServiceSpec.of("web", "nginx").withReplicas(5));
    SwarmAssertions.assertConverges(swarm, "web", LIMIT);

    faults.now(InjectedFault.powerOff("w1"));
    SwarmAssertions.assertNode(swarm, "w1", NodeState.DOWN, LIMIT);

    SwarmAssertions.assertRunning(swarm, "web", 5, LIMIT);
    SwarmAssertions.assertSound(swarm);
  }

  @SwarmTest
  void allParametersBelongToTheSameSwarm(SimulatedSwarm sim, Swarm swarm, VirtualTime time) {
    assertThat(sim.swarm()).isSameAs(swarm);
    assertThat(sim.cluster().time()).isSameAs(time);
    assertThat(swarm.nodes().list()).hasSize(3);
  }

  @SwarmTest(kind = SwarmTest.Kind.IN_JVM, setup = Hello.class)
  void aRealSwarmServesTheSameTests(Swarm swarm) throws Exception {
    try (SoundnessWatch watch = SwarmAssertions.watchSoundness(swarm)) {
      swarm.services().create(ServiceSpec.of("web", "hello").withReplicas(2));

      SwarmAssertions.assertConverges(swarm, "web", Duration.ofSeconds(60));
      assertThat(watch.breaches()).isEmpty();
    }
    SwarmAssertions.assertSound(swarm);
  }

  static final class Hello implements SwarmSetup {
    @Override
    public void inJvm(Swarm.Builder swarm) {
      swarm.image("hello", task -> task.awaitStop());
    }
  }

  @Test
  void aFailureShowsTheTimelineAndHowToRunItAgain() {
    List<Throwable> failures = run(builder -> builder.selectors(selectClass(Failing.class)));

    assertThat(failures).hasSize(2);
    assertThat(failures.get(0).getSuppressed()[0])
        .hasMessageContaining("task web.1")
        .hasMessageContaining("-Dswarm4j.seed=1 and the test Failing#fails");
  }

  @Test
  void aSingleSeedIsRunAgainOnRequest() {
    List<Throwable> failures =
        run(builder ->
            builder
                .selectors(selectClass(Failing.class))
                .configurationParameter("swarm4j.seed", "77"));

    assertThat(failures).hasSize(1);
    assertThat(failures.get(0).getSuppressed()[0]).hasMessageContaining("-Dswarm4j.seed=77");
  }

  @Test
  void aMethodThatIsAlsoAPlainTestRunsOnceWithItsSwarm() {
    assertThat(run(builder -> builder.selectors(selectClass(AnnotatedTwice.class))))
        .singleElement()
        .satisfies(failure -> assertThat(failure).hasMessage("the swarm has 3 nodes"));
  }

  static final class Repeated {
    private final Swarm ofConstructor;

    Repeated(Swarm swarm) {
      ofConstructor = swarm;
    }

    @RepeatedTest(2)
    @SwarmTest
    void simulated(SimulatedSwarm sim) {
      assertThat(sim.swarm()).isSameAs(ofConstructor);
    }

    @RepeatedTest(1)
    @SwarmTest(kind = SwarmTest.Kind.IN_JVM, workers = 0)
    void real(Faults faults) {
      assertThat(faults).isSameAs(ofConstructor.faults());
    }
  }

  @Test
  void theConstructorOfARepeatedTestGetsTheSwarmOfThatRepetition() {
    assertThat(run(builder -> builder.selectors(selectClass(Repeated.class)))).isEmpty();
  }

  static final class RepeatedWithSeeds {
    @RepeatedTest(1)
    @SwarmTest(seeds = 2)
    void runs() {}
  }

  @Test
  void seedsBesideARepetitionFailBeforeTheBody() {
    assertThat(run(builder -> builder.selectors(selectClass(RepeatedWithSeeds.class))))
        .singleElement()
        .isInstanceOf(ExtensionConfigurationException.class)
        .asString()
        .contains("remove seeds");
  }

  static class AnnotatedTwice {
    @Test
    @SwarmTest
    void reports(Swarm swarm) {
      throw new AssertionError("the swarm has " + swarm.nodes().list().size() + " nodes");
    }
  }

  private static List<Throwable> run(
      java.util.function.UnaryOperator<LauncherDiscoveryRequestBuilder> tests) {
    List<Throwable> failures = new ArrayList<>();
    LauncherDiscoveryRequest request =
        tests.apply(LauncherDiscoveryRequestBuilder.request()).build();
    // The project's own listeners would count a fixture that is skipped on purpose as a skipped
    // test.
    LauncherFactory.create(
            LauncherConfig.builder().enableTestExecutionListenerAutoRegistration(false).build())
        .execute(
            request,
            new TestExecutionListener() {
              @Override
              public void executionFinished(TestIdentifier test, TestExecutionResult result) {
                result.getThrowable().ifPresent(failures::add);
              }
            });
    return failures;
  }

  /**
   * A fixture that only the tests above run. Surefire ignores it, because it is not named like a
   * test.
   */
  static final class Failing {
    @SwarmTest(seeds = 2)
    void fails(SimulatedSwarm sim) {
      sim.swarm().services().create(ServiceSpec.of("web", "nginx"));
      sim.awaitConverged("web");
      throw new AssertionError("on purpose");
    }
  }
}
