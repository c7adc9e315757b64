package io.swarm4j.server.internal;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.swarm4j.Swarm;
import io.swarm4j.agent.jvm.JvmImages;
import io.swarm4j.engine.NodeSeat;
import io.swarm4j.engine.internal.monitor.MonitorApi;
import io.swarm4j.model.ClusterSpec;
import io.swarm4j.model.Node.NodeRole;
import io.swarm4j.model.ServiceSpec;
import io.swarm4j.node.SwarmNode;
import io.swarm4j.node.SwarmNodeBuilder;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.locks.LockSupport;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine;

/**
 * Tests a node that restarts with the settings that created its swarm while the swarm is degraded.
 */
@Timeout(120)
@Tag("slow")
class RestartedNodeTest {
  @TempDir Path folder;

  private SwarmNodeBuilder node(String name) {
    return SwarmNode.builder(folder.resolve(name)).hostname(name).listen("127.0.0.1:0");
  }

  /**
   * Runs the step of the command {@code node} that creates or joins a swarm, with the option {@code
   * --init}.
   */
  private void enter(SwarmNode node) {
    CommandLine line = NodeCommand.line(JvmImages.NONE, Map.of("SWARM_INIT", "true"));
    line.parseArgs("--engine", folder.resolve("engine.sock").toString());
    line.<NodeCommand>getCommand().enter(node);
  }

  @Test
  void managerWithoutAMajorityStillServesMetricsAndTheDashboard() throws IOException {
    try (SwarmNode first = node("m1").start();
        SwarmNode second = node("m2").start()) {
      enter(first);
      second.join(first.joinToken(NodeRole.MANAGER), first.address());
      showsATaskWithoutTheOther(first, second);
    }

    try (SwarmNode alone = node("m1").start()) {
      enter(alone);

      InetSocketAddress any = new InetSocketAddress(InetAddress.getLoopbackAddress(), 0);
      try (NodeMetrics metrics = new NodeMetrics(NodeSeat.of(alone));
          MonitorApi monitor = MonitorApi.start(NodeSeat.of(alone), any, null, metrics)) {
        String address = "http://127.0.0.1:" + monitor.address().getPort();
        assertThat(metrics.get())
            .contains("swarm_leader 0.0", "swarm_node_ready 0.0", "swarm_nodes{");
        assertThat(firstLine(address + "/dashboard/state")).contains("\"whole\":true");
        assertThat(firstLine(address + "/dashboard/warnings")).isEqualTo("[]");
      }
    }
  }

  private static void showsATaskWithoutTheOther(SwarmNode node, SwarmNode other)
      throws IOException {
    Swarm swarm = node.swarm();
    swarm.services().create(ServiceSpec.of("web", "app").withConstraint("node.role==none"));
    assertThat(swarm.await(view -> view.taskCount() == 1, Duration.ofSeconds(30))).isTrue();
    String task = swarm.tasks().list().get(0).id().toString();
    other.close();
    while (node.troubles().isEmpty()) {
      LockSupport.parkNanos(10_000_000);
    }
    InetSocketAddress any = new InetSocketAddress(InetAddress.getLoopbackAddress(), 0);
    try (MonitorApi monitor = MonitorApi.start(NodeSeat.of(node), any, null, null)) {
      String address = "http://127.0.0.1:" + monitor.address().getPort() + "/dashboard/tasks/";
      assertThat(firstLine(address + task)).contains("\"name\":\"web.1\"");
    }
  }

  private static String firstLine(String address) throws IOException {
    try (BufferedReader answer =
        new BufferedReader(
            new InputStreamReader(URI.create(address).toURL().openStream(), UTF_8))) {
      return answer.readLine();
    }
  }

  @Test
  void aLockedManagerWaitsForItsKey() {
    String key;
    try (SwarmNode node = node("m1").cluster(ClusterSpec.DEFAULT.withAutoLock(true)).start()) {
      enter(node);
      key = node.unlockKey().orElseThrow();
    }

    try (SwarmNode locked = node("m1").start()) {
      enter(locked);
      assertThat(locked.isLocked()).isTrue();

      locked.unlock(key);
      assertThat(locked.isMember()).isTrue();
    }
  }
}
