package payments;

import static io.swarm4j.junit.SwarmTest.Kind.IN_JVM;
import static org.awaitility.Awaitility.await;

import io.swarm4j.junit.SwarmTest;
import java.io.IOException;
import java.net.ServerSocket;
import java.time.Duration;
import java.util.Map;
import org.apache.kafka.clients.admin.Admin;
import org.junit.jupiter.api.BeforeAll;

/**
 * Tests a compose file with a single Kafka broker, in which a task creates a topic with Kafka's
 * command-line tools. The broker has one listener for tasks and one for the test.
 */
class SingleBrokerTest {
  @BeforeAll
  static void chooseThePortOfTheFile() throws IOException {
    try (ServerSocket free = new ServerSocket(0)) {
      System.setProperty("KAFKA_PORT", "" + free.getLocalPort());
    }
  }

  @SwarmTest(kind = IN_JVM, stack = "single-broker.compose.yml", awaitSeconds = 300)
  void theTestSeesTheTopicThatATaskHasCreated() {
    String broker = "localhost:" + System.getProperty("KAFKA_PORT");
    try (Admin admin = Admin.create(Map.of("bootstrap.servers", broker))) {
      await()
          .atMost(Duration.ofMinutes(3))
          .until(() -> admin.listTopics().names().get().contains("refunds"));
    }
  }
}
