package io.swarm4j.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.swarm4j.agent.jvm.JvmImages;
import io.swarm4j.model.ClusterSpec;
import io.swarm4j.model.EndpointSpec;
import io.swarm4j.model.Node;
import io.swarm4j.model.PortSpec;
import io.swarm4j.model.ServiceSpec;
import io.swarm4j.testing.PortRange;
import java.io.IOException;
import java.net.Socket;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Checks that users are not affected when the leader changes or pauses. */
@Timeout(240)
@Tag("slow")
class LeaderChangesTest {
  private static final JvmImages ECHO =
      JvmImages.builder()
          .image(
              "echo",
              task -> {
                task.serve(
                    7000, client -> client.getInputStream().transferTo(client.getOutputStream()));
                task.awaitStop();
              })
          .build();

  @TempDir Path root;
  private TestNodes nodes;

  @AfterEach
  void tearDown() {
    if (nodes != null) {
      nodes.close();
    }
  }

  private SwarmNode start(String name) {
    return nodes.own(
        nodes
            .builder(name)
            .cluster(ClusterSpec.DEFAULT) // The default heartbeat period tolerates a busy machine.
            .images(ECHO)
            .publishOnLocalhost(true)
            .start());
  }

  @Test
  void publishedPortsAndTheirConnectionsOutlastAChangeOfTheLeader() throws Exception {
    nodes = new TestNodes(root);
    SwarmNode first = start("m1");
    first.init();
    List<SwarmNode> others = List.of(start("m2"), start("m3"));
    for (SwarmNode other : others) {
      other.join(first.joinToken(Node.NodeRole.MANAGER), first.address());
    }
    int port = PortRange.freePort();
    first
        .swarm()
        .services()
        .create(
            ServiceSpec.of("echo", "echo")
                .withEndpoint(EndpointSpec.publish(PortSpec.ingress(port, 7000))));
    first.swarm().services().awaitConverged("echo", TestNodes.LIMIT);
    try (Socket kept = new Socket("127.0.0.1", port)) {
      assertThat(echoes(kept)).isTrue();

      do {
        first.member().manager().giveUpLeadership();
      } while (!isReplaced(first, others.get(0)));

      assertThat(echoes(kept)).as("a connection from before").isTrue();
      try (Socket fresh = new Socket("127.0.0.1", port)) {
        assertThat(echoes(fresh)).as("a new connection").isTrue();
      }
    }
  }

  /**
   * Checks whether the manager loses its leadership. The wait is longer than one election, because
   * a leader that steps down right after its election wins again while its followers' timers are
   * still fresh.
   */
  private static boolean isReplaced(SwarmNode manager, SwarmNode seenBy) {
    return seenBy
        .swarm()
        .await(view -> !view.node(manager.id()).manager().leader(), Duration.ofSeconds(5));
  }

  private static boolean echoes(Socket socket) throws IOException {
    socket.setSoTimeout(10_000);
    socket.getOutputStream().write('x');
    return socket.getInputStream().read() == 'x';
  }

  @Test
  void noWriteFailsWhileTheOnlyManagerStandsStillNowAndThen() {
    try (NodeProcess manager = new NodeProcess(root, "m1", "127.0.0.1:0", "1", List.of())) {
      manager.awaitReady();
      manager.ask("init");
      AtomicBoolean done = new AtomicBoolean();
      CompletableFuture<Integer> writes =
          CompletableFuture.supplyAsync(() -> {
            int count = 0;
            while (!done.get()) {
              manager.ask("config c" + count++);
            }
            return count;
          });
      for (int i = 0; i < 4; i++) {
        manager.standStill(Duration.ofMillis(400));
      }
      done.set(true);

      assertThat(writes.join()).isPositive();
    }
  }
}
