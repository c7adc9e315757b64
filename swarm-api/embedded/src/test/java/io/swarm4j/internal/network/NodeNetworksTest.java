package io.swarm4j.internal.network;

import static org.assertj.core.api.Assertions.assertThat;

import io.swarm4j.Diagnosis;
import io.swarm4j.NodeNetwork;
import io.swarm4j.NodeOptions;
import io.swarm4j.RuntimeFactory;
import io.swarm4j.SimulatedSwarm;
import io.swarm4j.agent.Runtime;
import io.swarm4j.model.NodeId;
import io.swarm4j.model.ServiceSpec;
import io.swarm4j.model.Task;
import io.swarm4j.network.dataplane.Difference;
import io.swarm4j.network.internal.dataplane.AppliedRevision;
import io.swarm4j.network.internal.dataplane.FrontendPlan;
import io.swarm4j.store.ChangeFeed;
import io.swarm4j.store.View;
import io.swarm4j.time.Loop;
import io.swarm4j.time.Time;
import io.swarm4j.time.VirtualTime;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Tests how long stopping a task waits for the data planes of the nodes. */
class NodeNetworksTest {
  private static final View STATE = withARunningTask();
  private static final Task TASK = STATE.tasks().get(0);
  private static final Duration DRAIN = FrontendPlan.drain(STATE, TASK);
  private static final Duration LEASE = Duration.ofSeconds(5);

  private final VirtualTime time = new VirtualTime(1);
  private final Plane first = new Plane();
  private final Plane second = new Plane();
  private final NodeNetworks networks =
      new NodeNetworks(time.newLoop("networks"), () -> STATE, Duration.ZERO);

  /** A fake data plane whose applied revision is set by the test. */
  private static final class Plane implements RuntimeFactory, NodeNetwork {
    final AppliedRevision applied = new AppliedRevision();
    final CompletableFuture<List<Difference>> found = new CompletableFuture<>();

    @Override
    public Runtime create(NodeOptions node, Time time, Loop loop) {
      throw new AssertionError("no node is started");
    }

    @Override
    public NodeNetwork network() {
      return this;
    }

    @Override
    public String address() {
      return "10.77.0.1";
    }

    @Override
    public void begin(NodeId node, Supplier<View> states, ChangeFeed feed) {
      throw new AssertionError("no node is started");
    }

    @Override
    public CompletionStage<List<Difference>> diagnose(boolean repair) {
      return found;
    }

    @Override
    public long appliedRevision() {
      return applied.revision();
    }

    @Override
    public CompletionStage<Void> inForce(long revision) {
      return applied.whenReached(revision);
    }
  }

  private static View withARunningTask() {
    try (SimulatedSwarm sim = SimulatedSwarm.builder().start()) {
      sim.swarm().services().create(ServiceSpec.of("web", "any"));
      sim.swarm().services().awaitConverged("web", Duration.ofMinutes(1));
      return sim.swarm().view();
    }
  }

  @BeforeEach
  void start() {
    networks.add("one", first);
    networks.add("two", second);
  }

  private CompletableFuture<Void> withdrawn() {
    return networks.withdrawn(TASK, 7).toCompletableFuture();
  }

  @Test
  void aTaskIsStoppedWhenEveryPlaneHasWithdrawnItAndItsConnectionsHadTheirTime() {
    CompletableFuture<Void> done = withdrawn();
    first.applied.reached(7);
    time.advance(DRAIN);
    assertThat(done).isNotDone();

    second.applied.reached(8);
    time.advance(DRAIN.minusMillis(1));
    assertThat(done).isNotDone();
    time.advance(Duration.ofMillis(1));
    assertThat(done).isCompleted();
  }

  @Test
  void aNodeThatVanishesHoldsUpAStopNoLongerThanItsLease() {
    CompletableFuture<Void> done = withdrawn();
    first.applied.reached(7);

    time.advance(LEASE.plus(DRAIN).minusMillis(1));
    assertThat(done).isNotDone();
    time.advance(Duration.ofMillis(1));
    assertThat(done).isCompleted();
  }

  @Test
  void aNodeThatWasTakenAwayIsNotWaitedFor() {
    networks.forget("two");
    CompletableFuture<Void> done = withdrawn();
    first.applied.reached(7);

    time.advance(DRAIN);
    assertThat(done).isCompleted();
  }

  @Test
  void dataPlaneThatDoesNotAnswerTheDoctorIsReportedAsAFailure() {
    first.found.complete(List.of());
    first.applied.reached(9);
    CompletableFuture<List<Diagnosis>> found = networks.diagnose(false).toCompletableFuture();
    time.advance(Duration.ofSeconds(20));

    assertThat(found).isCompleted();
    assertThat(found.join()).extracting(Diagnosis::place).containsExactly("one", "two");
    assertThat(found.join().get(0).isHealthy()).isTrue();
    assertThat(found.join().get(1).failure()).contains("no answer within");
  }
}
