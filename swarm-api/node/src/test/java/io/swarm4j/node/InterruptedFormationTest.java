package io.swarm4j.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.swarm4j.RuntimeFactory;
import io.swarm4j.agent.jvm.JvmRuntime;
import io.swarm4j.model.UnavailableException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Tests a new cluster that loses its quorum while its last member is copying the log. */
@Tag("slow")
@Timeout(300)
class InterruptedFormationTest {
  /** With this time, the founder still leads for long enough to contact the last member. */
  private static final Duration FAILOVER = Duration.ofSeconds(36);

  private final CompletableFuture<Void> admitted = new CompletableFuture<>();
  private final CompletableFuture<Void> released = new CompletableFuture<>();

  /**
   * Holds the last member after its admission. It must retry if it comes first, because no member
   * joins while another is silent.
   */
  private RuntimeFactory heldBehind(Path secondMember) {
    return (node, time, loop) -> {
      if (!released.isDone() && Files.notExists(secondMember.resolve("node.properties"))) {
        throw new UnavailableException("the second member has not been admitted yet");
      }
      admitted.complete(null);
      released.join();
      return JvmRuntime.builder(time).build();
    };
  }

  @Test
  void membersStartOverIfTheSecondVoterLosesItsDisk(@TempDir Path root) {
    try (TestCluster cluster = new TestCluster(root, 3)) {
      SwarmNode founder = cluster.start(cluster.builder(0).failover(FAILOVER));
      SwarmNode second = cluster.start(cluster.builder(1).failover(FAILOVER));
      SwarmNode last =
          cluster.start(
              cluster.builder(2).failover(FAILOVER).runtime(heldBehind(cluster.directory(1))));
      try {
        TestCluster.await(() -> admitted.isDone() && second.member() != null, second::troubles);
        second.close();
      } finally {
        released.complete(null);
      }

      // The second member stays down until the last member has extended its first timeout of 20 s,
      // or has given up because no leader had contacted it.
      long end = System.nanoTime() + Duration.ofSeconds(30).toNanos();
      Path aside = cluster.directory(2).resolve("former-states");
      TestCluster.await(() -> Files.exists(aside) || System.nanoTime() - end > 0, last::troubles);

      cluster.loseDisk(1);
      SwarmNode emptied = cluster.start(cluster.builder(1).failover(FAILOVER));

      TestCluster.await(
          Duration.ofSeconds(90), () -> founder.troubles().isEmpty(), founder::troubles);
      TestCluster.awaitWhole(List.of(founder, emptied, last));
      assertThat(last.swarm().nodes().list()).hasSize(3);
    }
  }
}
