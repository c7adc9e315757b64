package io.swarm4j.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.swarm4j.Swarm;
import io.swarm4j.model.InvalidSpecException;
import io.swarm4j.model.JobPolicy;
import io.swarm4j.model.NetworkSpec;
import io.swarm4j.model.ServiceMode;
import io.swarm4j.model.ServiceSpec;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Checks that leader and follower both reject a request that exceeds a log entry, without affecting
 * other requests.
 */
@Tag("slow")
@Timeout(240)
class LargeRequestsTest {
  /**
   * This test shares its CPUs with others. {@code LargeWritesTest} covers the default failover
   * time.
   */
  private static final Duration FAILOVER = Duration.ofSeconds(48);

  private static Map<String, String> labels(int mebibytes) {
    return Map.of("notes", "x".repeat(mebibytes << 20));
  }

  @Test
  void aRequestThatIsTooLargeFailsAlone(@TempDir Path root) {
    try (TestCluster cluster = new TestCluster(root, 3)) {
      List<SwarmNode> members =
          IntStream.range(0, 3)
              .mapToObj(i -> cluster.start(cluster.builder(i).failover(FAILOVER)))
              .toList();
      TestCluster.awaitWhole(members);
      ServiceSpec huge = TestNodes.idle("huge", 0).withLabels(labels(9));
      members
          .get(0)
          .swarm()
          .services()
          .create(
              TestNodes.idle("job", 0)
                  .withMode(new ServiceMode.ReplicatedJob(1, 1))
                  .withJob(
                      JobPolicy.builder().onRequest(true).parameters(Map.of("notes", "")).build()));
      for (int i = 0; i < members.size(); i++) {
        Swarm swarm = members.get(i).swarm();
        var before = swarm.services().createAsync(TestNodes.idle("before" + i, 0));
        assertThatThrownBy(() -> swarm.services().create(huge))
            .isInstanceOf(InvalidSpecException.class)
            .hasMessageContainingAll("request.size", "at most");
        assertThatThrownBy(
                () -> swarm.networks().create(NetworkSpec.overlay("n").withLabels(labels(9))))
            .isInstanceOf(InvalidSpecException.class);
        assertThatThrownBy(() -> swarm.jobs().run("job", labels(9)))
            .hasMessageContainingAll("request.size", "at most");
        before.toCompletableFuture().join();
      }

      Swarm swarm = members.get(0).swarm();
      IntStream.range(0, 3) // Together these requests exceed one log entry.
          .mapToObj(i -> TestNodes.idle("large" + i, 0).withLabels(labels(3)))
          .map(spec -> swarm.services().createAsync(spec).toCompletableFuture())
          .toList()
          .forEach(CompletableFuture::join);
      assertThat(swarm.services().list()).hasSize(7);
    }
  }
}
