package io.swarm4j;

import static org.assertj.core.api.Assertions.assertThat;

import io.swarm4j.compose.ComposeFile;
import io.swarm4j.compose.ComposeOptions;
import io.swarm4j.model.ServiceSpec;
import io.swarm4j.model.SwarmException;
import io.swarm4j.model.UpdatePolicy;
import java.net.BindException;
import java.nio.file.NoSuchFileException;
import java.time.Duration;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Makes the mistakes of a new user, and checks that an exception or a warning has the remedy. */
@Timeout(120)
class CommonMistakesTest {
  private static final Duration LIMIT = Duration.ofMinutes(1);
  private static final ServiceSpec WEB = ServiceSpec.of("web", "app");

  private static void assertSays(String remedy, Runnable mistake) {
    try (LoggedWarnings log = new LoggedWarnings()) {
      mistake.run();
      assertThat(log.warnings()).anyMatch(warning -> warning.contains(remedy));
    } catch (SwarmException refused) {
      assertThat(refused).hasMessageContaining(remedy);
    }
  }

  @Test
  void errorsInASpecNameTheRemedy() {
    assertSays("letters, digits, '-' or '_'", () -> WEB.withName("my web"));
    assertSays("at least 4MiB", () -> WEB.withMemoryLimit(256));
    assertSays("1 to 65535", () -> WEB.withPort(80800, 80));
    assertSays("as in node.role==manager", () -> WEB.withConstraint("node.role=worker"));
    assertSays("minute hour day-of-month", () -> WEB.withSchedule("2:30"));
    assertSays(
        "no update policy", () -> WEB.withUpdate(UpdatePolicy.DEFAULT).withSchedule("@daily"));
    assertSays("starts with /", () -> WEB.withHttpHealthCheck(80, "http://localhost/health"));
    assertSays("without '='", () -> WEB.withEnv("A=1", ""));
  }

  @Test
  void errorsInARequestNameTheRemedy() {
    try (SimulatedSwarm sim = SimulatedSwarm.builder().start()) {
      Services services = sim.swarm().services();
      assertSays("0 to 23 for the hour", () -> services.create(WEB.withSchedule("30 25 * * *")));
      assertSays("create it first", () -> services.create(WEB.withSecret("password")));
      assertSays("create it first", () -> services.create(WEB.withNetwork("back")));
      assertSays("write an absolute path", () -> services.create(WEB.withVolume("data", "data")));
      assertSays("web is not a job", () -> sim.swarm().jobs().call("web", Map.of(), LIMIT));
      assertSays("ServiceSpec.withPort", () -> services.uri("web", 80));
      assertSays("set one, then update the service", () -> services.promote("web"));
      assertSays("none or on-failure", () -> services.awaitCompleted("web", LIMIT));

      services.create(WEB.withName("open").withPort(8080, 80));
      sim.awaitConverged("open");
      assertThat(services.uri("open", 80))
          .hasPort(8080)
          .asString()
          .contains("simulated", ".invalid");
    }
  }

  @Test
  void errorsInAComposeFileNameTheRemedy() {
    try (SimulatedSwarm sim = SimulatedSwarm.builder().start()) {
      Map.ofEntries(
              Map.entry("port: 80", "did you mean ports?"),
              Map.entry("ports: 80", "expected a list"),
              Map.entry("healthcheck: {test: x, interval: 5}", "write 5s for seconds"),
              Map.entry("depends_on: [bd]", "'bd' is not defined in this file"),
              Map.entry("volumes: ['data:/data']", "add 'volumes: {data: }'"),
              Map.entry("user: '${PATH:?}'", "pass System.getenv()"),
              Map.entry("container_name: api", "container_name: dropped: "))
          .forEach((keys, remedy) -> {
            String text = "services: {api: {image: app, " + keys + "}}";
            assertSays(
                remedy,
                () ->
                    sim.swarm()
                        .stacks()
                        .deploy(ComposeFile.read("shop.yml", text, ComposeOptions.of("shop"))));
          });
      assertSays("write shop_api", () -> sim.swarm().services().get("api"));
    }
  }

  @Test
  void errorsInATasksCodeNameTheRemedy() {
    Map<String, String> remedies =
        Map.of(
            "binds",
            "task.bindAddress(port)",
            "reads",
            "task.secret(name)",
            "nginx",
            "swarm-docker");
    try (Swarm swarm =
        Swarm.builder()
            .image(
                "binds",
                task -> {
                  throw new IllegalStateException(new BindException("Address already in use"));
                })
            .image(
                "reads",
                task -> {
                  throw new NoSuchFileException("/run/secrets/password");
                })
            .start()) {
      remedies.forEach((image, remedy) -> {
        swarm.services().create(ServiceSpec.of(image, image));
        assertThat(
                swarm.await(
                    view -> swarm.services().explain(image).toString().contains(remedy), LIMIT))
            .as(image)
            .isTrue();
      });
    }
  }
}
