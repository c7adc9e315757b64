package io.swarm4j.engine;

import static org.assertj.core.api.Assertions.assertThat;

import io.swarm4j.RuntimeFactory;
import io.swarm4j.Swarm;
import io.swarm4j.docker.DockerRuntime;
import io.swarm4j.docker.EngineAddress;
import io.swarm4j.docker.PullPolicy;
import io.swarm4j.model.Mount;
import io.swarm4j.model.ServiceSpec;
import io.swarm4j.node.SwarmNode;
import io.swarm4j.testing.DockerHosts;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests required volumes on an engine that serves several nodes, or a node that has left. */
@Tag("integration")
class EngineVolumesTest {
  private static final Duration LIMIT = Duration.ofSeconds(90);

  @RegisterExtension static final DockerHosts HOSTS = DockerHosts.own(2);

  private static RuntimeFactory onHost(int host) {
    return (node, time, loop) ->
        DockerRuntime.builder(time, "volumes/" + node.name())
            .engine(EngineAddress.of(HOSTS.host(host).uri()))
            .pull(PullPolicy.NEVER)
            .build();
  }

  private static ServiceSpec database(String name, String... volumes) {
    ServiceSpec spec =
        ServiceSpec.of(name, "swarm4j/base")
            .withArgs("sleep", "600")
            .withStopGrace(Duration.ofMillis(100))
            .withLabel("swarm4j.moves.local-data", "requires");
    for (String volume : volumes) {
      spec = spec.withMount(Mount.volume(volume, "/" + volume));
    }
    return spec;
  }

  private static void start(Swarm swarm, ServiceSpec spec) {
    swarm.services().create(spec);
    swarm.services().awaitConverged(spec.name(), LIMIT);
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void theVolumeOfAnotherNodeIsAvailableOnlyOnTheSameEngine(boolean shared) {
    String second = "second-" + shared;
    try (Swarm swarm =
        Swarm.builder()
            .workers(1)
            .network(false)
            .runtime("m1", onHost(0))
            .runtime("w1", onHost(shared ? 0 : 1))
            .start()) {
      start(swarm, database("a", "first").withConstraint("node.hostname==m1"));
      start(swarm, database("b", second).withConstraint("node.hostname==w1"));
      HOSTS.host(0).docker("volume", "create", second);

      swarm.services().create(database("both", "first", second));

      if (shared) {
        swarm.services().awaitConverged("both", LIMIT);
        swarm.services().update("both", spec -> spec.withEnv("RESTARTED", "yes"));
        swarm.services().awaitConverged("both", LIMIT);
      } else {
        assertThat(
                swarm.await(
                    view ->
                        view.tasks().stream()
                            .anyMatch(task ->
                                task.status().err().startsWith("volume first is on node m1, but")),
                    LIMIT))
            .isTrue();
      }
    }
  }

  @Test
  void aNodeThatHasLeftItsSwarmStillKeepsTheVolumesOfTasksInAPrune(@TempDir Path folder) {
    DockerHosts.Host host = HOSTS.host(1);
    try (SwarmNode node =
            SwarmNode.builder(folder)
                .hostname("h1")
                .listen("127.0.0.1:0")
                .runtime(onHost(1))
                .start();
        EngineApi api =
            EngineApi.of(node)
                .engine(EngineAddress.of(host.uri()))
                .openTcp(new InetSocketAddress("127.0.0.1", 0))
                .start()) {
      node.init();
      start(node.swarm(), database("db", "rows"));
      node.leave(true);
      host.docker("container", "prune", "-f");
      String anonymous = host.docker("volume", "create").strip();
      Requests requests = new Requests(api.hosts().get(0));

      assertThat(
              requests
                  .get("/volumes?filters=%7B%22dangling%22%3A%5B%22true%22%5D%7D")
                  .json()
                  .findValuesAsText("Name"))
          .contains(anonymous)
          .doesNotContain("rows");
      assertThat(requests.post("/v1.41/volumes/prune", "").json().path("Warnings").toString())
          .contains("kept rows");
      assertThat(host.docker("volume", "ls", "-q")).contains("rows").doesNotContain(anonymous);
    }
  }
}
