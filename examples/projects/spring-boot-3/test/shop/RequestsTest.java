package shop;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.swarm4j.Swarm;
import io.swarm4j.WorkerStatus;
import io.swarm4j.model.FeatureLevel;
import io.swarm4j.spring.Job;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.Base64;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.context.ConfigurableApplicationContext;

/**
 * Checks that a request does what its path says. This sample runs the test on WebFlux, and the
 * fixture {@code spring-mvc-kotlin} runs it on MVC behind Spring Security.
 */
@Timeout(180)
class RequestsTest {
  private final HttpClient http = HttpClient.newHttpClient();
  private ConfigurableApplicationContext context;

  @EnableAutoConfiguration
  static class Office {
    @Job
    void billing() {}

    @Job
    void greet() {}
  }

  @AfterEach
  void close() {
    context.close();
  }

  /** Sends a GET request, or a POST request if there is a body, and returns the status and body. */
  private String send(String path, String body) throws Exception {
    String port = context.getEnvironment().getProperty("local.management.port");
    HttpRequest.Builder request =
        HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + port + "/actuator/swarm" + path))
            .header(
                "Authorization",
                "Basic " + Base64.getEncoder().encodeToString("ann:tea".getBytes(UTF_8)));
    if (body != null) {
      request
          .header("Content-Type", "application/json")
          .POST(HttpRequest.BodyPublishers.ofString(body.replace('\'', '"')));
    }
    HttpResponse<String> response =
        http.send(request.build(), HttpResponse.BodyHandlers.ofString());
    return response.statusCode() + " " + response.body();
  }

  private List<String> paused() {
    return context.getBean(Swarm.class).workers().list().stream()
        .filter(worker -> worker.pausedSince() != null)
        .map(WorkerStatus::name)
        .toList();
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "management.server.port=",
        "management.server.port=0,management.server.address=127.0.0.1"
      })
  void onlyThePathSelectsTheWorkerAndTheAction(String management) throws Exception {
    context =
        new SpringApplicationBuilder(Office.class)
            .properties(
                "server.port=0",
                "server.address=127.0.0.1",
                "server.shutdown=immediate",
                "management.endpoints.web.exposure.include=swarmworkers,swarmupgrade",
                "management.endpoint.swarmworkers.access=unrestricted",
                "management.endpoint.swarmupgrade.access=unrestricted")
            .properties(management.split(","))
            .run();
    assertThat(
            context
                .getBean(Swarm.class)
                .await(view -> view.services().size() == 2, Duration.ofMinutes(1)))
        .isTrue();

    for (String field : List.of("name", "Name", "swarmWorker", "swarm4j.path")) {
      assertThat(send("workers/greet/pause", "{'" + field + "':'billing'}"))
          .startsWith("400")
          .contains(field);
      assertThat(send("workers/greet/pause?" + field + "=billing", "{}")).startsWith("400");
      assertThat(send("workers/greet?" + field + "=billing", null)).startsWith("400");
    }
    assertThat(send("workers/greet/resume", "{'action':'pause'}")).startsWith("400");
    assertThat(send("workers/greet/resume?action=pause", "{}")).startsWith("400");
    assertThat(send("workers/greet/pause?name=greet&name=billing", "{}")).startsWith("400");
    assertThat(send("workers/greet/pause", "{'swarmWorker':'billing','swarm4j.path':null}"))
        .startsWith("400");
    assertThat(paused()).isEmpty();

    assertThat(send("workers/greet/pause", "{'name':'greet','action':'pause','reason':'fire'}"))
        .startsWith("200")
        .contains("\"warning\":\"the fields [reason]", "\"waitingCalls\":0");
    assertThat(send("workers/greet/resume", "{'makeup':true}"))
        .startsWith("400")
        .contains("write makeUp");
    assertThat(paused()).containsExactly("greet");
    assertThat(send("workers/greet/resume", "{'makeUp':true}"))
        .startsWith("200")
        .doesNotContain("warning");
    assertThat(paused()).isEmpty();

    assertThat(send("upgrade", null))
        .startsWith("200")
        .contains("\"featureLevel\":" + FeatureLevel.LATEST);
    assertThat(send("upgrade", "{}")).startsWith("400").contains("featureLevel is missing");
    assertThat(send("upgrade", "{'featureLevel':" + FeatureLevel.LATEST + "}"))
        .startsWith("200")
        .contains("\"finished\":true");
  }
}
