package io.swarm4j.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.swarm4j.model.Node.NodeState;
import io.swarm4j.model.NodeId;
import io.swarm4j.testing.LiveFolder;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Checks that a process on a copy of a worker's data directory does not become that worker. */
@Tag("slow")
@Timeout(120)
class CopiedNodeTest {
  @TempDir Path root;

  private void copyWorker() {
    LiveFolder.copyWithoutLocks(root.resolve("w1"), root.resolve("copy"));
  }

  private static void await(BooleanSupplier condition) {
    while (!condition.getAsBoolean()) {
      assertThat(Thread.currentThread().isInterrupted()).isFalse();
      LockSupport.parkNanos(Duration.ofMillis(20).toNanos());
    }
  }

  @Test
  void aCopyThatStartsWhileTheOriginalRestartsInPlaceIsRefusedAndReported() throws IOException {
    try (TestNodes nodes = new TestNodes(root)) {
      SwarmNode manager = nodes.manager();
      SwarmNode worker = nodes.worker(manager, "w1");
      NodeId id = worker.id();
      await(worker::isReady);
      copyWorker();
      worker.prepareRestart(Duration.ofMinutes(3));
      worker.close();
      TestNodes.awaitState(manager, id, NodeState.DISCONNECTED);

      SwarmNode copy = nodes.start("copy");

      await(() -> copy.troubles().toString().contains("stop the copy"));
      assertThat(
              manager
                  .swarm()
                  .await(
                      view ->
                          view.node(manager.id())
                              .trouble()
                              .contains("a copy of node w1 at 127.0.0.1"),
                      TestNodes.LIMIT))
          .isTrue();
      await(nodes.start("w1")::isReady);
      assertThat(copy.isReady()).isFalse();
      assertThat(manager.swarm().view().node(id).hostname()).isEqualTo("w1");
    }
  }
}
