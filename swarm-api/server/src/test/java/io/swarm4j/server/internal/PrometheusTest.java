package io.swarm4j.server.internal;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.swarm4j.Swarm;
import io.swarm4j.engine.EngineApi;
import io.swarm4j.engine.NodeSeat;
import io.swarm4j.engine.internal.monitor.MonitorApi;
import io.swarm4j.model.NetworkSpec;
import io.swarm4j.model.ServiceSpec;
import io.swarm4j.testing.PortRange;
import io.swarm4j.testing.Surroundings;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.URLEncoder;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.locks.LockSupport;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Checks that a real Prometheus can scrape a node's metrics and discover tasks through the Engine
 * API.
 */
@Timeout(120)
@Tag("integration")
class PrometheusTest {
  private static final Path PROGRAM = Path.of("/usr/bin/prometheus");
  private static final Path DASHBOARD = Path.of("src/main/archive/grafana/swarm4j.json");

  @TempDir Path folder;
  private final List<AutoCloseable> open = new ArrayList<>();
  private final HttpClient client = HttpClient.newHttpClient();
  private int port;

  @AfterEach
  void close() throws Exception {
    for (int i = open.size() - 1; i >= 0; i--) {
      open.get(i).close();
    }
  }

  private <T extends AutoCloseable> T own(T resource) {
    open.add(resource);
    return resource;
  }

  private void start(String configuration) throws IOException {
    port = PortRange.freePort();
    Process process =
        new ProcessBuilder(
                PROGRAM.toString(),
                "--config.file=" + Files.writeString(folder.resolve("p.yml"), configuration),
                "--storage.tsdb.path=" + folder.resolve("data"),
                "--web.listen-address=127.0.0.1:" + port)
            .redirectErrorStream(true)
            .redirectOutput(folder.resolve("log").toFile())
            .start();
    own(() -> process.destroyForcibly().waitFor());
  }

  private static List<String> names(String expression) {
    return Pattern.compile("(swarm|jvm)_\\w+")
        .matcher(expression)
        .results()
        .map(MatchResult::group)
        .toList();
  }

  private static String encoded(String expression) {
    return URLEncoder.encode(expression, StandardCharsets.UTF_8);
  }

  private JsonNode answer(String path) throws Exception {
    URI uri = URI.create("http://127.0.0.1:" + port + "/api/v1/" + path);
    return new ObjectMapper()
        .readTree(client.send(HttpRequest.newBuilder(uri).build(), BodyHandlers.ofString()).body());
  }

  /** Repeats a query until the response has the expected number of entries. */
  private JsonNode ask(String path, String list, int entries) throws Exception {
    while (true) {
      try {
        JsonNode found = answer(path).path("data").path(list);
        if (found.size() == entries) {
          return found;
        }
      } catch (IOException starting) {
        // Prometheus is not listening yet.
      }
      LockSupport.parkNanos(Duration.ofMillis(50).toNanos());
    }
  }

  private JsonNode query(String expression, int entries) throws Exception {
    return ask("query?query=" + encoded(expression), "result", entries);
  }

  @Test
  void readsTheMetricsAndFindsTheTasks() throws Exception {
    Surroundings.require(Files.isExecutable(PROGRAM), "Debian's package prometheus");
    Swarm swarm = own(Swarm.builder().image("app", task -> task.awaitStop()).start());
    swarm.networks().create(NetworkSpec.overlay("back"));
    swarm.services().create(ServiceSpec.of("web", "app").withReplicas(2).withNetwork("back"));
    swarm.services().awaitConverged("web", Duration.ofSeconds(30));
    NodeSeat seat = NodeSeat.embedded(swarm, "m1");
    NodeMetrics metrics = own(new NodeMetrics(seat));
    Path socket = folder.resolve("engine.sock");
    own(EngineApi.of(seat).unixSocket(socket).start());
    MonitorApi monitor =
        own(
            MonitorApi.start(
                seat, new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), null, metrics));

    // The tasks do not listen on any port, so the node's monitor port is scraped in their place.
    start(
        String.format(
            Locale.ROOT,
            """
            global: {scrape_interval: 200ms, scrape_timeout: 200ms}
            scrape_configs:
              - job_name: nodes
                static_configs: [{targets: ['127.0.0.1:%1$d']}]
              - job_name: tasks
                dockerswarm_sd_configs: [{host: 'unix://%2$s', role: tasks, refresh_interval: 1s}]
                relabel_configs:
                  - {source_labels: [__meta_dockerswarm_service_name], target_label: service}
                  - {source_labels: [__meta_dockerswarm_task_id], target_label: task}
                  - {target_label: __address__, replacement: '127.0.0.1:%1$d'}
            """,
            monitor.address().getPort(),
            socket));

    JsonNode running = query("swarm_tasks{job='nodes',service='web',state='running'}", 1);
    assertThat(running.get(0).get("value").get(1).asText()).isEqualTo("2");
    assertThat(query("up{job='tasks',service='web'} == 1", 2).findValuesAsText("task"))
        .containsExactlyInAnyOrderElementsOf(
            swarm.services().tasks("web").stream().map(task -> task.id().toString()).toList());
    for (JsonNode expression : new ObjectMapper().readTree(DASHBOARD.toFile()).findValues("expr")) {
      assertThat(names(expression.asText()))
          .as(expression.asText())
          .isNotEmpty()
          .allSatisfy(name -> assertThat(metrics.get()).contains(name));
      assertThat(answer("query?query=" + encoded(expression.asText())).path("status").asText())
          .as(expression.asText())
          .isEqualTo("success");
    }
  }
}
