package io.swarm4j.docker;

import static org.assertj.core.api.Assertions.assertThat;

import io.swarm4j.agent.Container;
import io.swarm4j.model.ContainerSpec;
import io.swarm4j.testing.DockerHosts;
import io.swarm4j.testing.DockerHosts.Host;
import io.swarm4j.testing.TestTask;
import io.swarm4j.time.RealTime;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Checks that a task's container and network are recreated if they are pruned before the task
 * starts.
 */
@Tag("integration")
@Timeout(120)
class PruneTest {
  @RegisterExtension static final DockerHosts HOSTS = DockerHosts.own(1);

  @ParameterizedTest
  @ValueSource(strings = {"container", "network", "system"})
  void aPreparedTaskRunsAfterAPrune(String kind) throws Exception {
    Host host = HOSTS.host(0);
    ContainerNetworking own =
        task -> {
          if (host.docker("network", "ls", "-q", "-f", "name=own").isEmpty()) {
            host.docker("network", "create", "own");
          }
          return ContainerNetworking.Attachments.on("own");
        };
    ContainerSpec spec =
        ContainerSpec.of("swarm4j/base").withCommand(List.of("sh", "-c", "exit 3"));
    try (DockerRuntime runtime =
        DockerRuntime.builder(new RealTime(), kind)
            .engine(EngineAddress.of(host.uri()))
            .networking(own)
            .build()) {
      Container container = runtime.create(TestTask.of(spec).context());
      container.prepare().toCompletableFuture().get();

      assertThat(host.docker(kind, "prune", "-f")).contains("Deleted");

      container.start().toCompletableFuture().get();
      assertThat(container.exit().toCompletableFuture().get().code()).isEqualTo(3);
    }
  }
}
