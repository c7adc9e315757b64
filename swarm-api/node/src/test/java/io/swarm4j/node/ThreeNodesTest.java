package io.swarm4j.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.swarm4j.Services;
import io.swarm4j.model.Node.NodeState;
import io.swarm4j.model.Task;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** The fast tier's smoke test of real nodes, with TLS, Raft and data directories. */
@Timeout(240)
class ThreeNodesTest {
  @Test
  void aServiceCreatedAtAFollowerRunsOnTwoManagersAndAWorker(@TempDir Path root) {
    try (TestNodes nodes = new TestNodes(root)) {
      SwarmNode leader = nodes.manager();
      SwarmNode follower = nodes.manager(leader, "m2");
      SwarmNode worker = nodes.worker(leader, "w1");
      for (SwarmNode node : List.of(leader, follower, worker)) {
        TestNodes.awaitState(leader, node.id(), NodeState.READY);
      }

      Services services = follower.swarm().services();
      services.create(TestNodes.idle("web", 3));
      services.awaitConverged("web", TestNodes.LIMIT);

      assertThat(services.tasks("web"))
          .map(Task::nodeId)
          .containsExactlyInAnyOrder(leader.id(), follower.id(), worker.id());
    }
  }
}
