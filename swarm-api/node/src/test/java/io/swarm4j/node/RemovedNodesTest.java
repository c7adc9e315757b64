package io.swarm4j.node;

import static io.swarm4j.node.TestNodes.LIMIT;
import static org.assertj.core.api.Assertions.assertThat;

import io.swarm4j.agent.jvm.JvmImages;
import io.swarm4j.model.Node.Availability;
import io.swarm4j.model.Node.NodeRole;
import io.swarm4j.model.Node.NodeState;
import java.nio.file.Path;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Tag("slow")
@Timeout(120)
class RemovedNodesTest {
  @TempDir Path root;
  private TestNodes nodes;

  @BeforeEach
  void setUp() {
    nodes = new TestNodes(root);
  }

  @AfterEach
  void tearDown() {
    nodes.close();
  }

  private static void assertKnowsIt(SwarmNode node) {
    assertThat(
            node.local()
                .await(
                    view -> view.nodes().stream().allMatch(n -> n.trouble().contains("removed")),
                    LIMIT))
        .isTrue();
    assertThat(node.troubles()).singleElement().asString().contains("removed", "swarm leave");
  }

  @Test
  void aConnectedWorkerStopsItsTaskAndCanJoinAgain() {
    CompletableFuture<Void> started = new CompletableFuture<>();
    CompletableFuture<Void> stopped = new CompletableFuture<>();
    JvmImages images =
        JvmImages.builder()
            .image(
                "idle",
                task -> {
                  started.complete(null);
                  task.awaitStop();
                  stopped.complete(null);
                })
            .build();
    SwarmNode manager = nodes.manager();
    manager.swarm().nodes().update("m1", spec -> spec.withAvailability(Availability.PAUSE));
    SwarmNode worker = nodes.own(nodes.builder("w1").images(images).start());
    worker.join(manager.joinToken(NodeRole.WORKER), manager.address());
    manager.swarm().services().create(TestNodes.idle("web", 1));
    assertThat(started).succeedsWithin(LIMIT);

    manager.swarm().nodes().remove("w1", true);

    assertThat(stopped).succeedsWithin(LIMIT);
    assertKnowsIt(worker);
    worker.leave(false);
    worker.join(manager.joinToken(NodeRole.WORKER), manager.address());
    TestNodes.awaitState(manager, worker.id(), NodeState.READY);
  }

  @Test
  void aManagerThatWasDemotedAndRemovedWhileItWasDownLearnsItWhenItReturns() {
    SwarmNode first = nodes.manager();
    nodes.manager(first, "x2");
    nodes.manager(first, "x3").close();
    first.swarm().nodes().update("x3", spec -> spec.withRole(NodeRole.WORKER));
    assertThat(
            first
                .swarm()
                .await(view -> view.nodes().stream().anyMatch(n -> n.manager() == null), LIMIT))
        .isTrue();
    first.swarm().nodes().remove("x3", true);

    SwarmNode returned = nodes.start("x3");

    assertKnowsIt(returned);
    returned.leave(false);
    assertThat(returned.isMember()).isFalse();
  }
}
