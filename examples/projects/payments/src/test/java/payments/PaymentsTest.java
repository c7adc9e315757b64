package payments;

import static io.swarm4j.junit.SwarmTest.Kind.IN_JVM;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.swarm4j.Faults;
import io.swarm4j.Swarm;
import io.swarm4j.junit.SwarmTest;
import io.swarm4j.junit.SwarmTest.Image;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse.BodyHandlers;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import org.junit.jupiter.api.Test;

@SwarmTest(
    kind = IN_JVM,
    stack = "compose.yml",
    images = @Image(name = "app", main = App.class),
    awaitSeconds = 300)
class PaymentsTest {
  private static final Duration LIMIT = Duration.ofMinutes(3);

  private final HttpClient http = HttpClient.newHttpClient();
  private URI app;

  @Test
  void partitionedKafkaLeaderLosesWritesThatOnlyItAcknowledged(Swarm swarm, Faults faults)
      throws Exception {
    app = swarm.services().uri("app", 8080);
    awaitAnswer("/pay/safely?first", "booked"::equals);
    awaitAnswer("/pay/quickly?second", "booked"::equals);
    awaitAnswer("/in-sync", "3"::equals);
    awaitAnswer("/unpublished", "[]"::equals);
    String leader = awaitAnswer("/leader", id -> id.matches("\\d"));
    List<String> others = new ArrayList<>(List.of("kafka-1", "kafka-2", "kafka-3"));
    others.remove("kafka-" + leader);

    try (var cut = faults.partition(List.of("kafka-" + leader), others)) {
      assertEquals("booked", ask("/pay/quickly?acks-1"));
      // This payment is either rejected or acknowledged by the next leader.
      ask("/pay/safely?acks-all");
      awaitAnswer("/leader", id -> id.matches("\\d") && !id.equals(leader));
    }

    awaitAnswer("/pay/safely?last", "booked"::equals);
    awaitAnswer("/unpublished", "[acks-1]"::equals);
  }

  private String awaitAnswer(String path, Predicate<String> wanted) {
    return await(path).atMost(LIMIT).until(() -> ask(path), wanted);
  }

  private String ask(String path) throws IOException, InterruptedException {
    HttpRequest request = HttpRequest.newBuilder(app.resolve(path)).timeout(LIMIT).build();
    return http.send(request, BodyHandlers.ofString()).body();
  }
}
