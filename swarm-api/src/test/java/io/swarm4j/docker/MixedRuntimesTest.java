package io.swarm4j.docker;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.swarm4j.Swarm;
import io.swarm4j.agent.jvm.JvmImage;
import io.swarm4j.compose.ComposeFile;
import io.swarm4j.compose.ComposeOptions;
import io.swarm4j.model.Ip;
import io.swarm4j.model.Subnet;
import io.swarm4j.process.ProcessRuntime;
import io.swarm4j.testing.DockerHosts;
import java.io.IOException;
import java.net.Socket;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/** Runs a stack that combines Java tasks, processes and containers on one node. */
@Tag("integration")
@Timeout(120)
class MixedRuntimesTest {
  @RegisterExtension static final DockerHosts HOSTS = DockerHosts.shared(1);

  @TempDir Path dir;

  @Test
  void aJavaTaskCallsAContainerThatCallsAJavaTaskByName() throws IOException {
    JvmImage stock =
        task -> {
          task.serve(3000, client -> client.getOutputStream().write("12 left".getBytes(UTF_8)));
          task.awaitStop();
        };
    JvmImage front =
        task -> {
          task.serve(
              3000,
              client -> {
                try (Socket relay = task.connect("relay", 3000)) {
                  client.getOutputStream().write(relay.getInputStream().readNBytes(7));
                }
              });
          task.awaitStop();
        };
    String image = HOSTS.host(0).docker("image", "inspect", "-f", "{{.Id}}", "swarm4j/base");
    try (Swarm swarm =
        Swarm.builder()
            .addresses(Subnet.parse(HOSTS.addresses()))
            .image("stock", stock, more -> more.expose(3000))
            .image("front", front)
            .addRuntime((node, time, loop) ->
                DockerRuntime.builder(time, "mixed")
                    .engine(EngineAddress.of(HOSTS.host(0).uri()))
                    .build())
            .addRuntime((node, time, loop) -> ProcessRuntime.builder(time, dir).build())
            .start()) {
      swarm
          .stacks()
          .deploy(
              ComposeFile.read(
                  "shop.yml",
                  """
                  services:
                    front:
                      image: front
                      ports: [3000]
                    relay:
                      image: %s
                      command: [nc, -ll, -p, "3000", -e, nc, stock, "3000"]
                      expose: [3000]
                      healthcheck: {test: [CMD-SHELL, "netstat -ltn | grep -q :3000"], interval: 200ms}
                    stock:
                      image: stock
                    idle:
                      image: process
                      command: [sleep, "1000"]
                  """
                      .formatted(image),
                  ComposeOptions.of("shop")));
      var outcome = swarm.stacks().await("shop", Duration.ofSeconds(40));
      assertThat(outcome.isConverged()).as("%s", outcome).isTrue();

      URI uri = swarm.services().uri("shop_front", 3000);
      try (Socket client = new Socket(uri.getHost(), uri.getPort())) {
        assertThat(new String(client.getInputStream().readAllBytes(), UTF_8)).isEqualTo("12 left");
      }
    }
  }

  @Test
  void theKernelsDataPlaneIsRefusedBesideOtherRuntimes() {
    KernelDocker kernel =
        KernelDocker.on(EngineAddress.of(HOSTS.host(0).uri()), Ip.parse("10.0.0.1"));

    assertThatThrownBy(() -> Swarm.builder().addRuntime(kernel).start())
        .hasMessageContaining("KernelDocker")
        .hasMessageContaining("make this the node's only runtime");
  }
}
