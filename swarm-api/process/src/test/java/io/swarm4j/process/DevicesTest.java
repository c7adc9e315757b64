package io.swarm4j.process;

import static org.assertj.core.api.Assertions.assertThat;

import io.swarm4j.Logs;
import io.swarm4j.Swarm;
import io.swarm4j.model.ContainerSpec;
import io.swarm4j.model.GenericResource;
import io.swarm4j.model.NodeDescription;
import io.swarm4j.model.ResourceRequirements;
import io.swarm4j.model.Resources;
import io.swarm4j.model.ServiceMode;
import io.swarm4j.model.ServiceSpec;
import io.swarm4j.stream.LogEntry;
import io.swarm4j.stream.LogQuery;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Checks that a process is told which of its node's devices it has been assigned. */
@Timeout(60)
@Tag("slow")
class DevicesTest {
  @TempDir Path dir;

  @Test
  void eachProcessOpensTheDeviceThatItWasGiven() {
    Resources devices =
        new Resources(
            4_000_000_000L,
            4L << 30,
            List.of(
                new GenericResource.Named("source", "/dev/null"),
                new GenericResource.Named("source", "/dev/zero")));
    try (Swarm swarm =
        Swarm.builder()
            .network(false)
            .runtime((node, time, loop) ->
                ProcessRuntime.builder(time, dir)
                    .description(NodeDescription.UNKNOWN.withResources(devices))
                    .build())
            .start()) {
      swarm.services().create(reader());
      assertThat(swarm.services().await("reader", Duration.ofSeconds(30)).isConverged()).isTrue();

      try (Logs logs = swarm.services().logs("reader", LogQuery.ALL)) {
        assertThat(logs.stream().map(LogEntry::text))
            .containsExactlyInAnyOrder("/dev/null has 0 bytes", "/dev/zero has 4 bytes");
      }
    }
  }

  private static ServiceSpec reader() {
    String script = "d=$DOCKER_RESOURCE_SOURCE; echo \"$d has $(head -c 4 \"$d\" | wc -c) bytes\"";
    ContainerSpec container = ContainerSpec.of("process").withCommand(List.of("sh", "-c", script));
    Resources one = new Resources(0, 0, List.of(new GenericResource.Discrete("source", 1)));
    ServiceSpec spec = ServiceSpec.of("reader", "process");
    return spec.withMode(new ServiceMode.ReplicatedJob(2, 2))
        .withTask(
            spec.task()
                .withContainer(container)
                .withResources(new ResourceRequirements(null, one, 0)));
  }
}
