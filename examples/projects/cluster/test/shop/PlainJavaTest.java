package shop;

import static org.assertj.core.api.Assertions.assertThat;

import io.swarm4j.Lease;
import io.swarm4j.Swarm;
import io.swarm4j.Workers;
import io.swarm4j.node.SwarmNode;
import java.nio.file.Path;
import java.time.Duration;
import java.time.ZoneId;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** Shows how to declare a singleton, shards and jobs in plain Java, without Spring. */
class PlainJavaTest {

  private static Workers workers() {
    Workers workers =
        Workers.builder()
            .singleton("billing", lease -> bill(lease))
            .sharded("orders", 16, shard -> consume(shard.index(), shard.count()))
            .scheduled("report", "0 30 2 * * *", ZoneId.of("Europe/Berlin"), call -> report())
            .job("greet", List.of("name"), call -> "hello " + call.parameter("name"))
            .build();
    return workers;
  }

  private static void bill(Lease lease) throws InterruptedException {
    lease.awaitEnd();
  }

  private static void consume(int index, int count) throws InterruptedException {
    Thread.sleep(Long.MAX_VALUE); // The thread is interrupted when the lease ends.
  }

  private static void report() {}

  /**
   * Starts this process as one of three cluster members. The method is an example that the test
   * compiles but never calls.
   */
  static SwarmNode member(Workers workers) {
    SwarmNode node =
        SwarmNode.builder(Path.of("/var/lib/shop"))
            .members(List.of("a:2377", "b:2377", "c:2377"))
            .secret(System.getenv("CLUSTER_SECRET"))
            .declare(workers)
            .start();
    return node;
  }

  @Test
  void runInASwarmOfOneProcess() {
    Workers workers = workers();
    try (Swarm swarm = Swarm.builder().declare(workers).start()) {
      String answer = swarm.jobs().call("greet", Map.of("name", "Ann"), Duration.ofSeconds(30));

      assertThat(answer).isEqualTo("hello Ann");
    }
  }
}
