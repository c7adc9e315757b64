package io.swarm4j.process;

import static org.assertj.core.api.Assertions.assertThat;

import io.swarm4j.Swarm;
import io.swarm4j.model.ContainerSpec;
import io.swarm4j.model.NetworkSpec;
import io.swarm4j.model.Reason;
import io.swarm4j.model.ServiceSpec;
import io.swarm4j.model.Task;
import io.swarm4j.model.UpdatePolicy;
import io.swarm4j.model.UpdatePolicy.UpdateOrder;
import io.swarm4j.store.View;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Checks that a process counts as running only once it listens on its declared port. */
@Tag("slow")
@Timeout(120)
class ListeningProcessesTest {
  private static final Duration LONG = Duration.ofSeconds(50);
  // Each task binds its own address, so a fixed port is safe.
  private static final int PORT = 18080;

  @TempDir Path dir;

  /** Accepts connections at the address of its task. */
  static final class Server {
    public static void main(String[] args) throws IOException {
      InetAddress own = InetAddress.getByName(System.getenv("SWARM_TASK_ADDRESS"));
      try (ServerSocket server = new ServerSocket(PORT, 50, own)) {
        while (true) {
          server.accept().close();
        }
      }
    }
  }

  /**
   * Returns a version of the spec that starts listening only once a file with the given name
   * exists.
   */
  private ServiceSpec release(ServiceSpec spec, String name) {
    String gate = "until [ -e \"$GATE\" ]; do sleep 0.05; done; exec \"$@\"";
    List<String> command = new ArrayList<>(List.of("sh", "-c", gate, "sh"));
    command.addAll(JavaPrograms.command(Server.class));
    ContainerSpec container =
        ContainerSpec.of("process")
            .withCommand(command)
            .withExposedPorts(List.of(PORT))
            .withEnv(Map.of("GATE", dir.resolve(name).toString()));
    return spec.withTask(spec.task().withContainer(container));
  }

  private static boolean awaitsItsPort(View view) {
    return view.tasksOf(view.serviceNamed("web").id()).stream()
        .anyMatch(task -> task.status().reason() instanceof Reason.AwaitingHealth);
  }

  @Test
  void theOldProcessRunsUntilTheNewOneListens() throws IOException {
    UpdatePolicy startFirst =
        UpdatePolicy.builder().order(UpdateOrder.START_FIRST).monitor(Duration.ZERO).build();
    try (Swarm swarm =
        Swarm.builder()
            .runtime((node, time, loop) -> ProcessRuntime.builder(time, dir.resolve("m1")).build())
            .start()) {
      swarm.networks().create(NetworkSpec.overlay("back"));
      ServiceSpec web = ServiceSpec.of("web", "process").withNetwork("back").withUpdate(startFirst);
      swarm.services().create(release(web, "one"));
      assertThat(swarm.await(ListeningProcessesTest::awaitsItsPort, LONG)).isTrue();
      assertThat(swarm.services().health("web").isComplete()).isFalse();
      Files.createFile(dir.resolve("one"));
      swarm.services().awaitConverged("web", LONG);
      Task old = swarm.services().tasks("web").get(0);

      swarm.services().update("web", spec -> release(spec, "two"));

      assertThat(swarm.await(ListeningProcessesTest::awaitsItsPort, LONG)).isTrue();
      assertThat(swarm.services().await("web", Duration.ofMillis(200)))
          .asString()
          .contains("does not listen on port " + PORT);
      assertThat(swarm.view().task(old.id()).isDesiredAlive()).isTrue();

      Files.createFile(dir.resolve("two"));
      swarm.services().awaitConverged("web", LONG);
      assertThat(swarm.view().task(old.id()).isDesiredAlive()).isFalse();
    }
  }
}
