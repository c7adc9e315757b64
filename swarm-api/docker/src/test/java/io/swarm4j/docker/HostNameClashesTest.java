package io.swarm4j.docker;

import static io.swarm4j.docker.DockerSwarmChecks.deploy;
import static io.swarm4j.docker.DockerSwarmChecks.shell;
import static org.assertj.core.api.Assertions.assertThat;

import io.swarm4j.Swarm;
import io.swarm4j.model.NetworkAttachmentSpec;
import io.swarm4j.model.NetworkSpec;
import io.swarm4j.model.ScopeQuota;
import io.swarm4j.model.ServiceSpec;
import io.swarm4j.os.internal.Closeables;
import io.swarm4j.testing.DockerHosts;
import io.swarm4j.testing.Polling;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Checks which containers give up a host name that is the name of a service, and which warn of it.
 */
@Tag("integration")
@Tag("engines")
@Timeout(240)
class HostNameClashesTest {
  @RegisterExtension static final DockerHosts HOSTS = DockerHosts.shared(1);

  private static String image;

  private final DockerHosts.Host host = HOSTS.host(0);
  private final Closeables resources = new Closeables();
  private final Warnings warnings = resources.own(new Warnings());
  @TempDir Path directory;

  @BeforeAll
  static void makeImage() {
    image = HOSTS.helperImage(HOSTS.host(0));
  }

  @AfterEach
  void close() {
    resources.close();
  }

  private Swarm.Builder builder(String kind) {
    Map.of("DOCKER_HOST", host.uri(), "swarm4j.helper-image", image)
        .forEach((name, value) -> {
          System.setProperty(name, value);
          resources.own(() -> System.clearProperty(name));
        });
    return switch (kind) {
      case "containers" -> Swarm.builder().containers();
      case "docker" -> new DockerSwarmChecks(host.uri(), image, directory).builder().workers(1);
      default ->
          Swarm.builder()
              .runtime((node, time, loop) ->
                  DockerRuntime.builder(time, "clashes")
                      .engine(EngineAddress.of(host.uri()))
                      .build());
    };
  }

  private static ServiceSpec sleeper(String name, String network, String... aliases) {
    ServiceSpec spec =
        ServiceSpec.of(name, image).withArgs("sleep", "600").withStopGrace(Duration.ZERO);
    return spec.withTask(
        spec.task()
            .withNetworks(List.of(new NetworkAttachmentSpec(network, List.of(aliases), null))));
  }

  private static ServiceSpec named(ServiceSpec spec, String hostname) {
    return spec.withTask(spec.task().withContainer(spec.task().container().withHostname(hostname)));
  }

  private static String hostname(Swarm swarm, String service) {
    return shell(swarm, service + ".1", "hostname");
  }

  private String awaitWarning(String task) {
    Polling.until(
        "a warning about " + task,
        () -> !warnings.containing("task=" + task + " has the host name").isEmpty());
    return warnings.containing("task=" + task + " has the host name").get(0);
  }

  @ParameterizedTest
  @ValueSource(strings = {"docker", "containers", "plain"})
  void onlyANewTaskWithoutDataGivesUpItsDefaultHostName(String kind) {
    resources.own(() -> host.docker("volume", "rm", "--force", "clashing"));
    Swarm swarm = resources.own(builder(kind).start());
    List.of("back", "front").forEach(name -> swarm.networks().apply(NetworkSpec.overlay(name)));
    deploy(swarm, sleeper("early", "back"));
    deploy(swarm, sleeper("db-1", "back", "early-1", "Cache-1", "queue-1", "apart-1"));
    deploy(
        swarm,
        sleeper("db", "back"),
        sleeper("cache", "back"),
        sleeper("apart", "front"),
        sleeper("queue", "back").withVolume("clashing", "/data"),
        named(sleeper("chosen", "back"), "db-{{.Task.Slot}}"),
        named(sleeper("own", "back"), "own"));

    assertThat(hostname(swarm, "db")).matches("db-\\w{12}");
    assertThat(hostname(swarm, "cache")).matches("cache-\\w{12}");
    assertThat(List.of("apart", "queue", "chosen", "early"))
        .map(service -> hostname(swarm, service))
        .containsExactly("apart-1", "queue-1", "db-1", "early-1");
    assertThat(awaitWarning("early.1")).contains("docker service update --force early");
    assertThat(awaitWarning("queue.1")).contains("rename that service", "set another hostname");
    assertThat(awaitWarning("chosen.1")).contains("rename that service", "set another hostname");
    assertThat(warnings.containing("has the host name")).hasSize(3);

    deploy(swarm, sleeper("early", "back").withEnv("RELEASE", "2"));
    assertThat(hostname(swarm, "early")).matches("early-\\w{12}");
  }

  @Test
  void aServiceWithoutTasksTakesTheNameButOnlyInItsOwnScope() {
    Swarm swarm = resources.own(builder("docker").start());
    Swarm tenant = swarm.scopes().create("acme", ScopeQuota.NONE);
    List.of(swarm, tenant).forEach(each -> each.networks().apply(NetworkSpec.overlay("back")));
    deploy(tenant, sleeper("db-1", "back").withReplicas(0));

    List.of(swarm, tenant).forEach(each -> deploy(each, sleeper("db", "back")));

    assertThat(hostname(swarm, "db")).isEqualTo("db-1");
    assertThat(hostname(tenant, "db")).matches("db-\\w{12}");
  }

  @Test
  void anAdoptedTaskKeepsRunningUnderItsHostNameWithAWarning() {
    Swarm.Builder builder = builder("docker").dataDirectory(directory);
    try (Swarm first = builder.start()) {
      first.networks().apply(NetworkSpec.overlay("back"));
      deploy(first, sleeper("db", "back"));
      first.detach();
    }
    Swarm swarm = resources.own(builder.start());

    deploy(swarm, sleeper("db-1", "back").withReplicas(0));

    assertThat(awaitWarning("db.1")).contains("docker service update --force db");
    assertThat(hostname(swarm, "db")).isEqualTo("db-1");
  }
}
