package shop;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.micrometer.observation.Observation;
import io.micrometer.observation.ObservationRegistry;
import io.swarm4j.Call;
import io.swarm4j.Swarm;
import io.swarm4j.spring.Cron;
import io.swarm4j.spring.Job;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.slf4j.MDC;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.context.ConfigurableApplicationContext;

/** Operates the workers of a running application through Actuator. */
@Timeout(180)
class OperationsTest {
  private static final Duration LIMIT = Duration.ofMinutes(1);
  private static final String EXPOSED = "management.endpoints.web.exposure.include=swarmworkers";

  private final HttpClient http = HttpClient.newHttpClient();
  private ConfigurableApplicationContext context;
  private Swarm swarm;

  @EnableAutoConfiguration
  static class Office {
    @Cron(value = "0 0 0 29 2 *", zone = "UTC")
    void report(Call call) throws InterruptedException {
      call.awaitEnd();
    }

    @Job
    String charge(int amount, @Nullable String currency) {
      return amount + " in " + currency;
    }

    @Job
    String trace() {
      return MDC.get("traceId");
    }
  }

  private void start(String... properties) {
    context =
        new SpringApplicationBuilder(Office.class)
            .properties("server.port=0", "server.address=127.0.0.1", "server.shutdown=immediate")
            .properties("swarm4j.queue-in-memory=true")
            .properties(properties)
            .run();
    swarm = context.getBean(Swarm.class);
    assertThat(swarm.jobs().call("charge", Map.of("amount", "5"), LIMIT)).isEqualTo("5 in null");
  }

  @AfterEach
  void close() {
    context.close();
  }

  /** Sends a GET request, or a POST request if there is a body, and returns the status and body. */
  private String send(String path, String body) throws Exception {
    String port = context.getEnvironment().getProperty("local.server.port");
    HttpRequest.Builder request =
        HttpRequest.newBuilder(
            URI.create("http://127.0.0.1:" + port + "/actuator/swarmworkers" + path));
    if (body != null) {
      request
          .header("Content-Type", "application/json")
          .POST(HttpRequest.BodyPublishers.ofString(body));
    }
    HttpResponse<String> response =
        http.send(request.build(), HttpResponse.BodyHandlers.ofString());
    return response.statusCode() + " " + response.body();
  }

  @Test
  void byDefaultRunsAreTracedAndTheEndpointIsNotExposed() throws Exception {
    start();

    assertThat(send("", null)).startsWith("404");
    Observation.createNotStarted("request", context.getBean(ObservationRegistry.class))
        .observe(
            () -> {
              assertThat(swarm.jobs().call("trace", Map.of(), LIMIT))
                  .isNotEmpty()
                  .isEqualTo(MDC.get("traceId"));
            });
  }

  @Test
  void anExposedEndpointIsReadOnlyAndHidesValues() throws Exception {
    start(EXPOSED);
    assertThatThrownBy(() -> swarm.jobs().call("charge", Map.of("amount", "qz"), LIMIT))
        .hasMessageContaining("qz");

    assertThat(send("", null))
        .startsWith("200")
        .contains("nextDue", "cannot be converted to int", "\"member\":\"m1\"")
        .doesNotContain("qz", "5 in null");
    assertThat(send("/report/pause", "{}")).startsWith("404");
    assertThat(swarm.workers().get("report").pausedSince()).isNull();
  }

  @Test
  void anUnrestrictedEndpointControlsWorkersAndExplainsBadRequests() throws Exception {
    start(
        EXPOSED,
        "management.endpoint.swarmworkers.access=unrestricted",
        "management.endpoint.swarmworkers.show-values=always");

    assertThat(send("/report/pause", "")).startsWith("200").contains("\"paused\":true");
    assertThat(send("/report/pause", "{}")).startsWith("200");
    assertThat(send("/report/start", "{}")).contains("\"run\":1");
    assertThat(send("/report/retry", "{\"run\":1}")).startsWith("409").contains("still active");
    assertThat(send("/report/cancel", "{\"run\":1}")).contains("CANCELLED");
    assertThat(send("/report/retry", "{\"run\":1}")).contains("\"run\":2");
    assertThat(send("/report/resume", "{\"makeUp\":true}")).contains("\"paused\":false");
    assertThat(send("/charge/start", "{\"parameters\":\"amount=7&currency=a%26b\"}"))
        .contains("\"currency\":\"a&b\"");
    assertThat(send("/charge", null)).contains("5 in null");

    assertThat(send("/nobody/pause", "{}")).startsWith("404").contains("[charge, report, trace]");
    assertThat(send("/report/retry", "{\"run\":9}")).startsWith("404").contains("no run 9");
    assertThat(send("/report/retry", "{}")).startsWith("400");
    assertThat(send("/report/retry", "{\"run\":\"last\"}")).startsWith("400");
    assertThat(send("/charge/start", "{}")).startsWith("400").contains("amount");
  }

  @Test
  void theEndpointListsRetriesAndDiscardsEnqueuedRequests() throws Exception {
    start(EXPOSED, "management.endpoint.swarmworkers.access=unrestricted");
    swarm.workers().pause("charge");
    String first = swarm.jobs().enqueue("charge", Map.of("amount", "q z"), null, "a key").get();
    String second = swarm.jobs().enqueue("charge", Map.of("amount", "7"));
    String body = "{\"request\":\"" + first + "\"}";

    assertThat(send("", null)).contains("\"waiting\":2", "the worker is paused");
    String page = send("/charge?requests=waiting&limit=1", null);
    assertThat(page).contains(first).doesNotContain(second, "q z", "a key", "warning");
    String next = page.replaceAll(".*\"next\":\"([^\"]*).*", "$1");
    assertThat(send("/charge?requests=all&after=" + next, null)).contains(second).doesNotContain(first);
    assertThat(send("/charge?requests=lost", null)).startsWith("400").contains("failed");
    assertThat(send("/charge/retry", body)).startsWith("409").contains("needs no retry");
    assertThat(send("/charge/discard", body)).startsWith("200");
    assertThat(send("/charge/discard", body)).startsWith("404");
  }
}
