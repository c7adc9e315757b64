package io.swarm4j;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.swarm4j.internal.workers.Declaration;
import io.swarm4j.internal.workers.WorkerSpecs;
import io.swarm4j.model.InvalidSpecException;
import io.swarm4j.model.Node.Availability;
import io.swarm4j.model.NodeDescription;
import io.swarm4j.model.RestartPolicy;
import io.swarm4j.model.RestartPolicy.RestartCondition;
import io.swarm4j.sim.SimulatedImage;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.MethodSource;

/** Tests the enqueued requests of a declared worker on three simulated members. */
class WorkerRequestsTest {
  private static final String IMAGE = "swarm4j/worker/charge:job";
  private static final Duration MINUTE = Duration.ofMinutes(1);
  private static final Map<String, String> FIVE = Map.of("amount", "5");

  private SimulatedSwarm sim;
  private Swarm swarm;

  private static Workers.Builder charge() {
    return Workers.builder().job("charge", List.of("amount"), call -> "");
  }

  private void start(Workers.Builder build, SimulatedImage behaviour) {
    sim = SimulatedSwarm.builder().managers(3).workers(0).image(IMAGE, behaviour).start();
    swarm = sim.swarm();
    sim.cluster().machines().forEach(member -> declare(member, build));
    sim.pass(MINUTE);
  }

  private void declare(String member, Workers.Builder build) {
    var runtime = sim.cluster().runtime(member);
    runtime.describeAs(
        runtime
            .describe()
            .withImages(new NodeDescription.Images(List.of(IMAGE), false))
            .withDeclared(build.build().specs().stream().map(Declaration::encode).toList()));
  }

  @AfterEach
  void close() {
    sim.close();
  }

  private JobRequest onlyRequest() {
    List<JobRequest> all = swarm.jobs().requests("charge", null, null, 10);
    assertThat(all).hasSize(1);
    return all.get(0);
  }

  @Test
  void aRunThatEndsAtOnceCostsFewerCommitsThanOneThatIsSeenRunning() {
    long ofLongRun = commitsOfRunThatTakes(Duration.ofSeconds(1));
    sim.close();

    assertThat(commitsOfRunThatTakes(Duration.ofMillis(10))).isLessThan(ofLongRun);
  }

  private long commitsOfRunThatTakes(Duration time) {
    start(charge(), SimulatedImage.exits(time, 0));
    long before = swarm.view().revision();
    swarm.jobs().enqueue("charge", FIVE);
    sim.pass(MINUTE);
    assertThat(swarm.jobs().requests("charge", null, null, 10)).isEmpty();
    return swarm.view().revision() - before;
  }

  enum Loss {
    RESTART,
    POWER_FAILURE,
    DRAIN
  }

  @ParameterizedTest
  @EnumSource
  void aTaskThatIsLostDuringAPauseIsNotReplacedAndItsRequestCanBeDiscarded(Loss loss) {
    start(charge(), SimulatedImage.INSTANT);
    String id = swarm.jobs().enqueue("charge", FIVE);
    sim.pass(Duration.ofSeconds(1));
    String member = sim.cluster().machineOf(sim.running("charge").get(0).nodeId());
    swarm.workers().pause("charge");
    sim.pass(MINUTE);
    assertThat(onlyRequest().state()).isEqualTo(JobRequest.State.RUNNING);

    if (loss == Loss.DRAIN) {
      swarm.nodes().availability(member, Availability.DRAIN);
    } else {
      sim.cluster().powerOff(member, false);
    }
    if (loss == Loss.RESTART) {
      sim.cluster().powerOn(member);
      declare(member, charge());
    }
    sim.pass(MINUTE.multipliedBy(2));

    assertThat(swarm.view().tasks()).hasSize(1);
    assertThat(onlyRequest().state()).isEqualTo(JobRequest.State.WAITING);
    assertThat(onlyRequest().failures()).isZero();
    swarm.jobs().discardRequest("charge", id);
  }

  @Test
  void aRequestThatHasNotStartedWaitsDuringAPauseAndRunsAfterIt() {
    start(
        charge().customize("charge", spec -> spec.withConstraint("node.hostname==m3")),
        SimulatedImage.exits(Duration.ofSeconds(1), 0));
    swarm.nodes().availability("m3", Availability.PAUSE);
    swarm.jobs().enqueue("charge", FIVE);

    swarm.workers().pause("charge");
    swarm.nodes().availability("m3", Availability.ACTIVE);
    sim.pass(MINUTE);
    assertThat(onlyRequest().state()).isEqualTo(JobRequest.State.WAITING);

    swarm.workers().resume("charge");
    sim.pass(MINUTE);
    assertThat(swarm.jobs().queues()).isEmpty();
  }

  static Stream<Arguments> policies() {
    RestartPolicy inherited = WorkerSpecs.NEVER;
    RestartPolicy own = RestartPolicy.DEFAULT.withCondition(RestartCondition.NONE);
    return Stream.of(
        Arguments.of(inherited, 10),
        Arguments.of(inherited.withMaxAttempts(3), 4),
        Arguments.of(inherited.withMaxAttempts(3).withDelay(Duration.ofSeconds(5)), 4),
        Arguments.of(inherited.withMaxAttempts(3).withDelay(Duration.ofMinutes(5)), 4),
        Arguments.of(inherited.withDelay(Duration.ofSeconds(30)), 1),
        Arguments.of(own, 1),
        Arguments.of(own.withMaxAttempts(3), 1));
  }

  @ParameterizedTest
  @MethodSource("policies")
  void theInheritedPolicyKeepsItsRetriesWhateverItsDelay(RestartPolicy policy, int attempts) {
    start(
        charge().customize("charge", spec -> spec.withRestart(policy)),
        SimulatedImage.exits(Duration.ofSeconds(1), 1));
    swarm.jobs().enqueue("charge", FIVE);
    sim.pass(Duration.ofMinutes(45));

    assertThat(onlyRequest().state()).isEqualTo(JobRequest.State.FAILED);
    assertThat(onlyRequest().failures()).isEqualTo(attempts);
  }

  @Test
  void theValueOfAnOmittedParameterIsRefusedOnlyForARequiredOne() {
    start(
        Workers.builder()
            .job("charge", List.of("amount", "currency"), call -> "")
            .optional("charge", "currency", "EUR"),
        SimulatedImage.INSTANT);
    Map<String, String> absent = Map.of("amount", "swarm4j:absent");

    assertThatThrownBy(() -> swarm.jobs().enqueue("charge", absent))
        .isInstanceOf(InvalidSpecException.class)
        .hasMessageContainingAll("parameters.amount", "swarm4j:absent", "another value");
    assertThatThrownBy(() -> swarm.transact("t", tx -> tx.enqueue("charge", absent)))
        .isInstanceOf(InvalidSpecException.class);
    swarm.jobs().enqueue("charge", Map.of("amount", "5", "currency", "swarm4j:absent"));
    assertThat(onlyRequest().parameters()).containsKey("currency");
  }
}
