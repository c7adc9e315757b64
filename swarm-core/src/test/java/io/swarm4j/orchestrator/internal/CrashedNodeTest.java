package io.swarm4j.orchestrator.internal;

import static org.assertj.core.api.Assertions.assertThat;

import io.swarm4j.dispatcher.internal.EndpointGate;
import io.swarm4j.model.DisconnectPolicy;
import io.swarm4j.model.Node.NodeState;
import io.swarm4j.model.NodeDescription.Images;
import io.swarm4j.model.NodeId;
import io.swarm4j.model.ServiceId;
import io.swarm4j.model.ServiceSpec;
import io.swarm4j.model.Task;
import io.swarm4j.model.internal.CrashNotice;
import io.swarm4j.store.internal.MemoryLog;
import io.swarm4j.testing.ScriptedRuntime;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Checks what happens to the tasks of a node with the kernel's data plane whose JVM is killed. */
class CrashedNodeTest {
  private static final ServiceSpec CONTAINER = ServiceSpec.of("web", "nginx");
  private static final ServiceSpec JAVA = ServiceSpec.of("mail", "java-code");

  private final TestSwarm swarm = new TestSwarm(1, MemoryLog.group(2), EndpointGate.OPEN);
  private NodeId node;

  @BeforeEach
  void start() {
    swarm.cluster(spec -> spec.withFailover(Duration.ofSeconds(60)));

    node = swarm.join("w1");
    describe("10.0.0.1");
  }

  private void describe(String dataPath) {
    ScriptedRuntime runtime = swarm.runtime(node);
    runtime.description =
        runtime
            .description
            .withDataPathAddress(dataPath)
            .withImages(new Images(List.of("java-code"), true));
    pass(10);
  }

  /** Starts a task on the first node, and then adds a node that could take the task. */
  private Task run(ServiceSpec spec) {
    ServiceId service = swarm.create(spec);
    pass(1);
    Task task = swarm.running(service).get(0);
    swarm.join("spare");
    pass(1);
    return task;
  }

  private void kill() {
    swarm.agent(node).halt();
    swarm.time.settle();
  }

  private void pass(int seconds) {
    swarm.pass(Duration.ofSeconds(seconds));
  }

  private List<NodeId> hosts(Task task) {
    return swarm.running(task.serviceId()).stream().map(Task::nodeId).toList();
  }

  private void assertMoved(Task task) {
    assertThat(hosts(task)).containsExactly(swarm.nodeNamed("spare"));
  }

  @Test
  void aContainerStaysUntilTheLeaseOfItsNodeExpires() {
    Task task = run(CONTAINER);
    kill();

    pass(25);
    assertThat(hosts(task)).containsExactly(node);
    assertThat(CrashNotice.isAwaited(swarm.node(node))).isTrue();

    pass(9);
    assertThat(swarm.state(node)).isEqualTo(NodeState.DOWN);
    assertMoved(task);
  }

  @Test
  void aNodeThatReturnsInTimeKeepsItsContainerAndLosesTheNotice() {
    Task task = run(CONTAINER);
    kill();
    pass(20);

    swarm.restartAgent(node);
    pass(120);

    assertThat(swarm.slot(task.serviceId(), 1)).extracting(Task::id).containsExactly(task.id());
    assertThat(swarm.node(node).description().engineLabels()).doesNotContainKey("swarm4j.crashed");
  }

  @Test
  void aJavaTaskIsReplacedAfterASecond() {
    Task task = run(JAVA);
    kill();
    pass(2);

    assertMoved(task);
  }

  @Test
  void theDelayOfAJavaTaskCountsFromTheCrash() {
    Task task =
        run(
            JAVA.withDisconnect(
                new DisconnectPolicy.ReplaceAfter(
                    Duration.ofSeconds(50), DisconnectPolicy.Survivor.ORIGINAL)));
    kill();

    pass(49);
    assertThat(hosts(task)).containsExactly(node);
    pass(3);
    assertThat(hosts(task)).contains(swarm.nodeNamed("spare"));
  }

  @Test
  void aFencedContainerGetsItsSuccessorAtOnceWhichStartsWhenTheLeaseHasExpired() {
    Task task = run(CONTAINER.withDisconnect(new DisconnectPolicy.Fence(Duration.ZERO)));
    kill();

    pass(2);
    assertThat(swarm.slot(task.serviceId(), 1)).hasSize(2);
    pass(23);
    assertThat(hosts(task)).isEmpty();
    pass(9);
    assertMoved(task);
  }

  @Test
  void aNewLeaderKeepsWaitingAndThenReplacesTheContainer() {
    Task task = run(CONTAINER);
    kill();
    pass(5);

    swarm.closeLeader();
    pass(20);
    assertThat(hosts(task)).containsExactly(node);
    assertThat(CrashNotice.isAwaited(swarm.node(node))).isTrue();

    pass(20);
    assertMoved(task);
  }

  @Test
  void aNodeWhoseEngineIsDeadIsNotAwaited() {
    Task task = run(CONTAINER);
    swarm.runtime(node).outage = Optional.of("the engine does not answer");
    pass(9);

    assertMoved(task);
  }

  @Test
  void theWaitEndsIfTheNodeReturnsWithoutItsEngine() {
    Task task = run(CONTAINER);
    kill();
    pass(5);

    swarm.runtime(node).outage = Optional.of("the engine does not answer");
    swarm.restartAgent(node);
    pass(2);

    assertMoved(task);
  }

  @Test
  void aNodeThatSaysGoodbyeIsNotAwaited() {
    Task task = run(CONTAINER);
    swarm.agent(node).close();
    pass(2);

    assertMoved(task);
  }

  @Test
  void aNodeWithoutTheKernelsDataPlaneIsNotAwaited() {
    describe("");
    Task task = run(CONTAINER);
    kill();
    pass(2);

    assertMoved(task);
  }
}
