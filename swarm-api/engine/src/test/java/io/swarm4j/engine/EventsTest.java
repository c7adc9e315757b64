package io.swarm4j.engine;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.swarm4j.Swarm;
import io.swarm4j.event.SwarmEvent;
import io.swarm4j.model.ConfigSpec;
import io.swarm4j.model.Node.Availability;
import io.swarm4j.model.Payload;
import io.swarm4j.model.ServiceSpec;
import io.swarm4j.testing.Feature;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.Socket;
import java.net.URLEncoder;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Tests the event stream of the Engine API. */
class EventsTest {
  private final List<Socket> sockets = new ArrayList<>();
  private ApiFixture fixture;

  @BeforeEach
  void start() {
    fixture = new ApiFixture();
  }

  @AfterEach
  void stop() throws IOException {
    for (Socket socket : sockets) {
      socket.close();
    }
    fixture.close();
  }

  /** Opens a stream of events, and returns once it is open. */
  private BufferedReader listen(String filters) throws IOException {
    Socket socket = fixture.connect();
    sockets.add(socket);
    String query = URLEncoder.encode(filters, UTF_8);
    socket
        .getOutputStream()
        .write(
            ("GET /v1.51/events?filters=" + query + " HTTP/1.1\r\nHost: localhost\r\n\r\n")
                .getBytes(UTF_8));
    BufferedReader reader =
        new BufferedReader(new InputStreamReader(socket.getInputStream(), UTF_8));
    String line = reader.readLine();
    assertThat(line).isEqualTo("HTTP/1.1 200 OK");
    while (!line.isEmpty()) {
      line = reader.readLine();
    }
    return reader;
  }

  /** Reads the next event, skipping the chunk headers. */
  private static JsonNode next(BufferedReader reader) throws IOException {
    String line;
    do {
      line = reader.readLine();
    } while (line != null && !line.startsWith("{"));
    return ApiFixture.MAPPER.readTree(line);
  }

  @Test
  @Feature("Q03")
  void servicesEmitCreateUpdateAndRemoveEvents() throws IOException {
    BufferedReader events = listen("{\"type\":{\"service\":true}}");
    fixture.swarm.services().create(ServiceSpec.of("web", "app").withReplicas(0));
    JsonNode created = next(events);
    assertThat(created.at("/Type").asText()).isEqualTo("service");
    assertThat(created.at("/Action").asText()).isEqualTo("create");
    assertThat(created.at("/Actor/Attributes/name").asText()).isEqualTo("web");
    assertThat(created.at("/scope").asText()).isEqualTo("swarm");
    fixture.swarm.services().scale("web", 2);
    JsonNode updated = next(events);
    assertThat(updated.at("/Action").asText()).isEqualTo("update");
    assertThat(updated.at("/Actor/Attributes/replicas.old").asText()).isEqualTo("0");
    assertThat(updated.at("/Actor/Attributes/replicas.new").asText()).isEqualTo("2");
    fixture.swarm.services().update("web", spec -> spec.withEnv("A", "1"));
    JsonNode begun = next(events);
    while (!begun.at("/Actor/Attributes").has("updatestate.new")) {
      begun = next(events);
    }
    assertThat(begun.at("/Actor/Attributes").has("updatestate.old")).isFalse();
    fixture.swarm.services().remove("web");
    JsonNode last = next(events);
    while (last.at("/Action").asText().equals("update")) {
      last = next(events);
    }
    assertThat(last.at("/Action").asText()).isEqualTo("remove");
  }

  @Test
  void nodeFilterExcludesOtherEvents() throws IOException {
    BufferedReader events = listen("{\"node\":[\"w1\"]}");
    fixture.swarm.services().create(ServiceSpec.of("web", "app").withReplicas(0));
    fixture.swarm.nodes().availability("m1", Availability.PAUSE);
    fixture.swarm.nodes().availability("w1", Availability.DRAIN);
    JsonNode event = next(events);
    assertThat(event.at("/Actor/Attributes/name").asText()).isEqualTo("w1");
    assertThat(event.at("/Actor/Attributes/availability.new").asText()).isEqualTo("drain");
  }

  @Test
  void pastEventsAreReplayedForSinceAndUntil() {
    fixture.swarm.services().create(ServiceSpec.of("web", "app").withReplicas(0));
    String text = "";
    while (!text.contains("web")) { // Poll, because events lag behind the store.
      var now = fixture.swarm.time().now();
      var answer =
          fixture.get(
              String.format(
                  Locale.ROOT,
                  "/events?since=1&until=%d.%09d",
                  now.getEpochSecond(),
                  now.getNano()));
      text = new String(answer.raw().body(), UTF_8);
    }
    assertThat(text).contains("\"Action\":\"create\"");
  }

  @Test
  @Timeout(120)
  void aListenerThatFallsBehindHoldsUpNoStreamAndContinuesAfterTheGap() throws Exception {
    Swarm swarm = fixture.swarm;
    BufferedReader stream = listen("{\"type\":{\"service\":true,\"config\":true}}");
    CompletableFuture<Void> letGo = new CompletableFuture<>();
    CompletableFuture<SwarmEvent> heard = new CompletableFuture<>();
    swarm.watch(event -> {
      letGo.join();
      if (event instanceof SwarmEvent.ServiceCreated) {
        heard.complete(event);
      }
    });
    CompletionStage<Boolean> waited =
        swarm.awaitAsync(view -> !view.services().isEmpty(), Duration.ofMinutes(2));
    Payload large = new Payload(new byte[400_000]);
    for (int i = 0; i < 200; i++) { // Write more data than the swarm buffers for watchers.
      swarm.configs().create(new ConfigSpec("c", Map.of(), large, false));
      swarm.configs().remove("c");
      // Reading each event keeps this loop from outrunning the stream's own thread.
      assertThat(next(stream).at("/Action").asText()).isEqualTo("create");
      assertThat(next(stream).at("/Action").asText()).isEqualTo("remove");
    }

    swarm.services().create(ServiceSpec.of("web", "app").withReplicas(0));

    assertThat(next(stream).at("/Actor/Attributes/name").asText()).isEqualTo("web");
    assertThat(waited).succeedsWithin(Duration.ofSeconds(30)).isEqualTo(true);
    letGo.complete(null);
    for (int i = 0; !heard.isDone(); i++) { // Create events until the listener has noticed the gap.
      swarm.services().create(ServiceSpec.of("later-" + i, "app").withReplicas(0));
    }
    assertThat(heard).isCompleted();
  }

  @Test
  void eachOfAThousandListenersReceivesTheEvent() throws IOException {
    List<BufferedReader> all = new ArrayList<>();
    for (int i = 0; i < 1000; i++) {
      all.add(listen("{\"type\":{\"service\":true}}"));
    }
    fixture.swarm.services().create(ServiceSpec.of("web", "app").withReplicas(0));
    for (BufferedReader each : all) {
      assertThat(next(each).at("/Actor/Attributes/name").asText()).isEqualTo("web");
    }
  }
}
