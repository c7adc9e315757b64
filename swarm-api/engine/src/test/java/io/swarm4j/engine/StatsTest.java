package io.swarm4j.engine;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.swarm4j.engine.internal.TaskContainers;
import io.swarm4j.engine.internal.json.Json;
import io.swarm4j.model.ServiceSpec;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.Socket;
import java.time.Duration;
import java.util.Iterator;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Tests the container statistics of a task that runs on another node. */
@Timeout(120)
@Tag("slow")
class StatsTest {
  private final ApiFixture fixture = new ApiFixture();
  private String path;

  @BeforeEach
  void run() {
    fixture
        .swarm
        .services()
        .create(ServiceSpec.of("web", "app").withConstraint("node.hostname==w1"));
    fixture.swarm.services().awaitConverged("web", Duration.ofSeconds(60));
    path = "/containers/" + TaskContainers.id(fixture.swarm.tasks().get("web.1")) + "/stats";
  }

  @AfterEach
  void close() {
    fixture.close();
  }

  @Test
  void aStreamHasTheSampleBeforeInEachOneAndEndsWithTheTask() throws IOException {
    try (Socket socket = fixture.connect()) {
      String request = "GET /v1.52" + path + " HTTP/1.1\r\nHost: localhost\r\n\r\n";
      socket.getOutputStream().write(request.getBytes(UTF_8));
      Iterator<JsonNode> samples =
          new BufferedReader(new InputStreamReader(socket.getInputStream(), UTF_8))
              .lines()
              .takeWhile(line -> !line.equals("0")) // "0" marks the last chunk.
              .filter(line -> line.startsWith("{"))
              .<JsonNode>map(line -> Json.object(line.getBytes(UTF_8)))
              .iterator();

      JsonNode first = samples.next();
      JsonNode second = samples.next();

      assertThat(first.get("name").asText()).startsWith("/web.1.");
      assertThat(first.get("os_type").asText()).isEqualTo("linux");
      assertThat(first.at("/pids_stats/current").asLong()).isPositive();
      assertThat(second.get("precpu_stats")).isEqualTo(first.get("cpu_stats"));
      assertThat(second.at("/cpu_stats/system_cpu_usage").asLong())
          .isGreaterThan(first.at("/cpu_stats/system_cpu_usage").asLong());
      fixture.swarm.services().remove("web");
      samples.forEachRemaining(sample -> assertThat(sample.get("id")).isEqualTo(first.get("id")));
    }
  }

  @Test
  void statsFailForBadOptionsUnknownContainersAndHaltedNodes() {
    assertThat(fixture.get(path + "?one-shot=1").status()).isEqualTo(400);
    assertThat(fixture.get("/containers/none/stats").status()).isEqualTo(404);

    fixture.swarm.nodes().halt("w1");

    Requests.Answer answer = fixture.get(path + "?stream=false");
    assertThat(answer.status()).isEqualTo(503);
    assertThat(answer.message()).contains("node w1 ");
  }
}
