package io.swarm4j.node;

import static io.swarm4j.node.TestNodes.LIMIT;
import static org.assertj.core.api.Assertions.assertThat;

import io.swarm4j.Swarm;
import io.swarm4j.agent.jvm.JvmImages;
import io.swarm4j.model.Node.NodeRole;
import io.swarm4j.model.Node.NodeState;
import io.swarm4j.model.ServiceSpec;
import io.swarm4j.model.Usage;
import io.swarm4j.model.UsageReport;
import java.io.IOException;
import java.net.Socket;
import java.net.URI;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests usage queries and task connections that go through a follower, over the real node protocol.
 */
@Tag("slow")
@Timeout(180)
class UsageOfNodesTest {
  private static final int PORT = 7000;
  private static final JvmImages IMAGES =
      JvmImages.builder()
          .image(
              "echo",
              task -> {
                task.serve(
                    PORT, client -> client.getInputStream().transferTo(client.getOutputStream()));
                task.awaitStop();
              })
          .build();

  private static void echo(Socket socket) throws IOException {
    try (socket) {
      socket.getOutputStream().write(new byte[] {1, 2, 3});
      socket.shutdownOutput();
      assertThat(socket.getInputStream().readAllBytes()).containsExactly(1, 2, 3);
    }
  }

  @Test
  void aFollowerReachesAndMeasuresTheTaskOfAWorkerAlsoAfterItHasEnded(@TempDir Path root)
      throws IOException {
    try (TestNodes nodes = new TestNodes(root)) {
      SwarmNode leader = nodes.manager();
      Swarm follower = nodes.manager(leader, "m2").swarm();
      SwarmNode worker = nodes.own(nodes.builder("w1").images(IMAGES).start());
      worker.join(leader.joinToken(NodeRole.WORKER), leader.address());
      TestNodes.awaitState(leader, worker.id(), NodeState.READY);
      follower.services().create(ServiceSpec.of("web", "echo").withPort(0, PORT));
      leader.swarm().services().awaitConverged("web", LIMIT);
      URI published = leader.swarm().services().uri("web", PORT);

      echo(follower.services().connect("web", PORT));
      echo(new Socket(published.getHost(), published.getPort()));
      follower.services().scale("web", 0);
      assertThat(leader.swarm().await(view -> view.tasks().isEmpty(), LIMIT)).isTrue();
      // A load balancer's count can reach the leader with a later heartbeat.
      TestCluster.await(
          () -> follower.services().usage("web").total().connections() >= 2,
          () -> follower.services().usage("web"));

      for (Swarm manager : List.of(follower, leader.swarm())) {
        UsageReport report = manager.services().usage("web");
        assertThat(report.missing()).isEmpty();
        assertThat(report.total()).returns(2L, Usage::connections);
        assertThat(report.total().cpu()).isPositive();
      }
    }
  }
}
