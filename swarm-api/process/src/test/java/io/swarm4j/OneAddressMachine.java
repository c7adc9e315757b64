package io.swarm4j;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.swarm4j.agent.jvm.JvmImage;
import io.swarm4j.model.ContainerSpec;
import io.swarm4j.model.EndpointSpec;
import io.swarm4j.model.NetworkAttachmentSpec;
import io.swarm4j.model.NetworkSpec;
import io.swarm4j.model.Placement;
import io.swarm4j.model.PortSpec;
import io.swarm4j.model.ServiceSpec;
import io.swarm4j.process.ProcessRuntime;
import io.swarm4j.testing.TestJvm;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;

/**
 * The program that {@link OneAddressTest} runs in a network namespace with a single loopback
 * address.
 */
final class OneAddressMachine {
  private static final Duration SOON = Duration.ofSeconds(60);

  private OneAddressMachine() {}

  public static void main(String[] args) throws IOException {
    JvmImage stock =
        task -> {
          task.serve(3000, client -> client.getOutputStream().write(task.name().getBytes(UTF_8)));
          task.awaitStop();
        };
    JvmImage shop =
        task -> {
          task.serve(
              3000,
              client -> {
                try (Socket asked = task.connect("stock", 3000)) {
                  client.getOutputStream().write((task.name() + " ").getBytes(UTF_8));
                  asked.getInputStream().transferTo(client.getOutputStream());
                }
              });
          task.awaitStop();
        };
    Path folder = Files.createTempDirectory("one-address");
    try (Swarm swarm =
        Swarm.builder()
            .managers(1)
            .workers(2)
            .image("stock", stock, image -> image.expose(3000))
            .image("shop", shop, image -> image.expose(3000))
            .runtime("w2", (node, time, loop) -> ProcessRuntime.builder(time, folder).build())
            .start()) {
      swarm.networks().create(NetworkSpec.overlay("back"));
      swarm.services().create(service("stock", "stock", "w2").withReplicas(3));
      swarm
          .services()
          .create(
              service("shop", "shop", "w2")
                  .withReplicas(2)
                  .withEndpoint(EndpointSpec.publish(PortSpec.ingress(8080, 3000))));
      swarm.services().create(program());
      for (String name : List.of("stock", "shop", "program")) {
        swarm.services().awaitConverged(name, SOON);
      }
      expectAnswers(8080, Set.of("shop.1", "shop.2"), Set.of("stock.1", "stock.2", "stock.3"));
      expectAnswers(8081, Set.of("program"), Set.of("stock.1", "stock.2", "stock.3"));
      assertThat(swarm.portProblems()).isEmpty();
      assertThat(swarm.doctor().check()).allMatch(Diagnosis::isHealthy);

      swarm
          .services()
          .create(
              service("agent", "stock", "w2")
                  .withReplicas(2)
                  .withEndpoint(EndpointSpec.publish(PortSpec.host(9000, 3000))));
      for (int second = 0; second < 60 && swarm.portProblems().isEmpty(); second++) {
        assertThat(swarm.services().await("agent", Duration.ofSeconds(1)).isConverged())
            .isFalse(); // The service never converges, so this call only waits a second.
      }
      assertThat(swarm.portProblems())
          .singleElement()
          .satisfies(problem -> assertThat(problem.cause()).contains("ip address add 127.0.0.1/8"));
    }
  }

  /**
   * Returns a service of two processes that listen on their assigned port and call the service that
   * their environment names.
   */
  private static ServiceSpec program() {
    ServiceSpec spec =
        service("program", "process", "m1")
            .withReplicas(2)
            .withEndpoint(EndpointSpec.publish(PortSpec.ingress(8081, 80)));
    ContainerSpec container =
        spec.task()
            .container()
            .withEnv(Map.of("STOCK", "stock:3000"))
            .withCommand(TestJvm.of(Program.class).command());
    return spec.withTask(
        spec.task()
            .withContainer(container)
            .withPlacement(Placement.constrained("node.hostname == w2")));
  }

  private static ServiceSpec service(String name, String image, String notOn) {
    ServiceSpec spec = ServiceSpec.of(name, image);
    return spec.withTask(
        spec.task()
            .withNetworks(List.of(NetworkAttachmentSpec.of("back")))
            .withPlacement(Placement.constrained("node.hostname != " + notOn)));
  }

  private static void expectAnswers(int port, Set<String> servers, Set<String> asked)
      throws IOException {
    Set<String> first = new TreeSet<>();
    Set<String> second = new TreeSet<>();
    for (int i = 0; i < 12; i++) {
      try (Socket client = new Socket("127.0.0.1", port)) {
        String[] words = new String(client.getInputStream().readAllBytes(), UTF_8).split(" ");
        first.add(words[0]);
        second.add(words[1]);
      }
    }
    assertThat(first).isEqualTo(new TreeSet<>(servers));
    assertThat(second).isEqualTo(new TreeSet<>(asked));
  }

  /** An ordinary server that does not use Swarm4J. */
  static final class Program {
    private Program() {}

    public static void main(String[] args) throws IOException {
      String[] stock = System.getenv("STOCK").split(":");
      try (ServerSocket server =
          new ServerSocket(
              Integer.parseInt(System.getenv("PORT")), 50, InetAddress.getByName("127.0.0.1"))) {
        while (true) {
          try (Socket client = server.accept();
              Socket asked = new Socket(stock[0], Integer.parseInt(stock[1]))) {
            client.getOutputStream().write("program ".getBytes(UTF_8));
            asked.getInputStream().transferTo(client.getOutputStream());
          }
        }
      }
    }
  }
}
