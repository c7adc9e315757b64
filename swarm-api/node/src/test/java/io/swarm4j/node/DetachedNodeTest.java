package io.swarm4j.node;

import static io.swarm4j.node.TestNodes.LIMIT;
import static io.swarm4j.node.TestNodes.awaitState;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.swarm4j.RuntimeFactory;
import io.swarm4j.agent.internal.ForwardingRuntime;
import io.swarm4j.agent.jvm.JvmRuntime;
import io.swarm4j.model.InvalidSpecException;
import io.swarm4j.model.Node.NodeState;
import io.swarm4j.model.NodeId;
import io.swarm4j.model.TaskId;
import io.swarm4j.model.UnavailableException;
import io.swarm4j.node.internal.config.RestartDeadline;
import io.swarm4j.testing.Polling;
import io.swarm4j.time.RealTime;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Covers the parts of a redeployment that need no container engine. */
@Tag("slow")
class DetachedNodeTest {
  private static final Duration LONG = Duration.ofMinutes(30);

  @TempDir Path root;
  private TestNodes nodes;
  private SwarmNode manager;
  private SwarmNode worker;

  @BeforeEach
  void start() {
    nodes = new TestNodes(root);
    manager = nodes.manager();
    worker = nodes.worker(manager, "w1");
  }

  @AfterEach
  void stop() {
    nodes.close();
  }

  private RestartDeadline deadline() {
    return new RestartDeadline(root.resolve("w1"), new RealTime());
  }

  @Test
  void detachStopsJavaTasksReleasesTheDirectoryAndRefusesFurtherCalls() {
    NodeId id = worker.id();
    manager.swarm().services().create(TestNodes.idle("web", 1).withConstraint("node.hostname==w1"));
    manager.swarm().services().awaitConverged("web", LIMIT);
    TaskId task = manager.swarm().tasks().get("web.1").id();

    worker.detach(LONG);
    worker.close();
    worker.detach(LONG);

    assertThat(
            manager
                .swarm()
                .await(
                    view -> view.task(task) == null || view.task(task).state().isTerminal(), LIMIT))
        .isTrue();
    assertThatThrownBy(worker::local)
        .isInstanceOf(UnavailableException.class)
        .hasMessageContainingAll("detached", "start a new node");
    assertThat(deadline().isAhead()).isTrue();

    assertThat(nodes.start("w1").id()).isEqualTo(id);
    manager.swarm().services().awaitConverged("web", LIMIT);
    Polling.until("the end of the deadline", () -> !deadline().isSet());
  }

  @ParameterizedTest
  @ValueSource(ints = {0, 1})
  void aNodeThatDoesNotReturnGoesDown(int seconds) {
    NodeId id = worker.id();

    worker.detach(Duration.ofSeconds(seconds));

    awaitState(manager, id, NodeState.DOWN);
  }

  @Test
  void theDeadlineIsStoredEvenIfNoLeaderConfirmsIt() {
    manager.close();

    worker.detach(LONG);

    assertThat(deadline().isAhead()).isTrue();
  }

  @Test
  void aFailedStartDoesNotProlongTheWait() {
    worker.detach(Duration.ofMinutes(10));
    RuntimeFactory neverReady =
        (node, time, loop) ->
            new ForwardingRuntime(JvmRuntime.builder(time).build()) {
              @Override
              public CompletionStage<List<io.swarm4j.agent.Container>> recover() {
                return new CompletableFuture<>();
              }
            };

    nodes.builder("w1").runtime(neverReady).start().detach(LONG);

    assertThat(deadline().remaining().orElseThrow()).isLessThan(Duration.ofMinutes(10));
  }

  @ParameterizedTest
  @ValueSource(ints = {-1, 61})
  void aWaitOutsideItsRangeChangesNothing(int minutes) {
    assertThatThrownBy(() -> worker.detach(Duration.ofMinutes(minutes)))
        .isInstanceOf(InvalidSpecException.class)
        .hasMessageContaining("1 hour");

    Polling.until("a ready worker", worker::isReady);
    assertThat(deadline().isSet()).isFalse();
  }

  @Test
  void aPreparedNodeThatOutlastsItsWaitSaysSoAndStaysReady() {
    worker.prepareRestart(Duration.ofSeconds(1));

    Polling.until(
        "the trouble", () -> worker.troubles().toString().contains("prepared for a restart"));
    assertThat(worker.isReady()).isTrue();
  }
}
