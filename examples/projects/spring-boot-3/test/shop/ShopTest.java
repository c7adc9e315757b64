package shop;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.micrometer.core.instrument.MeterRegistry;
import io.swarm4j.Swarm;
import io.swarm4j.engine.EngineApi;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse.BodyHandlers;
import java.time.Duration;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.beans.factory.annotation.Value;
import org.springframework.boot.test.context.SpringBootTest;
import org.springframework.boot.test.context.SpringBootTest.WebEnvironment;
import org.springframework.test.context.DynamicPropertyRegistry;
import org.springframework.test.context.DynamicPropertySource;

@SpringBootTest(
    webEnvironment = WebEnvironment.RANDOM_PORT,
    properties = "management.endpoint.health.show-details=always")
class ShopTest {
  @Autowired Swarm swarm;

  @Value("${shop.port}")
  int port;

  @Value("${local.server.port}")
  int webPort;

  @DynamicPropertySource
  static void port(DynamicPropertyRegistry properties) throws IOException {
    try (ServerSocket free = new ServerSocket(0)) {
      int port = free.getLocalPort();
      properties.add("shop.port", () -> port);
    }
  }

  @BeforeEach
  void await() {
    assertThat(swarm.services().await("web", Duration.ofSeconds(30)).isConverged()).isTrue();
  }

  @Test
  void publishedPortsAnswerBesideTheWebServer() throws IOException {
    try (Socket client = new Socket("127.0.0.1", port)) {
      assertThat(new String(client.getInputStream().readAllBytes(), UTF_8))
          .isEqualTo("hello from web.1");
    }
  }

  @Test
  void applicationMetricsIncludeTheSwarmsGauges(@Autowired MeterRegistry registry) {
    assertThat(registry.get("swarm.tasks.wanted").tag("service", "web").gauge().value())
        .isEqualTo(1);
  }

  @Test
  void theWebServerShowsServicesAsJson() throws Exception {
    assertThat(get("http://127.0.0.1:" + webPort + "/services"))
        .contains("\"name\":\"web\"", "\"mode\":{\"type\":\"Replicated\",\"replicas\":1}");
  }

  @Test
  void theSwarmIsPartOfTheHealth() throws Exception {
    assertThat(get("http://127.0.0.1:" + webPort + "/actuator/health"))
        .contains("\"swarm\":{")
        .contains("\"web\":\"1 of 1 tasks ready\"");
  }

  @Test
  void theEngineApiWorksOnTheNettyOfTheApplication() throws Exception {
    try (EngineApi api =
        EngineApi.of(swarm, "m1").openTcp(new InetSocketAddress("127.0.0.1", 0)).start()) {
      assertThat(get(api.hosts().get(0).replaceFirst("^tcp", "http") + "/_ping")).isEqualTo("OK");
    }
  }

  private static String get(String url) throws IOException, InterruptedException {
    HttpRequest request = HttpRequest.newBuilder(URI.create(url)).build();
    return HttpClient.newHttpClient().send(request, BodyHandlers.ofString()).body();
  }
}
