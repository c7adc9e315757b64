package io.swarm4j.engine;

import static org.assertj.core.api.Assertions.assertThat;

import io.swarm4j.Swarm;
import io.swarm4j.model.Mount;
import io.swarm4j.model.ServiceMode;
import io.swarm4j.model.ServiceSpec;
import io.swarm4j.process.ProcessRuntime;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Checks that a manager lists the volumes of the whole swarm. */
@Timeout(120)
class SwarmVolumesTest {
  private static final Duration LIMIT = Duration.ofSeconds(60);

  private final ApiFixture fixture = new ApiFixture();
  private final Swarm swarm = fixture.swarm;

  @AfterEach
  void close() {
    fixture.close();
  }

  private static ServiceSpec spec(String name, String node, String volume, String... command) {
    ServiceSpec spec = ServiceSpec.of(name, "app").withConstraint("node.hostname==" + node);
    return spec.withTask(
        spec.task()
            .withContainer(
                spec.task()
                    .container()
                    .withCommand(List.of(command))
                    .withMounts(List.of(Mount.volume(volume, "/data")))));
  }

  private static void run(Swarm swarm, ServiceSpec spec) {
    swarm.services().create(spec);
    var outcome = swarm.services().await(spec.name(), LIMIT, Duration.ZERO);
    assertThat(outcome.isConverged()).as("%s", outcome).isTrue();
  }

  private static void scaleToZero(Swarm swarm) {
    swarm.services().scale("db", 0);
    assertThat(swarm.await(view -> view.tasks().isEmpty(), LIMIT)).isTrue();
  }

  private List<String> listed(String query) {
    return fixture.get("/volumes" + query).json().path("Volumes").findValuesAsText("Name");
  }

  @Test
  void aNameThatSeveralNodesHaveIsListedWithTheNode() {
    run(swarm, spec("db", "w1", "data"));
    assertThat(listed("")).containsExactly("data");

    run(swarm, spec("copy", "m1", "data").withMode(new ServiceMode.Global()));

    assertThat(listed("")).containsExactly("data", "data@w1");
    assertThat(fixture.get("/volumes/data").json().at("/Status/Node").asText()).isEqualTo("m1");
    assertThat(fixture.get("/volumes/data@w1").json().at("/Status/UsedBy/0").asText())
        .isEqualTo("db.1");
    assertThat(listed("?filters=%7B%22name%22%3A%5B%22other%22%5D%7D")).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(strings = {"m1", "w1"})
  void removalReleasesAVolumeUnlessItIsInUse(String node) {
    run(swarm, spec("db", node, "data"));

    var refused = fixture.send("DELETE", "/volumes/data?force=1", "");
    assertThat(refused.status()).isEqualTo(409);
    assertThat(refused.message()).contains("in use by db.1 on node " + node);
    scaleToZero(swarm);
    assertThat(listed("")).containsExactly("data");
    assertThat(listed("?filters=%7B%22dangling%22%3A%5B%22true%22%5D%7D")).isEmpty();

    assertThat(fixture.send("DELETE", "/volumes/data", "").status()).isEqualTo(204);
    assertThat(swarm.volumes().list()).isEmpty();
    assertThat(fixture.send("DELETE", "/volumes/data", "").status()).isEqualTo(404);
    assertThat(fixture.send("DELETE", "/volumes/data?force=1", "").status()).isEqualTo(204);
  }

  @Test
  void aClusterMountIsRefused() {
    String mounts = ",\"Mounts\":[{\"Type\":\"cluster\",\"Source\":\"c\",\"Target\":\"/c\"}]";

    var refused = fixture.post("/services/create", ApiFixture.service("db", 1, mounts, ""));

    assertThat(refused.status()).isEqualTo(400);
    assertThat(refused.message()).contains("use a named volume");
  }

  @ParameterizedTest
  @ValueSource(strings = {"java", "rm", "prune"})
  @DisabledOnOs(OS.WINDOWS)
  void aVolumeWhoseDataIsRemovedIsReleased(String way, @TempDir Path folder) {
    try (Swarm processes =
            Swarm.builder()
                .network(false)
                .runtime((node, time, loop) -> ProcessRuntime.builder(time, folder).build())
                .start();
        EngineApi api =
            EngineApi.of(processes, "m1")
                .openTcp(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0))
                .start()) {
      Requests requests = new Requests(api.hosts().get(0));
      run(processes, spec("db", "m1", "data", "sleep", "1000").withImage("process"));
      scaleToZero(processes);
      assertThat(requests.get("/volumes").json().path("Volumes")).hasSize(1);

      if (way.equals("prune")) {
        var report =
            requests.post("/volumes/prune?filters=%7B%22all%22%3A%5B%22true%22%5D%7D", "").json();
        assertThat(report.path("VolumesDeleted")).isEmpty();
        assertThat(report.at("/Warnings/0").asText()).startsWith("kept data");
        processes.services().remove("db");
        assertThat(processes.await(view -> view.services().isEmpty(), LIMIT)).isTrue();
        report =
            requests.post("/volumes/prune?filters=%7B%22all%22%3A%5B%22true%22%5D%7D", "").json();
        assertThat(report.path("VolumesDeleted")).as("the volume of a removed service").isEmpty();
        processes.volumes().release("data");
      }
      switch (way) {
        case "java" -> processes.nodes().volumes("m1").remove("data").toCompletableFuture().join();
        case "rm" ->
            assertThat(requests.send("DELETE", "/volumes/data", "").status()).isEqualTo(204);
        default ->
            assertThat(
                    requests
                        .post("/volumes/prune?filters=%7B%22all%22%3A%5B%22true%22%5D%7D", "")
                        .status())
                .isEqualTo(200);
      }

      assertThat(processes.volumes().list()).isEmpty();
      assertThat(requests.get("/volumes").json().path("Volumes")).isEmpty();
    }
  }
}
