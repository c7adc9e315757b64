package io.swarm4j.examples;

import static org.assertj.core.api.Assertions.assertThat;

import io.swarm4j.Convergence;
import io.swarm4j.Services;
import io.swarm4j.SimulatedSwarm;
import io.swarm4j.compose.ComposeFile;
import io.swarm4j.compose.ComposeOptions;
import io.swarm4j.model.ServiceMode;
import io.swarm4j.model.ServiceSpec;
import io.swarm4j.model.UpdatePolicy;
import io.swarm4j.sim.SimulatedImage;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Runs the examples of docs/held-releases.md. */
class ReleasesTest {

  @Test
  void aReleaseIsHeldAndPromoted() {
    try (SimulatedSwarm sim =
        SimulatedSwarm.builder()
            .image("migrate", SimulatedImage.exits(Duration.ofSeconds(1), 0))
            .start()) {
      Services services = sim.swarm().services();
      services.create(
          ServiceSpec.of("migrate", "migrate").withMode(new ServiceMode.ReplicatedJob(1, 1)));
      services.create(ServiceSpec.of("web", "shop:1").withReplicas(3));
      sim.awaitConverged("web");

      release(services);

      assertThat(sim.awaitConverged("web").spec().task().container().image()).isEqualTo("shop:2");
    }
  }

  private static void release(Services services) {
    UpdatePolicy policy =
        UpdatePolicy.DEFAULT.withBefore(List.of("migrate")).withCanaries(1).withCanaryShare(10);
    services.update("web", spec -> spec.withImage("shop:2").withUpdate(policy));

    Convergence outcome = services.await("web", Duration.ofMinutes(10));
    if (outcome.isHeld()) {
      services.promote("web"); // or abort("web")
    }
  }

  @Test
  void theComposeFileIsDeployed() throws IOException {
    String page = Files.readString(Path.of("../docs/held-releases.md"));
    int start = page.indexOf("```yaml\n") + "```yaml\n".length();
    String file = page.substring(start, page.indexOf("```", start));
    try (SimulatedSwarm sim = SimulatedSwarm.builder().start()) {
      sim.swarm().stacks().deploy(ComposeFile.read("shop.yml", file, ComposeOptions.of("shop")));

      assertThat(sim.swarm().services().await("shop_web", Duration.ofMinutes(1)).toString())
          .contains("waits for job shop_migrate");
    }
  }
}
