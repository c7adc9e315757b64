package shop;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.swarm4j.Swarm;
import io.swarm4j.agent.jvm.JvmImage;
import io.swarm4j.model.ServiceSpec;
import java.io.IOException;
import java.net.Socket;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/** Starts a swarm of three nodes and fetches a greeting through the published port of each node. */
final class Greetings {
  private Greetings() {}

  static List<String> ofAllNodes(int port) throws IOException {
    JvmImage hello =
        task -> {
          byte[] text = ("hello from " + task.name()).getBytes(UTF_8);
          task.serve(7000, client -> client.getOutputStream().write(text));
          task.awaitStop();
        };
    ServiceSpec web = ServiceSpec.of("web", "hello").withReplicas(3).withPort(port, 7000);
    List<String> greetings = new ArrayList<>();
    try (Swarm swarm = Swarm.builder().managers(1).workers(2).image("hello", hello).start()) {
      swarm.services().create(web);
      swarm.services().awaitConverged("web", Duration.ofSeconds(30));
      for (String node : swarm.nodeAddresses().values()) {
        try (Socket client = new Socket(node, port)) {
          greetings.add(new String(client.getInputStream().readAllBytes(), UTF_8));
        }
      }
    }
    return greetings;
  }
}
